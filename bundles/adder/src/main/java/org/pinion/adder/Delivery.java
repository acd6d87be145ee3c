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
package org.pinion.adder;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.toolkit.internal.BlockLeaseProtocol;

/**
 * Sends blocks to several peers at once. A busy peer slows the add down, and one that has failed, is full or is dead is dropped. The
 * first megabytes are kept until every peer has stored them, so that the next best peer can take the place of a dropped one. After
 * that, a replacement fetches the blocks when it pins. The delivery fails when no peer has every block. For one thread.
 */
final class Delivery implements BlockSink, AutoCloseable {
    /** Less than this goes over the cluster's connection, because a push begins with two round trips. */
    private static final long MIN_PUSH_BYTES = 512 << 10;

    /** All peers of a chain get the same blocks. It is dissolved after that many bytes which only some of them lacked. */
    private static final long MAX_REDUNDANT_BYTES = 512 << 10;

    /** Runs of equal blocks, as in a sparse file, are sent once. */
    private static final int RECENT_BLOCKS = 2;

    private static final String LATE_FAILURE =
            " after the first " + (BlockBuffer.CAPACITY_BYTES >> 20) + " MiB; add it again";

    /** The states follow in this order, except that {@link #STREAMING} can return to {@link #CHECKPOINT}. */
    private enum State {
        /** The peers are not chosen yet. */
        UNROUTED,
        /** Blocks are kept and not sent, until there are enough for a push. */
        WITHHOLDING,
        /** Blocks are sent, and kept for the replacement of a peer that fails. */
        REPLACEABLE,
        /** The receivers are final and have stored all blocks so far. No stream is open. */
        CHECKPOINT,
        /** Blocks are sent to the receivers that lack them. */
        STREAMING,
        /** No further block may come. */
        FINISHED
    }

    private final Function<Cid, Ports.Route> router;
    private final Destinations destinations;
    private final BlockBuffer kept = new BlockBuffer();
    private final Deque<NodeWithMeta> recent = new ArrayDeque<>();
    private final BestEffortPush ahead;
    private final CheckpointLeases leases;

    private State state = State.UNROUTED;
    private AddHolders holders;
    private long redundantBytes;

    /** Asks {@code router} for the peers when the first block comes, with its CID. */
    Delivery(Function<Cid, Ports.Route> router, Destinations destinations) {
        this(router, destinations, false);
    }

    /** With {@code pushesAhead}, the deferred peers get blocks too, as far as they keep up. The last block must then be the root. */
    Delivery(Function<Cid, Ports.Route> router, Destinations destinations, boolean pushesAhead) {
        this.router = router;
        this.destinations = destinations;
        holders = new AddHolders(new Ports.Route(List.of(), List.of(), List::of), destinations);
        ahead = new BestEffortPush(destinations, pushesAhead);
        leases = new CheckpointLeases(destinations.leases(BlockLeaseProtocol.RETAIN.timeout()));
    }

    /** The peers that the pin is for; empty before the first block. */
    List<PeerId> allocations() {
        return holders.allocations();
    }

    /** See {@link AddHolders#holders}. */
    List<PeerId> holders() {
        return holders.holders();
    }

    /** The peers that still take blocks. */
    List<PeerId> receivers() {
        return holders.receivers();
    }

    /** Chooses the peers, unless that has been done. */
    void begin(Cid first) {
        if (state == State.UNROUTED) {
            holders = new AddHolders(router.apply(first), destinations);
            state = receivers().stream().anyMatch(destinations::mayPush) ? State.WITHHOLDING : State.REPLACEABLE;
        }
    }

    @Override
    public void put(Block block, long cumulativeBytes) {
        put(new NodeWithMeta(block.data(), block.cid(), cumulativeBytes), Set.of());
    }

    /** Sends a block to the peers that lack it. {@code having} must be empty before {@link #endReplacements}. */
    void put(NodeWithMeta block, Set<PeerId> having) {
        if (!isNew(block)) {
            return;
        }
        begin(block.cid());
        if (!kept.fits(block)) {
            endReplacements();
        }
        if (holders.anyReceiving(copy -> !having.contains(copy.peer()))) {
            leases.sent(block);
        }
        try {
            switch (state) {
                case WITHHOLDING -> withhold(block);
                case REPLACEABLE -> {
                    kept.add(block);
                    sendToAll(block);
                }
                case CHECKPOINT, STREAMING -> {
                    if (having.isEmpty()) {
                        ahead.offer(block);
                    }
                    stream(block, having);
                }
                case UNROUTED, FINISHED ->
                    throw new IllegalStateException("a delivery takes no block when it is " + state);
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    private boolean isNew(NodeWithMeta block) {
        for (NodeWithMeta earlier : recent) {
            if (earlier.cid().equals(block.cid())) {
                return false;
            }
        }
        if (recent.size() == RECENT_BLOCKS) {
            recent.removeFirst();
        }
        return recent.add(block);
    }

    private void withhold(NodeWithMeta block) throws InterruptedException {
        kept.add(block);
        if (kept.bytes() >= MIN_PUSH_BYTES) {
            // In a chain, a slow peer would make those behind it look slow too.
            holders.openPushes(holders.areAllNeeded());
            sendWithheld();
        }
    }

    private void sendWithheld() throws InterruptedException {
        state = State.REPLACEABLE;
        for (NodeWithMeta block : kept.blocks()) {
            sendToAll(block);
        }
    }

    private void sendToAll(NodeWithMeta block) throws InterruptedException {
        for (Copy copy : holders.receiving()) {
            copy.put(block);
        }
    }

    private void stream(NodeWithMeta block, Set<PeerId> having) throws InterruptedException {
        if (!holders.anyReceiving(copy -> !having.contains(copy.peer()))) {
            return;
        }
        boolean isChained = redundantBytes <= MAX_REDUNDANT_BYTES;
        if (state == State.CHECKPOINT) {
            state = State.STREAMING;
            holders.openPushes(isChained);
        }
        boolean toWholeChain =
                isChained && holders.anyReceiving(copy -> copy.isPushed() && !having.contains(copy.peer()));
        for (Copy copy : holders.receiving()) {
            if (!having.contains(copy.peer())) {
                copy.put(block);
            } else if (toWholeChain && copy.isPushed()) {
                redundantBytes += block.data().length;
                copy.put(block);
            }
        }
        if (holders.anyReceiving(Copy::needsCheckpoint) || (isChained && redundantBytes > MAX_REDUNDANT_BYTES)) {
            checkpoint();
        }
        holders.requireReceiver(LATE_FAILURE);
    }

    private void checkpoint() throws InterruptedException {
        // These pushes hold streams too, for which other adds may be waiting.
        ahead.close();
        holders.awaitStored();
        leases.checkpoint(receivers());
        state = State.CHECKPOINT;
    }

    /** Makes the receivers final, because one that came later would lack the blocks that are skipped or no longer kept. */
    void endReplacements() {
        if (state == State.WITHHOLDING || state == State.REPLACEABLE) {
            try {
                storeKept();
            } catch (InterruptedException e) {
                throw interrupted(e);
            }
            holders.putSlowestLast();
            ahead.open(holders.deferred());
        }
    }

    private void storeKept() throws InterruptedException {
        if (state == State.WITHHOLDING) {
            sendWithheld();
        }
        holders.awaitStored();
        holders.replaceFailed(kept.blocks());
        holders.requireReceiver("");
        kept.clear();
        state = State.CHECKPOINT;
    }

    /** Renews the leases, and repeats a block so that the streams do not time out while blocks are skipped, or none arrive. */
    void keepAlive() {
        leases.renew(receivers());
        try {
            if ((state == State.CHECKPOINT || state == State.STREAMING) && !recent.isEmpty()) {
                stream(recent.getLast(), Set.of());
            } else if (state == State.REPLACEABLE && !recent.isEmpty()) {
                sendToAll(recent.getLast());
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /**
     * Waits until all peers that are left have stored everything.
     *
     * @param roots the coming pins
     * @param confirm gets the peers that have stored what they were sent, and returns those that cannot keep what was skipped
     * @throws ClusterException if no peer has every block
     */
    void finish(List<Cid> roots, Function<List<PeerId>, Map<PeerId, ClusterException>> confirm) {
        try {
            switch (state) {
                case WITHHOLDING, REPLACEABLE -> storeKept();
                case CHECKPOINT, STREAMING -> storeRest(roots, confirm);
                case UNROUTED, FINISHED -> {}
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
        state = State.FINISHED;
        holders.logMissingCopies();
    }

    private void storeRest(List<Cid> roots, Function<List<PeerId>, Map<PeerId, ClusterException>> confirm)
            throws InterruptedException {
        NodeWithMeta last = recent.peekLast();
        if (last != null) {
            ahead.end(last);
        }
        holders.awaitStored();
        drop(leases.commit(receivers(), roots));
        drop(confirm.apply(receivers()));
        holders.requireReceiver(LATE_FAILURE);
        if (last != null) {
            holders.reallocateFailed(last);
        }
    }

    private void drop(Map<PeerId, ClusterException> failures) {
        for (Copy copy : holders.receiving()) {
            Optional.ofNullable(failures.get(copy.peer())).ifPresent(copy::fail);
        }
    }

    static ClusterException interrupted(InterruptedException e) {
        Thread.currentThread().interrupt();
        return new ClusterException(ErrorCode.UNAVAILABLE, "the add was interrupted", e);
    }

    /** Cancels what was not finished. */
    @Override
    public void close() {
        state = State.FINISHED;
        ahead.close();
        holders.abort();
        leases.close();
    }
}
