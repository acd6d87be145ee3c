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
package org.pinion.access.requests;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedClient;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;

/** Under Raft, a pin begins and ends in the log entry of its only request. */
class RequestPinsTest {
    private static final Caller ALICE = Caller.user("alice", Role.OWN, "");
    private static final Caller BOB = Caller.user("bob", Role.OWN, "");
    private static final Cid CONTENT = TrackerFakes.cid(1);
    private static final Pin WISH = Pin.of(
            CONTENT, PinOptions.builder().name("report").replication(2, 2).build());

    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1);

    @BeforeEach
    void start() {
        cluster.start(3);
        cluster.settle();
    }

    private int entriesOf(Runnable request) {
        int before = cluster.pinLog.size();
        request.run();
        cluster.run(Duration.ofMinutes(1));
        return cluster.pinLog.size() - before;
    }

    private void beforeNextCommit(Runnable meanwhile) {
        RecordCommits real = cluster.peer(1).get(RecordCommits.class);
        AtomicBoolean isPending = new AtomicBoolean(true);
        cluster.peer(1).override(RecordCommits.class, "commit", arguments -> {
            if (isPending.getAndSet(false)) {
                meanwhile.run();
            }
            return real.commit((RecordCommit) arguments[0]);
        });
    }

    private List<OwnerId> owners() {
        return OwnerMarks.of(cluster.peer(2).pin(CONTENT).orElseThrow()).listed();
    }

    @Test
    void aPinAndItsUnpinAreOneEntryEach() {
        SimulatedClient alice = cluster.peer(1).as(ALICE);

        assertThat(entriesOf(() -> alice.pin(WISH))).isEqualTo(1);
        assertThat(cluster.content.holders(CONTENT)).hasSize(2);
        assertThat(entriesOf(() -> alice.unpin(CONTENT))).isEqualTo(1);
        assertThat(cluster.peer(2).pin(CONTENT)).isEmpty();
    }

    @Test
    void aPinThatAnotherUserHasJustMadeGetsBothOwners() {
        beforeNextCommit(() -> cluster.peer(2).as(BOB).pin(WISH));

        cluster.peer(1).as(ALICE).pin(WISH);

        cluster.run(Duration.ofMillis(500));
        assertThat(owners()).hasSize(2);
    }

    @Test
    void anUnpinLeavesThePinThatAnotherUserHasJustAskedFor() {
        cluster.peer(1).as(ALICE).pin(WISH);
        cluster.run(Duration.ofMinutes(1));
        beforeNextCommit(() -> cluster.peer(2).as(BOB).pin(WISH));

        cluster.peer(1).as(ALICE).unpin(CONTENT);

        cluster.run(Duration.ofMillis(500));
        assertThat(owners()).hasSize(1);
    }
}
