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
package org.pinion.libp2p.kad;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.libp2p.api.NetworkException;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.libp2p.api.RecordStore;
import org.pinion.libp2p.kad.KadMessage.Value;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The records that the LAN and WAN servers keep for other peers. A store on disk gets a lane of its own, so that it never
 * delays lookups. Methods are called, and their futures complete, in the routing's lane. The limits on inbound
 * streams, their unstored records and lookups bound the queue.
 */
final class ServerRecords {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.libp2p.kad");
    private static final Duration SWEEP_INTERVAL = Duration.ofHours(1);
    private static final Duration PROBE_INTERVAL = Duration.ofSeconds(5);

    /** The bytes that each table may hold. */
    record Capacity(long providerBytes, long addressBytes, long valueBytes) {
        /** About 3.2 million provider records of 83 bytes, and 140,000 IPNS records of 450 bytes. */
        static final Capacity DISK = new Capacity(256 << 20, 32 << 20, 64 << 20);

        /** About 75,000 provider records. */
        static final Capacity MEMORY = new Capacity(6 << 20, 2 << 20, 2 << 20);
    }

    private final Lane lane;
    private final @Nullable Lane storeLane;
    private final InstantSource clock;
    private final List<RecordTable> tables;
    private final ProviderRecords providers;
    private final ValueRecords values;
    private final Runnable onWritableChange;
    private volatile boolean writable;
    private boolean probing;
    private boolean warned;

    /**
     * Opens the tables without touching the store.
     *
     * @param store null keeps the records in memory
     * @param onWritableChange runs in the lane when {@link #isWritable} changes
     */
    ServerRecords(@Nullable RecordStore store, Lane lane, Executors executors, Runnable onWritableChange) {
        this.lane = lane;
        this.onWritableChange = onWritableChange;
        clock = executors.clock();
        storeLane = store == null ? null : executors.lane("libp2p.kad.records", Limits.QUEUED);
        writable = store == null;
        RecordStore rows = store == null ? new MemoryRecordStore() : store;
        Capacity capacity = store == null ? Capacity.MEMORY : Capacity.DISK;
        RecordTable providerTable = new RecordTable(rows, 'p', capacity.providerBytes);
        RecordTable addressTable = new RecordTable(rows, 'a', capacity.addressBytes);
        RecordTable valueTable = new RecordTable(rows, 'v', capacity.valueBytes);
        tables = List.of(providerTable, addressTable, valueTable);
        providers = new ProviderRecords(providerTable, addressTable);
        values = new ValueRecords(valueTable);
    }

    /** Checks the store and schedules the deletion of expired records. */
    void start() {
        if (!writable) {
            probing = true;
            probe();
        }
        lane.schedule(SWEEP_INTERVAL, () -> sweep(0));
    }

    /** Whether the store accepted the last write. Any thread. */
    boolean isWritable() {
        return writable;
    }

    CompletableFuture<?> addProvider(Scope scope, byte[] key, PeerAddresses provider) {
        return write(now -> {
            providers.add(scope, key, provider, now);
            return true;
        });
    }

    /** Never fails: a server whose store is unavailable still routes. */
    CompletableFuture<List<PeerAddresses>> providers(Scope scope, byte[] key) {
        return call(now -> providers.get(scope, key, now)).exceptionally(error -> unreadable(error, List.of()));
    }

    /** Fails with a {@link Refusal} if the value is not acceptable. */
    CompletableFuture<?> putValue(Scope scope, byte[] key, byte[] value) {
        return write(now -> {
            values.put(scope, key, value, now);
            return true;
        });
    }

    /** Never fails. */
    CompletableFuture<Optional<Value>> value(Scope scope, byte[] key) {
        return call(now -> Optional.ofNullable(values.get(scope, key, now)))
                .exceptionally(error -> unreadable(error, Optional.empty()));
    }

    private static <T> T unreadable(Throwable error, T nothing) {
        LOG.debug("cannot read DHT records: {}", Failures.message(error));
        return nothing;
    }

    private CompletableFuture<Boolean> write(Function<Instant, Boolean> operation) {
        return call(operation).whenComplete((done, error) -> {
            if (error != null && !(NetworkException.unwrap(error) instanceof Refusal) && !probing) {
                LOG.warn("the DHT server cannot store records of other peers: {}", Failures.message(error));
                warned = true;
                probing = true;
                writable = false;
                onWritableChange.run();
                lane.schedule(PROBE_INTERVAL, this::probe);
            }
        });
    }

    private void probe() {
        call(now -> {
                    tables.get(0).checkWritable();
                    return true;
                })
                .whenComplete((done, error) -> {
                    if (error != null) {
                        LOG.debug("the store of DHT records accepts no writes: {}", Failures.message(error));
                        lane.schedule(PROBE_INTERVAL, this::probe);
                        return;
                    }
                    if (warned) {
                        LOG.info("the DHT server stores records again");
                    }
                    probing = false;
                    writable = true;
                    onWritableChange.run();
                });
    }

    /** Sweeps one page per task, so that requests are served in between. */
    private void sweep(int table) {
        if (table == tables.size()) {
            lane.schedule(SWEEP_INTERVAL, () -> sweep(0));
            return;
        }
        call(tables.get(table)::sweep)
                .exceptionally(error -> unreadable(error, false))
                .thenAccept(more -> lane.executeAlways(() -> sweep(more ? table : table + 1)));
    }

    private <T> CompletableFuture<T> call(Function<Instant, T> operation) {
        if (storeLane == null) {
            return attempt(operation);
        }
        CompletableFuture<T> result = new CompletableFuture<>();
        storeLane.executeAlways(() -> {
            CompletableFuture<T> outcome = attempt(operation);
            lane.executeAlways(() -> Failures.forward(outcome, result));
        });
        return result;
    }

    private <T> CompletableFuture<T> attempt(Function<Instant, T> operation) {
        try {
            return CompletableFuture.completedFuture(operation.apply(clock.instant()));
        } catch (RuntimeException e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    /** Waits for the running operations. Any thread. */
    void close() {
        if (storeLane != null) {
            storeLane.close();
        }
    }
}
