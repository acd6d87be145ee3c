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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.access.requests.SimulatedCluster.now;
import static org.pinion.access.requests.SimulatedCluster.pin;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.access.ByteQuotas;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.PinRequest;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.names.VersionOwners;
import org.pinion.spi.names.VersionReservations;
import org.pinion.spi.records.RecordListener;

class QuotasTest {
    private static final long ANY = Quota.UNLIMITED;
    private static final Caller ALICE = Caller.user("alice", Role.OWN, "");
    private static final Caller BOB = Caller.user("bob", Role.OWN, "");

    private final SimulatedCluster cluster = new SimulatedCluster();
    private final SimulatedCluster.Peer a = cluster.start();
    private final SimulatedCluster.Peer b = cluster.start();

    /** Adds blocks of 100 bytes as the adder would, and runs something before it pins. */
    private void add(Caller caller, int number, int blocks, Runnable meanwhile) throws IOException {
        a.services.put(TargetedAdder.class, target -> (source, params, output) -> {
            for (int i = 0; i < blocks; i++) {
                target.receive(100);
            }
            meanwhile.run();
            target.pin(pin(number), blocks * 100L);
            return cid(number);
        });
        a.requests().view(caller).service(Adder.class).add(() -> null, AddParams.DEFAULT, line -> {});
    }

    @Test
    void theDefaultAppliesUnlessAUserHasTheirOwnLimit() {
        a.setQuota("*", ANY, 1, ANY);
        a.setQuota("bob", Quota.DEFAULT, 2, Quota.DEFAULT);
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(BOB).pin(pin(1)));
        now(a.as(BOB).pin(pin(2)));

        assertThatThrownBy(() -> now(b.as(ALICE).pin(pin(2))))
                .isInstanceOf(QuotaExceededException.class)
                .hasMessageContaining("1 of 1 allowed pins are used");
        now(b.as(ALICE).pin(pin(1, o -> o.name("a change needs no room"))));
        now(b.as(ALICE).unpin(cid(1)));
        PinRequest request = now(b.requests().create(ALICE, pin(2)));
        now(b.requests().replace(ALICE, request.id(), pin(3)));
    }

    @Test
    void unfinishedPinsAreLimitedUntilTheyAreComplete() {
        a.setQuota("alice", ANY, ANY, 1);
        now(a.as(ALICE).pin(pin(1)));
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(2))))
                .hasMessageContaining("1 of 1 allowed pins are unfinished");

        cluster.sizes.put(cid(1), 5L);
        now(a.as(ALICE).pin(pin(2)));
    }

    @Test
    void aRequestThatComesBackInASnapshotIsCheckedAgainstAllOthers() {
        a.setQuota("alice", ANY, 1, ANY);
        cluster.recordLink.cut();
        now(b.as(ALICE).pin(pin(2)));
        a.beforeRecordWrite = a.services.part(RecordListener.class).get()::installingSnapshot;
        a.afterRecordWrite = cluster.recordLink::heal;

        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1)))).hasMessageContaining("1 of 1 allowed pins are used");
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void publishedVersionsCountAgainstTheQuotaOfRequests() throws IOException {
        a.setQuota("alice", 1_000, ANY, ANY);
        cluster.sizes.put(cid(9), 700L);
        a.services.put(VersionOwners.class, () -> Map.of("alice", List.of(cid(9))));

        assertThatThrownBy(() -> add(ALICE, 1, 4, () -> {})).hasMessageContaining("700 of 1000 allowed bytes are used");
        add(ALICE, 1, 3, () -> {});
        ByteQuotas quotas = a.services.part(ByteQuotas.class).get();
        assertThat(quotas.allowance("alice")).contains(new ByteQuotas.Allowance(1_000, 1_000));
        assertThat(quotas.allowance("bob")).isEmpty();
    }

    @Test
    void anAddIsRefusedIfAPublishReservesTheBytesJustBeforeItsRequestIsWritten() {
        a.setQuota("alice", 1_000, ANY, ANY);
        a.beforeRecordWrite = () -> a.services.put(VersionReservations.class, user -> 700);

        assertThatThrownBy(() -> add(ALICE, 1, 4, () -> {})).hasMessageContaining("700 of 1000 allowed bytes are used");
        assertThat(a.has(1)).isFalse();
    }

    @Test
    void aPinWaitsForAPublishThatReservesTheBytesWhileItsSizeIsWritten() {
        AtomicLong reserved = new AtomicLong();
        a.setQuota("alice", 1_000, ANY, ANY);
        now(a.as(ALICE).pin(pin(1)));
        cluster.settle();
        for (SimulatedCluster.Peer peer : List.of(a, b)) {
            peer.services.put(VersionReservations.class, user -> reserved.get());
            peer.beforeRecordWrite = () -> reserved.set(700);
        }

        cluster.sizes.put(cid(1), 400L);
        cluster.settle();

        assertThat(reserved).hasValue(700);
        assertThat(b.usage("alice")).isEqualTo(new Usage(0, 0, 1, 1));
        assertThat(b.has(1)).isTrue();

        List.of(a, b).forEach(peer -> peer.beforeRecordWrite = () -> {});
        reserved.set(0);
        cluster.settle();

        assertThat(b.usage("alice")).isEqualTo(new Usage(400, 0, 1, 0));
    }

    @Test
    void uploadsInProgressCount() throws IOException {
        a.setQuota("alice", 1_000, ANY, ANY);

        add(
                ALICE,
                1,
                6,
                () -> assertThatThrownBy(() -> add(ALICE, 2, 6, () -> {}))
                        .hasMessageContaining(
                                "600 of 1000 allowed bytes are used, and the content needs at least 500 more"));
        add(ALICE, 3, 4, () -> {});

        assertThat(b.usage("alice")).isEqualTo(new Usage(1_000, 0, 2, 0));
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(4)))).hasMessageContaining("1000 of 1000 allowed bytes");
    }

    @Test
    void aPinThatTurnsOutTooLargeFailsOnlyForItsUser() {
        a.setQuota("alice", 1_000, ANY, ANY);
        now(a.as(BOB).pin(pin(1)));
        cluster.sizes.put(cid(1), 2_000L);
        PinRequest shared = now(a.requests().create(ALICE, pin(1)));
        now(a.requests().create(ALICE, pin(2)));
        now(a.requests().create(ALICE, pin(3)));
        assertThat(shared.size())
                .as("it does not reveal that the content is there")
                .isEqualTo(-1);

        cluster.sizes.put(cid(2), 700L);
        cluster.sizes.put(cid(3), 700L);
        cluster.settle();

        assertThat(b.requests().get(ALICE, shared.id()).orElseThrow().refusal()).contains("of 1000 allowed bytes");
        assertThat(b.has(1)).isTrue();
        assertThat(b.has(2) ^ b.has(3)).isTrue();
        assertThat(b.usage("alice").bytes()).isEqualTo(700);
    }

    @Test
    void aFetchIsStoppedOnceItExceedsTheQuota() {
        a.setQuota("alice", 1_000, ANY, ANY);
        now(a.as(ALICE).pin(pin(1)));
        b.services.put(IpfsConnector.class, (IpfsConnector) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {IpfsConnector.class, PinMeter.class},
                (self, method, arguments) -> Map.of(cid(1), 1_001L)));

        cluster.settle();

        assertThat(a.has(1)).isFalse();
        assertThat(a.requests().of(ALICE, cid(1)).get(0).refusal()).contains("needs at least 1001 more");
    }

    @Test
    void aLowerQuotaRemovesNothing() {
        a.setQuota("alice", 1_000, ANY, ANY);
        now(a.as(ALICE).pin(pin(1)));
        cluster.sizes.put(cid(1), 900L);
        cluster.settle();

        a.setQuota("alice", 1, 0, 0);
        now(a.as(ALICE).pin(pin(1, o -> o.name("renamed"))));
        a.stopBundle();
        a.services.put(Datastore.class, new TrackerFakes.Store());
        a.startBundle();
        cluster.settle();

        assertThat(a.has(1)).isTrue();
        assertThat(a.usage("alice")).isEqualTo(new Usage(900, 0, 1, 0));
    }

    @Test
    void ofTwoConcurrentRequestsForTheLastPinTheOneThatIsOrderedFirstWins() {
        a.setQuota("alice", ANY, 1, ANY);
        a.beforeRecordWrite = () -> now(b.as(ALICE).pin(pin(2)));

        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(1)))).isInstanceOf(QuotaExceededException.class);

        cluster.settle();
        assertThat(b.has(1)).isFalse();
        assertThat(a.has(2)).isTrue();
        assertThat(b.usage("alice").pins()).isEqualTo(1);
    }

    @Test
    void eachSideOfAPartitionCanUseWhatWasFreeAndNothingIsRemovedAfterwards() {
        a.setQuota("alice", ANY, 1, ANY);
        cluster.recordLink.cut();
        cluster.pinLink.cut();
        now(a.as(ALICE).pin(pin(1)));
        now(b.as(ALICE).pin(pin(2)));
        cluster.recordLink.heal();
        cluster.pinLink.heal();
        cluster.settle();

        assertThat(a.has(1) && a.has(2)).isTrue();
        assertThatThrownBy(() -> now(a.as(ALICE).pin(pin(3)))).hasMessageContaining("2 of 1 allowed pins");
    }
}
