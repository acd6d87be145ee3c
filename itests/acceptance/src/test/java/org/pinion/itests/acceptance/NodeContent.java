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

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** A text that was added to a cluster, and is read back from the store of a peer's embedded node. */
record NodeContent(String cid, String text) {

    /** Switches on the RPC API through which the content is read. */
    static void enableReading(ObjectNode json) {
        json.withObject("/api/kuborpc").put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + TestPeer.freePort());
    }

    static NodeContent add(TestPeer peer, String text, String... options) throws IOException {
        Path file = Files.writeString(peer.folder().resolve("content.txt"), text);
        List<String> command = new ArrayList<>(List.of("add", "-Q"));
        command.addAll(List.of(options));
        command.add(file.toString());
        return new NodeContent(
                peer.ctl(command.toArray(String[]::new)).expectSuccess().strip(), text);
    }

    /** Whether the peer reads the text without asking another node. */
    boolean isStoredOn(TestPeer peer) throws IOException, InterruptedException {
        String address = new ObjectMapper()
                .readTree(peer.folder().resolve("service.json").toFile())
                .at("/api/kuborpc/listen_multiaddress")
                .asText();
        int port = Integer.parseInt(address.substring(address.lastIndexOf('/') + 1));
        return Rest.send("POST", port, "/api/v0/cat?offline=true&arg=" + cid, peer.token())
                .body()
                .equals(text);
    }

    /** Waits until each of the peers reports the pin as {@code pinned} and has its bytes. */
    void awaitOn(List<TestPeer> peers) {
        for (TestPeer peer : peers) {
            Await.until(
                    peer.name() + " has pinned \"" + text.strip() + "\"",
                    RaftPeers.LIMIT,
                    () -> {
                        String status = peer.get("/pins/" + cid + "?local=true").body();
                        if (!status.contains("\"status\":\"pinned\"")) {
                            return "status: " + status;
                        }
                        return isStoredOn(peer) ? "" : "its node cannot read the content";
                    },
                    peer::log);
        }
    }
}
