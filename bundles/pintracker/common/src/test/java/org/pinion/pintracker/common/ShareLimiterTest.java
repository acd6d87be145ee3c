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
package org.pinion.pintracker.common;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;

import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.share.PinAssignment;
import org.pinion.pintracker.common.share.ShareLimiter;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.FollowerShare;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;

/** What a follower holds of the pins that every peer holds. */
class ShareLimiterTest {
    private static final int PINS = 1000;

    private final TrackerWorld world = new TrackerWorld();

    /** Each block has 1000 bytes. */
    private static final class Blocks implements IpfsBlocks {
        @Override
        public CompletableFuture<Void> putBlocks(Cursor<Block> blocks) {
            throw new UnsupportedOperationException("trackers put no blocks");
        }

        @Override
        public CompletableFuture<byte[]> getBlock(Cid cid) {
            return CompletableFuture.completedFuture(new byte[1000]);
        }
    }

    @BeforeEach
    void pin() {
        world.ipfs.holds = false;
        world.services.put(IpfsBlocks.class, new Blocks());
        IntStream.range(0, PINS).forEach(number -> world.state.add(everywhere(number)));
    }

    private TestTracker start(String share) {
        share(share);
        TestTracker tracker = new TestTracker(world);
        world.serve();
        settle();
        return tracker;
    }

    private void share(String share) {
        FollowerShare parsed = FollowerShare.parse(share);
        world.services.put(ClusterConfig.class, new ClusterConfig() {
            @Override
            public ClusterSettings settings() {
                throw new UnsupportedOperationException("only the share is asked for");
            }

            @Override
            public FollowerShare share() {
                return parsed;
            }
        });
    }

    private void settle() {
        IntStream.range(0, 60).forEach(i -> world.executors.advance(Duration.ofSeconds(1)));
    }

    private Set<Cid> held() {
        return Set.copyOf(world.ipfs.held.keySet());
    }

    @Test
    void aNumberOfPinsIsTakenAndFollowsTheSetting() {
        start("100");
        Set<Cid> some = held();
        assertThat(some).hasSizeBetween(90, 100);

        share("40");
        settle();
        assertThat(held()).hasSizeBetween(36, 40).isSubsetOf(some);

        share("");
        settle();
        assertThat(held()).hasSize(PINS);
    }

    @Test
    void aSizeIsTakenAndASuccessorFetchesNothingAnew() {
        TestTracker tracker = start("200 KB");
        Set<Cid> some = held();
        assertThat(some).hasSizeBetween(180, 200);

        tracker.stop();
        world.ipfs.order.clear();
        start("200 KB");
        assertThat(held()).isEqualTo(some);
        assertThat(world.ipfs.order).isEmpty();
    }

    @Test
    void pinsCompleteAndStayWithinTheShareWhenWeightsCannotBeWritten() {
        share("100");
        new TestTracker(world);
        world.serve((Datastore) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {Datastore.class}, this::withoutRoomForCounts));
        settle();

        // More than the first pins are only taken when those have ended.
        assertThat(held()).hasSizeBetween(90, 100);
    }

    private Object withoutRoomForCounts(Object proxy, Method method, Object[] arguments)
            throws ReflectiveOperationException {
        if (method.getName().equals("equals")) {
            return proxy == arguments[0];
        }
        if (method.getName().equals("write")
                && ((WriteBatch) arguments[0])
                        .changes().stream().anyMatch(change -> change.key()[0] == 's' && change.key().length > 1)) {
            throw new ClusterException(ErrorCode.STORAGE, "the disk is full");
        }
        return method.invoke(world.store, arguments);
    }

    @Test
    void aFollowerThatHeldEverythingUnpinsOnlyTheExcess() {
        start("").stop();
        assertThat(held()).hasSize(PINS);
        world.ipfs.order.clear();

        start("300");

        assertThat(held()).hasSizeBetween(270, 300);
        assertThat(world.ipfs.order).isEmpty();
    }

    @Test
    void aShareOfZeroHoldsNothing() {
        start("0");
        assertThat(held()).isEmpty();
    }

    @Test
    void pinsOutsideTheShareAreRemote() {
        PinAssignment nothing = new PinAssignment(SELF);
        nothing.highest(0);
        assertThat(TrackRules.status(new Tracked(cid(1), everywhere(1), null), null, nothing)
                        .status())
                .isEqualTo(TrackerStatus.REMOTE);
    }

    @Test
    void manyFollowersWithAPartEachHoldEveryPinAboutAsOften() {
        PinAssignment[] followers = IntStream.range(0, 100)
                .mapToObj(number -> new PinAssignment(peer(number)))
                .toArray(PinAssignment[]::new);
        for (PinAssignment follower : followers) {
            follower.highest(Long.MAX_VALUE / 2); // a quarter
        }
        for (int i = 0; i < PINS; i++) {
            int number = i;
            long copies = Arrays.stream(followers)
                    .filter(follower -> !follower.isElsewhere(everywhere(number)))
                    .count();
            assertThat(copies).isBetween(5L, 45L);
        }
    }

    @Test
    void theRootOfAFileTellsItsSize() {
        Cid leaf = cid(1);
        byte[] root = DagPb.encode(
                new PbNode(List.of(new PbLink(leaf, "", 1 << 20), new PbLink(leaf, "", 500)), new byte[] {1}));
        Cid cid = Cid.v1(Cid.DAG_PB, Multihash.sha256(root));

        assertThat(ShareLimiter.size(cid, root)).isEqualTo((1 << 20) + 500 + root.length);
        assertThat(ShareLimiter.size(leaf, new byte[77])).isEqualTo(77);
        assertThat(ShareLimiter.size(cid, new byte[] {1, 2, 3})).isEqualTo(3);
    }
}
