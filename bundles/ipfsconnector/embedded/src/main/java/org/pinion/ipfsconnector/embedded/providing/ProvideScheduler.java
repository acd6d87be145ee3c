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
package org.pinion.ipfsconnector.embedded.providing;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.blockstore.HeldBlocks;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows.Round;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows.Strategy;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsnode.NodeRouting.Announced;

/**
 * Provides the node's content to the DHT. The root of a new pin is provided immediately, in parallel with other work.
 * Batches of other new blocks alternate with batches of reprovides, which are spread over the interval. A key stays
 * queued until its own record is accepted. Runs in its own lane; any thread may call it.
 */
public final class ProvideScheduler implements AutoCloseable {

    /** The blocks of pins that complete within this time share a batch. */
    private static final Duration BATCH_DELAY = Duration.ofSeconds(1);

    private static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);
    private static final Duration MAX_BACKOFF = Duration.ofMinutes(5);
    /** Batches of roots in flight, so that a new root need not wait for the one before. */
    private static final int ROOT_BATCHES = 4;
    /** The minimum time between two batches of roots, which bounds their cost during a burst of pins. */
    private static final Duration ROOT_SPACING = Duration.ofMillis(200);
    /** Roots that wait for priority; further ones are provided with the other new blocks. */
    private static final int MAX_ROOTS = 1024;

    /**
     * What is provided, and how often.
     *
     * @param strategy selects the blocks
     * @param interval the time between reprovides; zero disables them
     */
    public record Plan(Strategy strategy, Duration interval) {}

    private final Plan plan;
    private final Function<List<byte[]>, CompletableFuture<List<Integer>>> provide;
    private final Supplier<@Nullable ProvideSource> repo;
    private final Executors executors;
    private final Lane lane;
    private final ReprovideRounds rounds;
    private final AtomicBoolean woken = new AtomicBoolean();

    private final ProvideStats stats;
    /** Guarded by itself. */
    private final Set<Multihash> freshRoots = new LinkedHashSet<>();

    // the remaining fields belong to the lane
    private final Set<Multihash> rootsInFlight = new HashSet<>();
    private final Set<Multihash> failedRoots = new LinkedHashSet<>();
    private final ProvideQueue newKeys = new ProvideQueue(NodeRows.NEW_KEY);
    private final ProvideQueue reprovides = new ProvideQueue(NodeRows.REPROVIDE);
    private int rootBatches;
    private boolean spacingRoots;
    private boolean busy;
    private boolean reprovidesFirst;
    private @Nullable Cancellable timer;
    private long timerNanos;
    /** Zero unless the last batch failed completely. */
    private Duration backoff = Duration.ZERO;

    private String lastError = "";

    /**
     * Starts providing.
     *
     * @param provide publishes provider records; see {@link org.pinion.libp2p.api.Routing#provide}
     * @param repo returns null while the datastore is unavailable
     */
    ProvideScheduler(
            Plan plan,
            Function<List<byte[]>, CompletableFuture<List<Integer>>> provide,
            Supplier<@Nullable ProvideSource> repo,
            Executors executors) {
        this.plan = plan;
        this.provide = provide;
        this.repo = repo;
        this.executors = executors;
        stats = new ProvideStats(plan.interval());
        lane = executors.lane("ipfsconnector.embedded.announcements", 64);
        rounds = new ReprovideRounds(plan, executors, lane, this::runWithin);
        if (plan.strategy() != Strategy.NONE) {
            lane.execute(() -> runWithin(BATCH_DELAY));
        }
    }

    Announced announced() {
        return stats.snapshot();
    }

    /** Queues the root of a completed pin and, depending on the strategy, its other blocks. */
    public void pinned(Blockstore blocks, Cid root, HeldBlocks reached) {
        if (plan.strategy() == Strategy.NONE) {
            return;
        }
        ProvideRows rows = new ProvideRows(blocks.datastore());
        Multihash hash = root.multihash();
        rows.addNew(List.of(root));
        synchronized (freshRoots) {
            if (hash.code() != Multihash.IDENTITY && freshRoots.size() < MAX_ROOTS) {
                freshRoots.add(hash);
            }
        }
        wake();
        if (plan.strategy() != Strategy.ROOTS) {
            reached.forEach(blocks.datastore(), cids -> {
                List<Cid> below = cids.stream()
                        .filter(cid -> !cid.multihash().equals(hash))
                        .toList();
                if (!below.isEmpty()) {
                    rows.addNew(below);
                    wake();
                }
            });
        }
    }

    private void wake() {
        if (!woken.getAndSet(true)) {
            lane.executeAlways(this::provideFreshRoots);
        }
    }

    // ---- roots ----

    private void provideFreshRoots() {
        if (spacingRoots) {
            return;
        }
        woken.set(false);
        if (backoff.isZero()) {
            runWithin(BATCH_DELAY);
        }
        List<Multihash> roots;
        synchronized (freshRoots) {
            if (freshRoots.isEmpty() || rootBatches == ROOT_BATCHES) {
                return;
            }
            roots = List.copyOf(freshRoots);
            freshRoots.clear();
        }
        spacingRoots = true;
        lane.schedule(ROOT_SPACING, () -> {
            spacingRoots = false;
            provideFreshRoots();
        });
        rootBatches++;
        provideRoots(roots, succeeded -> {
            rootBatches--;
            if (succeeded) {
                backoff = Duration.ZERO;
            }
            provideFreshRoots();
        });
    }

    private void provideRoots(List<Multihash> roots, Consumer<Boolean> then) {
        rootsInFlight.addAll(roots);
        send(roots.stream().map(ProvideRows::newRow).toList(), failed -> {
            roots.forEach(rootsInFlight::remove);
            roots.forEach(failedRoots::remove);
            failed.stream().limit(MAX_ROOTS - failedRoots.size()).forEach(row -> failedRoots.add(hash(row)));
            then.accept(failed.size() < roots.size());
        });
    }

    // ---- batches ----

    /** Runs {@link #next} after a delay, unless it is due earlier. */
    private void runWithin(Duration delay) {
        long at = executors.nanoTime() + delay.toNanos();
        if (timer != null && timerNanos - at <= 0) {
            return;
        }
        cancelTimer();
        timerNanos = at;
        timer = lane.schedule(delay, this::next);
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel();
            timer = null;
        }
    }

    private void next() {
        cancelTimer();
        if (busy) {
            return;
        }
        try {
            ProvideSource source = repo.get();
            if (source == null) {
                runWithin(BATCH_DELAY);
            } else {
                startBatch(new ProvideRows(source.datastore()), source);
            }
        } catch (ClusterException unreadable) {
            stats.failure("cannot read the provide queue: " + unreadable.getMessage());
            batchEnded(false);
        }
    }

    private void startBatch(ProvideRows rows, ProvideSource source) {
        Round round = rounds.current(rows, source);
        Instant now = executors.clock().instant();
        reprovidesFirst = !reprovidesFirst;
        for (ProvideQueue queue : reprovidesFirst ? List.of(reprovides, newKeys) : List.of(newKeys, reprovides)) {
            List<Row> batch = queue.equals(newKeys)
                    ? newKeys.next(from -> withoutRoots(rows.newRows(from)))
                    : round == null ? List.of() : reprovides.next(from -> rows.due(from, round, plan.interval(), now));
            if (!batch.isEmpty()) {
                busy = true;
                retryRoots(succeeded -> send(batch, failed -> {
                    queue.failed(failed);
                    batchEnded(succeeded || failed.size() < batch.size());
                }));
                return;
            }
        }
        if (!failedRoots.isEmpty()) {
            busy = true;
            retryRoots(this::batchEnded);
            return;
        }
        backoff = Duration.ZERO;
        publishFailure(rows);
        if (round != null) {
            Instant due = rows.nextDue(round, plan.interval());
            Duration wait = Duration.between(now, due == null ? round.began().plus(plan.interval()) : due);
            runWithin(wait.compareTo(BATCH_DELAY) < 0 ? BATCH_DELAY : wait);
        }
    }

    /** Leaves out the roots that are provided with priority. */
    private List<Row> withoutRoots(List<Row> batch) {
        Set<Multihash> roots = new HashSet<>(rootsInFlight);
        roots.addAll(failedRoots);
        synchronized (freshRoots) {
            roots.addAll(freshRoots);
        }
        return batch.stream().filter(row -> !roots.contains(hash(row))).toList();
    }

    private void retryRoots(Consumer<Boolean> then) {
        if (failedRoots.isEmpty()) {
            then.accept(false);
        } else {
            provideRoots(List.copyOf(failedRoots), then);
        }
    }

    private void batchEnded(boolean progressed) {
        busy = false;
        Duration doubled = backoff.isZero() ? FIRST_BACKOFF : backoff.multipliedBy(2);
        backoff = progressed ? Duration.ZERO : doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
        cancelTimer();
        runWithin(backoff);
    }

    /**
     * Provides keys and removes the rows of those that were accepted.
     *
     * @param then receives the remaining rows, in the lane
     */
    private void send(List<Row> batch, Consumer<List<Row>> then) {
        long began = executors.nanoTime();
        provide.apply(batch.stream()
                        .map(row -> NodeRows.hashToProvide(row.value()))
                        .toList())
                .whenComplete((taken, error) -> lane.executeAlways(() -> {
                    List<Row> accepted = new ArrayList<>();
                    List<Row> failed = new ArrayList<>();
                    for (int i = 0; i < batch.size(); i++) {
                        (error == null && taken.get(i) > 0 ? accepted : failed).add(batch.get(i));
                    }
                    if (error != null) {
                        lastError = String.valueOf(ClusterException.of(error).getMessage());
                    } else if (!failed.isEmpty()) {
                        lastError = "too few of the closest DHT peers accepted the provider records of " + failed.size()
                                + " of " + batch.size() + " keys";
                    }
                    then.accept(settle(accepted, failed.isEmpty(), executors.nanoTime() - began) ? failed : batch);
                    if (!failed.isEmpty()) {
                        stats.failure(lastError);
                    }
                }));
    }

    /** Counts accepted keys and removes their rows; returns false if the rows stay. */
    private boolean settle(List<Row> accepted, boolean wholeBatch, long nanos) {
        if (accepted.isEmpty()) {
            return true;
        }
        try {
            ProvideSource source = repo.get();
            if (source == null) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "the datastore is unavailable");
            }
            ProvideRows rows = new ProvideRows(source.datastore());
            rows.remove(accepted);
            accepted.forEach(row -> failedRoots.remove(hash(row)));
            if (wholeBatch) {
                publishFailure(rows);
            }
            stats.provided(accepted.size(), nanos, executors.clock().instant());
            return true;
        } catch (ClusterException unwritable) {
            lastError = "cannot update the provide queue: " + unwritable.getMessage();
            stats.failure(lastError);
            return false;
        }
    }

    private void publishFailure(ProvideRows rows) {
        boolean failing = !failedRoots.isEmpty() || newKeys.awaitsRetry(rows) || reprovides.awaitsRetry(rows);
        stats.failure(failing ? lastError : "");
    }

    private static Multihash hash(Row row) {
        return Multihash.ofBytes(NodeRows.hashToProvide(row.value()));
    }

    @Override
    public void close() {
        rounds.close();
        lane.close();
    }
}
