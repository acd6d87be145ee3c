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
package org.pinion.ipfsconnector.embedded.pinning;

import java.util.List;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.blockstore.StorageLimit;
import org.pinion.ipfsconnector.embedded.pinning.PinSpace.Refusal;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.pintracker.PinErrors;

/**
 * Lets one attempt of a new pin store blocks beyond the spare space only if the whole pin fits, because a pin that fails halfway
 * wastes its download and takes the space of others. See bundles/ipfsconnector/embedded/README.md, "Whether a pin fits". For the pin's thread.
 */
final class PinAdmission implements WalkSink, AutoCloseable {
    private final PinSpace space;
    private final Blockstore store;
    private final Attempt attempt;
    private final @Nullable Refusal earlier;

    /** The blocks that the dry run has reached. They stay held, so that those that are garbage are not collected and fetched again. */
    private @Nullable HeldBlocks measured;

    private long declared;
    private long written;

    /** Writes need no check until {@link #written} exceeds this. */
    private long admitted;

    private long reserved;

    /** What the node can offer, as the dry run has found it; the maximum until it needs to know. */
    private long offered;

    /** The most that even an empty store would take, as of the start of the dry run. */
    private long ceiling;

    /**
     * One attempt of a pin.
     *
     * @param held the hold of its walk
     * @param highWaterPercent 0 if the pin may fill the store
     */
    record Attempt(Root root, HeldBlocks held, int highWaterPercent, SizeLimit sizeLimit, Dag dag) {}

    /** The DAG of the pin. The methods block. */
    interface Dag {
        /** Whether the store has all its blocks. */
        boolean isStored();

        byte[] fetch(Cid block);

        /** Walks the DAG until {@code isDecided}; throws if the pin is cancelled meanwhile. */
        void walk(HeldBlocks visited, WalkSink sink, BooleanSupplier isDecided);
    }

    PinAdmission(PinSpace space, Attempt attempt) {
        this.space = space;
        this.attempt = attempt;
        store = space.store();
        earlier = space.refusal(attempt.root());
    }

    /** Repeats an earlier refusal, without any download, unless the space that the pin lacked is there now. */
    void checkEarlierRefusal() {
        Refusal refusal = earlier;
        if (refusal == null
                || refusal.equals(Refusal.RECONSIDERED)
                || attempt.dag().isStored()) {
            return;
        }
        long others = space.reserved();
        long limit = limit();
        long available = refusal.needed() > limit ? limit : availableAfterGc(refusal.needed() + others) - others;
        if (refusal.needed() > available) {
            throw error(refusal, available);
        }
    }

    @Override
    public void accept(List<Block> blocks, Runnable write) {
        long bytes = blocks.stream().mapToLong(block -> block.data().length).sum();
        if (written + bytes > admitted) {
            admitted = written + admit(blocks, bytes);
        }
        try {
            write.run();
        } catch (ClusterException e) {
            if (StorageLimit.isFull(e)) {
                rememberRefusedWrite(bytes);
            }
            throw e;
        }
        written += bytes;
        unreserve(Math.min(reserved, bytes));
    }

    /** Returns how many more bytes the pin may write. */
    private long admit(List<Block> blocks, long bytes) {
        if (written == 0 && attempt.root().depth() < 0) {
            Cid root = attempt.root().cid();
            byte[] data = blocks.get(0).cid().equals(root) ? blocks.get(0).data() : store.get(root);
            declared = data == null ? 0 : DeclaredSizes.ofDag(new Block(root, data));
        }
        boolean isDeclared = declared - written >= bytes;
        long rest = Math.max(declared - written, bytes);
        boolean fits = earlier == null
                && (store.limit().hasSpare(store, rest + space.reserved(), attempt.highWaterPercent())
                        || (isDeclared && isAvailable(rest + space.reserved())));
        return fits ? rest : Math.max(bytes, measureAndReserve(blocks));
    }

    private boolean isAvailable(long bytes) {
        return bytes <= space.available(attempt.highWaterPercent());
    }

    private long measureAndReserve(List<Block> atHand) {
        // A pin outgrows its first measurement if its leaves are larger than declared.
        boolean skipsLeaves = measured == null && !Refusal.RECONSIDERED.equals(earlier);
        close();
        HeldBlocks visited = store.holds().open();
        measured = visited;
        offered = Long.MAX_VALUE;
        ceiling = limit();
        long free = ceiling - store.bytes();
        MissingBytes missing = new MissingBytes(
                store,
                visited,
                atHand,
                attempt.dag()::fetch,
                skipsLeaves,
                downloaded -> checkDownload(downloaded, free));
        attempt.dag().walk(visited, missing, () -> isHopeless(missing));
        long available =
                isHopeless(missing) ? Math.min(offered, ceiling) : availableAfterGc(missing.total() + space.reserved());
        if (!space.reserve(missing.total(), available)) {
            long own = ownBytes();
            Refusal refusal = new Refusal(own + missing.total(), declared);
            space.remember(attempt.root(), refusal);
            throw error(refusal, Math.min(ceiling, own + available - space.reserved()));
        }
        reserved = missing.total();
        return reserved;
    }

    private void checkDownload(long downloaded, long free) {
        attempt.sizeLimit().check(attempt.root().cid(), downloaded);
        if (offered == Long.MAX_VALUE && downloaded > Math.max(0, free)) {
            offered = availableAfterGc(ceiling);
        }
    }

    /** The dry run goes on beyond what fits, so that slowly growing space does not cause a download at every retry. */
    private boolean isHopeless(MissingBytes missing) {
        return missing.downloaded() > withMargin(offered) || missing.total() > withMargin(ceiling);
    }

    /** Other writers took the space, or blocks take more of the disk than their bytes. Each repetition asks for more, so that they end. */
    private void rememberRefusedWrite(long bytes) {
        long needed = ownBytes() + Math.max(bytes, reserved);
        Refusal before = earlier;
        space.remember(
                attempt.root(),
                new Refusal(before == null ? needed : withMargin(Math.max(needed, before.needed())), declared));
    }

    /** The stored blocks of the pin that the next attempt will find among the available space. */
    private long ownBytes() {
        HeldBlocks reached = measured;
        return Math.max(written, space.reclaimable().countHeld(reached == null ? attempt.held() : reached));
    }

    private static long withMargin(long bytes) {
        return bytes + Math.min(bytes / 4, Long.MAX_VALUE - bytes);
    }

    private long limit() {
        return StorageLimit.mark(store.stat().storageMaxBytes(), attempt.highWaterPercent());
    }

    private long availableAfterGc(long wanted) {
        return space.availableAfterGc(wanted, attempt.highWaterPercent());
    }

    private ClusterException error(Refusal refusal, long available) {
        String limit = store.limit().refusePin(store, refusal.needed(), attempt.highWaterPercent());
        return new ClusterException(
                ErrorCode.STORAGE,
                store.limit()
                        .withAdvice(
                                PinErrors.DISK_FULL + ": the pin needs at least " + refusal.needed() + " bytes"
                                        + (refusal.declared() > refusal.needed()
                                                ? " (its root declares " + refusal.declared() + ")"
                                                : "")
                                        + ", and at most " + Math.max(0, available) + " can be made free; " + limit
                                        + ". Unpin content, add a disk or raise the limit, and it is fetched; \"recover\" measures it again"));
    }

    /** Records that the pin has been written. */
    void pinned() {
        space.forget(attempt.root());
        if (measured != null) {
            measured.handOver();
        }
    }

    private void unreserve(long bytes) {
        space.unreserve(bytes);
        reserved -= bytes;
    }

    @Override
    public void close() {
        unreserve(reserved);
        if (measured != null) {
            measured.close();
        }
    }
}
