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
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ForeignProcess;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/** A real Kubo is the outsider: it knows every CID and address, and tries to fetch what restores, imports and joins could publish. */
@Tag("kubo")
class PrivateContentTest {
    private static final Duration LIMIT = Duration.ofSeconds(90);

    @TempDir
    Path folder;

    private final List<TestPeer> peers = new ArrayList<>();
    private KuboNode outsider;

    @BeforeEach
    void startTheOutsider() throws IOException {
        Optional<Path> ipfs = ForeignProcess.find("KUBO_BIN", "ipfs");
        assumeTrue(ipfs.isPresent(), "no Kubo; set KUBO_BIN");
        outsider = new KuboNode(ipfs.get(), folder.resolve("kubo")).awaitReady();
    }

    @AfterEach
    void stopAll() {
        peers.forEach(TestPeer::close);
        if (outsider != null) {
            outsider.close();
        }
    }

    @Test
    void onlyTheCommandPublishesAPrivateCluster() throws Exception {
        TestPeer first = peer("first", json -> {}).start();
        ctl(first, "disks", "add", Files.createDirectory(folder.resolve("disk")).toString());
        ctl(first, "config", "set", "cluster.private", "false");
        awaitFetched(first, NodeContent.add(first, "public", "--wait"));
        String whilePublic = export(first, "public.jsonl");

        ctl(first, "config", "set", "cluster.private", "true");
        first.awaitReady();
        NodeContent secret = NodeContent.add(first, "secret", "--wait");
        ctl(first, "state", "import", "--with-records", whilePublic);
        assertWithheld(first, secret);

        TestPeer joiner = peer("joiner", json -> {}).start("--bootstrap", first.clusterAddress());
        secret.awaitOn(List.of(joiner));
        NodeContent theirs = NodeContent.add(joiner, "added at the joiner", "--wait");
        assertWithheld(joiner, secret);
        assertWithheld(joiner, theirs);
        ctl(first, "peers", "rm", joiner.id());
        joiner.kill();

        String whilePrivate = export(first, "private.jsonl");
        assertThat(peer("public", json -> {})
                        .service("state", "import", "-f", whilePrivate)
                        .err())
                .contains("nothing was imported: the pins are from a private cluster");

        loseAllButTheDataDisk(first);
        assertWithheld(first, secret);

        ctl(first, "state", "import", whilePrivate);
        assertThat(ctl(first, "config", "set", "cluster.private", "false"))
                .contains("the content of 3 pins is now public");
        awaitFetched(first, secret);
        assertThat(ctl(first, "audit", "ls")).contains("PrivacyReleased", "3 pins");
    }

    /** The setting came from the policy, which is lost with the index. */
    private static void loseAllButTheDataDisk(TestPeer peer) throws IOException {
        Await.until(
                "the blocks have left the index disk",
                LIMIT,
                () -> peer.bash("grep -rqa secret ../disk").exitCode() == 0 ? "" : "not yet",
                peer::log);
        assertThat(peer.stop()).isZero();
        peer.bash("rm -r pinion/data pinion/pinion-privacy").expectSuccess();
        peer.service("salvage", "--new-store").expectSuccess();
        Files.createFile(peer.folder().resolve("pinion/founder"));
        peer.start();
    }

    @Test
    void aMemberWithoutTheSwarmKeyGetsNothingAndAcceptsNoAdds() throws Exception {
        TestPeer first = peer(
                        "first",
                        json -> json.withObject("/ipfs_connector/embedded").put("swarm_key", "5a".repeat(32)))
                .start();
        TestPeer keyless = peer("keyless", json -> {}).start("--bootstrap", first.clusterAddress());
        for (TestPeer peer : List.of(first, keyless)) {
            Await.until(
                    peer.name() + " names the key",
                    LIMIT,
                    () -> {
                        String health = peer.ctl("health", "cluster").out();
                        return health.contains("keyless lacks the cluster's swarm key") ? "" : health;
                    },
                    peer::log);
        }

        NodeContent secret = NodeContent.add(first, "for the swarm", "--wait");

        assertThat(secret.isStoredOn(first)).isTrue();
        assertThat(secret.isStoredOn(keyless)).isFalse();
        assertThat(fetches(keyless, secret)).isFalse();
        Program.Result refused = keyless.ctlWithInput("mine", "add", "-");
        assertThat(refused.exitCode()).isNotZero();
        assertThat(refused.out() + refused.err()).contains("nothing was added", "swarm key");
    }

    private TestPeer peer(String name, Consumer<ObjectNode> change) {
        TestPeer peer = new TestPeer(name, folder.resolve(name));
        peers.add(peer);
        return peer.init(TestCluster.SECRET, change.andThen(NodeContent::enableReading));
    }

    private static String ctl(TestPeer peer, String... arguments) {
        Program.Result result = peer.ctl(arguments);
        return result.expectSuccess() + result.err();
    }

    private String export(TestPeer peer, String name) {
        String file = folder.resolve(name).toString();
        ctl(peer, "state", "export", "--file", file);
        return file;
    }

    private void awaitFetched(TestPeer peer, NodeContent content) {
        Await.until("Kubo gets the content", LIMIT, () -> fetches(peer, content) ? "" : "it gets nothing", peer::log);
    }

    private void assertWithheld(TestPeer peer, NodeContent content) throws Exception {
        Await.until(
                peer.name() + " has the content",
                LIMIT,
                () -> content.isStoredOn(peer) ? "" : "its node cannot read it",
                peer::log);
        assertThat(fetches(peer, content))
                .as("Kubo gets the content from " + peer.name())
                .isFalse();
    }

    /** A connection that the peer refuses is one way to get nothing, so its result is not checked. */
    private boolean fetches(TestPeer peer, NodeContent content) throws Exception {
        String node = "/ip4/127.0.0.1/tcp/" + peer.ipfsPort() + "/p2p/"
                + peer.ctlJson("id").at("/ipfs/id").asText();
        Rest.send("POST", outsider.apiPort(), "/api/v0/swarm/connect?timeout=3s&arg=" + node);
        Rest.send("POST", outsider.apiPort(), "/api/v0/block/stat?timeout=2s&arg=" + content.cid());
        return outsider.has(content.cid());
    }
}
