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
package org.pinion.ipfsconnector.embedded.gc;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.common.Waits;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.SpaceReclaimer;
import org.pinion.spi.ClusterException;

/** The writes that wait for free space. Their number is bounded by the threads that write. Thread-safe. */
final class SpaceRequests {
    private final Set<Request> waiting = ConcurrentHashMap.newKeySet();

    /** One write; see {@link SpaceReclaimer#awaitSpace}. */
    record Request(long bytes, boolean isForRepair, CompletableFuture<Boolean> fits) {}

    /** Registers a write, runs {@code onRegistered}, and returns whether the write was granted in time. */
    boolean await(long bytes, boolean isForRepair, Duration timeout, Runnable onRegistered) {
        Request request = new Request(bytes, isForRepair, new CompletableFuture<>());
        waiting.add(request);
        try {
            onRegistered.run();
            return Waits.await(request.fits(), timeout, "freeing space");
        } catch (ClusterException notGranted) {
            return false;
        } finally {
            waiting.remove(request);
        }
    }

    boolean isEmpty() {
        return waiting.isEmpty();
    }

    List<Request> current() {
        return List.copyOf(waiting);
    }

    /** Lets the writes continue that fit now. */
    void grant(Blockstore store) {
        for (Request request : waiting) {
            if (store.shortfall(request.bytes()) <= 0) {
                answer(request, true);
            }
        }
    }

    /** Fails those of the writes that still wait. */
    void refuse(List<Request> requests) {
        requests.forEach(request -> answer(request, false));
    }

    private void answer(Request request, boolean fits) {
        waiting.remove(request);
        request.fits().complete(fits);
    }

    /** The bytes that must be freed for the largest write of a repair; zero or less if none waits. */
    long shortfallOfRepairs(Blockstore store) {
        return waiting.stream()
                .filter(Request::isForRepair)
                .mapToLong(request -> store.shortfall(request.bytes()))
                .max()
                .orElse(0);
    }
}
