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
package org.pinion.pintracker.common;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.internal.ReceiptPinning;

/**
 * Has the node turn receipts into pins, for the pins that were committed with their writes. Those need no operation, and their rows share a
 * write. Owned by the tracker's lane.
 *
 * @spec bundles/cluster/README.md "Releasing"
 */
final class ReceivedPins {
    /** A write goes on at its minimum, so the blocks of a further holder may still be on their way. Fetching them would send them twice. */
    static final Duration MAX_WAIT = Duration.ofSeconds(1);

    private static final Duration RETRY = Duration.ofMillis(50);
    private static final int MAX_WAITING = 4096;

    private final Dependencies dependencies;
    private final Map<Cid, Waiting> waiting = new LinkedHashMap<>();
    private boolean isRetryPlanned;

    /**
     * The collaborators.
     *
     * @param isAtRest whether a CID has no operation and no failure, so that no earlier unpin of it is under way
     * @param record writes the rows of pins that the node has made
     * @param queue takes a pin on the ordinary way
     */
    record Dependencies(
            Lane lane,
            LongSupplier nanoTime,
            Part<IpfsConnector> ipfs,
            Predicate<Cid> isAtRest,
            Consumer<List<Pin>> record,
            Consumer<Pin> queue) {}

    private record Waiting(DerivedPin change, long sinceNanos) {}

    ReceivedPins(Dependencies dependencies) {
        this.dependencies = dependencies;
    }

    /** Keeps a pin for {@link #pinAll}, and returns false if it has to be queued instead. */
    boolean add(DerivedPin change) {
        if (waiting.size() >= MAX_WAITING || !(dependencies.ipfs.now() instanceof ReceiptPinning)) {
            return false;
        }
        waiting.put(change.pin().cid(), new Waiting(change, dependencies.nanoTime.getAsLong()));
        return true;
    }

    /** Ends the wait of a pin that has changed again, so that the changes keep their order. */
    void finish(Cid cid) {
        Waiting one = waiting.remove(cid);
        if (one != null && pin(List.of(one.change)).isEmpty()) {
            dependencies.queue.accept(one.change.pin());
        }
    }

    /** Pins what has arrived, and queues what has waited long enough. */
    void pinAll() {
        if (waiting.isEmpty()) {
            return;
        }
        List<Waiting> all = List.copyOf(waiting.values());
        waiting.clear();
        Set<Cid> pinned = pin(all.stream().map(Waiting::change).toList());
        long now = dependencies.nanoTime.getAsLong();
        for (Waiting one : all) {
            Pin pin = one.change.pin();
            if (pinned.contains(pin.cid())) {
                continue;
            }
            if (now - one.sinceNanos < MAX_WAIT.toNanos() && dependencies.isAtRest.test(pin.cid())) {
                waiting.put(pin.cid(), one);
            } else {
                dependencies.queue.accept(pin);
            }
        }
    }

    /** Has {@code retry} called soon if pins are waiting. */
    void planRetry(Runnable retry) {
        if (!waiting.isEmpty() && !isRetryPlanned) {
            isRetryPlanned = true;
            dependencies.lane.schedule(RETRY, () -> {
                isRetryPlanned = false;
                retry.run();
            });
        }
    }

    private Set<Cid> pin(List<DerivedPin> changes) {
        List<DerivedPin> atRest = changes.stream()
                .filter(change -> dependencies.isAtRest.test(change.pin().cid()))
                .toList();
        Set<Cid> pinned = !atRest.isEmpty() && dependencies.ipfs.now() instanceof ReceiptPinning node
                ? node.pinReceived(atRest)
                : Set.of();
        if (!pinned.isEmpty()) {
            dependencies.record.accept(atRest.stream()
                    .map(DerivedPin::pin)
                    .filter(pin -> pinned.contains(pin.cid()))
                    .toList());
        }
        return pinned;
    }
}
