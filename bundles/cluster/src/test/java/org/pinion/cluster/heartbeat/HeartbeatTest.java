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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.peer;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.common.Registrations;
import org.pinion.spi.Metric;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.informer.internal.InformerTrigger;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.monitor.Monitor;

class HeartbeatTest {
    private final Fakes fakes = new Fakes();
    private final FakeIpfs ipfs = new FakeIpfs();
    private final HeartbeatModule heartbeat = new HeartbeatModule(fakes.peer);

    @Test
    void readyPeerPingsAtOnceAndEveryInterval() {
        fakes.services.put(IpfsConnector.class, ipfs);
        heartbeat.peerReady();
        Metric ping = fakes.monitor.published.get(0);
        assertThat(ping.name()).isEqualTo("ping");
        assertThat(ping.value())
                .startsWith("{\"peer_name\":\"peer-one\",\"ipfs_id\":\"" + peer(9)
                        + "\",\"ipfs_addresses\":[\"/ip4/10.0.0.9/tcp/4001\"],\"run\":");
        assertThat(ping.expireUnixNanos()).isEqualTo(Metric.unixNanos(now().plusSeconds(30)));

        ipfs.down = true;
        fakes.executors.advance(Duration.ofSeconds(45));
        assertThat(fakes.monitor.published).hasSize(4);
        assertThat(fakes.monitor.published.get(3).value()).isEqualTo(ping.value());
    }

    @Test
    void everythingIsToldAtOnceToAMonitorThatTakesThePlaceOfAnother() {
        fakes.services.put(IpfsConnector.class, ipfs);
        fakes.informers.add(new FakeInformer());
        heartbeat.peerReady();
        fakes.services.remove(Monitor.class);
        heartbeat.partsChanged();
        assertThat(published("freespace")).isEqualTo(1);
        fakes.services.put(Monitor.class, fakes.monitor);
        heartbeat.partsChanged();
        assertThat(published("ping")).isEqualTo(2);
        assertThat(published("freespace")).isEqualTo(2);
    }

    @Test
    void informersAreMeasuredEveryHalfTtlAndSoonerAfterAFailure() {
        fakes.services.put(IpfsConnector.class, ipfs);
        FakeInformer informer = new FakeInformer();
        fakes.informers.add(informer);
        heartbeat.peerReady();
        assertThat(published("freespace")).isEqualTo(1);
        fakes.executors.advance(Duration.ofSeconds(15));
        assertThat(published("freespace")).isEqualTo(2);

        fakes.monitor.fails = true;
        fakes.executors.advance(Duration.ofSeconds(15));
        fakes.monitor.fails = false;
        fakes.executors.advance(Duration.ofMillis(7_500));
        assertThat(published("freespace")).isEqualTo(3);

        informer.valid = false;
        fakes.executors.advance(Duration.ofSeconds(60));
        assertThat(published("freespace")).isEqualTo(3);
    }

    @Test
    void informersMeasureAtOnceWhenTheyAreAskedTo() {
        FakeInformer informer = new FakeInformer();
        fakes.informers.add(informer);
        heartbeat.register(new Registrations(fakes.services.context()));
        InformerTrigger trigger = fakes.peer.part(InformerTrigger.class).get();
        trigger.measureSoon();
        assertThat(published("freespace")).isZero();
        heartbeat.peerReady();
        trigger.measureSoon();
        assertThat(published("freespace")).isEqualTo(2);
        fakes.executors.advance(Duration.ofSeconds(15));
        assertThat(published("freespace")).isEqualTo(3);

        CompletableFuture<Void> slow = new CompletableFuture<>();
        informer.waits = slow;
        trigger.measureSoon();
        trigger.measureSoon();
        trigger.measureSoon();
        slow.complete(null);
        assertThat(published("freespace")).isEqualTo(5);
    }

    @Test
    void informersComeAndGoWhileThePeerRuns() {
        fakes.informers.listen(heartbeat::partsChanged);
        heartbeat.peerReady();
        FakeInformer informer = new FakeInformer();
        fakes.informers.add(informer);
        assertThat(published("freespace")).isEqualTo(1);
        fakes.informers.remove(informer);
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(published("freespace")).isEqualTo(1);
    }

    private Instant now() {
        return fakes.executors.clock().instant();
    }

    private long published(String name) {
        return fakes.monitor.published.stream()
                .filter(metric -> metric.name().equals(name))
                .count();
    }

    private static final class FakeInformer implements Informer {
        private boolean valid = true;
        private CompletableFuture<Void> waits = CompletableFuture.completedFuture(null);

        @Override
        public String name() {
            return "disk";
        }

        @Override
        public Duration ttl() {
            return Duration.ofSeconds(30);
        }

        @Override
        public CompletionStage<List<Reading>> measure() {
            return waits.thenApply(nothing -> List.of(new Reading("freespace", "5", 5, false, valid)));
        }
    }
}
