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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/**
 * What a team keeps in a running cluster: users with tokens, a user's pin request, a name with two versions, a pin with three owners, and a pin in the trash.
 * Creating it switches authentication on, and gives every peer's ctl the administrator's token.
 */
final class TeamContent {
    private final TokenClient admin;
    private final TokenClient alice;
    private final NodeContent requested;
    private final NodeContent trashed;
    private final NodeContent shared;
    private final String name;

    /** The settings that every peer needs. The Kubo RPC API stays open, for reading the stored bytes. */
    static void configure(ObjectNode json) {
        NodeContent.enableReading(json);
        json.withObject("/names/publisher").put("secret", "ab".repeat(32));
        configureRunning(json);
    }

    /** Those of the settings that need no restart. They suffice for peers that serve the Kubo RPC API and share the keys of names. */
    static void configureRunning(ObjectNode json) {
        json.withObject("/api/kuborpc").put("authentication", "none");
        json.withObject("/maintenance/trash").put("retention", "24h");
    }

    /** Writes through the last of the peers, so that the others have it only by replication. */
    TeamContent(List<TestPeer> peers) throws IOException, InterruptedException {
        TestPeer writer = peers.get(peers.size() - 1);
        shared = addAsOperator(writer, "pinned by the operator");
        // Raft accepts records only when every member has shown that it supports them.
        await(writer, "records can be written", () -> writer.post("/users/lead").status() == 200 ? "" : "not yet");
        admin = new TokenClient(writer.token()).create(writer, "lead", "admin", "test");
        admin.require(writer, "POST", "/users/alice");
        alice = admin.create(writer, "alice", "own", "test");
        peers.forEach(peer -> alice.awaitAnswer(peer, "alice", RaftPeers.LIMIT));

        requested = NodeContent.add(writer.with("CLUSTER_TOKEN", alice.token()), "requested by a user", "--wait");
        peers.forEach(peer -> peer.with("CLUSTER_TOKEN", admin.token()));
        trashed = NodeContent.add(writer, "unpinned by mistake", "--wait");
        admin.require(writer, "DELETE", "/pins/" + trashed.cid());
        admin.require(writer, "POST", "/users/bob");
        admin.create(writer, "bob", "own", "test").require(writer, "POST", "/pins/" + shared.cid());
        admin.require(writer, "POST", "/names/docs/versions?cid=" + shared.cid());
        publish(writer, "first version");
        name = publish(writer, "second version");
    }

    /** A pin that is made with a token belongs to its user, whereas the local shell is the operator. */
    private static NodeContent addAsOperator(TestPeer peer, String text) throws IOException {
        if (peer.token().isEmpty()) {
            return NodeContent.add(peer, text, "--wait");
        }
        NodeContent content = NodeContent.add(peer, text, "--no-pin");
        peer.service("shell", "-c", "cluster:pin-add --wait " + content.cid()).expectSuccess();
        return content;
    }

    private static String publish(TestPeer peer, String text) throws IOException {
        Path page = Files.writeString(peer.folder().resolve("page.txt"), text);
        return peer.ctl("publish", "--quiet", "--name", "blog", "--ttl", "0s", page.toString())
                .expectSuccess()
                .strip();
    }

    TokenClient admin() {
        return admin;
    }

    /** Checks the tokens and the user's request at each peer, and that the pin in the trash comes back. */
    void assertUsersAndTrashOn(List<TestPeer> peers) throws IOException, InterruptedException {
        for (TestPeer peer : peers) {
            assertThat(Rest.send("GET", peer.apiPort(), "/allocations").status())
                    .isEqualTo(401);
            await(peer, "the user sees her pin alone", () -> {
                String pins = alice.require(peer, "GET", "/allocations");
                return pins.lines().count() == 1 && pins.contains(requested.cid()) ? "" : pins;
            });
        }
        peers.get(0).ctl("trash", "restore", trashed.cid()).expectSuccess();
        assertThat(peers.get(0).ctl("pin", "owners", shared.cid()).expectSuccess())
                .containsPattern("(?s)operator.*name +docs.*request +bob");
        admin.require(peers.get(0), "DELETE", "/names/docs");
        admin.require(peers.get(0), "DELETE", "/requests/bob");
    }

    /** Checks that each peer has all bytes in its own store after a garbage collection, and that the name can be rolled back. */
    void assertStoredOn(List<TestPeer> peers) throws IOException, InterruptedException {
        for (TestPeer peer : peers) {
            await(peer, "it has pinned the restored pin", () -> {
                String status = admin.require(peer, "GET", "/pins/" + trashed.cid() + "?local=true");
                return status.contains("\"status\":\"pinned\"") ? "" : status;
            });
        }
        admin.require(peers.get(0), "DELETE", "/trash");
        admin.require(peers.get(0), "POST", "/ipfs/gc");
        awaitStored(peers, requested);
        awaitStored(peers, trashed);
        awaitStored(peers, shared);
        awaitStored(peers, new NodeContent(name, "second version"));
        peers.get(0).ctl("names", "rollback", "blog").expectSuccess();
        awaitStored(peers, new NodeContent(name, "first version"));
    }

    private static void awaitStored(List<TestPeer> peers, NodeContent content) {
        peers.forEach(peer -> await(peer, "it stores " + content, () -> content.isStoredOn(peer) ? "" : "it does not"));
    }

    private static void await(TestPeer peer, String what, Await.Condition condition) {
        Await.until(peer.name() + ": " + what, RaftPeers.LIMIT, condition, peer::log);
    }
}
