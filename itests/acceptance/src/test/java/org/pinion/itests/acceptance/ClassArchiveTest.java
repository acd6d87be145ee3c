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

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** What makes starts quick: classes come from the archive that the first use of the programs made. */
class ClassArchiveTest {
    /** Of some 7,000; those whose format or place no archive takes. */
    private static final int MAX_FROM_JARS = 200;

    @TempDir
    Path folder;

    @Test
    void startsReadFewClassesFromJars() throws Exception {
        Program.ours(Map.of("PINION_WAIT_FOR_ARCHIVE", "1"), folder, "ipfs-cluster-service", "--version")
                .expectSuccess();
        Path log = folder.resolve("classes");
        try (TestPeer peer = new TestPeer("archived", folder.resolve("peer"))
                .init(TestCluster.SECRET, json -> {})
                .with("PINION_JAVA_OPTS", "-Xlog:class+load=info:file=" + log)) {
            peer.start();
            peer.stop();
        }

        List<String> loaded = Files.readAllLines(log);

        assertThat(loaded).filteredOn(line -> line.contains(" org.pinion.")).hasSizeGreaterThan(1000);
        assertThat(loaded)
                .filteredOn(line -> line.contains("source: jar:") || line.contains("source: file:"))
                // No archive takes picocli's classes, which are of Java 5.
                .filteredOn(line -> !line.contains("/info/picocli/"))
                .hasSizeLessThan(MAX_FROM_JARS);
        assertThat(loaded)
                .as("no signed jar is verified")
                .noneMatch(line -> line.contains(" sun.security.pkcs.PKCS7 "));
    }
}
