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

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Test;

/**
 * The reference lists exactly the problem codes of the sources. Codes reach {@code Problem} through constants and
 * parameters, so every literal of a code's shape in a class that deals with problems counts as one unless it is listed here.
 */
class ProblemCodesPageTest {
    private static final Pattern DEALS_WITH_PROBLEMS = Pattern.compile("\\b(Problem|LastingProblem|StoreFaults)\\b");
    private static final Pattern HYPHENATED_LITERAL = Pattern.compile("\"([a-z][a-z0-9]*(?:-[a-z0-9]+)+)\"");
    private static final Pattern CONSTANT = Pattern.compile("static final String \\w+ = \"([a-z0-9-]+)\"");
    private static final Pattern INLINE_CODE = Pattern.compile("`([^`]+)`");
    private static final Set<String> NOT_CODES = Set.of(
            "expire-in",
            "meta-pin",
            "clusterdag-pin",
            "shard-pin",
            "bad-type",
            "records-capable",
            "p2p-circuit",
            "denylist-copies");

    @Test
    void everyProblemCodeHasARowAndEveryRowACode() throws IOException {
        assertThat(documentedCodes()).containsExactlyInAnyOrderElementsOf(codesOfTheSources());
    }

    private static List<String> documentedCodes() throws IOException {
        return Files.readString(Bundles.ROOT.resolve("docs/reference/problems.md"))
                .lines()
                .filter(line -> line.startsWith("| `"))
                .flatMap(row -> matches(INLINE_CODE, row.substring(0, row.indexOf('|', 1))).stream())
                .toList();
    }

    private static Set<String> codesOfTheSources() throws IOException {
        Set<String> codes = new TreeSet<>();
        for (Path file : Bundles.mainSources()) {
            String source = Files.readString(file);
            if (file.endsWith("ProblemCodes.java")) {
                codes.addAll(matches(CONSTANT, source));
            } else if (DEALS_WITH_PROBLEMS.matcher(source).find()
                    || file.endsWith("DamagedLogs.java")
                    || file.endsWith("RecoveredBlocks.java")) {
                codes.addAll(matches(HYPHENATED_LITERAL, source));
            }
        }
        codes.removeAll(NOT_CODES);
        return codes;
    }

    private static List<String> matches(Pattern pattern, String text) {
        return pattern.matcher(text).results().map(match -> match.group(1)).toList();
    }
}
