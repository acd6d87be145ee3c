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
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.pinion.adder.RemoteLeases.Location;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.BlockSink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.spi.rpc.NodeWithMeta;
import org.pinion.toolkit.internal.BlockLeaseProtocol;

/**
 * Asks the peers of a {@link Delivery} which blocks they have, and sends each only the others. While they have none, it asks about fewer
 * and fewer blocks, so that new content does not wait for round trips. For one thread.
 */
final class IncrementalDelivery implements BlockSink, AutoCloseable {
    /** Less than this is sent without a lookup. */
    private static final long SAMPLE_BYTES = 512 << 10;

    private static final long BATCH_BYTES = 2 << 20;
    private static final long MAX_UNCHECKED_BYTES = 32 << 20;
    private static final long KEEP_ALIVE_NANOS = TimeUnit.MINUTES.toNanos(1);

    /** The blocks of further roots stay protected for an hour instead of until their pins. */
    private static final int MAX_ROOTS = 1024;

    private static final int MAX_RECENT = 1024;

    private final Delivery delivery;
    private final Destinations destinations;
    private final RemoteLeases leases;
    private final long beganNanos;
    private final List<NodeWithMeta> batch = new ArrayList<>();
    private final Set<Cid> roots = new HashSet<>();

    /** Equal blocks, such as the holes of a sparse file, are sent once for each root. */
    private final Map<Cid, Boolean> recent = new BoundedMap<>(MAX_RECENT, true);

    private @Nullable Cid last;
    private long batchBytes;
    private long bytesSinceHit;
    private long uncheckedBytesLeft;
    private boolean isFinding;
    private long keptAliveNanos;

    /** With {@code hasReferences}, lookups wait longer, because a peer that misses one is sent what the client has left out. */
    IncrementalDelivery(Delivery delivery, Destinations destinations, boolean hasReferences) {
        this.delivery = delivery;
        this.destinations = destinations;
        leases = destinations.leases(hasReferences ? BlockLeaseProtocol.RETAIN.timeout() : Duration.ofSeconds(3));
        isFinding = hasReferences;
        beganNanos = destinations.nanoTime();
        keptAliveNanos = beganNanos;
    }

    /** See {@link Delivery#allocations}. */
    List<PeerId> allocations() {
        return delivery.allocations();
    }

    /** See {@link Delivery#holders}. */
    List<PeerId> holders() {
        return delivery.holders();
    }

    @Override
    public void put(Block block, long cumulativeBytes) {
        last = block.cid();
        delivery.begin(block.cid());
        keepAlive();
        if (recent.put(block.cid(), true) != null) {
            return;
        }
        bytesSinceHit += block.data().length;
        if (batch.isEmpty() && (uncheckedBytesLeft > 0 || !isWorthAsking())) {
            uncheckedBytesLeft -= block.data().length;
            delivery.put(block, cumulativeBytes);
            return;
        }
        batch.add(new NodeWithMeta(block.data(), block.cid(), cumulativeBytes));
        batchBytes += block.data().length;
        if (batchBytes >= (isFinding ? BATCH_BYTES : SAMPLE_BYTES) || batch.size() >= BlockLookup.MAX_BLOCKS) {
            flush();
        }
    }

    private boolean isWorthAsking() {
        return !delivery.allocations().stream().allMatch(destinations::isSelf)
                && leases.canAskAny(delivery.receivers());
    }

    private void flush() {
        isFinding = false;
        while (!batch.isEmpty()) {
            // The data is at hand and would repair a damaged copy, and reading that costs no more than receiving the
            // data has.
            List<Location> locations =
                    lookUp(batch.stream().map(NodeWithMeta::cid).toList(), RemoteLeases.Lookup.VERIFY);
            for (int i = 0; i < locations.size(); i++) {
                delivery.put(batch.get(i), locations.get(i).holders());
            }
            batch.subList(0, locations.size()).clear();
        }
        batchBytes = 0;
        uncheckedBytesLeft = Math.min(bytesSinceHit / 2, MAX_UNCHECKED_BYTES);
    }

    private List<Location> lookUp(List<Cid> blocks, RemoteLeases.Lookup lookup) {
        List<Location> locations = leases.locate(delivery.receivers(), blocks, lookup);
        if (locations.stream().anyMatch(location -> !location.holders().isEmpty())) {
            isFinding = true;
            bytesSinceHit = 0;
            uncheckedBytesLeft = 0;
            delivery.endReplacements();
        }
        return locations;
    }

    /** See {@link Session#locate}. */
    List<Optional<Location>> locate(List<Cid> blocks, RemoteLeases.Lookup lookup) {
        last = blocks.get(0);
        delivery.begin(blocks.get(0));
        keepAlive();
        List<Location> locations = lookUp(blocks, lookup);
        List<PeerId> receivers = delivery.receivers();
        return locations.stream()
                .map(location -> Optional.of(location)
                        .filter(found -> !receivers.isEmpty() && found.holders().containsAll(receivers)))
                .toList();
    }

    /** Streams time out while only known blocks come, and leases while only new ones do. */
    void keepAlive() {
        long now = destinations.nanoTime();
        if (now - keptAliveNanos > KEEP_ALIVE_NANOS) {
            BlockLeaseProtocol.checkAddAge(now - beganNanos);
            keptAliveNanos = now;
            delivery.keepAlive();
            var unused = leases.locate(delivery.receivers(), List.of(), RemoteLeases.Lookup.BLOCKS);
        }
    }

    /** Announces a pin. The last block counts as one without this. */
    void root(Cid cid) {
        // The pin of this root ends the protection of its blocks, so the next root needs its own.
        recent.clear();
        if (roots.size() < MAX_ROOTS && cid.multihash().code() != Multihash.IDENTITY) {
            roots.add(cid);
        }
    }

    /** See {@link Delivery#finish}. */
    void finish() {
        if (isFinding) {
            flush();
        }
        batch.forEach(block -> delivery.put(block, Set.of()));
        batch.clear();
        if (last != null) {
            roots.add(last);
        }
        delivery.finish(List.copyOf(roots), peers -> leases.commit(peers, List.copyOf(roots)));
    }

    @Override
    public void close() {
        delivery.close();
        leases.close();
    }
}
