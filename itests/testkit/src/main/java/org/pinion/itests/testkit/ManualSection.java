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

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The text of a page of the manual between one heading and the next, from which tests take commands as they stand there.
 *
 * @param name the page and the heading, for messages
 * @param text the Markdown below the heading
 */
public record ManualSection(String name, String text) {
    static final Path DOCS = Stream.of("../../docs", "../../../docs")
            .map(Path::of)
            .filter(Files::isDirectory)
            .findFirst()
            .orElse(Path.of("docs"));
    private static final Pattern BLOCK = Pattern.compile("(?m)(?<=\n\n)(?:^ {4}.*\n)+");
    private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");

    /** Reads the section under a heading of any level; {@code page} is relative to {@code docs/}. */
    public static ManualSection of(String page, String heading) {
        try {
            String[] parts = Files.readString(DOCS.resolve(page)).split("(?m)^#+ " + Pattern.quote(heading) + "$", -1);
            if (parts.length != 2) {
                throw new AssertionError(page + " must have exactly one heading \"" + heading + "\"");
            }
            return new ManualSection(page + ", \"" + heading + "\"", parts[1].split("(?m)^#+ ", 2)[0]);
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }

    /** The indented code blocks, without their indentation. */
    public List<String> blocks() {
        List<String> blocks = BLOCK.matcher(text)
                .results()
                .map(block -> block.group().stripTrailing().stripIndent() + "\n")
                .toList();
        if (blocks.isEmpty()) {
            throw new AssertionError(name + " has no code block");
        }
        return blocks;
    }

    /** One code block, counted from 0. */
    public String block(int index) {
        return blocks().get(index);
    }

    /** The first inline code that begins with {@code prefix}. */
    public String inlineCode(String prefix) {
        return INLINE_CODE
                .matcher(text)
                .results()
                .map(code -> code.group(1))
                .filter(code -> code.startsWith(prefix))
                .findFirst()
                .orElseThrow(() -> new AssertionError(name + " has no inline code that begins with " + prefix));
    }
}
