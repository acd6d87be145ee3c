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
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;

import java.lang.reflect.Proxy;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.itests.testkit.fakes.TrackerWorld;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodePinIndex;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinGroups;

/** The tracker's work follows the changes and the unfinished pins, and not the size of the pin set. */
class UnfinishedPinsTest {
    private static final int PINS = 3_000;
    private static final StatusFilter OPEN = StatusFilter.parse("pin_error,pin_queued,pinning,unexpectedly_unpinned");

    private final TrackerWorld world = new TrackerWorld();
    private int rowsRead;
    private int writes;

    /** The writes that still reach the disk before a crash. */
    private int writesLeft = Integer.MAX_VALUE;

    private TestTracker tracker;

    @BeforeEach
    void start() {
        world.serve(new ForwardingDatastore(world.store) {
            @Override
            public byte @Nullable [] get(Space space, byte[] key) {
                rowsRead++;
                return super.get(space, key);
            }

            @Override
            public Cursor<Datastore.Row> scan(Space space, byte[] from, byte @Nullable [] to) {
                return super.scan(space, from, to).filter(row -> ++rowsRead > 0);
            }

            @Override
            public void write(WriteBatch batch, Datastore.Durability durability) {
                if (writesLeft-- <= 0) {
                    throw new ClusterException(ErrorCode.UNAVAILABLE, "the process was killed");
                }
                writes++;
                super.write(batch, durability);
            }
        });
        world.services.put(NodePinIndex.class, (NodePinIndex) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {NodePinIndex.class},
                (proxy, method, arguments) -> switch (method.getName()) {
                    case "totals" ->
                        Optional.of(new NodePinIndex.Totals(
                                world.ipfs.held.size(),
                                digest(IpfsPinStatus.RECURSIVE) + digest(IpfsPinStatus.DIRECT),
                                digest(IpfsPinStatus.DIRECT)));
                    case "listedAs" -> world.ipfs.held.getOrDefault((Cid) arguments[0], IpfsPinStatus.UNPINNED);
                    default -> method.invoke(this, arguments);
                }));
        tracker = new TestTracker(world);
    }

    @Test
    void aStartAfterACrashReadsOnlyWhatHasChanged() {
        fill();
        pin(everywhere(PINS));
        unpin(1);
        writesLeft = 0;
        completeAll();
        tracker.stop();
        world.state.add(everywhere(PINS + 1));
        world.state.pins.remove(cid(2));

        restart();
        completeAll();
        settle();

        assertThat(world.ipfs.held.keySet()).isEqualTo(world.state.pins.keySet());
        assertThat(tracker.pinned()).isEqualTo(PINS);
        assertThat(rowsRead).isLessThan(PINS / 2);
    }

    @Test
    void listingTheUnfinishedPinsReadsOnlyThoseAndWritesNothing() {
        fill();
        pin(everywhere(PINS));
        world.ipfs.pinning.get(cid(PINS)).completeExceptionally(new IllegalStateException("nobody has it"));
        world.state.add(everywhere(PINS + 1));
        writes = 0;

        tracker.refresh(OPEN);

        assertThat(list(StatusFilter.parse("pin_error"))).containsExactly(cid(PINS));
        assertThat(list(OPEN)).containsExactly(cid(PINS), cid(PINS + 1));
        assertThat(rowsRead).isLessThan(50);
        assertThat(writes).isZero();
    }

    @Test
    void thePeriodicRecoveryListsTheNodeOnlyAfterADifference() {
        world.ipfs.held.put(cid(2 * PINS), IpfsPinStatus.RECURSIVE);
        restart();
        fill();
        pin(everywhere(PINS));
        world.ipfs.held.put(cid(PINS), IpfsPinStatus.RECURSIVE);

        assertThat(recover()).isEmpty();
        assertThat(rowsRead).as("a foreign and a running pin are no difference").isLessThan(50);
        assertThat(writes).isZero();

        world.ipfs.held.remove(cid(7));
        assertThat(recover()).containsExactly(cid(7));
    }

    @Test
    void aNodeWithoutADigestIsListedWithoutAWrite() {
        world.services.remove(NodePinIndex.class);
        fill();

        assertThat(recover()).isEmpty();
        assertThat(writes).isZero();

        world.ipfs.held.remove(cid(7));
        assertThat(recover()).containsExactly(cid(7));
    }

    @Test
    void aHolderThatStaysWritesNothingForAMove() {
        fill();
        pin(TrackerFakes.on(1, TrackerFakes.SELF, OTHER));
        completeAll();

        assertThat(writes).isZero();
    }

    @Test
    void rowsThatAnEarlierReleaseHasWrittenAreCountedAndIndexed() {
        fill();
        tracker.stop();
        WriteBatch earlier = new WriteBatch();
        for (int i = PINS; i < 2 * PINS; i++) {
            earlier.put(
                    Space.TRACKER,
                    StoredRows.ROWS.key(cid(i)),
                    TrackRow.pinned(0).encode());
            world.state.add(everywhere(i));
            world.ipfs.held.put(cid(i), IpfsPinStatus.RECURSIVE);
        }
        world.store.write(earlier, Datastore.Durability.SYNC);
        world.state.pins.remove(cid(PINS));
        world.state.newEpoch();

        restart();
        completeAll();

        assertThat(world.ipfs.held.keySet()).isEqualTo(world.state.pins.keySet());
        assertThat(tracker.pinned()).isEqualTo(2 * PINS - 1);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    void theIndexAgreesWithAFullScanThroughFailuresAndCrashes(int seed) {
        Random random = new Random(seed);
        for (int step = 0; step < 600; step++) {
            if (random.nextInt(25) == 0) {
                writesLeft = random.nextInt(3);
                for (int i = 0; i < 5; i++) {
                    act(random);
                }
                restart();
            }
            act(random);
            assertThat(list(OPEN))
                    .as("step %d", step)
                    .isEqualTo(tracker.statusAll(StatusFilter.ALL)
                            .filter(info -> OPEN.matches(info.status().status()))
                            .map(PinInfo::cid)
                            .take(PINS));
            assertThat(tracker.pinned()).isEqualTo(pinnedRows().size());
        }
        world.ipfs.holds = false;
        settle();
        restart();
        settle();

        List<Cid> wanted = world.state
                .list(null)
                .filter(pin -> !pin.isRemote(TrackerFakes.SELF))
                .map(Pin::cid)
                .take(PINS);
        assertThat(pinnedRows()).isEqualTo(wanted);
        assertThat(world.ipfs.held.keySet()).containsAll(wanted);
    }

    private void act(Random random) {
        int number = random.nextInt(12);
        switch (random.nextInt(11)) {
            case 0 -> pin(everywhere(number));
            case 1 -> pin(OwnerMarks.inQueue(everywhere(number), "user" + random.nextInt(2)));
            case 2 -> pin(TrackerFakes.on(number, OTHER));
            case 3 -> unpin(number);
            case 4 -> world.state.add(everywhere(number));
            case 5 -> world.state.pins.remove(cid(number));
            case 6 -> world.ipfs.held.remove(cid(number));
            case 7 -> world.executors.advance(UnfinishedPins.LAG);
            case 8 -> completeAll();
            default ->
                (random.nextBoolean() ? world.ipfs.pinning : world.ipfs.unpinning)
                        .getOrDefault(cid(number), new CompletableFuture<>())
                        .completeExceptionally(new IllegalStateException("it failed"));
        }
    }

    private List<Cid> pinnedRows() {
        return StoredRows.ROWS
                .scan(world.store)
                .filter(row -> row.value().phase() == TrackRow.Phase.PINNED)
                .map(Column.Entry::key)
                .take(PINS);
    }

    private void fill() {
        world.ipfs.holds = false;
        for (int i = 0; i < PINS; i++) {
            pin(everywhere(i));
        }
        settle();
        world.ipfs.holds = true;
        rowsRead = 0;
        writes = 0;
    }

    private void pin(Pin pin) {
        world.state.add(pin);
        tracker.track(pin);
    }

    private void unpin(int number) {
        world.state.pins.remove(cid(number));
        tracker.untrack(everywhere(number));
    }

    private void completeAll() {
        List.copyOf(world.ipfs.pinning.values()).forEach(work -> work.complete(null));
        List.copyOf(world.ipfs.unpinning.values()).forEach(work -> work.complete(null));
    }

    private void restart() {
        tracker.stop();
        writesLeft = Integer.MAX_VALUE;
        tracker = new TestTracker(world);
    }

    private void settle() {
        world.executors.advance(Duration.ofMinutes(2));
    }

    private List<Cid> list(StatusFilter filter) {
        return tracker.statusAll(filter)
                .map(PinInfo::cid)
                .filter(world.state::contains)
                .take(PINS);
    }

    private List<Cid> recover() {
        return tracker.recoverRetryable().map(PinInfo::cid).take(PINS);
    }

    private long digest(IpfsPinStatus kind) {
        return world.ipfs.held.entrySet().stream()
                .filter(pin -> pin.getValue() == kind)
                .mapToLong(pin -> PinGroups.hash(pin.getKey()))
                .sum();
    }
}
