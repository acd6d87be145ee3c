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
package org.pinion.maintenance.trash;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.direct;
import static org.pinion.itests.testkit.fakes.TrackerFakes.everywhere;
import static org.pinion.itests.testkit.fakes.TrackerFakes.on;
import static org.pinion.maintenance.trash.TrashPeer.RETENTION;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.common.ByteArrays;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoStat;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.state.JsonOfflineState;
import org.pinion.state.PinStateComponent;
import org.pinion.toolkit.internal.TrashEntry;
import org.pinion.toolkit.internal.TrashStore;

/** When a peer's IPFS node keeps unpinned content, and when it stops doing so. */
class LocalTrashTest {
    private static final Duration MINUTE = Duration.ofMinutes(1);

    private final TrashPeer peer = new TrashPeer();
    private final ManualExecutors time = peer.world.executors;

    private void trash(int... numbers) {
        for (int number : numbers) {
            peer.pin(everywhere(number));
            peer.unpin(everywhere(number));
        }
    }

    private TrackerStatus status(int number) {
        return peer.tracker
                .status(cid(number))
                .toCompletableFuture()
                .join()
                .status()
                .status();
    }

    @Test
    void unpinnedContentStaysUntilItsRetentionEnds() {
        trash(1);
        assertThat(status(1)).isEqualTo(TrackerStatus.UNPINNED);
        time.advance(RETENTION.minus(MINUTE));
        trash(2);
        assertThat(peer.held()).containsExactly(1, 2);

        time.advance(MINUTE.plusSeconds(1));
        assertThat(peer.held()).containsExactly(2);
        assertThat(peer.figure("pinion_trash_pins")).isOne();
    }

    @Test
    void aCleanupOfThePinSetLeavesTheTrashToExpireAndTheNodesOwnPinsAlone() {
        trash(1);
        Pin elsewhere = TrackerFakes.on(2, TrackerFakes.OTHER);
        peer.pin(elsewhere);
        peer.unpin(elsewhere);
        peer.world.ipfs.pin(elsewhere).join();
        peer.stopTracker();
        new JsonOfflineState().cleanPins(peer.world.store);
        peer.startTracker();

        time.advance(RETENTION.minus(MINUTE));
        assertThat(peer.held()).containsExactly(1, 2);
        time.advance(MINUTE.multipliedBy(2));
        assertThat(peer.held()).containsExactly(2);
    }

    @Test
    void withoutRetentionNothingIsRecordedOrKept() {
        trash(1);
        peer.trash.modified(TrashPeer.section(Duration.ZERO));
        assertThat(peer.held()).isEmpty();

        trash(2);
        assertThat(peer.held()).isEmpty();
        assertThat(peer.state.trash().contains(cid(2))).isFalse();
        assertThat(peer.figure("pinion_trash_pins")).isZero();
    }

    @Test
    void aTrashThatIsOffHasNoListenersAndKeepsTheFirstUnpinAfterItIsSwitchedOn() {
        peer.trash.close();
        peer.startTrash(Duration.ZERO);
        trash(1);
        assertThat(peer.world.services.part(PinsetListener.class).now()).isNull();

        peer.trash.modified(TrashPeer.section(RETENTION));
        trash(2);

        assertThat(peer.held()).containsExactly(2);
        assertThat(peer.figure("pinion_trash_pins")).isOne();
    }

    @Test
    void contentThatIsPinnedAgainIsNeverReleased() {
        trash(1, 2);
        peer.pin(everywhere(1));
        assertThat(peer.figure("pinion_trash_pins")).isOne();
        peer.write(batch -> peer.state.put(batch, everywhere(2))); // nobody has been notified yet

        peer.emptyTrash();
        assertThat(peer.held()).containsExactly(1, 2);
    }

    @Test
    void theBatchThatChangesAPinChangesItsEntry() {
        peer.pin(everywhere(1));
        peer.state.remove(new WriteBatch(), cid(1));
        peer.state.discarded();
        assertThat(peer.figure("pinion_trash_pins")).isZero();

        peer.write(batch -> peer.state.remove(batch, cid(1)));
        assertThat(peer.state.trash().contains(cid(1))).isTrue();
        assertThat(peer.figure("pinion_trash_pins")).isOne();

        peer.write(batch -> peer.state.put(batch, everywhere(1)));
        assertThat(peer.state.trash().contains(cid(1))).isFalse();
        assertThat(peer.figure("pinion_trash_pins")).isZero();
    }

    @Test
    void anExpiryDuringTheBatchOfAnotherUnpinLeavesThatItsWholeRetention() {
        trash(1);
        time.advance(RETENTION.minus(MINUTE));

        peer.write(batch -> {
            peer.state.put(batch, everywhere(1));
            peer.state.remove(batch, cid(1));
            time.advance(MINUTE.multipliedBy(2));
        });

        time.advance(RETENTION.minus(MINUTE.multipliedBy(3)));
        assertThat(peer.held()).containsExactly(1);
        assertThat(peer.figure("pinion_trash_pins")).isOne();
        time.advance(MINUTE.multipliedBy(2));
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void anEntryWhoseBatchIsWrittenAfterTheLastExpiryExpiresToo() {
        trash(1);
        time.advance(RETENTION.minus(MINUTE));
        peer.pin(everywhere(2));

        peer.write(batch -> {
            peer.state.remove(batch, cid(2));
            time.advance(MINUTE.multipliedBy(2));
        });
        peer.service(PinsetListener.class).unpinned(everywhere(2));

        assertThat(peer.held()).containsExactly(2);
        time.advance(RETENTION);
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void theJournalOfAnEarlierReleaseBecomesEntries() {
        WriteBatch batch = new WriteBatch();
        for (int number : List.of(1, 2)) {
            batch.put(
                    Space.META,
                    ByteArrays.concat(
                            "state/removed/".getBytes(StandardCharsets.US_ASCII),
                            cid(number).bytes()),
                    peer.codec.encode(everywhere(number)));
        }
        UnpinHolds.keep(batch, cid(2));
        peer.world.store.write(batch, Datastore.Durability.SYNC);

        for (int start = 0; start < 2; start++) {
            TrashStore entries = new PinStateComponent(peer.world.services.context(), time).trash();
            assertThat(entries.list(null).take(3)).extracting(TrashEntry::pin).containsExactly(everywhere(1));
            assertThat(entries.size()).isOne();
        }
    }

    @Test
    void anUnpinThatTheTrackerSeesOnlyAfterTheNextPinLeavesTheCopy() {
        peer.pin(everywhere(1));
        peer.write(batch -> peer.state.remove(batch, cid(1)));
        peer.write(batch -> peer.state.put(batch, everywhere(1)));

        peer.tracker.unpinned(everywhere(1));
        time.advance(Duration.ofMillis(100));

        assertThat(peer.held()).containsExactly(1);
    }

    @Test
    void aSecondUnpinGetsTheWholeRetention() {
        trash(1);
        time.advance(RETENTION.minus(MINUTE));
        trash(1);
        time.advance(RETENTION.minus(MINUTE));
        assertThat(peer.held()).containsExactly(1);
        time.advance(MINUTE.multipliedBy(2));
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void aMovedCopyIsNoTrash() {
        peer.pin(on(1, SELF));
        peer.pin(on(1, OTHER));
        assertThat(peer.held()).isEmpty();
        assertThat(peer.figure("pinion_trash_pins")).isZero();
    }

    @Test
    void aTrashedCopyThatIsPinnedElsewhereStaysUntilItIsReplicated() {
        peer.world.replicas = pin -> CompletableFuture.completedFuture(false);
        trash(1);
        peer.pin(on(1, OTHER));
        time.advance(RETENTION.plus(MINUTE));
        assertThat(peer.held()).containsExactly(1);

        peer.world.replicas = pin -> CompletableFuture.completedFuture(true);
        time.advance(MINUTE);
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void aDirectPinReplacesTheRecursiveOneThatWasKept() {
        trash(1);
        peer.pin(direct(1));
        assertThat(peer.world.ipfs.held).containsEntry(cid(1), IpfsPinStatus.DIRECT);
        assertThat(status(1)).isEqualTo(TrackerStatus.PINNED);
    }

    @Test
    void anUnpinThatNobodyHeardOfIsKeptThroughAStartAndExpires() {
        peer.pin(everywhere(1));
        peer.trash.close();
        peer.stopTracker();
        peer.unpin(everywhere(1));

        peer.startTracker();
        time.advance(MINUTE);
        assertThat(peer.held()).containsExactly(1);
        peer.startTrash(RETENTION);
        time.advance(RETENTION.minus(MINUTE));
        assertThat(peer.held()).containsExactly(1);
        time.advance(MINUTE.multipliedBy(2));
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void aStartWithTheTrashSwitchedOffReleasesIt() {
        trash(1);
        peer.trash.close();
        trash(2);
        peer.startTrash(Duration.ZERO);
        assertThat(peer.held()).isEmpty();
        assertThat(peer.state.recordsRemovals()).isFalse();
    }

    @Test
    void aStoppedTrashKeepsItsContentAndIsReported() {
        trash(1);
        time.pause(); // closing a manual lane drops all timers, so the tracker must set its own afterwards
        peer.trash.close();
        time.run();
        trash(2);
        assertThat(peer.tracker.problems()).isEmpty();

        time.advance(Duration.ofHours(3));
        assertThat(peer.held()).containsExactly(1, 2);
        assertThat(peer.tracker.problems()).extracting(Problem::code).containsExactly("trash-stopped");

        peer.startTrash(RETENTION);
        assertThat(peer.tracker.problems()).isEmpty();
        time.advance(RETENTION.plus(MINUTE));
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void neitherTheWallClockNorDowntimeAgesTheTrash() {
        trash(1);
        time.setClock(Duration.ofDays(400));
        time.advance(RETENTION.dividedBy(2));
        peer.trash.close();
        peer.stopTracker();
        time.advance(Duration.ofDays(3));
        peer.startTrash(RETENTION);
        peer.startTracker();
        time.setClock(Duration.ofDays(-800));
        time.advance(RETENTION.dividedBy(2).minus(MINUTE));
        assertThat(peer.held()).containsExactly(1);
        time.advance(MINUTE.multipliedBy(2));
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void aReplacedPinSetIsNoUnpin() {
        peer.pin(everywhere(1));
        peer.write(batch -> {
            peer.state.removeWithoutEntry(batch, cid(1));
            UnpinHolds.keep(batch, cid(1));
        });
        peer.trash.close();
        peer.startTrash(RETENTION);
        assertThat(peer.figure("pinion_trash_pins")).isZero();
        peer.emptyTrash();
        assertThat(peer.held()).containsExactly(1);
    }

    @Test
    void onlyContentThatIsNotPinnedAgainIsListedAsReclaimable() {
        trash(1, 2);
        peer.write(batch -> peer.state.put(batch, everywhere(2)));
        ReclaimableContent content = peer.service(ReclaimableContent.class);

        assertThat(content.roots().take(10)).containsExactly(cid(1));
        assertThat(List.of(cid(1), cid(2), cid(3)))
                .filteredOn(content::isReclaimable)
                .containsExactly(cid(1));
    }

    @Test
    void theOldestContentGivesWayFirst() {
        trash(3, 1, 2);
        ReclaimableContent content = peer.service(ReclaimableContent.class);
        assertThat(content.release(TrashPeer.COPY_BYTES + 1)).isTrue();
        assertThat(peer.held()).containsExactly(2);
        assertThat(content.release(1)).isTrue();
        assertThat(content.release(1)).isFalse();
    }

    @Test
    void besideAFullKuboTheTrashStaysAndSaysHowMuchItHolds() {
        ReclaimableContent content = peer.service(ReclaimableContent.class);
        assertThat(content.advice()).isEmpty();
        peer.world.services.put(PinSizes.class, stub(PinSizes.class, Map.of("size", cid -> OptionalLong.of(2_000))));
        trash(1, 2, 3, 3, 4);
        peer.pin(everywhere(4));
        peer.repo = new RepoStat(1000, 1000);

        time.advance(MINUTE.multipliedBy(5));
        assertThat(peer.held()).containsExactlyInAnyOrder(1, 2, 3, 4);
        assertThat(content.advice()).contains("3 pins with 6.0 kB", "trash empty");

        peer.trash.close();
        peer.startTrash(RETENTION);
        assertThat(peer.service(ReclaimableContent.class).advice()).contains("3 pins with 6.0 kB");
    }

    @Test
    void aFullDiskIsReportedAndCanBeEmptied() {
        trash(1);
        peer.pin(everywhere(2));
        peer.diskFull = true;
        peer.unpin(everywhere(2));
        time.advance(MINUTE);
        ProblemSource problems = peer.service(ProblemSource.class);
        assertThat(problems.problems()).isEmpty();
        time.advance(MINUTE.multipliedBy(3));
        assertThat(problems.problems()).extracting(Problem::code).containsExactly("trash-stuck");
        assertThat(peer.held()).containsExactly(1, 2);

        peer.emptyTrash();
        assertThat(peer.held()).isEmpty();
        peer.diskFull = false;
        time.advance(MINUTE);
        assertThat(problems.problems()).isEmpty();
    }

    @Test
    void aFailedUnpinFailsTheReleaseAndIsRetried() {
        trash(1);
        peer.world.ipfs.holds = true;
        peer.trash.modified(TrashPeer.section(Duration.ZERO));
        CompletableFuture<Integer> again = peer.tracker.release(List.of(cid(1))).toCompletableFuture();
        assertThat(again).isNotDone();
        peer.world.ipfs.unpinning.get(cid(1)).completeExceptionally(new IllegalStateException("node is down"));
        assertThatThrownBy(again::join).hasMessageContaining("node is down");

        peer.world.ipfs.holds = false;
        time.advance(MINUTE);
        assertThat(peer.held()).isEmpty();
    }

    @Test
    void manyUnpinsAreReleasedInBatches() {
        trash(IntStream.range(0, 3 * LocalTrash.BATCH).toArray());
        assertThat(peer.figure("pinion_trash_pins")).isEqualTo(3 * LocalTrash.BATCH);
        peer.emptyTrash();
        assertThat(peer.held()).isEmpty();
        assertThat(peer.figure("pinion_trash_released")).isEqualTo(3 * LocalTrash.BATCH);
    }

    @Test
    void aReleaseForSpaceTakesNoMoreThanItNeedsAndIsAnnouncedUnlikeAnExpiry() {
        List<Event> events = new ArrayList<>();
        peer.world.services.put(
                EventLog.class, stub(EventLog.class, Map.of("publish", event -> events.add((Event) event[0]))));
        trash(1, 2, 3);
        peer.write(batch -> peer.state.put(batch, everywhere(1)));

        peer.service(ReclaimableContent.class).release(TrashPeer.COPY_BYTES);

        assertThat(peer.held()).containsExactly(1, 3);
        ProblemSource problems = peer.service(ProblemSource.class);
        assertThat(problems.problems()).extracting(Problem::code).containsExactly("trash-displaced");
        time.advance(RETENTION.plus(MINUTE));
        assertThat(events).singleElement().asString().contains("removed 1 pin", "because a repair needs the space");
        time.advance(Duration.ofDays(1));
        assertThat(problems.problems()).isEmpty();
    }

    @Test
    void contentIsKeptWhileThePinSetCannotBeRead() {
        peer.world.services.remove(PinState.class);
        assertThat(peer.service(UnpinRetention.class).retains(cid(1))).isTrue();
    }

    @Test
    void nothingIsReleasedBeforeThePolicyThatMaySetTheRetentionIsInForce() {
        trash(1);
        peer.trash.close();
        peer.world.services.put(PolicySettings.class, stub(PolicySettings.class, Map.of()));

        peer.startTrash(Duration.ZERO);
        trash(2);
        time.advance(MINUTE);

        assertThat(peer.held()).containsExactly(1, 2);
    }
}
