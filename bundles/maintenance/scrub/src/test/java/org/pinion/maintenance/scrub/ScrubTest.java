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
package org.pinion.maintenance.scrub;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.OTHER;
import static org.pinion.itests.testkit.fakes.TrackerFakes.SELF;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.pinion.config.TestSection;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.datastore.internal.ScrubbableStore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.state.internal.PinState;

/** The scrub of one peer, with a second peer that has good copies. */
class ScrubTest {
    /** Ten small blocks a second. */
    private static final long RATE = 10L * PinVerifier.MIN_BLOCK_COST;

    private final ManualExecutors executors = new ManualExecutors();
    private final TrackerFakes.State state = new TrackerFakes.State();
    private final MemoryNode node = new MemoryNode();
    private final MemoryNode otherNode = new MemoryNode();
    private final TestServices services = services(node);
    private final TestServices other = services(otherNode);
    private ScrubComponent scrub = component(services, false);
    private boolean otherIsAlive = true;
    private int made;

    ScrubTest() {
        component(other, false);
    }

    private static QueryHandler handler(TestServices peer) {
        return peer.part(QueryHandler.class).get();
    }

    private TestServices services(MemoryNode ipfs) {
        TestServices all = new TestServices();
        all.put(Datastore.class, new TrackerFakes.Store());
        all.put(PinState.class, state);
        all.put(IpfsConnector.class, ipfs);
        all.put(PeerQueries.class, new OtherPeer());
        all.put(PeerNames.class, new OtherPeer());
        return all;
    }

    private ScrubComponent component(TestServices with, boolean automatic) {
        Map<String, Object> section =
                TestSection.of("maintenance.scrub", Map.of("automatic", automatic, "bytes.per.second", RATE));
        return new ScrubComponent(with.context(), section, executors, TrackerFakes.secrets());
    }

    private void restart(boolean automatic) {
        scrub.close();
        scrub = component(services, automatic);
    }

    private Cid store(long codec, byte[] data) {
        Cid cid = Cid.v1(codec, Multihash.sha256(data));
        node.blocks.put(cid, data);
        otherNode.blocks.put(cid, data);
        return cid;
    }

    private List<Cid> leaves(int count) {
        return Stream.generate(() -> store(Cid.RAW, ("leaf " + made++).getBytes(StandardCharsets.UTF_8)))
                .limit(count)
                .toList();
    }

    private Cid parent(List<Cid> links) {
        return store(Cid.DAG_CBOR, DagCbor.encode(links));
    }

    private Cid pin(Cid root) {
        state.add(Pin.of(root, PinOptions.NONE).withAllocations(List.of(SELF, OTHER)));
        node.pins.put(root, -1);
        return root;
    }

    private Map<String, Object> ask(String action) {
        return Objects.requireNonNull(
                handler(services).answer(SELF, Map.of("action", action)).next());
    }

    private Map<String, Object> copy(Cid root) {
        return Objects.requireNonNull(handler(services)
                .answer(SELF, Map.of("action", "copy", "cid", root.toString()))
                .next());
    }

    private void scrubFor(int seconds) {
        ask("start");
        executors.advance(Duration.ofSeconds(seconds));
    }

    private List<String> problems() {
        return scrub.problems().stream().map(Problem::code).toList();
    }

    @Test
    void eachScrubVerifiesTheDatastoresFilesAtItsRateBeforeThePinsAndGoesOnAfterADamagedOne() {
        FileStore store = new FileStore();
        services.put(Datastore.class, store);
        Cid root = pin(parent(leaves(2)));

        scrubFor(1);
        assertThat(store.verified).containsExactly(1, 2);
        assertThat(node.reads).isEmpty();
        executors.advance(Duration.ofSeconds(10));
        assertThat(node.reads).contains(root);

        scrubFor(10);
        assertThat(store.verified).containsExactly(1, 2, 3, 1, 2, 3);
    }

    /** Has a damaged file, and two that take two seconds each. */
    private static final class FileStore extends ForwardingDatastore implements ScrubbableStore {
        final List<Integer> verified = new ArrayList<>();

        FileStore() {
            super(new TrackerFakes.Store());
        }

        @Override
        public Cursor<Long> beginScrub() {
            return Cursor.of(List.of(1, 2, 3)).map(file -> {
                verified.add(file);
                if (file == 1) {
                    throw new CorruptDataException("file 1 is damaged", null, null);
                }
                return 2 * RATE;
            });
        }
    }

    @Test
    void readsEveryBlockOfHeldPinsAtTheConfiguredRate() {
        Cid root = pin(parent(List.of(parent(leaves(50)), parent(leaves(50)))));
        Cid remote = pin(leaves(1).get(0));
        node.pins.remove(remote);
        assertThat(copy(root)).containsEntry("state", "unverified");

        scrubFor(5);
        assertThat(node.reads).hasSizeBetween(48, 52);
        executors.advance(Duration.ofSeconds(6));

        assertThat(node.reads).hasSize(103).doesNotHaveDuplicates().doesNotContain(remote);
        assertThat(ask("status"))
                .containsEntry("state", "idle")
                .containsEntry("pins", 1L)
                .containsEntry("found", 0L);
        assertThat(copy(root)).containsEntry("state", "verified").containsEntry("verified", "2026-01-01T00:00:00Z");
        assertThat(copy(remote)).containsEntry("state", "absent");
    }

    @Test
    void resumesInsideALargePinAfterARestart() {
        Cid root = pin(parent(List.of(parent(leaves(300)), parent(leaves(300)))));
        scrubFor(40);

        restart(false);
        executors.advance(Duration.ofSeconds(40));

        assertThat(Set.copyOf(node.reads)).hasSize(603);
        assertThat(node.reads).as("at most five seconds are repeated").hasSizeLessThan(603 + 56);
        assertThat(copy(root)).containsEntry("state", "verified");
    }

    @Test
    void resumesInADagThatIsDeeperThanItsCheckpoint() {
        Cid below = leaves(1).get(0);
        for (int level = 0; level < 1200; level++) {
            below = parent(List.of(below, leaves(1).get(0)));
        }
        pin(below);
        scrubFor(115);

        restart(false);
        executors.advance(Duration.ofMinutes(10));

        assertThat(Set.copyOf(node.reads)).hasSize(2401);
        assertThat(copy(below)).containsEntry("state", "verified");
    }

    @Test
    void eachPassReadsWhatVersionsShareOnceAlsoAcrossARestart() {
        List<Cid> files = leaves(20);
        Cid shared = parent(files);
        List<Cid> versions = Stream.generate(() -> pin(parent(List.of(shared, parent(leaves(20))))))
                .limit(3)
                .toList();

        scrubFor(5);
        restart(false);
        executors.advance(Duration.ofSeconds(30));

        assertThat(versions).allSatisfy(root -> assertThat(copy(root)).containsEntry("state", "verified"));
        assertThat(node.reads).containsOnlyOnce(files.get(0));
        node.reads.clear();
        scrubFor(30);
        assertThat(node.reads).containsOnlyOnce(files.get(0));
    }

    @Test
    void damageInASharedSubDagIsFoundInEveryVersion() {
        List<Cid> files = leaves(3);
        Cid shared = parent(files);
        List<Cid> versions =
                leaves(2).stream().map(own -> pin(parent(List.of(shared, own)))).toList();
        node.blocks.remove(files.get(1));
        otherNode.blocks.remove(files.get(1));

        scrubFor(10);

        assertThat(versions).allSatisfy(root -> assertThat(copy(root)).containsEntry("state", "damaged"));
    }

    @Test
    void readsASharedSubDagOnce() {
        Cid below = leaves(1).get(0);
        for (int level = 0; level < 60; level++) {
            below = parent(List.of(below, below));
        }
        pin(below);
        scrubFor(10);
        assertThat(copy(below)).containsEntry("state", "verified");
        assertThat(node.reads).hasSize(62);
    }

    @Test
    void repairsCorruptAndMissingBlocksFromAnotherHolder() {
        Cid large = store(Cid.RAW, new byte[(2 << 20) + 1]);
        Cid inner = parent(List.of(large));
        Cid root = pin(parent(List.of(inner)));
        node.blocks.put(inner, new byte[] {1});
        node.blocks.remove(large);

        scrubFor(10);

        assertThat(node.blocks.get(large)).hasSize((2 << 20) + 1);
        assertThat(ask("status"))
                .containsEntry("found", 2L)
                .containsEntry("repaired", 2L)
                .containsEntry("unrepairable", 0L);
        assertThat(copy(root)).containsEntry("state", "verified");
    }

    @Test
    void reportsUnrepairableDamageUntilAHolderReturnsAndThenVerifiesWhatWasBelowIt() {
        Cid leaf = leaves(1).get(0);
        Cid inner = parent(List.of(leaf));
        Cid root = pin(parent(List.of(inner)));
        node.blocks.put(inner, new byte[] {1});
        node.blocks.put(leaf, new byte[] {1});
        otherIsAlive = false;

        scrubFor(5);
        restart(false);
        executors.advance(Duration.ofHours(3));
        assertThat(ask("status")).containsEntry("found", 1L).containsEntry("unrepairable", 1L);
        assertThat(copy(root)).containsEntry("state", "damaged").doesNotContainKey("verified");
        assertThat(problems()).containsExactly("scrub-unrepairable");

        otherIsAlive = true;
        executors.advance(Duration.ofMinutes(65));
        assertThat(ask("status")).containsEntry("repaired", 2L).containsEntry("unrepairable", 0L);
        assertThat(copy(root)).containsEntry("state", "verified");
        assertThat(problems()).isEmpty();
    }

    @Test
    void damageOfAnUnpinnedPinIsForgottenAndNotCountedAsRepaired() {
        Cid root = pin(leaves(1).get(0));
        node.blocks.put(root, new byte[] {1});
        otherNode.blocks.put(root, new byte[] {2});
        scrubFor(5);
        assertThat(ask("status")).containsEntry("unrepairable", 1L);

        state.pins.remove(root);
        executors.advance(Duration.ofMinutes(2));
        assertThat(ask("status")).containsEntry("found", 0L).containsEntry("repaired", 0L);
    }

    @Test
    void aPinThatIsCollectedDuringItsWalkIsNoDamage() {
        Cid root = pin(parent(leaves(100)));
        scrubFor(2);
        node.pins.remove(root);
        node.blocks.clear();
        executors.advance(Duration.ofSeconds(5));

        assertThat(ask("status"))
                .containsEntry("state", "idle")
                .containsEntry("found", 0L)
                .containsEntry("pins", 0L);
        assertThat(node.blocks).isEmpty();
    }

    @Test
    void waitsForAnUnavailableNodeWithoutReportingDamage() {
        Cid root = pin(parent(leaves(100)));
        scrubFor(2);
        node.down = true;
        executors.advance(Duration.ofMinutes(1));
        assertThat(ask("status")).containsEntry("state", "running").containsEntry("error", "the node is down");

        node.down = false;
        executors.advance(Duration.ofMinutes(1));
        assertThat(ask("status"))
                .containsEntry("found", 0L)
                .containsEntry("blocks", 101L)
                .containsEntry("error", "");
        assertThat(copy(root)).containsEntry("state", "verified");
    }

    @Test
    void aPinWithAnUnknownCodecIsSkippedAndNotVerified() {
        Cid root = pin(store(0x300001, new byte[] {1}));
        scrubFor(2);
        assertThat(ask("status")).containsEntry("skipped", 1L).containsEntry("found", 0L);
        assertThat(copy(root)).containsEntry("state", "unverified");
        assertThat(problems()).containsExactly("scrub-incomplete");
    }

    @Test
    void aPauseSurvivesARestartAndEndsAfterADay() {
        pin(parent(leaves(100)));
        scrubFor(2);
        ask("pause");
        int read = node.reads.size();

        restart(false);
        executors.advance(Duration.ofHours(23));
        assertThat(ask("status")).containsEntry("state", "paused");
        assertThat(node.reads).hasSize(read);

        executors.advance(Duration.ofMinutes(61));
        assertThat(ask("status")).containsEntry("state", "idle").containsEntry("blocks", 101L + 1);
    }

    @Test
    void startsByItselfOnceAMonthOnlyIfAutomatic() {
        pin(leaves(1).get(0));
        executors.advance(Duration.ofDays(90));
        assertThat(node.reads).isEmpty();
        assertThat(problems()).isEmpty();

        restart(true);
        executors.advance(Duration.ofDays(30));
        assertThat(node.reads).hasSize(1);
        executors.advance(Duration.ofDays(300));
        assertThat(node.reads).hasSizeBetween(11, 13);
        assertThat(problems()).isEmpty();

        node.down = true;
        executors.setClock(Duration.ofDays(46));
        executors.advance(Duration.ofHours(2));
        assertThat(problems()).containsExactly("scrub-overdue");
    }

    @Test
    void peersStartAtDifferentTimes() {
        ScrubSettings settings = ScrubSettings.of(TestSection.of("maintenance.scrub"));
        assertThat(IntStream.range(0, 20)
                        .mapToObj(peer -> settings.nextStart(TrackerFakes.peer(peer), new ScrubProgress()))
                        .map(start -> start.truncatedTo(ChronoUnit.DAYS))
                        .distinct())
                .hasSizeGreaterThan(10);
    }

    private final class OtherPeer implements PeerQueries, PeerNames {
        @Override
        public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration timeout) {
            return handler(other).answer(SELF, Map.copyOf(request));
        }

        @Override
        public CompletableFuture<Map<String, Object>> call(
                PeerId peer, String name, Map<String, ?> request, Duration timeout) {
            throw new AssertionError("not needed");
        }

        @Override
        public List<PeerId> members() {
            return List.of(SELF, OTHER);
        }

        @Override
        public List<Member> live() {
            throw new UnsupportedOperationException();
        }

        @Override
        public boolean isAlive(PeerId peer) {
            return otherIsAlive;
        }

        @Override
        public String name(PeerId peer) {
            return peer.toString();
        }

        @Override
        public PeerId resolve(String idOrName) {
            throw new AssertionError("not needed");
        }
    }
}
