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

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.itests.testkit.Program;

/** What the launcher chooses on a server with 32 cores and 128 GiB. A real Java has to accept each choice. */
class SizingTest {
    @TempDir
    Path folder;

    @BeforeEach
    void describeTheServer() throws IOException {
        write("proc/meminfo", "MemTotal:       134217728 kB\nMemFree:  1024 kB");
    }

    private void write(String path, String text) throws IOException {
        Files.createDirectories(folder.resolve(path).getParent());
        Files.writeString(folder.resolve(path), text + "\n");
    }

    private Program.Result size(String memory, String options) {
        Map<String, String> environment = Map.of(
                "PINION_MEMORY",
                memory,
                "PINION_JAVA_OPTS",
                options,
                "JAVA_TOOL_OPTIONS",
                "",
                "JAVA_HOME",
                System.getProperty("java.home"),
                "SIZING",
                Program.distribution().resolve("lib/programs/sizing.sh").toString());
        return Program.script(Duration.ofMinutes(1), environment, folder, """
                nproc() { echo 32; }
                . "$SIZING"
                size_peer "$PWD"
                printf '%s\\n' "${sizing[@]}"
                "$JAVA_HOME/bin/java" "${sizing[@]}" $PINION_JAVA_OPTS -version 2>&1
                """);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            ''     | ''                                         | 32 cores and 131072 MiB: ParallelGC, 8192    | 8 | 16
            ''     | -XX:ActiveProcessorCount=2 -XX:MaxRAM=768m | 2 cores and 768 MiB: SerialGC, 256 MiB      | 1 | 1
            ''     | -XX:ActiveProcessorCount=4 -XX:MaxRAM=8g   | 4 cores and 8192 MiB: SerialGC, 1536 MiB    | 2 | 2
            4g     | -XX:MaxRAMPercentage=75.0                  | 32 cores and 4096 MiB: ParallelGC, 3072 MiB | 8 | 16
            512m   | -XX:MaxDirectMemorySize=1g                 | 32 cores and 512 MiB: SerialGC, 170 MiB of heap, 1024 | 8 | 1
            512Mi  | ''                                         | 32 cores and 512 MiB: SerialGC, 170 MiB     | 8 | 1
            512m   | -Xms256m                                   | 32 cores and 512 MiB: SerialGC, 256 MiB     | 8 | 1
            1.5 GB | ''                                         | 32 cores and 1536 MiB: SerialGC, 512 MiB    | 8 | 16
            1TiB   | -Xmx64m                                    | 32 cores and 131072 MiB: SerialGC, 64 MiB   | 8 | 1
            ''     | -XX:+UseSerialGC -Xmx2g                    | 32 cores and 131072 MiB: SerialGC, 2048 MiB | 8 | 16
            768MiB | -XX:-UseSerialGC -XX:+UseG1GC              | 32 cores and 768 MiB: G1GC, 256 MiB         | 8 | 1
            """)
    void theSizesFollowTheMachineAndExplicitSettingsAreKept(
            String memory, String options, String summary, int loops, int hashers) {
        assertThat(size(memory, options).expectSuccess())
                .contains("summary=" + summary, "event_loops=" + loops + "\n", "hash_threads=" + hashers + "\n");
    }

    @Test
    void theLowestLimitsOfAControlGroupAndItsParentsApply() throws IOException {
        write("proc/self/cgroup", "0::/system.slice/peer.service");
        write("sys/fs/cgroup/system.slice/memory.max", "1073741824");
        write("sys/fs/cgroup/system.slice/cpu.max", "max 100000");
        write("sys/fs/cgroup/system.slice/peer.service/memory.max", "max");
        write("sys/fs/cgroup/system.slice/peer.service/cpu.max", "250000 100000");

        assertThat(size("4GiB", "").expectSuccess()).contains("summary=3 cores and 1024 MiB");
    }

    @Test
    void aContainerOfVersion1SeesItsControlGroupAsTheRoot() throws IOException {
        write("proc/self/cgroup", "4:memory:/docker/abc\n2:cpu,cpuacct:/docker/abc");
        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "536870912");
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "200000");
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_period_us", "100000");
        assertThat(size("", "").expectSuccess()).contains("summary=2 cores and 512 MiB");

        write("sys/fs/cgroup/memory/memory.limit_in_bytes", "9223372036854771712");
        write("sys/fs/cgroup/cpu,cpuacct/cpu.cfs_quota_us", "-1");
        assertThat(size("", "").expectSuccess()).contains("summary=32 cores and 131072 MiB");
    }

    @ParameterizedTest
    @CsvSource({"lots", "2048", "100MiB", "-1g"})
    void aCapThatIsNoUsableSizeIsRefused(String memory) {
        Program.Result result = size(memory, "");

        assertThat(result.exitCode()).isEqualTo(1);
        assertThat(result.err()).contains("PINION_MEMORY is \"" + memory + "\"", "at least 512MiB");
    }
}
