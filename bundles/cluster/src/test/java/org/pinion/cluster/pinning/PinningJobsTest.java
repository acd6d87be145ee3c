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
package org.pinion.cluster.pinning;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.cid;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.cluster.common.Fakes.pin;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.monitor.internal.PeerClocks;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.internal.JobAssignment;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;

class PinningJobsTest {
    private static final List<Cid> CIDS =
            IntStream.range(0, 60).mapToObj(Fakes::cid).toList();

    private final Fakes fakes = new Fakes();
    private final PinningModule pinning = fakes.pinning();
    private final PinsetService pinset = pinning.pinset();

    @BeforeEach
    void start() {
        pinning.peerReady();
        fakes.job("pins.expiry").assign(JobAssignment.alone(Fakes.SELF));
    }

    private void unpinExpired() {
        ((Job) fakes.job("pins.expiry")).wake();
    }

    @Test
    void failedPinsAreRecoveredAtOnceAndEveryInterval() {

        assertThat(fakes.tracker.recoveries).isEqualTo(1);
        fakes.executors.advance(Duration.ofMinutes(12));
        assertThat(fakes.tracker.recoveries).isEqualTo(2);
    }

    @Test
    void expiredPinsAreUnpinned() {
        PinOptions ends = PinOptions.builder()
                .replication(-1, -1)
                .expireAt(now().plusSeconds(60))
                .build();
        Fakes.now(pinset.pin(Pin.of(cid(1), ends)));
        Fakes.now(pinset.pin(pin(2, 0, 0)));

        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(fakes.consensus.unpinned).containsExactly(cid(1));
        assertThat(fakes.state.pins).containsOnlyKeys(cid(2));
    }

    @Test
    void followerUnpinsNothing() {
        PinOptions ends = PinOptions.builder().expireAt(now().plusSeconds(60)).build();
        fakes.state.pins.put(cid(1), Pin.of(cid(1), ends));
        fakes.settings(Fakes.settings(true, true));
        fakes.executors.advance(Duration.ofMinutes(2));
        unpinExpired();
        assertThat(fakes.state.pins).hasSize(1);
    }

    @Test
    void expiredPinsThatTheResponsiblePeerLeavesAreUnpinnedLater() {
        fakes.job("pins.expiry").assign(new JobAssignment(Fakes.SELF, List.of(List.of(Fakes.SELF, peer(2)))));
        CIDS.forEach(cid -> fakes.state.pins.put(cid, expiring(cid, Duration.ofSeconds(1))));
        fakes.executors.advance(Duration.ofMinutes(5));
        unpinExpired();
        assertThat(fakes.state.pins).isNotEmpty().hasSizeLessThan(CIDS.size());
        fakes.executors.advance(JobRun.TAKEOVER);
        assertThat(fakes.state.pins).isEmpty();
    }

    @Test
    void aPinThatIsExtendedWhileExpiredPinsAreListedStays() {
        fakes.state.pins.put(cid(1), expiring(cid(1), Duration.ofSeconds(1)));
        fakes.executors.advance(Duration.ofMinutes(1));
        Fakes.State listed = new Fakes.State();
        listed.pins.putAll(fakes.state.pins);
        fakes.services.put(PinIndexes.class, listed);
        fakes.state.pins.put(cid(1), expiring(cid(1), Duration.ofDays(1)));
        unpinExpired();
        assertThat(fakes.state.pins).containsOnlyKeys(cid(1));
    }

    @Test
    void pinsDoNotExpireBecauseOnePeersClockIsAhead() {
        Instant end = fakes.executors.clock().instant().plusSeconds(60);
        fakes.state.pins.put(
                cid(1),
                Pin.of(
                        cid(1),
                        PinOptions.builder().replication(-1, -1).expireAt(end).build()));
        fakes.monitor.give("ping", peer(2), 0);
        fakes.monitor.give("ping", peer(3), 0);
        Map<PeerId, Duration> apart = Map.of(peer(2), Duration.ofHours(-1), peer(3), Duration.ofHours(-1));
        fakes.services.put(PeerClocks.class, () -> apart);
        fakes.executors.advance(Duration.ofMinutes(30));
        unpinExpired();
        assertThat(fakes.consensus.unpinned).isEmpty();
        fakes.executors.advance(Duration.ofMinutes(29));
        fakes.executors.advance(Duration.ofMinutes(3));
        fakes.monitor.give("ping", peer(2), 0);
        fakes.monitor.give("ping", peer(3), 0);
        unpinExpired();
        assertThat(fakes.consensus.unpinned).containsExactly(cid(1));
    }

    private Instant now() {
        return fakes.executors.clock().instant();
    }

    private Pin expiring(Cid cid, Duration in) {
        Instant end = fakes.executors.clock().instant().plus(in);
        return Pin.of(
                cid, PinOptions.builder().replication(-1, -1).expireAt(end).build());
    }
}
