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

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.RpcClient;

/**
 * Opens the RPC calls that carry blocks, and limits their number. A holder runs 32 calls of one peer and queues the others without
 * a response, so the limits leave some for tickets, leases and statuses. Batches have slots of their own, because a stream lasts as
 * long as its client likes. Thread-safe.
 */
final class BlockCallLimiter implements AutoCloseable {
    private static final int MAX_STREAMS_PER_PEER = 16;
    private static final int MAX_BATCHES_PER_PEER = 12;
    private static final int MAX_STREAMS = 128;

    /** Fewer than the senders of the RPC client, which queries need too. */
    private static final int MAX_CALLS = 192;

    private final Part<RpcClient> rpc;
    private final Workers callers;
    private final Semaphore allStreams = new Semaphore(MAX_STREAMS);

    /** Bounded by the number of peers. */
    private final Map<PeerId, PeerSlots> slots = new ConcurrentHashMap<>();

    private record PeerSlots(Semaphore streams, Semaphore batches) {}

    BlockCallLimiter(Part<RpcClient> rpc, Executors executors) {
        this.rpc = rpc;
        callers = executors.workers("adder.calls", MAX_CALLS, 0);
    }

    /** A call for blocks that are yet to come, or a refused one if no slot is free. Never blocks. */
    Destination openStream(PeerId peer) {
        if (!allStreams.tryAcquire()) {
            return QueuedDestination.refused(MAX_STREAMS + " block streams to other peers are open");
        }
        Semaphore streams = slotsOf(peer).streams();
        if (!streams.tryAcquire()) {
            allStreams.release();
            return QueuedDestination.refused(MAX_STREAMS_PER_PEER + " block streams to that peer are open");
        }
        return QueuedDestination.remote(peer, rpc, callers, () -> {
            streams.release();
            allStreams.release();
        });
    }

    /** A call that its caller fills and ends at once. Callers get their slots in order, or a refused call after the timeout. */
    Destination openBatch(PeerId peer, Duration timeout) throws InterruptedException {
        Semaphore batches = slotsOf(peer).batches();
        return batches.tryAcquire(timeout.toNanos(), TimeUnit.NANOSECONDS)
                ? QueuedDestination.remote(peer, rpc, callers, batches::release)
                : QueuedDestination.refused(MAX_BATCHES_PER_PEER + " batches of blocks are on their way to that peer");
    }

    private PeerSlots slotsOf(PeerId peer) {
        return slots.computeIfAbsent(
                peer,
                id -> new PeerSlots(new Semaphore(MAX_STREAMS_PER_PEER), new Semaphore(MAX_BATCHES_PER_PEER, true)));
    }

    @Override
    public void close() {
        callers.close();
    }
}
