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
package org.pinion.cli.service;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.Surroundings;
import org.pinion.spi.privacy.PrivacyMarks;

/** The offline commands keep the content of a private peer private. */
@Tag("slow")
class PrivateStateTest {
    private static final String PIN =
            "{\"cid\":\"QmYyQSo1c1Ym7orWxLYvCrM2EmxFTANf8wXmmE7DWjhx5N\",\"type\":\"pin\",\"max_depth\":-1}\n";

    @TempDir
    Path folder;

    private String output;

    private int run(String peer, String... arguments) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        PrintStream both = new PrintStream(bytes, true, StandardCharsets.UTF_8);
        int status = Main.run(
                new Surroundings(InputStream.nullInputStream(), both, both, Map.of()),
                Stream.concat(Stream.of("--config", folder.resolve(peer).toString()), Stream.of(arguments))
                        .toArray(String[]::new));
        output = bytes.toString(StandardCharsets.UTF_8);
        return status;
    }

    private void succeed(String peer, String... arguments) {
        assertThat(run(peer, arguments)).as(() -> output).isZero();
    }

    @Test
    void anExportOfAPrivatePeerIsImportedOnlyByAPrivateOne() throws IOException {
        String export = folder.resolve("export").toString();
        succeed("private", "init", "--private");
        succeed(
                "private",
                "state",
                "import",
                "-f",
                Files.writeString(folder.resolve("pins"), PIN).toString());
        succeed("private", "state", "export", "-f", export);
        succeed("public", "init", "--ipfs", "embedded");

        assertThat(run("public", "state", "import", "-f", export)).isNotZero();
        assertThat(output).contains("nothing was imported", "cluster.private");
        assertThat(run("public", "state", "import", "-f", "--skip-invalid", export))
                .isNotZero();
        assertThat(output).contains("nothing was imported");
        succeed("public", "state", "export");
        assertThat(output).doesNotContain("QmYyQSo1");

        succeed("private", "state", "import", "-f", export);
    }

    @Test
    void aMarkInTheDatastoresFolderOutranksTheSettingsAndKubo() throws IOException {
        String pins = Files.writeString(folder.resolve("pins"), PIN).toString();
        succeed("embedded", "init", "--ipfs", "embedded");
        succeed("kubo", "init");
        for (String peer : List.of("embedded", "kubo")) {
            succeed(peer, "state", "import", "-f", pins);
            new PrivacyMarks(Set.of("private/1"), Set.of()).write(folder.resolve(peer + "/pinion/data/rocksdb"));
        }

        succeed("embedded", "state", "export");
        assertThat(output).contains("\"privacy\":\"private\"");
        assertThat(run("kubo", "config", "check")).isNotZero();
        assertThat(output).contains("content is private until", "needs the embedded IPFS node");
    }
}
