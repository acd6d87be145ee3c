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
package org.pinion.client.catalogue.importing;

import java.io.IOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.importing.ImportListener.Result;
import org.pinion.common.Backoff;
import org.pinion.ipld.dag.walk.VisitedCids;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.owner.OwnerMarks;

/**
 * One import, in three phases: it lists the source, hands the cluster each pin that has not arrived yet, and waits until
 * the cluster's status confirms them. The listing is completed first because Kubo locks its pins while it lists them. For
 * one thread.
 */
public final class PinImport implements AutoCloseable {
    /** The capacity of {@link VisitedCids}. A later duplicate is imported like a pin that the cluster already has. */
    private static final int MAX_DEDUPLICATED = 1_000_000;

    private static final Backoff POLLS = new Backoff(Duration.ofMillis(50), Duration.ofSeconds(5));
    /** The import stops waiting when no pin has been finished or fetched for this long. */
    private static final Duration STALL_TIMEOUT = Duration.ofMinutes(10);

    /**
     * What the user asked for.
     *
     * @param options of new pins; a pin's own name and mode take precedence, and its metadata and origins are added
     * @param dryRun whether to report only what would be imported
     * @param concurrency how many pins are transferred at a time
     * @param waitTimeout how long to wait for the cluster after the last pin was handed over; zero for no limit
     */
    public record Settings(PinOptions options, boolean dryRun, int concurrency, Duration waitTimeout) {}

    private final ImportSource source;
    private final TargetCluster cluster;
    private final Settings settings;
    private final ImportContext context;
    private final ImportListener listener;
    private final TaskWindow window;
    private final VisitedCids listed = new VisitedCids();
    private final RowSpool pins;
    private final RowSpool failures;
    private RowSpool pending;
    private long total;
    private long handled;
    private Supplier<String> phase = () -> "listing: " + total + " pins";
    private Instant lastActivity = Instant.MIN;

    /**
     * Prepares an import.
     *
     * @throws ApiException if the peer does not respond
     */
    public PinImport(
            ImportSource source,
            ClusterClient client,
            Settings settings,
            ImportContext context,
            ImportListener listener) {
        this.source = source;
        this.cluster = new TargetCluster(client, context);
        this.settings = settings;
        this.context = context;
        this.listener = listener;
        this.window = new TaskWindow(context::execute, settings.concurrency(), this::tick);
        this.pins = new RowSpool();
        this.failures = new RowSpool();
        this.pending = new RowSpool();
    }

    /**
     * Runs the import, and reports every pin to the listener.
     *
     * @throws IOException if the source lists nothing because it fails
     */
    public void run() throws IOException, InterruptedException {
        List<String> gaps = list();
        phase = () -> (settings.dryRun() ? "checking: " : "importing: ") + handled + " of " + total + " pins";
        while (pins.size() > 0 || !window.isIdle()) {
            if (pins.size() == 0) {
                window.awaitOne();
            } else {
                SourcePin pin = SourcePin.fromRow(pins.take());
                window.submit(() -> {
                    Runnable followUp = transfer(pin);
                    return () -> {
                        handled++;
                        followUp.run();
                    };
                });
            }
        }
        awaitArrivals();
        tick();
        while (failures.size() > 0) {
            List<String> row = failures.take();
            listener.result(Result.FAILED, row.get(0), row.get(1), row.get(2));
        }
        gaps.forEach(listener::incomplete);
    }

    private void tick() {
        listener.progress(phase.get(), cluster.uploadedBytes());
    }

    /** Returns why the listing may be incomplete. What a failing source did list is still worth saving. */
    private List<String> list() throws IOException {
        List<String> gaps = new ArrayList<>();
        try {
            source.list(new ImportSource.Listing() {
                @Override
                public void pin(SourcePin pin) {
                    enqueue(pin);
                    tick();
                }

                @Override
                public void malformed(String cid, String name, String reason) {
                    failures.add(List.of(cid, name, reason));
                }

                @Override
                public void incomplete(String reason) {
                    gaps.add(reason);
                }
            });
        } catch (IOException e) {
            if (total == 0 && failures.size() == 0) {
                throw e;
            }
            gaps.add(String.valueOf(e.getMessage()));
        }
        return gaps;
    }

    private void enqueue(SourcePin pin) {
        if (listed.size() < MAX_DEDUPLICATED && !listed.add(pin.cid())) {
            listener.result(Result.DUPLICATE, pin.cid().toString(), pin.name(), "");
        } else {
            pins.add(pin.toRow());
            total++;
        }
    }

    /** Runs on a worker, and returns what the import's own thread does next. */
    private Runnable transfer(SourcePin pin) {
        String cid = pin.cid().toString();
        try {
            Pin existing = cluster.find(pin.cid());
            if (existing == null) {
                if (!settings.dryRun()) {
                    source.create(pin, pin.options(settings.options()), cluster);
                }
            } else {
                if (!settings.dryRun()) {
                    cluster.retain(existing);
                }
                Arrival arrival = cluster.arrival(pin.cid(), settings.options());
                // A direct pin keeps one block of what the source keeps whole.
                boolean deepen = existing.type() == PinType.DATA
                        && existing.options().mode() == PinMode.DIRECT
                        && pin.kind() != SourcePin.Kind.DIRECT;
                if (arrival.state() == Arrival.State.ARRIVED && !deepen) {
                    Instant expiry = existing.options().expireAt();
                    String remark = expiry == null ? "" : "the cluster's pin expires at " + expiry;
                    return () -> listener.result(Result.PRESENT, cid, pin.name(), remark);
                }
                if (!settings.dryRun()) {
                    complete(pin, existing, arrival, deepen);
                }
            }
            return settings.dryRun()
                    ? () -> listener.result(Result.PLANNED, cid, pin.name(), "")
                    : () -> pending.add(new PendingPin(pin.cid(), pin.name(), false).toRow());
        } catch (SourceRefusal refusal) {
            return salvage(pin, String.valueOf(refusal.getMessage()));
        } catch (IOException | ApiException | IllegalArgumentException e) {
            return () -> failures.add(List.of(cid, pin.name(), String.valueOf(e.getMessage())));
        }
    }

    private void complete(SourcePin pin, Pin existing, Arrival arrival, boolean deepen) throws IOException {
        TargetCluster.Holders holders = cluster.holders(existing, arrival);
        try {
            source.supply(pin, deepen ? new TargetCluster.Holders(holders.placement(), false) : holders, cluster);
        } catch (ApiException e) {
            PinMode mode = pin.kind() == SourcePin.Kind.DIRECT ? PinMode.DIRECT : PinMode.RECURSIVE;
            if (e.code() != 403
                    || existing.type() != PinType.DATA
                    || (!deepen && mode != existing.options().mode())) {
                throw e;
            }
            // Only administrators store blocks without pinning them, so others add the pin again with its options.
            PinOptions same = OwnerMarks.strip(existing).options();
            source.create(
                    pin,
                    (deepen ? deepened(same) : same.toBuilder())
                            .userAllocations(existing.allocations())
                            .build(),
                    cluster);
            return;
        }
        if (deepen) {
            PinOptions.Builder options = deepened(existing.options());
            cluster.pin(pin.cid(), (pin.origins().isEmpty() ? options : options.origins(pin.origins())).build());
        }
    }

    /** The expiry of a pin that only keeps a path readable was not chosen for the content itself. */
    private static PinOptions.Builder deepened(PinOptions direct) {
        Map<String, String> metadata = new TreeMap<>(direct.metadata());
        Instant expiry = metadata.remove(PinMerge.PATH_KEY) == null ? direct.expireAt() : null;
        return direct.toBuilder().mode(PinMode.RECURSIVE).metadata(metadata).expireAt(expiry);
    }

    private Runnable salvage(SourcePin pin, String reason) {
        List<SourcePin> parts;
        try {
            parts = source.parts(pin);
        } catch (IOException e) {
            return () -> failures.add(List.of(pin.cid().toString(), pin.name(), reason));
        }
        String remark = parts.isEmpty() ? "" : "; its entries are imported separately";
        return () -> {
            failures.add(List.of(pin.cid().toString(), pin.name(), reason + remark));
            parts.forEach(this::enqueue);
        };
    }

    /** A pin that the cluster has accepted and not confirmed yet. */
    private record PendingPin(Cid cid, String name, boolean recovered) {
        List<String> toRow() {
            return List.of(cid.toString(), name, Boolean.toString(recovered));
        }

        static PendingPin fromRow(List<String> row) {
            return new PendingPin(Cid.parse(row.get(0)), row.get(1), Boolean.parseBoolean(row.get(2)));
        }
    }

    private void awaitArrivals() throws InterruptedException {
        Instant start = context.now();
        lastActivity = start;
        for (long poll = 1; pending.size() > 0; poll++) {
            Instant roundStart = context.now();
            Duration left = settings.waitTimeout().minus(Duration.between(start, roundStart));
            boolean limited = !settings.waitTimeout().isZero();
            boolean lastRound = (limited && left.isNegative()) || roundStart.isAfter(lastActivity.plus(STALL_TIMEOUT));
            try (RowSpool round = pending) {
                pending = new RowSpool();
                phase = () -> "waiting for the cluster: " + (round.size() + pending.size()) + " pins";
                while (round.size() > 0) {
                    PendingPin pin = PendingPin.fromRow(round.take());
                    window.submit(() -> poll(pin, lastRound));
                }
                while (!window.isIdle()) {
                    window.awaitOne();
                }
            }
            if (pending.size() > 0) {
                tick();
                // Polling takes at most half of the time, however many pins there are.
                Duration wait =
                        Collections.max(List.of(POLLS.after(poll), Duration.between(roundStart, context.now())));
                context.pause(limited ? Collections.min(List.of(wait, left.plus(POLLS.first()))) : wait);
            }
        }
    }

    /** Runs on a worker, and returns what the import's own thread does next. */
    private Runnable poll(PendingPin pin, boolean lastRound) {
        String cid = pin.cid().toString();
        Arrival arrival;
        try {
            arrival = cluster.arrival(pin.cid(), settings.options());
            // The error may be from before the blocks were supplied, and the next retry may be far away.
            if (arrival.state() == Arrival.State.FAILED && !pin.recovered() && !lastRound) {
                cluster.recover(pin.cid());
                return () -> pending.add(new PendingPin(pin.cid(), pin.name(), true).toRow());
            }
        } catch (ApiException e) {
            return () -> failures.add(List.of(cid, pin.name(), "its status is unknown: " + e.getMessage()));
        }
        return () -> {
            if (arrival.state() != Arrival.State.QUEUED) {
                lastActivity = context.now();
            }
            if (arrival.state() == Arrival.State.ARRIVED) {
                listener.result(Result.IMPORTED, cid, pin.name(), "");
            } else if (arrival.state() == Arrival.State.FAILED || lastRound) {
                failures.add(List.of(cid, pin.name(), "in the pin set with " + arrival.detail()));
            } else {
                pending.add(pin.toRow());
            }
        };
    }

    /** Deletes the temporary files. */
    @Override
    public void close() {
        pins.close();
        failures.close();
        pending.close();
    }
}
