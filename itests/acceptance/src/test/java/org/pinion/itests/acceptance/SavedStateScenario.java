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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestPeer;

/** The pin set of a running peer is saved and brought back, whatever its consensus is. */
final class SavedStateScenario {
    private static final int PINS = 3_000;

    private SavedStateScenario() {}

    /** The peer has no pins. It is stopped at the end. */
    static void checkUnderCrdt(TestPeer peer) throws IOException {
        aCopyIsTheWholePinSet(peer);

        assertThat(peer.service("state", "crdt", "info").expectSuccess())
                .matches("Number of heads: 1\\. Current max-height: [0-9]+\\. Dirty: false\nHeads: \\[baf[a-z0-9]+]");
        assertThat(peer.service("state", "crdt", "dot").expectSuccess()).startsWith("digraph CRDTDAG {");
        assertThat(peer.service("state", "crdt", "mark-dirty").expectSuccess()).isEqualTo("Datastore marked 'dirty'\n");
        assertThat(peer.service("state", "crdt", "info").expectSuccess()).contains("Dirty: true");
        Program.Result other = peer.service("state", "export", "--consensus", "raft");
        assertThat(other.exitCode()).isEqualTo(1);
        assertThat(other.err()).contains("has no section consensus.raft");
    }

    /** The peer has no pins. It is stopped at the end. */
    static void checkUnderRaft(TestPeer peer) throws IOException {
        aCopyIsTheWholePinSet(peer);

        peer.service("state", "export", "--consensus", "raft").expectSuccess();
        Program.Result dag = peer.service("state", "crdt", "info");
        assertThat(dag.exitCode()).isEqualTo(1);
        assertThat(dag.err()).contains("crdt subcommands can only be run on peers initialized with crdt consensus");
    }

    private static void aCopyIsTheWholePinSet(TestPeer peer) throws IOException {
        Path folder = Files.createDirectory(peer.folder().resolve("saved"));
        Path first = Files.writeString(folder.resolve("first.jsonl"), pins());
        Path copy = folder.resolve("copy.jsonl");
        assertThat(peer.ctl("state", "import", first.toString()).expectSuccess())
                .isEqualTo("added: 3000, changed: 0, removed: 0, unchanged: 0\n");
        peer.ctl("state", "export", "--file", copy.toString()).expectSuccess();
        assertThat(copy).content().hasLineCount(PINS);

        peer.ctl("pin", "rm", "--no-status", cid(1)).expectSuccess();
        peer.ctl("pin", "add", "--no-status", "--name", "other", cid(2)).expectSuccess();
        peer.ctl("pin", "add", "--no-status", cid(PINS)).expectSuccess();
        String before = peer.ctl("state", "export").expectSuccess();

        String[] replace = {"state", "import", "--replace", copy.toString()};
        assertThat(peer.ctl("state", "import", "--dry-run", "--replace", copy.toString())
                        .expectSuccess())
                .isEqualTo("would be added: 1, changed: 1, removed: 1, unchanged: 2998\n");
        Path bad = folder.resolve("bad.jsonl");
        Files.writeString(bad, Files.readString(copy).substring(0, 10_000));
        Program.Result refused = peer.ctl("state", "import", "--replace", bad.toString());
        assertThat(refused.exitCode()).isEqualTo(2);
        assertThat(refused.out()).contains("Code: 400").containsPattern("line [0-9]+ is no pin");
        assertThat(peer.ctl("state", "export").expectSuccess()).isEqualTo(before);

        assertThat(peer.ctl(replace).expectSuccess()).isEqualTo("added: 1, changed: 1, removed: 1, unchanged: 2998\n");
        assertThat(peer.ctl("state", "export").expectSuccess()).isEqualTo(Files.readString(copy));
        assertThat(peer.stop()).isZero();
        assertThat(peer.service("state", "export").expectSuccess()).isEqualTo(Files.readString(copy));
        assertThat(peer.service("state", "verify").expectSuccess().lines())
                .contains("datastore: fine", "pins and indexes: fine", "DAG of the CRDT: fine");
    }

    private static String pins() {
        StringBuilder lines = new StringBuilder();
        for (int i = 0; i < PINS; i++) {
            lines.append("{\"cid\":\"").append(cid(i)).append("\",\"type\":\"pin\",\"name\":\"größe ");
            lines.append(i).append("\",\"max_depth\":-1,\"replication_factor_min\":-1,\"replication_factor_max\":-1,");
            lines.append("\"timestamp\":\"2024-05-06T07:08:09Z\"}\r\n");
        }
        return lines.toString();
    }

    /** A CID that has its content in itself. */
    private static String cid(int number) {
        byte[] text = ("%08d".formatted(number)).getBytes(StandardCharsets.US_ASCII);
        return "f01550008" + HexFormat.of().formatHex(text);
    }
}
