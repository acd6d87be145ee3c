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
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Somebody takes a pin away at the IPFS node, past the cluster. */
@UsesSinglePeer
class LostPinTest {
    private static final String CID = "bafkqaaa";

    @Test
    void itsStatusSaysSoAndRecoveringPinsItAgain(SinglePeer single) throws Exception {
        int rpc = TestPeer.freePort();
        TestPeer peer = single.reset(json -> {
            json.withObject("/api/kuborpc")
                    .put("listen_multiaddress", "/ip4/127.0.0.1/tcp/" + rpc)
                    .put("cluster_pins", false);
            json.withObject("/cluster").put("pin_recover_interval", "12m");
        });
        peer.ctl("pin", "add", "--wait", CID).expectSuccess();

        // a comparison that was already due may still come in between, and pin it
        Await.until(
                "the status tells",
                Duration.ofSeconds(30),
                () -> {
                    Rest.send("POST", rpc, "/api/v0/pin/rm?arg=" + CID);
                    return lacks(peer, "unexpectedly_unpinned");
                },
                peer::log);
        assertThat(peer.post("/pins/" + CID + "/recover").status()).isEqualTo(200);

        Await.until("it is pinned again", Duration.ofSeconds(30), () -> lacks(peer, "pinned"), peer::log);
    }

    private static String lacks(TestPeer peer, String status) throws IOException, InterruptedException {
        String answer = peer.get("/pins/" + CID).body();
        assertThat(answer).doesNotContain("cluster_error");
        return answer.contains("\"status\":\"" + status) ? "" : answer;
    }
}
