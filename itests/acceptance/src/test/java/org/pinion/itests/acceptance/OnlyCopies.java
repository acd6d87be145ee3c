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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;
import org.pinion.itests.testkit.TestTrash;

/** Content that exactly one peer stores, so that a wrong unpin loses it. The peers need {@link NodeContent#enableReading}. */
final class OnlyCopies {
    private final Map<TestPeer, List<NodeContent>> byHolder = new HashMap<>();

    /** Adds new content to one peer, and returns its CID. */
    String add(TestPeer holder) throws IOException {
        NodeContent content = addTo(holder, "only " + holder.name() + " has this: " + UUID.randomUUID());
        expect(holder, content);
        return content.cid();
    }

    /** Expects from now on that a peer keeps this content too. */
    void expect(TestPeer holder, NodeContent content) {
        byHolder.computeIfAbsent(holder, peer -> new ArrayList<>()).add(content);
    }

    /** Checks that every holder has all the pins in its pin set, and keeps its own content. */
    void assertPinnedAndKept() throws IOException, InterruptedException {
        for (TestPeer peer : byHolder.keySet()) {
            byHolder.values().stream().flatMap(List::stream).forEach(content -> awaitInPinSet(peer, content.cid()));
            assertSurviveGc(peer);
        }
    }

    /** A real unpin that is queued last shows that the tracker has done its unpins, and that the collection deletes. */
    void assertSurviveGc(TestPeer peer) throws IOException, InterruptedException {
        String garbage = addTo(peer, "garbage " + UUID.randomUUID()).cid();
        assertThat(peer.post("/pins/recover?local=true").status()).isBetween(200, 204);
        assertThat(peer.delete("/pins/" + garbage).status()).isEqualTo(200);
        awaitNodePin(peer, garbage, false);

        TestTrash.empty(peer);
        peer.ctl("ipfs", "gc", "--local").expectSuccess();

        assertThat(node(peer, "cat?offline=true&arg=" + garbage).status()).isNotEqualTo(200);
        assertThat(byHolder).containsKey(peer);
        for (NodeContent copy : byHolder.getOrDefault(peer, List.of())) {
            assertThat(readStored(peer, copy)).as(peer::log).isEqualTo(copy.text());
        }
    }

    /** Reads content from a peer's own blocks, without asking other nodes. */
    static String readStored(TestPeer peer, NodeContent content) throws IOException, InterruptedException {
        return node(peer, "cat?offline=true&arg=" + content.cid()).body();
    }

    static void awaitNodePin(TestPeer peer, String cid, boolean pinned) {
        Await.until(
                cid + (pinned ? " is pinned" : " is unpinned") + " on the node of " + peer.name(),
                RaftPeers.LIMIT,
                () -> node(peer, "pin/ls?type=recursive").body().contains(cid) == pinned ? "" : "not yet",
                peer::log);
    }

    private static void awaitInPinSet(TestPeer peer, String cid) {
        Await.until(
                peer.name() + " has " + cid + " in its pin set",
                RaftPeers.LIMIT,
                () -> peer.get("/allocations/" + cid).status() == 200 ? "" : "not yet",
                peer::log);
    }

    private static NodeContent addTo(TestPeer peer, String text) throws IOException {
        for (String metric : List.of("freespace", "tag:group")) {
            Await.until(
                    "the metric " + metric + " of " + peer.name(),
                    RaftPeers.LIMIT,
                    () -> peer.get("/monitor/metrics/" + metric).body().contains(peer.id()) ? "" : "none",
                    peer::log);
        }
        NodeContent content = NodeContent.add(peer, text, "--rmin", "1", "--rmax", "1", "--allocations", peer.id());
        awaitNodePin(peer, content.cid(), true);
        return content;
    }

    private static Rest.Answer node(TestPeer peer, String command) throws IOException, InterruptedException {
        return Rest.send("POST", peer.port("kuborpc"), "/api/v0/" + command, peer.token());
    }
}
