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
package org.pinion.pintracker.map;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.pintracker.common.AbstractTracker;
import org.pinion.pintracker.stateless.StatelessTracker;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** Both trackers replace their own recursive pin by a direct one, and no other. */
class DowngradeTest {
    private static final Cid ROOT = Cid.v1(Cid.DAG_PB, Multihash.sha256(new byte[] {1}));
    private static final Pin RECURSIVE = pin(PinMode.RECURSIVE);
    private static final Pin DIRECT = pin(PinMode.DIRECT);

    private final TrackerWorld world = new TrackerWorld();
    private final Map<Cid, IpfsPinStatus> held = world.ipfs.held;

    @BeforeEach
    void serve() {
        world.ipfs.holds = false;
        world.serve();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theRootStaysProtectedWhileKuboHasNeitherPin(boolean map) {
        Kubo kubo = new Kubo();
        world.services.put(IpfsConnector.class, kubo);
        AbstractTracker tracker = start(map);
        add(tracker, RECURSIVE);
        add(tracker, DIRECT);
        assertThat(held).isEqualTo(Map.of(ROOT, IpfsPinStatus.DIRECT));
        assertThat(kubo.guarded).containsExactly(Cid.v1(Cid.RAW, ROOT.multihash()));
        assertThat(tracker.pinned()).isEqualTo(1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRunningFetchIsCancelledEvenIfTheNodeHasJustCompletedIt(boolean map) {
        AbstractTracker tracker = start(map);
        world.ipfs.holds = true;
        add(tracker, RECURSIVE);
        held.put(ROOT, IpfsPinStatus.RECURSIVE);
        world.ipfs.holds = false;
        add(tracker, DIRECT);
        assertThat(held).isEqualTo(Map.of(ROOT, IpfsPinStatus.DIRECT));
        assertThat(world.ipfs.unpinning).doesNotContainKey(ROOT);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aChangeWhileThePeerWasOfflineSurvivesAFailureAndARestart(boolean map) {
        changeOffline(map);
        world.ipfs.holds = true;
        AbstractTracker tracker = start(map);
        world.ipfs.down = new IllegalStateException("connection refused");
        Objects.requireNonNull(world.ipfs.pinning.get(ROOT)).completeExceptionally(new IllegalStateException("reset"));
        tracker.stop();
        world.ipfs.down = null;
        world.ipfs.holds = false;
        start(map);
        assertThat(held).isEqualTo(Map.of(ROOT, IpfsPinStatus.DIRECT));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecursivePinStaysAfterAnImportHasDeletedTheRows(boolean map) {
        changeOffline(map);
        world.serve(new TrackerFakes.Store());
        assertStaysRecursive(start(map));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aRecursivePinOfTheNodesUserStays(boolean map) {
        AbstractTracker tracker = start(map);
        add(tracker, RECURSIVE);
        add(tracker, DIRECT);
        tracker.stop();
        held.put(ROOT, IpfsPinStatus.RECURSIVE);
        world.executors.advance(Duration.ofMinutes(1));
        assertStaysRecursive(start(map));
    }

    private void assertStaysRecursive(AbstractTracker tracker) {
        world.executors.advance(Duration.ofHours(1));
        assertThat(held).isEqualTo(Map.of(ROOT, IpfsPinStatus.RECURSIVE));
        assertThat(tracker.status(ROOT).toCompletableFuture().join().status().error())
                .contains("already pinned recursively");
    }

    private void changeOffline(boolean map) {
        AbstractTracker tracker = start(map);
        add(tracker, RECURSIVE);
        tracker.stop();
        world.state.add(DIRECT);
        world.executors.advance(Duration.ofMinutes(1));
    }

    private AbstractTracker start(boolean map) {
        return map
                ? new MapTracker(world.services.context(), Map.of(), world.executors, world.secrets)
                : new StatelessTracker(world.services.context(), Map.of(), world.executors, world.secrets);
    }

    private void add(AbstractTracker tracker, Pin pin) {
        world.state.add(pin);
        tracker.track(pin);
    }

    private static Pin pin(PinMode mode) {
        return Pin.of(ROOT, PinOptions.builder().replication(-1, -1).mode(mode).build());
    }

    /** Refuses a direct pin of a recursively pinned CID, and notes what other pins link to when it gets one. */
    private final class Kubo implements IpfsConnector {
        final List<Cid> guarded = new ArrayList<>();

        @Override
        public CompletableFuture<Void> pin(Pin pin) {
            if (pin.maxDepth() == 0) {
                if (held.get(pin.cid()) == IpfsPinStatus.RECURSIVE) {
                    return CompletableFuture.failedFuture(new IllegalStateException("already pinned recursively"));
                }
                held.keySet()
                        .forEach(guard ->
                                guarded.addAll(DagCbor.links(guard.multihash().digest())));
            }
            return world.ipfs.pin(pin);
        }

        @Override
        public CompletableFuture<Void> unpin(Cid cid) {
            return world.ipfs.unpin(cid);
        }

        @Override
        public CompletableFuture<IpfsId> id() {
            return world.ipfs.id();
        }

        @Override
        public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
            return world.ipfs.pinStatus(pin);
        }

        @Override
        public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
            return world.ipfs.pins(kinds);
        }
    }
}
