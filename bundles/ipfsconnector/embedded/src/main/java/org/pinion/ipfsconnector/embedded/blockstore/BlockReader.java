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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.locks.Lock;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.NodeRows.Entry;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads blocks and their entries, and records damage instead of returning it. A damaged block counts as absent, but its
 * row stays until a good copy replaces it, because the file that holds it may be restored. Thread-safe.
 */
final class BlockReader {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** {@link Multihash#matches} accepts no shorter digest. */
    private static final int MIN_DIGEST_BYTES = 20;

    private final Datastore datastore;
    private final DamageRegistry damage;
    private final Lock lock;
    private final BooleanSupplier unsynced;

    /** A token for each block that is being reread and has not changed since. Bounded by the number of threads. */
    private final Map<Multihash, Object> rereading = new ConcurrentHashMap<>();

    /**
     * Creates a reader.
     *
     * @param lock held by every writer of blocks
     * @param unsynced whether there may be blocks that a crash would lose
     */
    BlockReader(Datastore datastore, DamageRegistry damage, Lock lock, BooleanSupplier unsynced) {
        this.datastore = datastore;
        this.damage = damage;
        this.lock = lock;
        this.unsynced = unsynced;
    }

    /**
     * The intact bytes of a block, or null.
     *
     * @param trustChecksum whether a matching CRC-32C is enough, which is several times cheaper than the hash
     */
    byte @Nullable [] read(Multihash hash, boolean trustChecksum) {
        try {
            byte[] data = datastore.get(Space.BLOCKS, hash.bytes());
            if (data == null && entry(hash) == null) {
                return null;
            }
            if (data != null && ((trustChecksum && matchesChecksum(hash, data)) || matches(hash, data))) {
                return data;
            }
        } catch (CorruptDataException corrupt) {
            LOG.debug("reading block {} failed: {}", hash, corrupt.getMessage());
        }
        return readAgain(hash);
    }

    /**
     * Rereads a block, and records its damage unless a writer has replaced or removed it meanwhile. The read holds no lock, because a bad
     * sector can take many seconds to fail.
     */
    private byte @Nullable [] readAgain(Multihash hash) {
        while (true) {
            Object token = watch(hash);
            try {
                String fault;
                try {
                    boolean expected = entry(hash) != null;
                    byte[] data = datastore.get(Space.BLOCKS, hash.bytes());
                    if (data == null ? !expected : matches(hash, data)) {
                        return data;
                    }
                    fault = data == null ? "its bytes are missing" : "its bytes do not match its hash";
                } catch (CorruptDataException corrupt) {
                    fault = String.valueOf(corrupt.getMessage());
                }
                if (recordIfUnchanged(hash, token, fault)) {
                    return null;
                }
            } finally {
                rereading.remove(hash, token);
            }
        }
    }

    private Object watch(Multihash hash) {
        return Locks.call(lock, () -> rereading.computeIfAbsent(hash, key -> new Object()));
    }

    private boolean recordIfUnchanged(Multihash hash, Object token, String fault) {
        return Locks.call(lock, () -> {
            if (rereading.remove(hash, token)) {
                damage.addBlock(hash, fault);
                return true;
            }
            return damage.hasBlock(hash);
        });
    }

    /** Tells running reads that a block is being replaced or removed. Called under the lock. */
    void changed(Multihash hash) {
        rereading.remove(hash);
    }

    private boolean matchesChecksum(Multihash hash, byte[] data) {
        Entry entry = data.length < NodeRows.MIN_CHECKSUMMED_BYTES ? null : entry(hash);
        Integer checksum = entry == null ? null : entry.checksum();
        return checksum != null && checksum == NodeRows.checksum(data);
    }

    /** A hash that cannot be verified proves no damage. */
    private static boolean matches(Multihash hash, byte[] data) {
        return hash.matches(data)
                || hash.digestSize() < MIN_DIGEST_BYTES
                || Hashes.name(hash.code()).isEmpty();
    }

    /** The entry of a block, whether it is damaged or not; null if there is none. */
    @Nullable
    Entry entry(Multihash hash) {
        Entry settled = syncedEntry(hash);
        if (settled != null || !unsynced.getAsBoolean()) {
            return settled;
        }
        try {
            byte[] value = NodeRows.UNSYNCED.get(datastore, hash);
            if (value == null) {
                // the block may have been synced between the two reads
                return syncedEntry(hash);
            }
            // the row is written before the block, whose write may still fail
            return datastore.contains(Space.BLOCKS, hash.bytes()) ? NodeRows.entry(value) : null;
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    @Nullable
    Entry syncedEntry(Multihash hash) {
        try {
            byte[] value = NodeRows.BLOCK.get(datastore, hash);
            return value == null ? null : NodeRows.entry(value);
        } catch (CorruptDataException | IllegalArgumentException corrupt) {
            return rebuildEntry(hash);
        }
    }

    /** An entry is derived from its block, so a corrupt one is repaired without another holder. */
    private @Nullable Entry rebuildEntry(Multihash hash) {
        lock.lock();
        try {
            byte[] data = datastore.get(Space.BLOCKS, hash.bytes());
            if (data == null || !matches(hash, data)) {
                return null;
            }
            byte[] value = NodeRows.entry(Cid.v1(Cid.DAG_PB, hash), data);
            writeEntry(hash, value);
            return NodeRows.entry(value);
        } catch (CorruptDataException corrupt) {
            damage.addBlock(hash, String.valueOf(corrupt.getMessage()));
            return null;
        } finally {
            lock.unlock();
        }
    }

    private void writeEntry(Multihash hash, byte[] value) {
        try {
            if (unsynced.getAsBoolean()) {
                // the entry guarantees that the block is durable
                datastore.sync();
            }
            datastore.write(new WriteBatch(Purpose.RECORDS).put(NodeRows.BLOCK, hash, value), Durability.LATER);
        } catch (ClusterException refused) {
            LOG.debug("the corrupt entry of block {} stays for now: {}", hash, refused.getMessage());
        }
    }
}
