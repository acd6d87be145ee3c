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
package org.pinion.libp2p.kad;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.ServiceLoader;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.crowd.Crowd;
import org.pinion.itests.testkit.crowd.CrowdPeer;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostFactory;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.RoutingSettings.Mode;

@LongTest
@Tag("slow")
class LargeCrowdTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);
    private static final RoutingSettings CLIENT =
            new RoutingSettings(Mode.CLIENT, Mode.OFF, 20, 10, 3, Duration.ofSeconds(10), MINUTE, Duration.ofHours(1));

    @Test
    void oneBatchMakesItsKeysFindableAmongAThousandHosts() throws Exception {
        HostSettings settings = HostSettings.of(PrivateKey.generate(KeyType.ED25519))
                .withListen(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")));
        HostFactory hosts = ServiceLoader.load(HostFactory.class).findFirst().orElseThrow();
        try (Crowd crowd = new Crowd(1000, 36);
                Host host = hosts.open(settings);
                Routing routing = new KadRoutings().open(host, CLIENT)) {
            CrowdPeer bootstrap = crowd.servers().get(0);
            host.connect(bootstrap.id(), List.of(bootstrap.address()))
                    .toCompletableFuture()
                    .join();
            Await.until("it has joined", MINUTE, () -> routing.peers().size() >= 20 ? "" : "too few peers", () -> "");
            List<Multihash> keys = IntStream.range(0, 400)
                    .mapToObj(i ->
                            Multihash.sha256(ByteBuffer.allocate(4).putInt(i).array()))
                    .toList();
            List<Integer> taken = routing.provide(
                            keys.stream().map(Multihash::bytes).toList())
                    .get(4, TimeUnit.MINUTES);
            assertThat(taken).filteredOn(count -> count > 0).hasSizeGreaterThanOrEqualTo(396);
            assertThat(keys).filteredOn(key -> crowd.isFindable(key, host.id())).hasSizeGreaterThanOrEqualTo(396);
        }
    }
}
