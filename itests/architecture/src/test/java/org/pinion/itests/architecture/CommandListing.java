/*
 * Licensed under the Apache License, Version 2.0 (the "License");
 * you may not use this file except in compliance with the License.
 * You may obtain a copy of the License at
 *
 *     http://www.apache.org/licenses/LICENSE-2.0
 *
 * Unless required by applicable law or agreed to in writing, software
 * distributed under the License is distributed on an "AS IS" BASIS,
 * WITHOUT WARRANTIES OR CONDITIONS OF ANY KIND, either express or implied.
 * See the License for the specific language governing permissions and
 * limitations under the License.
 */
package org.pinion.itests.architecture;

import static org.pinion.itests.testkit.GeneratedSection.code;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.itests.testkit.GeneratedSection;

/** Lays out the commands of one program, and describes an option that several commands share only at the first. */
final class CommandListing {
    /** An option with its dashed names; {@code defaultValue} is empty if it has none. */
    record ListedOption(List<String> names, String description, String defaultValue) {
        List<String> row() {
            return List.of(
                    code(names), description + (defaultValue.isEmpty() ? "" : " (default: `" + defaultValue + "`)"));
        }
    }

    private final GeneratedSection section;
    private final Map<ListedOption, String> describedAt = new HashMap<>();

    CommandListing(GeneratedSection section) {
        this.section = section;
    }

    void options(List<ListedOption> options) {
        section.table(
                List.of("option", "meaning"),
                options.stream().map(ListedOption::row).toList());
    }

    /** The heading is only the path, so that links survive a change of the arguments. */
    void command(String path, String summary, List<String> commandLines, List<ListedOption> options) {
        section.markdown("### " + path)
                .paragraph(summary)
                .markdown(String.join("\n", commandLines).indent(4));
        Map<String, List<String>> repeated = new LinkedHashMap<>();
        List<ListedOption> own = new ArrayList<>();
        for (ListedOption option : options) {
            String earlier = describedAt.putIfAbsent(option, path);
            if (earlier == null) {
                own.add(option);
            } else {
                repeated.computeIfAbsent(earlier, any -> new ArrayList<>())
                        .add(option.names().get(0));
            }
        }
        options(own);
        repeated.forEach((earlier, names) -> section.paragraph("As for `" + earlier + "`: " + code(names) + "."));
    }
}
