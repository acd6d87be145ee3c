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
package org.pinion.api.kuborpc;

import java.util.Optional;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.ipfsnode.NodeRouting;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/** Providers, as a search finds them. For one thread; close it. */
final class ProviderSearch implements AutoCloseable {
    /** Bounded by what is asked for, and the end. */
    private final BlockingQueue<Optional<Provider>> found = new LinkedBlockingQueue<>();

    private final CompletableFuture<Void> search;

    /** Begins a search for so many providers at most. */
    ProviderSearch(NodeRouting routing, Cid cid, int most) {
        search = routing.findProviders(cid, most, provider -> found.add(Optional.of(provider)));
        search.whenComplete((none, failure) -> found.add(Optional.empty()));
    }

    /**
     * Waits for the next one; null at the end of a search that went well.
     *
     * @throws KuboException when the time is over
     * @throws ClusterException what the search failed with
     */
    @Nullable
    Provider next(KuboCall.Deadline deadline) {
        try {
            Optional<Provider> next;
            do {
                next = found.poll(deadline.nextWaitNanos(), TimeUnit.NANOSECONDS);
            } while (next == null);
            if (next.isEmpty()) {
                Node.await(search, deadline);
            }
            return next.orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the API is closing", e);
        }
    }

    /** Ends the search. */
    @Override
    public void close() {
        search.cancel(false);
    }
}
