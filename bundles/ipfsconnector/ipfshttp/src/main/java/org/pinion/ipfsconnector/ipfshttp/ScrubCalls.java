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
package org.pinion.ipfsconnector.ipfshttp;

import java.time.Duration;
import java.util.List;
import java.util.OptionalInt;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.ipfsconnector.internal.StoredBlock;

/**
 * Verifies and repairs Kubo's blocks for the scrub. A repair only ever writes a good copy over a damaged block. It does not
 * use {@code repo/verify --drop}, which deletes every block that Kubo fails to read for any reason, even a passing one.
 * Calls block: worker threads only.
 */
final class ScrubCalls implements IpfsScrub {
    /** {@link Multihash#matches} accepts no shorter digest. */
    private static final int MIN_DIGEST_BYTES = 20;

    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(5);
    private static final String NOT_FOUND = "ipld: could not find";
    private static final List<String> UNREADABLE = List.of(
            "block in storage has different hash",
            "input/output error",
            "structure needs cleaning",
            "bad message",
            "checksum mismatch");

    private final KuboRpc rpc;
    private final Duration timeout;
    private final PinCalls pins;
    private final BlockCalls blocks;
    private final KuboKeyCache keyCache;

    ScrubCalls(KuboRpc rpc, IpfsHttpSettings settings, PinCalls pins, BlockCalls blocks, Executors executors) {
        this.rpc = rpc;
        this.timeout = settings.requestTimeout();
        this.pins = pins;
        this.blocks = blocks;
        this.keyCache = new KuboKeyCache(rpc, timeout, executors);
    }

    /** Kubo has no pins of a limited depth: it pins a shard with all blocks below it. */
    @Override
    public OptionalInt pinnedDepth(Pin pin) {
        return switch (pins.status(pin.cid(), pin.maxDepth())) {
            case RECURSIVE -> OptionalInt.of(-1);
            case DIRECT -> OptionalInt.of(0);
            case BUG, ERROR, INDIRECT, UNPINNED -> OptionalInt.empty();
        };
    }

    @Override
    public StoredBlock readStored(Cid block) {
        Multihash hash = block.multihash();
        if (hash.digestSize() < MIN_DIGEST_BYTES || Hashes.name(hash.code()).isEmpty()) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED, "the hash function of block " + block + " is not supported");
        }
        String command = KuboRpc.command("block/get", "arg", block.toString(), "offline", "true");
        try (KuboRpc.Call call = rpc.call(command, timeout)) {
            byte[] data = call.block(block);
            return hash.matches(data) ? StoredBlock.intact(data) : StoredBlock.CORRUPT;
        } catch (KuboException refused) {
            if (refused.kuboMessage().contains(NOT_FOUND)) {
                return StoredBlock.MISSING;
            }
            if (UNREADABLE.stream().anyMatch(refused.kuboMessage()::contains)) {
                return StoredBlock.CORRUPT;
            }
            throw refused;
        }
    }

    @Override
    public void repairBlock(Cid root, Cid block, byte @Nullable [] goodCopy) {
        if (goodCopy == null) {
            fetch(block);
            return;
        }
        Block good = new Block(block, goodCopy);
        if (!overwrite(good) && !(keyCache.evictAll() && overwrite(good))) {
            throw new ClusterException(
                    ErrorCode.STORAGE,
                    "Kubo skipped the write of a good copy; if this persists, run \"ipfs config --json"
                            + " Datastore.BlockKeyCacheSize 0\" and restart Kubo");
        }
    }

    /** Writes before it reads, because a read puts the block into the {@link KuboKeyCache}. */
    private boolean overwrite(Block good) {
        blocks.put(Cursor.of(List.of(good)), () -> false);
        return readStored(good.cid()).data() != null;
    }

    /** Kubo fetches a missing block from the network, but never one that it believes it has. */
    private void fetch(Cid block) {
        StoredBlock stored = readStored(block);
        if (stored.isMissing()) {
            try {
                rpc.one(KuboRpc.command("block/stat", "arg", block.toString()), FETCH_TIMEOUT);
                stored = readStored(block);
            } catch (ClusterException failure) {
                if (failure.code() == ErrorCode.UNAVAILABLE) {
                    throw failure;
                }
            }
        }
        if (stored.data() == null) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "no reachable peer has an intact copy; start a Pinion peer that has the content, or add it again at"
                            + " such a peer");
        }
    }
}
