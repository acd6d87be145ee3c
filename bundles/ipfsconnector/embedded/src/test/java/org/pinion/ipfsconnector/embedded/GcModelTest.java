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
package org.pinion.ipfsconnector.embedded;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.ManagedJob;

/**
 * Random operations on overlapping DAGs, also in the middle of the mark phase, against a model of what must stay. A
 * collection that nothing disturbs must also leave nothing else, which shows that no collection is wrongly skipped.
 */
class GcModelTest {
    private static final int BLOCKS = 60;
    private static final int STEPS = 300;

    @TempDir
    Path folder;

    private final TestNetwork network = new TestNetwork();
    private final List<Block> all = new ArrayList<>();
    private final Map<Cid, Set<Block>> dags = new HashMap<>();
    /** Whether each pin is recursive. */
    private final Map<Cid, Boolean> pins = new LinkedHashMap<>();

    private final Map<Keep, Set<Block>> holds = new LinkedHashMap<>();
    private final Thread tester = Thread.currentThread();
    private final AtomicInteger pinScans = new AtomicInteger();
    private final Datastore store = new ForwardingDatastore(new MemoryStore()) {
        @Override
        public byte[] get(Space space, byte[] key) {
            if (space == Space.BLOCKS) {
                disturb();
            }
            return super.get(space, key);
        }

        @Override
        public Cursor<Row> scan(Space space, byte[] from, byte[] to) {
            if (Arrays.equals(from, NodeRows.PIN.prefix())) {
                pinScans.incrementAndGet();
            }
            if (from.length > 1 && from[0] == 'm' && from[1] == 'i') {
                // The parents of a subtree are looked up under the lock that every change needs.
                return super.scan(space, from, to);
            }
            disturb();
            Cursor<Row> rows = super.scan(space, from, to);
            disturb();
            return rows;
        }
    };
    private Random random;
    private TestNode source;
    private TestNode node;
    private boolean disturbs;
    private boolean sawSubtrees;

    private void start(long seed) {
        start(seed, 3);
    }

    private void start(long seed, int maxLinks) {
        random = new Random(seed);
        for (int i = 0; i < BLOCKS; i++) {
            Set<Block> dag = new LinkedHashSet<>();
            List<Object> content = new ArrayList<>(List.of("block " + i));
            for (int link = i < BLOCKS / 2 ? 0 : 1 + random.nextInt(maxLinks); link > 0; link--) {
                Cid child = all.get(random.nextInt(i)).cid();
                content.add(child);
                dag.addAll(dags.get(child));
            }
            byte[] data = DagCbor.encode(content);
            Block block = new Block(Cid.v1(i < BLOCKS / 3 ? Cid.RAW : Cid.DAG_CBOR, Multihash.sha256(data)), data);
            dag.add(block);
            all.add(block);
            dags.put(block.cid(), dag);
        }
        source = new TestNode(
                network, folder.resolve("b"), Map.of("listen.multiaddresses", new String[] {"/ip4/127.0.0.1/tcp/4002"
                }));
        source.put(all);
        open();
    }

    private void open() {
        node = new TestNode(network, folder.resolve("a"), Map.of(), store);
        node.ipfs.connect(source.ipfs.id().join().addresses()).join();
        // The first call opens the repository, and a disturbance during that would wait for itself.
        node.ipfs.contains(all.get(0).cid());
        awaitIndexer();
    }

    /** The indexer's thread holds the blocks of the pin that it lists, also once that is removed, which the model does not know. */
    private void awaitIndexer() {
        ManagedJob indexer = new Parts(node.services.context())
                .all(ManagedJob.class, () -> {}).stream()
                        .filter(job -> job.name().equals("ipfs.index"))
                        .findFirst()
                        .orElseThrow();
        Await.until(
                "every pin is indexed",
                Duration.ofSeconds(30),
                () -> hasRows('y') || indexer.state().state().equals("running")
                        ? indexer.state().toString()
                        : "",
                () -> "pins: " + pins);
    }

    /** Whether the node's index has rows of a kind: {@code t} for subtrees, {@code y} for pins without a list. */
    private boolean hasRows(char kind) {
        return !store.scan(Space.NODE, new byte[] {'m', (byte) kind}, new byte[] {'m', (byte) (kind + 1)})
                .take(1)
                .isEmpty();
    }

    @AfterEach
    void close() {
        node.close();
        source.close();
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 5, 6})
    @Tag("slow")
    void exactlyTheUnreachableBlocksAreRemoved(long seed) {
        start(seed);
        run(STEPS);
    }

    @Test
    void noBlockOfASharedSubtreeIsRemovedWhileAPinNeedsIt() {
        start(7, 12);
        run(STEPS / 4);
        assertThat(sawSubtrees).isTrue();
    }

    @ParameterizedTest
    @ValueSource(longs = {8, 9, 10, 11})
    @Tag("slow")
    void exactlyTheUnreachableBlocksOfSharedSubtreesAreRemoved(long seed) {
        start(seed, (int) seed);
        run(STEPS);
        assertThat(sawSubtrees).isTrue();
    }

    private void run(int steps) {
        for (int step = 0; step < steps; step++) {
            switch (random.nextInt(16)) {
                case 0, 1 -> collectAll(step);
                case 2, 3 -> disturbed(node::collect);
                case 4, 5 -> removeUndisturbed(any());
                case 6 -> disturbed(() -> tryRemove(any()));
                case 7 -> addAndPin(any());
                case 8 -> changeWhileStopped(any());
                default -> change();
            }
            assertThat(stored()).as("step %d", step).containsAll(live());
            sawSubtrees |= hasRows('t');
        }
    }

    private void collectAll(int step) {
        node.collect();
        assertThat(stored()).as("step %d", step).isEqualTo(live());
    }

    @Test
    void thePinsAreWalkedOnlyWhenSomethingMayHaveBecomeGarbage() {
        start(1);
        node.collect();
        pinScans.set(0);
        for (Block block : all.subList(50, 55)) {
            node.put(List.copyOf(dags.get(block.cid())));
            pin(block.cid(), true);
            node.collect();
        }
        pin(all.get(59).cid(), true);
        node.collect();
        assertThat(pinScans).hasValue(0);

        node.ipfs.unpin(all.get(59).cid()).join();
        assertThat(node.collect()).isNotEmpty();
        assertThat(pinScans).hasValue(1);
    }

    @Test
    void aSeriesOfRemovalsWalksThePinsOnceAndSeesPinsThatAreMadeMeanwhile() {
        start(1);
        pin(all.get(59).cid(), true);
        all.forEach(block -> node.ipfs.getBlock(block.cid()).join());
        pinScans.set(0);

        tryRemove(all.get(59).cid());
        pin(all.get(58).cid(), true);
        all.forEach(block -> tryRemove(block.cid()));

        assertThat(stored()).isEqualTo(live());
        assertThat(pinScans).hasValue(1);
        assertThatThrownBy(() -> node.ipfs.remove(all.get(58).cid())).hasMessageContaining("is pinned");
    }

    private Cid any() {
        return all.get(random.nextInt(BLOCKS)).cid();
    }

    private void change() {
        Cid cid = any();
        switch (random.nextInt(9)) {
            case 0, 1 -> pin(cid, true);
            case 2 -> pin(pins.isEmpty() || random.nextBoolean() ? cid : anyPin(), false);
            case 3, 4, 5 -> {
                Cid root = pins.isEmpty() ? cid : anyPin();
                node.ipfs.unpin(root).join();
                pins.remove(root);
            }
            case 6 -> node.ipfs.getBlock(cid).join();
            default -> holdOrRelease(cid);
        }
    }

    private Cid anyPin() {
        return List.copyOf(pins.keySet()).get(random.nextInt(pins.size()));
    }

    private void pin(Cid cid, boolean recursive) {
        node.ipfs
                .pin(recursive ? TestNode.recursive(cid) : TestNode.direct(cid))
                .join();
        pins.put(cid, recursive);
    }

    private void holdOrRelease(Cid cid) {
        if (holds.isEmpty() || random.nextInt(3) == 0) {
            Keep keep = node.ipfs.keep();
            node.ipfs.put(dags.get(cid), keep);
            holds.put(keep, dags.get(cid));
        } else {
            Keep oldest = holds.keySet().iterator().next();
            holds.remove(oldest);
            oldest.close();
        }
    }

    /** The add is acknowledged, so it must survive a collection and a restart until its pin arrives. */
    private void addAndPin(Cid root) {
        node.put(List.copyOf(dags.get(root)));
        if (random.nextBoolean()) {
            restart(() -> {});
        }
        node.collect();
        assertThat(node.hasAll(List.copyOf(dags.get(root)))).isTrue();
        pin(root, true);
    }

    /** Changes the rows while the node is stopped, and leaves the new pin without a list of its blocks. */
    private void changeWhileStopped(Cid root) {
        restart(() -> {
            PinStore records = new PinStore(store);
            if (!pins.isEmpty()) {
                Cid old = anyPin();
                records.remove(old);
                pins.remove(old);
            }
            TestStores.blocks(store, System::nanoTime).put(dags.get(root), null);
            records.put(root, PinStore.ALL, () -> false);
            pins.put(root, true);
        });
    }

    /** Open holds are abandoned, as by a crash. */
    private void restart(Runnable meanwhile) {
        node.close();
        holds.clear();
        meanwhile.run();
        open();
    }

    private void removeUndisturbed(Cid cid) {
        tryRemove(cid);
        assertThat(node.ipfs.contains(cid)).isEqualTo(live().contains(cid));
    }

    private void tryRemove(Cid cid) {
        try {
            node.ipfs.remove(cid);
        } catch (ClusterException refused) {
            assertThat(refused).hasMessageContaining("is pinned or being added");
        }
    }

    private void disturbed(Runnable collection) {
        disturbs = true;
        collection.run();
        disturbs = false;
    }

    /** Runs between two reads of a collection. */
    private void disturb() {
        if (Thread.currentThread().equals(tester) && disturbs && random.nextInt(3) == 0) {
            disturbs = false;
            change();
            disturbs = true;
        }
    }

    private Set<Cid> stored() {
        return all.stream().map(Block::cid).filter(node.ipfs::contains).collect(Collectors.toSet());
    }

    private Set<Cid> live() {
        Set<Cid> live = new HashSet<>(pins.keySet());
        pins.forEach((root, recursive) ->
                dags.get(root).stream().filter(block -> recursive).forEach(block -> live.add(block.cid())));
        holds.values().forEach(blocks -> blocks.forEach(block -> live.add(block.cid())));
        return live;
    }
}
