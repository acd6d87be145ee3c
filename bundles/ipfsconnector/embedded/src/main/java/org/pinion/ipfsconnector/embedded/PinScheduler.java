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

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.pinning.PinBatcher;
import org.pinion.ipfsconnector.embedded.pinning.Pinner;
import org.pinion.ipfsconnector.embedded.pinstore.PinSizeScan;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.DerivedPin;
import org.pinion.toolkit.guard.Guards;

/** Runs the node's pins: in batches where their blocks are present, and otherwise each on a thread. Thread-safe. */
final class PinScheduler {
    private static final int THREADS = 64;
    private static final int MAX_WAITING = 100_000;

    private final CurrentRepo repos;
    private final Guards guards;
    private final Part<SizeRecorder> sizes;

    private final Workers workers;
    private final PinBatcher batcher;

    PinScheduler(CurrentRepo repos, Guards guards, Parts parts, Executors executors) {
        this.repos = repos;
        this.guards = guards;
        sizes = parts.of(SizeRecorder.class);

        workers = executors.workers("ipfsconnector.embedded.pin", THREADS, MAX_WAITING);
        batcher = new PinBatcher(
                executors.workers("ipfsconnector.embedded.pin-batch", 1, MAX_WAITING),
                this::pinnerOrNull,
                guards,
                sizes);
    }

    CompletableFuture<Void> pin(Pin pin) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        batcher.pin(pin, result, () -> pinAlone(pin, false, result));
        return result;
    }

    /** See {@link ReceiptPinning#pinReceived}. */
    Set<Cid> pinReceived(List<DerivedPin> received) {
        Pinner pinner = pinnerOrNull();
        return pinner == null ? Set.of() : pinner.pinReceived(received, new Pinner.Limits(guards, sizes.now()));
    }

    CompletableFuture<Void> pinLocally(Pin pin) {
        return pinAlone(pin, true, new CompletableFuture<>());
    }

    CompletableFuture<Long> measure(Pin pin) {
        CompletableFuture<Long> result = new CompletableFuture<>();
        return workers.call(
                IpfsNetwork.BUSY, result, () -> PinSizeScan.measure(repos.get().blocks(), pin, result::isDone));
    }

    private CompletableFuture<Void> pinAlone(Pin pin, boolean isLocal, CompletableFuture<Void> result) {
        workers.call(IpfsNetwork.BUSY, () -> {
                    if (!result.isDone()) {
                        repos.get().pinner().pin(pin, isLocal, result, new Pinner.Limits(guards, sizes.now()));
                    }
                    return null;
                })
                .whenComplete((none, failure) -> {
                    if (failure != null) {
                        result.completeExceptionally(failure);
                    }
                });
        return result;
    }

    private @Nullable Pinner pinnerOrNull() {
        NodeRepo current = repos.now();
        return current == null ? null : current.pinner();
    }

    void close() {
        batcher.close();
        workers.close();
    }
}
