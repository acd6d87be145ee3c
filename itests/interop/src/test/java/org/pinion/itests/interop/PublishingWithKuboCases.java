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
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.KuboNode;
import org.pinion.itests.testkit.TestPeer;

/** A peer beside Kubo takes over a name of another Kubo node, publishes it through the DHT, and gives it back. */
abstract class PublishingWithKuboCases {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final String OLD = "/ipfs/bafkqaalb";

    @TempDir
    Path folder;

    private static void awaitResolved(KuboNode kubo, String name, String path) {
        Await.until(
                name + " resolves to " + path,
                LIMIT,
                () -> {
                    String found =
                            kubo.ipfs("name", "resolve", "--nocache", name).strip();
                    return found.equals(path) ? "" : found;
                },
                kubo::log);
    }

    @Test
    void kuboResolvesANameOfTheClusterAndKeysMoveBothWays() throws Exception {
        try (KuboNode other = new KuboNode(
                        Binaries.kubo(),
                        folder.resolve("other"),
                        config -> config.withObject("/Routing").put("Type", "dhtserver"))
                .awaitReady()) {
            String address =
                    other.ipfs("id", "-f", "<addrs>").lines().findFirst().orElseThrow();
            try (KuboNode own = new KuboNode(Binaries.kubo(), folder.resolve("own"), config -> {
                config.withObject("/Routing").put("Type", "dhtserver");
                config.withArray("/Bootstrap").add(address);
            })) {
                TestPeer peer = SharedNode.beside(own.awaitReady().apiAddress());
                Await.until(
                        "the nodes form a DHT",
                        LIMIT,
                        () -> own.ipfs("stats", "dht", "lan").contains(other.peerId())
                                        && other.ipfs("stats", "dht", "lan").contains(own.peerId())
                                        && peer.get("/names").status() == 204
                                ? ""
                                : "not yet",
                        peer::log);
                moveAndPublish(peer, own, other);
            }
        }
    }

    private void moveAndPublish(TestPeer peer, KuboNode own, KuboNode other) throws IOException {
        String name = "/ipns/" + other.ipfs("key", "gen", "blog").strip();
        // Above the clock, so that only a lookup of the record can reveal it.
        other.ipfs("name", "publish", "--key=blog", "--sequence=4000000000000000", OLD);
        String key = folder.resolve("blog.key").toString();
        other.ipfs("key", "export", "-o", key, "blog");
        assertThat(peer.ctl("names", "import-key", "blog", key).expectSuccess().strip())
                .isEqualTo(name);

        Path site = Files.createDirectory(folder.resolve("site"));
        for (String content : List.of("first", "second")) {
            Files.writeString(site.resolve("index.html"), content);
            String path = "/ipfs/"
                    + peer.ctlJson("publish", site.toString(), "--name", "blog")
                            .path("cid")
                            .asText();
            awaitResolved(own, name, path);
            awaitResolved(other, name, path);
            assertThat(other.ipfs("cat", path + "/index.html")).isEqualTo(content);
        }

        String exported = folder.resolve("exported.pem").toString();
        long sequence = peer.ctlJson("names", "export-key", "--format", "pem-pkcs8-cleartext", "blog", exported)
                .path("sequence")
                .asLong();
        peer.ctl("names", "rm", "blog").expectSuccess();
        own.ipfs("key", "import", "--format=pem-pkcs8-cleartext", "back", exported);
        own.ipfs("name", "publish", "--key=back", "--sequence=" + (sequence + 1), OLD);
        awaitResolved(other, name, OLD);
    }
}
