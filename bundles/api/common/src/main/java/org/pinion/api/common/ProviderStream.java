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
package org.pinion.api.common;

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

/** Yields the providers of a CID as a routing lookup finds them. For one thread. */
public final class ProviderStream implements AutoCloseable {
    /** Holds at most the requested number of providers and the end marker. */
    private final BlockingQueue<Optional<Provider>> found = new LinkedBlockingQueue<>();

    private final CompletableFuture<Void> search;

    /** Starts a lookup for at most {@code most} providers. */
    public ProviderStream(NodeRouting routing, Cid cid, int most) {
        search = routing.findProviders(cid, most, provider -> found.add(Optional.of(provider)));
        search.whenComplete((none, failure) -> found.add(Optional.empty()));
    }

    /**
     * Waits for the next provider; returns null after the last.
     *
     * @throws KuboApiException when the deadline ends
     * @throws ClusterException if the lookup fails
     */
    public @Nullable Provider next(RequestDeadline deadline) {
        try {
            Optional<Provider> next;
            do {
                next = found.poll(deadline.nextWaitNanos(), TimeUnit.NANOSECONDS);
            } while (next == null);
            if (next.isEmpty()) {
                EmbeddedNode.await(search, deadline);
            }
            return next.orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the API is closing", e);
        }
    }

    /** Cancels the lookup. */
    @Override
    public void close() {
        search.cancel(false);
    }
}
