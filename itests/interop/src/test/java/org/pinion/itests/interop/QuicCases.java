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
package org.pinion.itests.interop;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** The embedded node and a Kubo daemon that has nothing but QUIC. Every block is checked against its CID by who gets it. */
abstract class QuicCases {
    private static final int MEBIBYTES = 100;

    @TempDir
    Path folder;

    private static String quic(int port) {
        return "/ip4/127.0.0.1/udp/" + port + "/quic-v1";
    }

    private KuboNode kubo(int port) throws IOException {
        return new KuboNode(Binaries.kubo(), folder.resolve("kubo"), config -> {
                    config.withObject("/Addresses").putArray("Swarm").add(quic(port));
                    config.withObject("/Swarm/Transports/Network").put("TCP", false);
                })
                .awaitReady();
    }

    private Path file(int seed) throws IOException {
        Path file = folder.resolve("file" + seed);
        Random random = new Random(seed);
        byte[] part = new byte[1 << 20];
        try (OutputStream out = Files.newOutputStream(file)) {
            for (int i = 0; i < MEBIBYTES; i++) {
                random.nextBytes(part);
                out.write(part);
            }
        }
        return file;
    }

    private static String post(int port, String command) throws IOException, InterruptedException {
        Rest.Answer answer = Rest.send("POST", port, "/api/v0/" + command);
        assertThat(answer.status()).as(command + ": " + answer.body()).isEqualTo(200);
        return answer.body();
    }

    @Test
    void aLargeFileComesFromKuboThatWeDialed() throws Exception {
        int port = TestPeer.freePort();
        try (KuboNode kubo = kubo(port)) {
            TestPeer ours = SharedNode.embedded();
            int rpc = ours.port("kuborpc");
            String cid = kubo.ipfs("add", "-Q", file(1).toString()).strip();

            post(rpc, "swarm/connect?arg=" + quic(port) + "/p2p/" + kubo.peerId());
            ours.ctl("pin", "add", "--wait", cid).expectSuccess();

            assertThat(post(rpc, "swarm/peers")).contains(quic(port));
            assertThat(post(rpc, "pin/verify?verbose=true")).contains(cid).doesNotContain("\"Ok\":false");
        }
    }

    @Test
    void kuboFetchesALargeFileFromUsAfterItDialedUs() throws Exception {
        String address = SharedNode.ADDRESSES.get("quic");
        try (KuboNode kubo = kubo(TestPeer.freePort())) {
            TestPeer ours = SharedNode.embedded();
            int rpc = ours.port("kuborpc");
            String cid =
                    ours.ctl("add", "-Q", file(2).toString()).expectSuccess().strip();
            String id = post(rpc, "id").replaceAll("(?s).*\"ID\":\"([^\"]+)\".*", "$1");

            kubo.ipfs("swarm", "connect", address + "/p2p/" + id);
            kubo.ipfs("pin", "add", cid);

            assertThat(kubo.ipfs("swarm", "peers")).contains(address);
            assertThat(kubo.ipfs("pin", "verify", "--verbose")).contains(cid + " ok");
        }
    }
}
