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

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pinion.manual.Contents;
import org.pinion.manual.Page;

/** A page that a comment, a message, the console or a test names, with an anchor or a heading, or an empty section for neither. */
record PageMention(Path file, Path page, String section) {
    /** A path from the root, possibly with an anchor or a quoted heading. */
    private static final Pattern SOURCE = Pattern.compile(
            "(?<![\\w./-])(?:\\.\\./)*((?:docs|bundles|etc|itests|features|archetype|karaf-assembly)/[\\w/-]+\\.md)(?:#([\\w-]+)|}?,? \"([^\"\n]+)\")?");
    /** The path in an installation, which is the one for messages. */
    private static final Pattern INSTALLED = Pattern.compile("\\bmanual/([\\w/-]+)\\.html(?:#([\\w-]+))?");
    /** The arguments of a test that executes a page or a section. */
    private static final Pattern EXECUTED = Pattern.compile(
            "\"((?:start|concepts|use|deploy|operate|extend|reference)/[\\w-]+\\.md)\"(?:,\\s*\"([A-Z][^\"\n]+)\")?");

    static List<PageMention> in(Path file, String text) {
        if (!text.contains(".md") && !text.contains("manual/")) {
            return List.of();
        }
        return Stream.of(
                        SOURCE.matcher(text).results().map(match -> of(file, Path.of(match.group(1)), match)),
                        INSTALLED.matcher(text).results().map(match -> of(file, sourceOf(match.group(1)), match)),
                        EXECUTED.matcher(text).results().map(match -> of(file, Path.of("docs", match.group(1)), match)))
                .flatMap(mentions -> mentions)
                .toList();
    }

    private static Path sourceOf(String installed) {
        return installed.equals("index") ? Contents.INDEX : Path.of("docs", installed + ".md");
    }

    private static PageMention of(Path file, Path page, MatchResult match) {
        String section = match.group(2) != null ? match.group(2) : match.group(match.groupCount());
        return new PageMention(file, page, Objects.requireNonNullElse(section, ""));
    }

    boolean resolves() {
        return Files.exists(Bundles.ROOT.resolve(page))
                && (section.isEmpty()
                        || Page.read(Bundles.ROOT, page).sections().stream()
                                .anyMatch(found -> found.anchor().equals(section)
                                        || found.title().equals(section.replace("`", ""))));
    }

    @Override
    public String toString() {
        return file + ": " + page + " " + section;
    }
}
