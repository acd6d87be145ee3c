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
package org.pinion.itests.container;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** {@code docs/extend/bundles.md}, for somebody who does what it says. */
final class WriteYourOwnPage {
    private static final Path PAGE = Path.of("../../docs/extend/bundles.md");
    private static final Pattern ROW = Pattern.compile("\\| `([a-z]+)` \\| `(Cores[A-Za-z]+)` \\|.*\\| `(\".*)` \\|");
    private static final String TYPE = "informer";

    private final List<String> lines;

    WriteYourOwnPage() throws IOException {
        lines = Files.readAllLines(PAGE);
    }

    /**
     * A type of component, as the page's table has it.
     *
     * @param type the name that the archetype takes
     * @param className the class that it makes
     * @param section what service.json gets, an object with the type's section
     */
    record Type(String type, String className, ObjectNode section) {}

    /** All types that a project can be made for. */
    List<Type> types() throws IOException {
        List<Type> types = new ArrayList<>();
        for (String line : lines) {
            Matcher row = ROW.matcher(line);
            if (row.matches()) {
                ObjectNode section = (ObjectNode) new ObjectMapper().readTree("{" + row.group(3) + "}");
                types.add(new Type(row.group(1), row.group(2), section));
            }
        }
        return types;
    }

    /** The commands that make, test and build a project of a type; the first of them makes it. */
    List<String> commands(String type) {
        String block = lines.stream()
                .dropWhile(line -> !line.startsWith("    mvn "))
                .takeWhile(line -> !line.isBlank())
                .map(String::strip)
                .reduce("", (before, line) -> before + line + "\n");
        return List.of(block.replace("\\\n", "").replace(TYPE, type).split("\n"));
    }
}
