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

import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.guard.Guards;

/**
 * Collects the pins that arrive together into a {@link PinBatch}, on one thread. It commits a batch as soon as no further pin is
 * queued, so no pin waits for a timer. Thread-safe.
 */
public final class PinBatcher implements AutoCloseable {
    private static final int MAX_BATCH = 64;

    private final Workers worker;
    private final Supplier<@Nullable Pinner> pinners;
    private final Guards guards;
    private final Part<SizeRecorder> sizes;
    private final AtomicInteger queued = new AtomicInteger();

    /** The open batch. The worker takes it out while it works on it. */
    private final AtomicReference<@Nullable Open> open = new AtomicReference<>();

    private int sinceCommit;

    private record Open(Pinner pinner, PinBatch batch) {}

    /**
     * Creates an idle batcher.
     *
     * @param worker has one thread, and is closed with this batcher
     * @param pinners supplies the pinner of the current datastore, or null while there is none
     */
    public PinBatcher(Workers worker, Supplier<@Nullable Pinner> pinners, Guards guards, Part<SizeRecorder> sizes) {
        this.worker = worker;
        this.pinners = pinners;
        this.guards = guards;
        this.sizes = sizes;
    }

    /**
     * Queues a pin without blocking.
     *
     * @param result completes when the pin is durable; completing it earlier cancels the pin
     * @param runAlone called if the pin does not suit a batch; must not block
     */
    public void pin(Pin pin, CompletableFuture<Void> result, Runnable runAlone) {
        queued.incrementAndGet();
        worker.call(IpfsNetwork.BUSY, () -> {
                    take(new PinBatch.Request(pin, result, runAlone));
                    return null;
                })
                .whenComplete((none, refusal) -> {
                    if (refusal != null) {
                        queued.decrementAndGet();
                        result.completeExceptionally(refusal);
                    }
                });
    }

    private void take(PinBatch.Request request) {
        try {
            if (!request.result().isDone() && !add(request)) {
                request.runAlone().run();
            }
        } catch (RuntimeException failure) {
            request.result().completeExceptionally(ClusterException.of(failure));
        }
        if (queued.decrementAndGet() <= 0 || ++sinceCommit == MAX_BATCH) {
            sinceCommit = 0;
            Open full = open.getAndSet(null);
            if (full != null) {
                full.batch.commit(sizes.now());
            }
        }
    }

    private boolean add(PinBatch.Request request) {
        Pinner pinner = pinners.get();
        if (pinner == null) {
            return false;
        }
        Open current = Objects.requireNonNullElseGet(open.getAndSet(null), () -> new Open(pinner, pinner.newBatch()));
        try {
            return current.pinner.equals(pinner) && current.batch.add(request, guards);
        } finally {
            open.set(current);
        }
    }

    /** Fails the pins that are not written yet. */
    @Override
    public void close() {
        worker.close();
        Open left = open.getAndSet(null);
        if (left != null) {
            left.batch.fail(
                    new ClusterException(ErrorCode.UNAVAILABLE, "pinning was stopped: the IPFS node is closing"));
        }
    }
}
