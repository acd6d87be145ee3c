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

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which cluster DAGs list a shard. Only the IPFS node has their links, so the index is brought up to date when it is needed, and adding
 * content costs nothing. The links of a CID never change, and the rows of a DAG are written in one batch. One thread at a time; blocks.
 */
final class ShardIndex {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration READ = Duration.ofSeconds(10);
    private static final int READS_AT_ONCE = 8;
    private static final int CHANGES_AT_ONCE = 4096;
    private static final Column<Cid, byte[]> DAGS = Column.derived(
            Space.META,
            "cluster/shards/d",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("its block"),
            "the pinned cluster DAGs of sharded content");

    private static final Column<Map.Entry<Cid, Cid>, byte[]> SHARDS = Column.derived(
            Space.META,
            "cluster/shards/s",
            ColumnCodec.pair(ColumnCodec.CID, ColumnCodec.CID),
            ColumnCodec.EMPTY,
            "a shard, and a cluster DAG that lists it");

    private static final SingleRow<PinChanges.Position> POSITION = SingleRow.derived(
            Space.META,
            "cluster/shards/p",
            ColumnCodec.of("u64 epoch, u64 sequence number", PinChanges.Position::bytes, PinChanges.Position::read),
            "up to which change all cluster DAGs are indexed");

    private final Part<Datastore> store;
    private final Part<PinState> state;
    private final Part<PinIndexes> indexes;
    private final Part<PinChanges> changes;
    private final Part<IpfsBlocks> blocks;

    ShardIndex(LocalPeer peer) {
        store = peer.part(Datastore.class);
        state = peer.part(PinState.class);
        indexes = peer.part(PinIndexes.class);
        changes = peer.part(PinChanges.class);
        blocks = peer.part(IpfsBlocks.class);
    }

    /** The pinned cluster DAGs that list a shard. The answer is complete only after a successful {@link #update}. */
    Cursor<Cid> dagsOf(Cid shard) {
        return SHARDS.within(shard.bytes(), ColumnCodec.CID)
                .keysAfter(store.get(), null)
                .filter(this::isDag);
    }

    /**
     * Indexes the DAGs that were pinned since the last call. It reads the changes since then or the list of DAGs, whichever is shorter.
     *
     * @return a DAG that cannot be read; null if the index is complete
     */
    @Nullable
    Cid update() {
        PinChanges.Position end = changes.get().end();
        PinChanges.Position at = POSITION.get(store.get());
        if (at == null || at.epoch() != end.epoch()) {
            // A salvage may have kept a block and lost the rows of its shards.
            DAGS.scan(store.get()).forEach(dag -> write(rowsOf(dag.key(), dag.value())));
            return compareAll(end);
        }
        if (hasFewerDagsThan(end.sequence() - at.sequence())) {
            return compareAll(end);
        }
        while (at.sequence() < end.sequence()) {
            PinChanges.Page page = changes.get().after(at, CHANGES_AT_ONCE).orElse(null);
            if (page == null) {
                return compareAll(end);
            }
            page.cids().forEach(this::dropIfUnpinned);
            Cid unread = add(Cursor.of(page.cids()).filter(this::isDag), page.next());
            if (unread != null) {
                return unread;
            }
            at = page.next();
        }
        return null;
    }

    private @Nullable Cid compareAll(PinChanges.Position end) {
        DAGS.keysAfter(store.get(), null).forEach(this::dropIfUnpinned);
        return add(
                indexes.get()
                        .find(PinQuery.ALL.withTypes(Set.of(PinType.CLUSTER_DAG)), null)
                        .map(Pin::cid),
                end);
    }

    private boolean hasFewerDagsThan(long limit) {
        try (Cursor<Cid> dags = DAGS.keysAfter(store.get(), null)) {
            return LongStream.range(0, limit).anyMatch(counted -> dags.next() == null);
        }
    }

    private boolean isDag(Cid cid) {
        return state.get()
                .get(cid)
                .filter(pin -> pin.type() == PinType.CLUSTER_DAG)
                .isPresent();
    }

    /** Indexes the DAGs that are new, a few at a time, and then stores the position. Returns one that cannot be read, or null. */
    private @Nullable Cid add(Cursor<Cid> dags, PinChanges.Position reached) {
        ArrayDeque<DagRead> ahead = new ArrayDeque<>();
        try (Cursor<Cid> missing = dags.filter(dag -> !DAGS.contains(store.get(), dag))) {
            Cid next = missing.next();
            while (next != null || !ahead.isEmpty()) {
                if (next != null && ahead.size() < READS_AT_ONCE) {
                    ahead.add(new DagRead(next, blocks.get().getBlock(next)));
                    next = missing.next();
                } else if (index(ahead.element())) {
                    ahead.remove();
                } else {
                    return ahead.element().dag;
                }
            }
        } finally {
            ahead.forEach(read -> read.block.toCompletableFuture().cancel(true));
        }
        write(new WriteBatch().put(POSITION, reached));
        return null;
    }

    private record DagRead(Cid dag, CompletionStage<byte[]> block) {}

    private boolean index(DagRead read) {
        WriteBatch batch;
        try {
            batch = rowsOf(read.dag, Waits.await(read.block, READ, "reading it"));
        } catch (ClusterException | IllegalArgumentException e) {
            LOG.debug("cluster DAG {} cannot be read", read.dag, e);
            return false;
        }
        write(batch);
        return true;
    }

    private static WriteBatch rowsOf(Cid dag, byte[] block) {
        WriteBatch batch = new WriteBatch().put(DAGS, dag, block);
        DagLinks.of(dag, block).forEach(shard -> batch.mark(SHARDS, Map.entry(shard, dag)));
        return batch;
    }

    private void dropIfUnpinned(Cid dag) {
        byte[] block = DAGS.get(store.get(), dag);
        if (block != null && !isDag(dag)) {
            WriteBatch batch = new WriteBatch().delete(DAGS, dag);
            DagLinks.of(dag, block).forEach(shard -> batch.delete(SHARDS, Map.entry(shard, dag)));
            write(batch);
        }
    }

    /** The rows serve an unpin, so they may use as much of a full disk as the unpin does. */
    private void write(WriteBatch batch) {
        store.get().write(batch.purpose(Purpose.MAKING_ROOM), Datastore.Durability.LATER);
    }
}
