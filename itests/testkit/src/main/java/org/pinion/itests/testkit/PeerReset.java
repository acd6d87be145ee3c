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
package org.pinion.itests.testkit;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/** Brings running peers back to a known state, so that the next test need not start new ones. */
public final class PeerReset {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private PeerReset() {}

    /** Replaces the peer's service.json, and waits until the peer has applied it. */
    public static void loadConfiguration(TestPeer peer, ObjectNode configuration) {
        peer.reconfigure(json -> json.removeAll().setAll(configuration.deepCopy()));
    }

    /**
     * Removes the names and pins of the cluster of these peers, and empties their trash and their stores.
     *
     * @throws AssertionError if something is left after a minute
     */
    public static void removeContent(List<TestPeer> peers) {
        for (TestPeer peer : peers) {
            // Hundreds of unpins take long on a busy machine, so they do not count against the limit below.
            Await.until(peer.name() + " takes unpins", LIMIT, () -> unpinAll(peer), peer::log);
            Await.until(peer.name() + " has no pins and no garbage", LIMIT, () -> removeContent(peer), peer::log);
        }
    }

    /** Returns the empty text, by which a wait ends. */
    private static String unpinAll(TestPeer peer) throws IOException, InterruptedException {
        String pins = peer.get("/allocations").body();
        if (!pins.isEmpty()) {
            for (String name : peer.get("/names").body().lines().toList()) {
                peer.delete("/names/" + JSON.readTree(name).path("name").asText());
            }
            for (String pin : pins.lines().toList()) {
                peer.delete("/pins/" + JSON.readTree(pin).path("cid").asText());
            }
        }
        return "";
    }

    /** Returns what is left. */
    private static String removeContent(TestPeer peer) throws IOException, InterruptedException {
        unpinAll(peer);
        String left =
                peer.get("/allocations").body() + peer.get("/pins?local=true").body();
        if (!left.isEmpty()) {
            return left;
        }
        TestTrash.empty(peer);
        Rest.Answer collected = peer.post("/ipfs/gc?local=true");
        return collected.status() == 200 ? "" : collected.toString();
    }
}
