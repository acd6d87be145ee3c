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
package org.pinion.itests.simulator;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.LongRun;

/** Mutation tests leave this class out, because the other JVM runs the code without the mutation. */
@Tag("slow")
class RepeatedRunTest {
    @Test
    void aSeedRepeatsItsRunInAnotherJvm() throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-Dpinion.root=" + System.getProperty("pinion.root"),
                "-cp",
                System.getProperty("java.class.path"),
                RandomRun.class.getName()));
        List<String> lines = new ArrayList<>();
        for (long seed = 0; seed < (LongRun.isOn() ? 8 : 4); seed++) {
            command.add(Long.toString(seed));
            // A step that quotes a notice can have several lines.
            RandomRun.run(seed).stream().flatMap(String::lines).forEach(lines::add);
        }
        Process other = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        try (BufferedReader output = other.inputReader(StandardCharsets.UTF_8)) {
            assertThat(output.lines()).containsExactlyElementsOf(lines);
        } finally {
            other.destroy();
        }
    }
}
