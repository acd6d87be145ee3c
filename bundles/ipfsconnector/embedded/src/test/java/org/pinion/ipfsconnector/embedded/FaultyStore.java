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

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.dag.Block;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.ForwardingDatastore;
import org.pinion.spi.flow.Cursor;

/** A datastore in memory whose rows can be corrupted, as the contract of {@link CorruptDataException} describes. */
public final class FaultyStore extends ForwardingDatastore {
    final AtomicInteger writes = new AtomicInteger();
    public final AtomicInteger syncs = new AtomicInteger();
    /** Sees every batch first, and may refuse it. */
    public volatile Consumer<WriteBatch> beforeWrite = batch -> {};

    /** Sees every compaction, and may refuse it. */
    public volatile Consumer<Space> beforeCompaction = space -> {};

    private final Set<List<Object>> corrupt = ConcurrentHashMap.newKeySet();

    /** What happens to a block. */
    enum Fault {
        CHECKSUM_FAILS,
        WRONG_BYTES,
        BYTES_MISSING
    }

    public FaultyStore() {
        super(new MemoryStore());
    }

    void damage(Block block, Fault fault) {
        byte[] key = block.cid().multihash().bytes();
        switch (fault) {
            case CHECKSUM_FAILS -> corrupt(Space.BLOCKS, key);
            case BYTES_MISSING -> super.write(new WriteBatch().delete(Space.BLOCKS, key), Durability.SYNC);
            case WRONG_BYTES -> {
                byte[] wrong = block.data().clone();
                wrong[wrong.length / 2] ^= 1;
                super.write(new WriteBatch().put(Space.BLOCKS, key, wrong), Durability.SYNC);
            }
        }
    }

    /** Removes a block and its entry. */
    void erase(Block block) {
        damage(block, Fault.BYTES_MISSING);
        super.write(new WriteBatch().delete(NodeRows.BLOCK, block.cid().multihash()), Durability.SYNC);
    }

    public void corrupt(Space space, byte[] key) {
        corrupt.add(List.of(space, ByteBuffer.wrap(key)));
    }

    /** As when a missing file is put back. */
    void restoreFiles() {
        corrupt.clear();
    }

    private void check(Space space, byte[] key) {
        if (corrupt.contains(List.of(space, ByteBuffer.wrap(key)))) {
            throw new CorruptDataException("checksum mismatch", key, null);
        }
    }

    @Override
    public byte[] get(Space space, byte[] key) {
        check(space, key);
        return super.get(space, key);
    }

    @Override
    public Cursor<Row> scan(Space space, byte[] from, byte[] to) {
        return super.scan(space, from, to).map(row -> {
            check(space, row.key());
            return row;
        });
    }

    @Override
    public void write(WriteBatch batch, Durability durability) {
        beforeWrite.accept(batch);
        writes.incrementAndGet();
        super.write(batch, durability);
        batch.changes().forEach(change -> corrupt.remove(List.of(change.space(), ByteBuffer.wrap(change.key()))));
    }

    @Override
    public void sync() {
        super.sync();
        syncs.incrementAndGet();
    }

    @Override
    public void sync(Duration patience) {
        sync();
    }

    @Override
    public void compact(Space space) {
        beforeCompaction.accept(space);
        super.compact(space);
    }
}
