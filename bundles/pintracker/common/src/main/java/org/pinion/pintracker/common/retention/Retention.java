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
package org.pinion.pintracker.common.retention;

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.ReplicaCheck;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;

/**
 * Keeps this peer's copies of pins that are allocated elsewhere until {@link ReplicaCheck} confirms enough replicas. The
 * retained CIDs are swept with exponential backoff. Runs in the tracker's lane.
 */
public final class Retention {
    public static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(30));
    private static final int BATCH = 32;

    private final Dependencies dependencies;
    private final RetentionIndex index;
    /** Checks in flight. Removing an entry discards its response. */
    private final Map<Cid, CompletableFuture<?>> checks = new HashMap<>();

    private long sweepsSinceAdded;
    private Duration lastSweep = Duration.ZERO;
    private @Nullable Cancellable timer;
    private boolean sweeping;

    /**
     * The collaborators of the retention.
     *
     * @param log the tracker's logger
     * @param lane the tracker's lane
     * @param nanoTime a monotonic clock
     * @param self this peer
     * @param state the pin set
     * @param store holds the index
     * @param replicas asks the allocated peers
     * @param changesProcessed completes when the tracker has processed all changes of the pin set so far
     * @param release unpins a copy
     */
    public record Dependencies(
            Logger log,
            Lane lane,
            LongSupplier nanoTime,
            PeerId self,
            Part<PinState> state,
            Part<Datastore> store,
            Part<ReplicaCheck> replicas,
            Supplier<CompletableFuture<Void>> changesProcessed,
            Consumer<Cid> release) {}

    public Retention(Dependencies dependencies) {
        this.dependencies = dependencies;
        index = new RetentionIndex(dependencies.store);
    }

    /** The retained CIDs. Any thread may read them. */
    public RetentionIndex index() {
        return index;
    }

    /** Resumes the sweeps for the copies that a predecessor retained. */
    public void load() {
        try {
            index.load();
        } catch (ClusterException e) {
            dependencies.log.warn("retained copies cannot be counted: {}", e.getMessage());
        }
        planSweep();
    }

    /** Keeps a copy until it is replicated; returns whether it was not retained before. */
    public boolean retain(Cid cid) {
        boolean added = index.add(cid);
        if (added && checks.size() < BATCH) {
            check(cid);
        }
        Cancellable planned = timer;
        if (added && planned != null && sweepsSinceAdded > 0) {
            planned.cancel();
            timer = null;
        }
        sweepsSinceAdded = added ? 0 : sweepsSinceAdded;
        planSweep();
        return added;
    }

    /**
     * Stops retaining a pin that changed, and discards a check in flight. If the pin was reallocated here meanwhile,
     * the peers that confirmed it may have released their copies because this peer reported one.
     */
    public void forget(Cid cid) {
        checks.remove(cid);
        index.remove(cid);
    }

    private void planSweep() {
        if (timer == null && !sweeping && index.size() > 0) {
            Duration backoff = BACKOFF.after(sweepsSinceAdded + 1);
            // Resting as long as the last sweep took keeps a large index from occupying the peers.
            timer = dependencies.lane.schedule(lastSweep.compareTo(backoff) > 0 ? lastSweep : backoff, () -> {
                timer = null;
                sweeping = true;
                sweepsSinceAdded++;
                sweep(null, dependencies.nanoTime.getAsLong());
            });
        }
    }

    private void sweep(@Nullable Cid after, long beganNanos) {
        List<Cid> batch = batchAfter(after);
        if (batch.isEmpty()) {
            sweeping = false;
            lastSweep = Duration.ofNanos(dependencies.nanoTime.getAsLong() - beganNanos);
            planSweep();
            return;
        }
        CompletableFuture.allOf(batch.stream().map(this::check).toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> dependencies.lane.executeAlways(() -> sweep(batch.get(batch.size() - 1), beganNanos)));
    }

    private List<Cid> batchAfter(@Nullable Cid after) {
        try {
            return dependencies.store.now() == null
                    ? List.of()
                    : index.list(after).take(BATCH);
        } catch (ClusterException e) {
            dependencies.log.debug("retained copies wait for the next sweep: {}", e.getMessage());
            return List.of();
        }
    }

    /** Releases a copy if it is replicated. The future never fails. */
    private CompletableFuture<?> check(Cid cid) {
        CompletableFuture<@Nullable Void> done = new CompletableFuture<>();
        PinState pins = dependencies.state.now();
        ReplicaCheck replicas = dependencies.replicas.now();
        if (pins == null || replicas == null || checks.putIfAbsent(cid, done) != null) {
            return CompletableFuture.completedFuture(null);
        }
        try {
            Pin pin = pins.get(cid).orElse(null);
            if (pin == null || !pin.isRemote(dependencies.self)) {
                forget(cid);
                return CompletableFuture.completedFuture(null);
            }
            replicas.isReplicated(pin)
                    .exceptionally(failure -> false)
                    .thenCompose(
                            replicated -> dependencies.changesProcessed.get().thenApply(seen -> replicated))
                    .thenAccept(replicated -> dependencies.lane.executeAlways(() -> answered(pin, replicated, done)));
        } catch (RuntimeException e) {
            checks.remove(cid);
            done.complete(null);
            dependencies.log.debug("the replicas of {} cannot be checked now: {}", cid, e.getMessage());
        }
        return done;
    }

    private void answered(Pin pin, boolean replicated, CompletableFuture<@Nullable Void> check) {
        Cid cid = pin.cid();
        try {
            PinState pins = dependencies.state.now();
            if (checks.remove(cid, check)
                    && replicated
                    && pins != null
                    && pins.get(cid).filter(pin::equals).isPresent()) {
                index.remove(cid);
                dependencies.release.accept(cid);
            }
        } catch (ClusterException e) {
            dependencies.log.debug("{} is released later: {}", cid, e.getMessage());
        } finally {
            check.complete(null);
        }
    }
}
