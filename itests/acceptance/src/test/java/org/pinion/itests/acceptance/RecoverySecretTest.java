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

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.concurrent.Callable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.TestPeer;

/** A cluster loses its machine twice, and one secret restores it: from an export while it runs, and from a scheduled backup before it starts. */
@Extended
class RecoverySecretTest {
    private static final String VARIABLE = "CLUSTER_RECOVERY_SECRET";
    private static final String WRONG = "ab".repeat(32);
    private static final String CID = "bafkqaaa";

    @TempDir
    private Path folder;

    private String token = "";
    private String address = "";

    private TestPeer machine(String name, String consensus) {
        return new TestPeer(name, folder.resolve(name)).init(name.repeat(64), json -> {
            json.withObject("/cluster/backup").put("interval", "1s");
            if (consensus.equals("raft")) {
                json.putObject("consensus").putObject("raft");
            }
        });
    }

    private static void await(TestPeer peer, String what, Callable<Boolean> condition) {
        Await.until(what, RaftPeers.LIMIT, () -> condition.call() ? "" : "not yet", peer::log);
    }

    private String publish(TestPeer peer) throws IOException {
        Path page = Files.writeString(folder.resolve("page.txt"), peer.name());
        return peer.ctl("publish", "--quiet", "--name", "blog", page.toString()).expectSuccess();
    }

    private void fill(TestPeer peer, int receiverPort) throws Exception {
        await(peer, "records can be written", () -> peer.post("/users/alice").status() == 200);
        TokenClient admin = new TokenClient("").create(peer, "alice", "admin", "test");
        token = admin.token();
        admin.require(peer, "POST", "/users/bob");
        admin.create(peer, "bob", "own", "test").require(peer, "POST", "/pins/" + CID);
        admin.require(peer, "POST", "/webhooks/ci?url=http://127.0.0.1:" + receiverPort + "/hunter2");

        address = publish(peer.with("CLUSTER_TOKEN", token));
        peer.ctl("config", "set", "maintenance.trash.retention", "77h").expectSuccess();
    }

    private void assertRestored(TestPeer peer, String secret) throws Exception {
        await(peer, "the API is closed", () -> peer.get("/allocations").status() == 401);
        peer.with("CLUSTER_TOKEN", token);
        assertThat(peer.ctl("pin", "owners", CID).expectSuccess())
                .contains("bob")
                .doesNotContain("operator");
        await(
                peer,
                "the policy is applied",
                () -> peer.ctl("config", "get", "maintenance.trash.retention")
                        .expectSuccess()
                        .contains("77h"));
        peer.ctl("webhooks", "test", "ci").expectSuccess();
        assertThat(publish(peer)).isEqualTo(address);
        assertThat(peer.ctl("secret", "recovery").expectSuccess()).isEqualTo(secret);
        assertThat(peer.log()).doesNotContain(secret.strip(), "hunter2");
    }

    private Path restoreOnline(TestPeer peer, String export, String secret) throws Exception {
        assertThat(peer.with(VARIABLE, WRONG)
                        .ctl("state", "import", "--with-records", export)
                        .out())
                .contains("does not belong");
        assertThat(peer.get("/allocations").body()).isEmpty();
        assertThat(peer.with(VARIABLE, secret)
                        .ctl("state", "import", "--with-records", export)
                        .err())
                .contains("tokens are in force")
                .doesNotContain("Warning");
        assertRestored(peer, secret);
        Instant restored = Instant.now();
        Path backup = peer.folder().resolve("backups/pins.0.jsonl.gz");
        await(peer, "a backup", () -> backup.toFile().lastModified() > restored.toEpochMilli());
        peer.stop();
        return backup;
    }

    private void restoreOffline(TestPeer peer, String backup, String secret) throws Exception {
        assertThat(peer.service("state", "import", "-f", backup).err())
                .contains("successfully imported", "Warning", VARIABLE);
        assertThat(peer.with(VARIABLE, WRONG)
                        .service("state", "import", "-f", backup)
                        .err())
                .contains("does not belong");
        Path file = Files.writeString(folder.resolve("recovery"), secret);
        peer.service("state", "import", "-f", "--recovery-secret-file", file.toString(), backup)
                .expectSuccess();
        assertRestored(peer.start(), secret);
    }

    @ParameterizedTest
    @ValueSource(strings = {"crdt", "raft"})
    void ownersUsersPolicyWebhooksAndNamesComeBackOnNewMachines(String consensus) throws Exception {
        HttpServer receiver = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 16);
        receiver.createContext("/hunter2", exchange -> {
            exchange.sendResponseHeaders(204, -1);
            exchange.close();
        });
        receiver.start();
        try (TestPeer a = machine("a", consensus);
                TestPeer b = machine("b", consensus);
                TestPeer c = machine("c", consensus)) {
            fill(a.start(), receiver.getAddress().getPort());
            String export = folder.resolve("pins.jsonl").toString();
            assertThat(a.ctl("state", "export", "--file", export).err()).contains("secrets recovery");
            String secret = a.ctl("secret", "recovery").expectSuccess();
            a.kill();

            Path backup = restoreOnline(b.start(), export, secret);
            restoreOffline(c, backup.toString(), secret);
        } finally {
            receiver.stop(0);
        }
    }
}
