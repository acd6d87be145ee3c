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
package org.pinion.itests.testkit.fakes;

import java.time.Duration;
import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ClusterSettings;

/** Settings for components that run without a service.json. */
public final class TestSettings {
    private TestSettings() {}

    /** The section {@code cluster} of a writer that repins. */
    public static ClusterSettings cluster() {
        return cluster(false, false, ClusterSettings.PinOnly.ALL, ClusterSettings.Resources.DEFAULT, Duration.ZERO);
    }

    /** The section {@code cluster} with the default intervals, such as 15 seconds for pings. */
    public static ClusterSettings cluster(
            boolean follower,
            boolean disableRepinning,
            ClusterSettings.PinOnly pinOnly,
            ClusterSettings.Resources resources,
            Duration mdns) {
        return new ClusterSettings(
                "peer-one",
                false,
                List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")),
                List.of(),
                List.of(),
                new ClusterSettings.Connections(400, 100, Duration.ofMinutes(2)),
                resources,
                new ClusterSettings.Pubsub(Duration.ofMinutes(30), Duration.ofSeconds(10), 4, 2, 6, false),
                Duration.ofSeconds(3),
                Duration.ofMinutes(5),
                Duration.ofMinutes(12),
                -1,
                -1,
                Duration.ofSeconds(15),
                Duration.ofSeconds(5),
                mdns,
                pinOnly,
                disableRepinning,
                follower,
                List.of(),
                "peerstore",
                List.of());
    }
}
