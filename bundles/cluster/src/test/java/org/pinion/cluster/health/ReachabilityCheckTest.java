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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.cluster.host.FakeHost;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.Reachability;
import org.pinion.spi.health.Problem;

/** The reachability of this peer is reported locally, in its identity and in its pings. */
class ReachabilityCheckTest {
    private final Fakes fakes = new Fakes();
    private final FakeHost host = new FakeHost();
    private final ReachabilityCheck reach = new ReachabilityCheck(fakes.peer);

    private String text(Reachability heard, String... told) {
        host.heard = heard;
        host.told = Stream.of(told).map(Multiaddr::parse).toList();
        return fakes.problems.reachability();
    }

    @Test
    void itIsSaidWhereOthersComeIn() {
        fakes.host(host);
        fakes.problems.setHost(reach);
        String inside = "/ip4/192.168.1.2/tcp/9096";
        String outside = "/ip4/8.8.8.8/tcp/9096";
        String relayed = "/ip4/9.9.9.9/tcp/1/p2p/" + Fakes.peer(2) + "/p2p-circuit";

        assertThat(text(Reachability.UNKNOWN, inside)).isEmpty();
        assertThat(text(Reachability.PUBLIC, inside, outside, relayed)).isEqualTo("public at " + outside);
        assertThat(text(Reachability.PRIVATE, inside, outside, relayed)).isEqualTo("relayed at " + relayed);
        assertThat(text(Reachability.PRIVATE, inside, outside)).isEqualTo("private");

        assertThat(PingValue.parse(PingValue.UNKNOWN.withReachability("private").toJson())
                        .reachability())
                .isEqualTo("private");
    }

    @Test
    void itIsAProblemWhenNobodyComesInForLong() {
        fakes.host(host);
        host.heard = Reachability.PRIVATE;
        assertThat(reach.problems()).isEmpty();

        fakes.executors.advance(Duration.ofMinutes(6));

        List<Problem> problems = reach.problems();
        assertThat(problems).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("unreachable");
            assertThat(problem.text()).contains("forward its port", "cluster.announce_multiaddress");
        });
        host.heard = Reachability.PUBLIC;
        assertThat(reach.problems()).isEmpty();
    }
}
