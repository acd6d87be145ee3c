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
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.common.Fakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.toolkit.job.Job;

/** Sharded content is unpinned as a whole, except for shards that other content uses. */
class ShardedPinsTest {
    private final Fakes fakes = new Fakes();
    private final PinsetService pinset = fakes.pinset();
    private final Map<Cid, byte[]> blocks = new HashMap<>();
    private final Rows store = new Rows();
    private int reading;
    private int mostReading;

    @BeforeEach
    void nodeAndStore() {
        fakes.services.put(Datastore.class, store);
        pinset.shards().peerReady();
        fakes.services.put(IpfsBlocks.class, new IpfsBlocks() {
            @Override
            public CompletableFuture<Void> putBlocks(Cursor<Block> all) {
                throw new UnsupportedOperationException("nothing is added here");
            }

            @Override
            public CompletableFuture<byte[]> getBlock(Cid cid) {
                mostReading = Math.max(mostReading, ++reading);
                byte[] block = blocks.get(cid);
                CompletableFuture<byte[]> answer = new CompletableFuture<>() {
                    @Override
                    public byte[] get(long time, java.util.concurrent.TimeUnit unit)
                            throws InterruptedException, java.util.concurrent.ExecutionException,
                                    java.util.concurrent.TimeoutException {
                        reading--;
                        return super.get(time, unit);
                    }
                };
                if (block == null) {
                    answer.completeExceptionally(new IllegalStateException("nobody has it"));
                } else {
                    answer.complete(block);
                }
                return answer;
            }
        });
    }

    @Test
    void shardedContentGoesAsAWhole() {
        Cid dag = content(1, null, 11, 12);
        assertThatThrownBy(() -> Fakes.now(pinset.unpin(cid(11))))
                .hasMessageContaining("cannot unpin a shard directly");
        assertThatThrownBy(() -> Fakes.now(pinset.unpin(dag)))
                .hasMessageContaining("cannot unpin a Cluster DAG directly");
        assertThat(Fakes.now(pinset.unpin(cid(1))).type()).isEqualTo(PinType.META);
        assertThat(fakes.consensus.unpinned).containsExactly(cid(1), cid(11), cid(12), dag);
    }

    @Test
    void shardsThatOtherContentHasTooStay() {
        Cid dag = content(1, null, 11, 12);
        content(2, null, 11, 13);
        Fakes.now(pinset.unpin(cid(1)));
        assertThat(fakes.consensus.unpinned).containsExactly(cid(1), cid(12), dag);
    }

    @Test
    void nothingGoesThatIsNotKnownToBeFreeAndItGoesLater() {
        Cid dag = content(1, null, 11, 12);
        Cid lost = content(2, null, 11, 13);
        byte[] block = blocks.remove(lost);
        Fakes.now(pinset.unpin(cid(1)));
        assertThat(fakes.consensus.unpinned).containsExactly(cid(1), dag);
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(fakes.consensus.unpinned).hasSize(2);

        blocks.put(lost, block);
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(fakes.consensus.unpinned).containsExactly(cid(1), dag, cid(12));
        assertThat(fakes.state.pins).containsKeys(cid(11), cid(13));
        Fakes.now(pinset.unpin(cid(2)));
        assertThat(fakes.state.pins).isEmpty();
    }

    @Test
    void shardThatWasJustPinnedAgainBelongsToAnAddThatIsUnderWay() {
        Instant now = fakes.executors.clock().instant();
        content(1, now.minusSeconds(3600), 11, 12);
        put(new Pin(cid(11), PinType.SHARD, List.of(), 1, null, now, PinOptions.NONE));
        Fakes.now(pinset.unpin(cid(1)));
        assertThat(fakes.state.pins).containsOnlyKeys(cid(11));
        fakes.executors.advance(Duration.ofMinutes(11));
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(fakes.state.pins).isEmpty();
    }

    @Test
    void theCleanupHasATimerOnlyWhilePartsAreRetained() {
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(fakes.job("shards.cleanup").state().state()).isEqualTo("idle");
        put(new Pin(cid(11), PinType.SHARD, List.of(), 1, null, null, PinOptions.NONE));
        pinset.shards().retain(List.of(cid(11)));
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(fakes.state.pins).isEmpty();
        assertThat(fakes.job("shards.cleanup").state().state()).isEqualTo("idle");
    }

    @Test
    void fewClusterDagsAreReadAtOnce() {
        for (int i = 0; i < 100; i++) {
            content(100 + i, null, 1000 + i, 11);
        }
        content(1, null, 12);
        reading = 0;
        mostReading = 0;
        Fakes.now(pinset.unpin(cid(1)));
        assertThat(fakes.state.pins).doesNotContainKey(cid(12));
        // eight, and its own before
        assertThat(mostReading).isLessThanOrEqualTo(9);
    }

    private Cid content(int root, Instant when, int... shards) {
        List<Cid> links = new ArrayList<>();
        Arrays.stream(shards).forEach(shard -> links.add(cid(shard)));
        byte[] block = DagCbor.encodeLinks(links);
        Cid dag = Cid.v1(Cid.DAG_CBOR, Multihash.sha256(block));
        blocks.put(dag, block);
        links.forEach(shard -> put(new Pin(shard, PinType.SHARD, List.of(), 1, null, when, PinOptions.NONE)));
        put(new Pin(dag, PinType.CLUSTER_DAG, List.of(), 0, cid(root), when, PinOptions.NONE));
        put(new Pin(cid(root), PinType.META, List.of(), 0, dag, when, PinOptions.NONE));
        return dag;
    }

    private void put(Pin pin) {
        fakes.state.pins.put(pin.cid(), pin);
    }

    /** A store in memory that knows one space. */
    private static final class Rows implements Datastore {
        private final TreeMap<byte[], byte[]> rows = new TreeMap<>(Arrays::compareUnsigned);

        @Override
        public byte[] get(Space space, byte[] key) {
            return rows.get(key);
        }

        @Override
        public boolean contains(Space space, byte[] key) {
            return rows.containsKey(key);
        }

        @Override
        public Cursor<Row> scan(Space space, byte[] from, byte[] to) {
            List<Row> found = new ArrayList<>();
            rows.subMap(from, to).forEach((key, value) -> found.add(new Row(key, value)));
            return Cursor.of(found);
        }

        @Override
        public void write(WriteBatch batch, Durability durability) {
            for (WriteBatch.Change change : batch.changes()) {
                if (change.value() == null) {
                    rows.remove(change.key());
                } else {
                    rows.put(change.key(), change.value());
                }
            }
        }

        @Override
        public void sync() {}

        @Override
        public long approximateBytes(Space space) {
            return 0;
        }
    }

    @Test
    void anUnpinReadsOnlyTheClusterDagsThatAreNew() {
        for (int i = 0; i < 30; i++) {
            content(100 + i, null, 1000 + i);
        }
        Fakes.now(pinset.unpin(cid(100)));
        blocks.clear();
        fakes.state.listings = 0;
        content(1, null, 11, 12, 1001);
        content(2, null, 12);

        Fakes.now(pinset.unpin(cid(1)));

        assertThat(fakes.state.pins).doesNotContainKey(cid(11)).containsKeys(cid(12), cid(1001));
        assertThat(fakes.state.listings).isZero();
    }

    @Test
    void theIndexOfShardsAgreesWithThePinnedContentThroughRestartsAndSalvages() {
        Random random = new Random(5);
        Map<Cid, int[]> pinned = new TreeMap<>();
        for (int round = 0; round < 200; round++) {
            int[] shards = random.ints(2, 10, 16).toArray();
            Cid dag = content(1, null, shards);
            if (pinned.put(dag, shards) != null) {
                pinned.remove(dag);
                fakes.state.pins.remove(dag);
            }
            if (random.nextInt(20) == 0) {
                store.rows.keySet().removeIf(lost -> random.nextBoolean());
                fakes.state.newEpoch();
            }
            if (random.nextInt(3) == 0) {
                ShardIndex index = new ShardIndex(fakes.peer);
                assertThat(index.update()).isNull();
                assertThat(index.dagsOf(cid(shards[0])).take(100))
                        .isEqualTo(pinned.keySet().stream()
                                .filter(one -> Arrays.stream(pinned.get(one)).anyMatch(shard -> shard == shards[0]))
                                .toList());
            }
        }
    }

    @Test
    void thePartsOfAnAddThatNeverGotItsRootGoOnceItCannotBeRunningAnyMore() {
        List<AuditEntry> audited = new ArrayList<>();
        fakes.services.put(AuditLog.class, audited::add);
        Cid rootless = content(1, fakes.executors.clock().instant(), 11);
        Cid complete = content(2, null, 12);
        fakes.state.pins.remove(cid(1));
        pinset.shards().retain(List.of(rootless, complete, cid(11), cid(12)));
        fakes.executors.advance(Duration.ofMinutes(6));
        assertThat(fakes.consensus.unpinned).isEmpty();

        fakes.executors.advance(Duration.ofDays(2));

        assertThat(fakes.consensus.unpinned).containsExactly(rootless, cid(11));
        assertThat(audited).hasSize(2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void retainedPartsAreReleasedAfterARestartAlsoIfTheDatastoreOpensLate(boolean late) {
        fakes.state.pins.remove(content(1, null, 11));
        pinset.shards().retain(List.of(cid(11)));
        ((Job) fakes.job("shards.cleanup")).close();
        if (late) {
            fakes.services.remove(Datastore.class);
        }
        fakes.pinset().shards().peerReady();
        fakes.executors.advance(Duration.ofMinutes(6));
        if (late) {
            fakes.services.put(Datastore.class, store);
        }
        fakes.executors.advance(Duration.ofMinutes(6));

        assertThat(fakes.consensus.unpinned).containsExactly(cid(11));
    }
}
