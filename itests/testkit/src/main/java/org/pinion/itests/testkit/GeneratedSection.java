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
package org.pinion.itests.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * The part of a page of the manual that a test derives from the code. It stands between the lines
 * {@code <!-- generated: NAME -->} and {@code <!-- end: NAME -->}. One thread.
 */
public final class GeneratedSection {
    private static final Pattern CODE_OR_MARKUP = Pattern.compile("`[^`]*`|([<*])");

    private final Path page;
    private final String name;
    private final List<String> blocks = new ArrayList<>();

    /** Begins an empty section; {@code page} is relative to {@code docs/}. */
    public GeneratedSection(String page, String name) {
        this.page = ManualSection.DOCS.resolve(page);
        this.name = name;
    }

    /** Formats each text as inline code, with commas between them. */
    public static String code(Collection<String> texts) {
        return texts.stream().map(text -> "`" + text + "`").collect(Collectors.joining(", "));
    }

    /** Appends Markdown as it is. */
    public GeneratedSection markdown(String block) {
        blocks.add(block.stripTrailing());
        return this;
    }

    /** Appends plain text, which may contain inline code. */
    public GeneratedSection paragraph(String text) {
        return markdown(escaped(text));
    }

    /** Appends a table unless it has no rows. Its cells are plain text, which may contain inline code. */
    public GeneratedSection table(List<String> head, List<List<String>> rows) {
        String body = rows.stream().map(GeneratedSection::row).collect(Collectors.joining());
        return rows.isEmpty() ? this : markdown(row(head) + "|---".repeat(head.size()) + "|\n" + body);
    }

    /** Fails unless the page has this section. With {@code -Dpinion.pages.write=true}, it writes the section instead. */
    public void verify() throws IOException {
        String begin = "<!-- generated: " + name + " -->\n";
        String end = "<!-- end: " + name + " -->";
        String text = Files.readString(page);
        assertThat(text).as("the markers in %s", page).containsSubsequence(begin, end);
        int from = text.indexOf(begin) + begin.length();
        int to = text.indexOf(end, from);
        String expected = "\n" + String.join("\n\n", blocks) + "\n\n";
        if (Boolean.getBoolean("pinion.pages.write")) {
            Files.writeString(page, text.substring(0, from) + expected + text.substring(to));
        } else {
            assertThat(text.substring(from, to).lines())
                    .as("%s differs from the code: run ./pinion pages, then review and commit it", page)
                    .containsExactlyElementsOf(expected.lines().toList());
        }
    }

    private static String row(List<String> cells) {
        return cells.stream()
                .map(cell -> escaped(cell).replace("|", "\\|"))
                .collect(Collectors.joining(" | ", "| ", " |\n"));
    }

    private static String escaped(String text) {
        return CODE_OR_MARKUP
                .matcher(text.replace('\n', ' '))
                .replaceAll(match -> Matcher.quoteReplacement((match.group(1) == null ? "" : "\\") + match.group()));
    }
}
