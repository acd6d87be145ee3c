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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.URI;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipfsconnector.embedded.gc.GcSettings;
import org.pinion.ipfsconnector.embedded.providing.ProvideJobs;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows;
import org.pinion.ipfsconnector.embedded.routing.RoutingChoice;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ByteSize;

class EmbeddedSettingsTest {
    private static final String PEER = "12D3KooWBynerVFHXKFnHDpsR8MSxuiLKF6yCCoHxEm8UqpaTUXj";

    @Test
    void everyKeyIsRead() {
        EmbeddedSettings settings = EmbeddedSettings.of(Map.ofEntries(
                Map.entry("listen.multiaddresses", new String[] {"/ip4/127.0.0.1/tcp/1"}),
                Map.entry("announce.multiaddresses", new String[] {"/ip4/1.2.3.4/tcp/2"}),
                Map.entry("bootstrap", new String[] {"/ip4/1.2.3.4/tcp/3"}),
                Map.entry("peering", new String[] {"/ip4/1.2.3.4/tcp/4/p2p/" + PEER}),
                Map.entry("storage.max", "1.5GiB"),
                Map.entry("storage.gc.watermark", 70),
                Map.entry("connect.swarms.delay", "7s"),
                Map.entry("pin.timeout", "3m"),
                Map.entry("repogc.timeout", "1h"),
                Map.entry("informer.trigger.interval", 9),
                Map.entry("unpin.disable", true),
                Map.entry("routing", "autoclient"),
                Map.entry("routing.bootstrap", new String[] {"/dnsaddr/example.com/p2p/" + PEER}),
                Map.entry("routing.endpoints", new String[] {"https://example.com"}),
                Map.entry("http.retrieval", true),
                Map.entry("provide.strategy", "roots"),
                Map.entry("provide.interval", "11h"),
                Map.entry("port.mapping", true)));
        assertThat(settings)
                .isEqualTo(new EmbeddedSettings(
                        List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/1")),
                        List.of(Multiaddr.parse("/ip4/1.2.3.4/tcp/2")),
                        List.of(Multiaddr.parse("/ip4/1.2.3.4/tcp/3")),
                        List.of(Multiaddr.parse("/ip4/1.2.3.4/tcp/4/p2p/" + PEER)),
                        3L << 29,
                        Duration.ofSeconds(7),
                        Duration.ofMinutes(3),
                        new GcSettings(70, Duration.ofHours(1), Duration.ofMinutes(3)),
                        9,
                        true,
                        new RoutingChoice(
                                RoutingChoice.Type.AUTOCLIENT,
                                List.of(Multiaddr.parse("/dnsaddr/example.com/p2p/" + PEER)),
                                List.of(URI.create("https://example.com")),
                                true),
                        new ProvideJobs.Plan(ProvideRows.Strategy.ROOTS, Duration.ofHours(11)),
                        true,
                        false,
                        false));
    }

    @Test
    void sizesAreInThousandsOrPowersOf1024() {
        assertThat(ByteSize.parse("10GB")).isEqualTo(10_000_000_000L);
        assertThat(ByteSize.parse("512MiB")).isEqualTo(512L << 20);
        assertThat(ByteSize.parse("5 K")).isEqualTo(5000);
        assertThat(ByteSize.parse("77")).isEqualTo(77);
        assertThat(ByteSize.parse("999999999999999PB")).isEqualTo(Long.MAX_VALUE);
    }
}
