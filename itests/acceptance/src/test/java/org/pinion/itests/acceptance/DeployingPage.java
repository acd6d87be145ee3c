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
package org.pinion.itests.acceptance;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;

/** What docs/deploy/installation.md gives for copying. */
final class DeployingPage {
    private static final Path PAGE = Path.of("..", "..", "docs", "deploy/installation.md");

    private DeployingPage() {}

    /** The first block under a heading. */
    static String commands(String heading) {
        try {
            String text = Files.readString(PAGE);
            int begin = text.indexOf("\n## " + heading + "\n");
            if (begin < 0) {
                throw new AssertionError(PAGE + " has no heading " + heading);
            }
            return text.substring(begin)
                    .lines()
                    .dropWhile(line -> !line.startsWith("    "))
                    .takeWhile(line -> line.startsWith("    "))
                    .map(line -> line.substring(4) + "\n")
                    .collect(Collectors.joining());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
