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
package org.pinion.ipfsconnector.embedded.push;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.BlockWriter;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.HashPool;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.MemoryBudget;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.replication.PushTicket;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A holder's end of a push: the verified blocks in the sender's order, from the sender itself or from the previous
 * holder. It forwards them to the next holder without ever waiting for it. For one worker thread.
 */
final class PushReceiver implements Cursor<Block> {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");

    /** How long the sender may be silent; its client may upload over a slow link. */
    private static final long IDLE_NANOS = TimeUnit.MINUTES.toNanos(10);

    private static final long ACKNOWLEDGE_BYTES = 512 << 10;

    /** The sender's window keeps the backlog below this, unless the sender has dropped the next holder. */
    private static final long MAX_FORWARD_BACKLOG_BYTES = PushSender.WINDOW_BYTES * 3 / 2;

    /** The reservation of the stream covers this backlog. */
    private static final long MIN_FORWARD_BACKLOG_BYTES = 2 << 20;

    private final Stream sender;
    private final String forwardKey;
    private final CompletableFuture<Stream> forwarder;
    private final PushDialer dialer;
    private final MemoryBudget memory;
    private final LongSupplier nanoTime;
    private final HashPool hashes;
    private final Deque<Arrival> arrivals = new ArrayDeque<>();
    private @Nullable PushReader reader;
    private @Nullable ForwardedBlocks forwarded;
    private @Nullable Successor successor;

    /** Covers the rest of the backlog; null while that is small. */
    private volatile @Nullable Reservation backlog;

    /** True from a {@code RESEND} to the first block that answers it; the messages in between are obsolete. */
    private boolean awaitsResend;

    private long blocks;
    private long unacknowledgedBytes;

    /** A message of the sender, with the verification of its block if it has one. */
    private record Arrival(PushMessage message, int bytes, HashPool.Task<Block> block) {}

    private record Successor(Stream stream, PushWriter writer) {}

    /**
     * Prepares to receive on a stream whose ticket is valid.
     *
     * @param forwarder completes with the stream that presents {@code forwardKey}
     */
    PushReceiver(
            Stream sender,
            String forwardKey,
            CompletableFuture<Stream> forwarder,
            PushDialer dialer,
            MemoryBudget memory,
            LongSupplier nanoTime,
            HashPool hashes) {
        this.hashes = hashes;
        this.sender = sender;
        this.forwardKey = forwardKey;
        this.forwarder = forwarder;
        this.dialer = dialer;
        this.memory = memory;
        this.nanoTime = nanoTime;
    }

    /** The number of blocks that were returned. */
    long blocks() {
        return blocks;
    }

    @Override
    public @Nullable Block next() {
        try {
            Block block = receive(reader == null ? accept() : reader);
            if (block == null) {
                finishForwarding();
                return null;
            }
            forward(block);
            blocks++;
            unacknowledgedBytes += PushWriter.weight(block);
            if (unacknowledgedBytes >= ACKNOWLEDGE_BYTES) {
                acknowledge(PushMessage.Type.RECEIVED);
            }
            return block;
        } catch (IOException broken) {
            throw new ClusterException(
                    ErrorCode.TIMEOUT,
                    "the push from IPFS node " + sender.remotePeer() + " broke off: " + broken.getMessage(),
                    broken);
        } catch (InterruptedException stopped) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, IpfsNetwork.BUSY, stopped);
        }
    }

    private PushReader accept() throws IOException, InterruptedException {
        sender.write(PushMessage.of(PushMessage.Type.ACCEPTED, forwardKey).frame());
        PushReader started = PushReader.start(sender);
        reader = started;
        ChainPosition position = ChainPosition.decode(PushMessage.decode(started.take(IDLE_NANOS)));
        PeerId previous = position.previous();
        if (previous != null) {
            forwarded = new ForwardedBlocks(previous, forwarder, nanoTime);
        }
        PushTicket next = position.next();
        if (next != null) {
            successor = dialer.open(PushMessage.Type.FORWARD_KEY, next)
                    .join()
                    .map(PushDialer.Accepted::stream)
                    .map(stream -> new Successor(stream, new PushWriter(stream)))
                    .orElse(null);
        }
        return started;
    }

    private @Nullable Block receive(PushReader from) throws IOException, InterruptedException {
        while (true) {
            Arrival arrival = nextArrival(from);
            PushMessage message = arrival.message();
            switch (message.type()) {
                case BLOCK -> {
                    awaitsResend = false;
                    return arrival.block().join();
                }
                case FORWARDED -> {
                    Block block = awaitsResend ? null : takeForwarded(arrival);
                    if (block != null) {
                        return block;
                    }
                }
                case END -> {
                    if (!awaitsResend) {
                        return null;
                    }
                }
                default -> throw message.unexpected();
            }
        }
    }

    /** Reads ahead only while the oldest block is being hashed, because the next holder does not wait long for it. */
    private Arrival nextArrival(PushReader from) throws IOException, InterruptedException {
        while (arrivals.isEmpty()
                || (arrivals.size() < hashes.window(arrivals.getLast().bytes())
                        && !arrivals.getFirst().block().isDone()
                        && from.hasMessage())) {
            arrivals.add(read(from));
        }
        return arrivals.remove();
    }

    private Arrival read(PushReader from) throws IOException, InterruptedException {
        PushMessage message = PushMessage.decode(from.take(IDLE_NANOS));
        if (message.type() == PushMessage.Type.BLOCK) {
            return verifying(message, new Block(message.cid(), from.take(IDLE_NANOS)));
        }
        ForwardedBlocks source = forwarded;
        if (message.type() != PushMessage.Type.FORWARDED || source == null) {
            return withoutBlock(message, message::unexpected);
        }
        Cid cid = message.cid();
        try {
            return verifying(message, source.take(cid));
        } catch (IOException | IllegalArgumentException | ClusterException failed) {
            return withoutBlock(message, () -> ClusterException.of(failed));
        }
    }

    private Arrival verifying(PushMessage message, Block block) {
        int bytes = block.data().length;
        return new Arrival(message, bytes, hashes.submit(bytes, () -> {
            BlockWriter.verify(block);
            return block;
        }));
    }

    /** Its size of 0 stops the reading ahead. */
    private Arrival withoutBlock(PushMessage message, Supplier<RuntimeException> reason) {
        return new Arrival(message, 0, hashes.submit(0, () -> {
            throw reason.get();
        }));
    }

    /** Returns null after asking the sender to send this block and all further ones itself. */
    private @Nullable Block takeForwarded(Arrival arrival) {
        ForwardedBlocks source = forwarded;
        if (source == null) {
            throw arrival.message().unexpected();
        }
        try {
            return arrival.block().join();
        } catch (IllegalArgumentException | ClusterException failed) {
            LOG.info(
                    "IPFS node {} does not forward the blocks of an add, so its sender is asked for them: {}",
                    source.previous(),
                    failed.getMessage());
            forwarded = null;
            closeForwarder();
            awaitsResend = true;
            acknowledge(PushMessage.Type.RESEND);
            return null;
        }
    }

    private void acknowledge(PushMessage.Type type) {
        unacknowledgedBytes = 0;
        sender.write(PushMessage.of(type, blocks).frame());
    }

    private void forward(Block block) {
        Successor next = successor;
        if (next == null) {
            return;
        }
        long unsent = next.writer().unsentBytes();
        if (backlog == null && unsent > MIN_FORWARD_BACKLOG_BYTES) {
            backlog = memory.tryReserve(
                            MemoryUse.PUSH,
                            sender.remotePeer().toString(),
                            MAX_FORWARD_BACKLOG_BYTES - MIN_FORWARD_BACKLOG_BYTES)
                    .orElse(null);
        }
        if (next.writer().hasFailed()
                || unsent > (backlog == null ? MIN_FORWARD_BACKLOG_BYTES : MAX_FORWARD_BACKLOG_BYTES)) {
            abortForwarding();
        } else {
            next.writer().block(block);
        }
    }

    private void finishForwarding() {
        if (successor != null) {
            successor.writer().flush();
            successor.stream().close();
            successor = null;
        }
    }

    /** The next holder sees the reset and turns to the sender. */
    private void abortForwarding() {
        if (successor != null) {
            successor.stream().reset(Stream.RESET_NONE);
            successor = null;
        }
    }

    /** Resets the previous holder's stream, and refuses one that arrives later. */
    private void closeForwarder() {
        forwarder.cancel(false);
        forwarder.thenAccept(stream -> stream.reset(Stream.RESET_NONE));
    }

    /** Leaves the sender's stream open for the result. */
    @Override
    public void close() {
        abortForwarding();
        closeForwarder();
        Reservation held = backlog;
        if (held != null) {
            held.close();
        }
    }
}
