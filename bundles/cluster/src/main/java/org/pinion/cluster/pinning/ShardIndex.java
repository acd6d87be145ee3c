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

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinChanges;
import org.pinion.spi.state.PinIndexes;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Which cluster DAGs list a shard. Only the IPFS node has their links, so the index is brought up to date when it is needed, and adding
 * content costs nothing. The links of a CID never change, and the rows of a DAG are written in one batch. One thread at a time; blocks.
 *
 * <pre>
 * META "cluster/shards/"  d DAG        = its block
 *                         s SHARD DAG
 *                         p            = epoch(8) sequence(8) of the change log, up to which all DAGs are indexed
 * </pre>
 */
final class ShardIndex {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration READ = Duration.ofSeconds(10);
    private static final int READS_AT_ONCE = 8;
    private static final int CHANGES_AT_ONCE = 4096;
    private static final byte[] POSITION = key('p');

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
        return cidsUnder(key('s', shard)).filter(this::isDag);
    }

    /**
     * Indexes the DAGs that were pinned since the last call. It reads the changes since then or the list of DAGs, whichever is shorter.
     *
     * @return a DAG that cannot be read; null if the index is complete
     */
    @Nullable
    Cid update() {
        PinChanges.Position end = changes.get().end();
        PinChanges.Position at = position();
        if (at == null || at.epoch() != end.epoch()) {
            // A salvage may have kept a block and lost the rows of its shards.
            cidsUnder(key('d'))
                    .forEach(dag ->
                            write(rowsOf(dag, Objects.requireNonNull(store.get().get(Space.META, key('d', dag))))));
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
        cidsUnder(key('d')).forEach(this::dropIfUnpinned);
        return add(
                indexes.get()
                        .find(PinQuery.ALL.withTypes(Set.of(PinType.CLUSTER_DAG)), null)
                        .map(Pin::cid),
                end);
    }

    private boolean hasFewerDagsThan(long limit) {
        try (Cursor<Cid> dags = cidsUnder(key('d'))) {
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
        try (Cursor<Cid> missing = dags.filter(dag -> !store.get().contains(Space.META, key('d', dag)))) {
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
        write(new WriteBatch().put(Space.META, POSITION, reached.bytes()));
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
        WriteBatch batch = new WriteBatch().put(Space.META, key('d', dag), block);
        DagLinks.of(dag, block).forEach(shard -> batch.put(Space.META, key('s', shard, dag), new byte[0]));
        return batch;
    }

    private void dropIfUnpinned(Cid dag) {
        byte[] block = store.get().get(Space.META, key('d', dag));
        if (block != null && !isDag(dag)) {
            WriteBatch batch = new WriteBatch().delete(Space.META, key('d', dag));
            DagLinks.of(dag, block).forEach(shard -> batch.delete(Space.META, key('s', shard, dag)));
            write(batch);
        }
    }

    private PinChanges.@Nullable Position position() {
        byte[] row = store.get().get(Space.META, POSITION);
        return row == null ? null : PinChanges.Position.read(ByteBuffer.wrap(row));
    }

    /** The rows serve an unpin, so they may use as much of a full disk as the unpin does. */
    private void write(WriteBatch batch) {
        store.get().write(batch.purpose(Purpose.MAKING_ROOM), Datastore.Durability.LATER);
    }

    private Cursor<Cid> cidsUnder(byte[] prefix) {
        byte[] end = Arrays.copyOf(prefix, prefix.length + 1);
        end[prefix.length] = (byte) 0xff;
        return store.get()
                .scan(Space.META, prefix, end)
                .map(row -> Cid.ofBytes(Arrays.copyOfRange(row.key(), prefix.length, row.key().length)));
    }

    private static byte[] key(char kind, Cid... cids) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        key.writeBytes(("cluster/shards/" + kind).getBytes(StandardCharsets.US_ASCII));
        Stream.of(cids).forEach(cid -> key.writeBytes(cid.bytes()));
        return key.toByteArray();
    }
}
