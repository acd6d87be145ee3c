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
package org.pinion.api.gateway;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsnode.LocalPins;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinState;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Tells the gateways of the cluster which pin contains a block that this peer's embedded node has stored. It runs on peers
 * without a gateway too. One search runs at a time, because anybody can cause one.
 */
@Component(
        name = "org.pinion.api.gateway.pins",
        service = {},
        immediate = true,
        configurationPolicy = ConfigurationPolicy.IGNORE)
public final class PinSearchQuery implements AutoCloseable {
    static final Query<Wanted, Found> QUERY =
            new Query<>("gateway.pin-search", Wanted.class, Found.class, Duration.ofSeconds(8));

    private static final Duration SEARCH_LIMIT = Duration.ofSeconds(3);
    private static final int MAX_WAITING = 8;
    private static final int MAX_MISSES = 1024;

    /** A search that found nothing is not repeated for so many times as long as it took. */
    private static final int MISS_FACTOR = 20;

    private final Parts parts;
    private final Executors executors;
    private final Semaphore admitted = new Semaphore(1 + MAX_WAITING);
    private final ReentrantLock searching = new ReentrantLock(true);

    /** Until when each block counts as not pinned. */
    private final Map<Search, Long> misses = Collections.synchronizedMap(new BoundedMap<>(MAX_MISSES, true));

    /** Only this peer's own gateway serves its local pins. */
    private record Search(Cid block, boolean withLocalPins) {}

    record Wanted(Cid cid) {}

    /** The root of a pin, or that the peer is busy, or neither. The presence of {@code busy} counts, whatever its value. */
    record Found(
            @DocumentField(optional = true) @Nullable Cid pin,
            @DocumentField(optional = true) @Nullable Boolean busy) {}

    /** The services are looked up by the first query. */
    @Activate
    public PinSearchQuery(BundleContext context, @Reference Executors executors) {
        this.parts = new Parts(context);
        this.executors = executors;
        new Queries(parts)
                .answer(
                        QUERY,
                        (caller, request) -> answer(new Search(
                                request.cid(),
                                caller.equals(parts.of(Secrets.class).get().peerId()))));
    }

    @Deactivate
    @Override
    public void close() {
        parts.close();
    }

    private Found answer(Search wanted) {
        Cid block = wanted.block();
        NodeBlocks stored = parts.of(NodeBlocks.class).now();
        Long missUntil = misses.get(wanted);
        // A CID that contains its block counts as stored, and anybody can make up any number of them.
        if (stored == null
                || block.multihash().code() == Multihash.IDENTITY
                || !stored.contains(block)
                || (missUntil != null && executors.nanoTime() - missUntil < 0)) {
            return new Found(null, null);
        }
        if (!admitted.tryAcquire()) {
            return new Found(null, true);
        }
        try {
            if (!searching.tryLock(SEARCH_LIMIT.toNanos(), TimeUnit.NANOSECONDS)) {
                return new Found(null, true);
            }
            try {
                return new Found(search(wanted).orElse(null), null);
            } finally {
                searching.unlock();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the peer is stopping", e);
        } finally {
            admitted.release();
        }
    }

    private Optional<Cid> search(Search wanted) {
        LocalPins local = parts.of(LocalPins.class).get();
        PinState pins = parts.of(PinState.class).get();
        long began = executors.nanoTime();
        // The node also has pins that are in the trash.
        Optional<Cid> root = parts.of(NodeRetrieval.class)
                .get()
                .findPin(
                        wanted.block(),
                        candidate -> pins.get(candidate)
                                .filter(PinnedContent::isRecursive)
                                .or(() -> wanted.withLocalPins()
                                        ? local.get(candidate).filter(PinnedContent::isRecursive)
                                        : Optional.empty())
                                .isPresent(),
                        SEARCH_LIMIT);
        if (root.isEmpty()) {
            long now = executors.nanoTime();
            misses.put(wanted, now + (now - began) * MISS_FACTOR);
        }
        return root;
    }
}
