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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Locale;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A Markdown file of the manual, with its path relative to the root of the project. */
record ManualPage(Path path, String text) {
    private static final Pattern CODE_BLOCK = Pattern.compile("(?ms)^ *```.*?^ *```");
    private static final Pattern CODE_SPAN = Pattern.compile("`[^`\n]*`");
    private static final Pattern LINK = Pattern.compile("]\\(([^)\\s]+)\\)");
    private static final Pattern HEADING = Pattern.compile("(?m)^#{1,6} (.+)$");
    private static final Pattern GENERATED = Pattern.compile("(?s)<!-- The rest of this page is generated.*");

    static List<ManualPage> all() throws IOException {
        try (Stream<Path> docs = Files.walk(Bundles.ROOT.resolve("docs"));
                Stream<Path> top = Files.list(Bundles.ROOT)) {
            return Stream.concat(docs, top)
                    .filter(file -> file.toString().endsWith(".md"))
                    .sorted()
                    .map(file -> read(Bundles.ROOT.relativize(file)))
                    .toList();
        }
    }

    static ManualPage read(Path path) {
        return new ManualPage(path, String.join("\n", Bundles.lines(Bundles.ROOT.resolve(path))));
    }

    private String prose() {
        return CODE_BLOCK.matcher(text).replaceAll("");
    }

    List<String> links() {
        return LINK.matcher(CODE_SPAN.matcher(prose()).replaceAll(""))
                .results()
                .map(link -> link.group(1))
                .toList();
    }

    List<String> headings() {
        return HEADING.matcher(prose()).results().map(found -> found.group(1)).toList();
    }

    /** The anchors that the usual Markdown renderers derive from the headings. */
    List<String> anchors() {
        return headings().stream()
                .map(heading -> heading.toLowerCase(Locale.ROOT)
                        .replaceAll("[^\\p{L}\\p{N}_ -]", "")
                        .replace(' ', '-'))
                .toList();
    }

    /** The number of words outside generated tables. */
    long words() {
        return Pattern.compile("\\s+")
                .splitAsStream(GENERATED.matcher(text).replaceAll(""))
                .filter(word -> word.chars().anyMatch(Character::isLetterOrDigit))
                .count();
    }

    @Override
    public String toString() {
        return path.toString();
    }
}
