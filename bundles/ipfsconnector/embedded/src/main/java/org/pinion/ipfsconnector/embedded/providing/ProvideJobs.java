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
import java.util.Collections;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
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
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsnode.NodeRouting.Announced;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Provides the node's content to the DHT. The root of a new pin is provided immediately, in parallel with other work.
 * Batches of other new blocks alternate with batches of reprovides, which are spread over the interval. A key stays
 * queued until its own record is accepted. Runs in its own lane; any thread may call it.
 */
public final class ProvideJobs implements AutoCloseable {

    /** The blocks of pins that complete within this time share a batch. */
    private static final Duration BATCH_DELAY = Duration.ofSeconds(1);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(5));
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
    private final ReprovideJob rounds;
    private final Job rootJob;
    private final Job batchJob;

    private final ProvideStats stats;
    /** Guarded by itself. */
    private final Set<Multihash> freshRoots = new LinkedHashSet<>();

    // the remaining fields belong to the lane
    private final Set<Multihash> rootsInFlight = new HashSet<>();
    private final Set<Multihash> failedRoots = new LinkedHashSet<>();
    private final ProvideQueue newKeys = new ProvideQueue(NodeRows.NEW_KEY);
    private final ProvideQueue reprovides = new ProvideQueue(NodeRows.REPROVIDE);
    private int rootBatches;
    private long rootsDueNanos;
    private boolean reprovidesFirst;
    /** The batches that failed completely since a key was accepted. */
    private long failures;

    private long retryNanos;

    private String lastError = "";

    /**
     * Starts providing.
     *
     * @param provide publishes provider records; see {@link org.pinion.libp2p.api.Routing#provide}
     * @param repo returns null while the datastore is unavailable
     */
    ProvideJobs(
            Plan plan,
            Function<List<byte[]>, CompletableFuture<List<Integer>>> provide,
            Supplier<@Nullable ProvideSource> repo,
            Parts parts,
            Executors executors) {
        this.plan = plan;
        this.provide = provide;
        this.repo = repo;
        this.executors = executors;
        stats = new ProvideStats(plan.interval());
        lane = executors.lane("ipfsconnector.embedded.announcements", 64);
        rootsDueNanos = executors.nanoTime();
        rootJob = Job.define("ipfs.provide-roots", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .build(run -> provideFreshRoots());
        batchJob = Job.define("ipfs.provide", JobScope.EVERY_PEER, parts, executors)
                .on(lane)
                .debounce(BATCH_DELAY)
                .buildAsync(this::provideBatch);
        rounds = new ReprovideJob(plan, repo, batchJob::retryNow, parts, executors);
        if (plan.strategy() != Strategy.NONE) {
            batchJob.wake();
        }
    }

    Announced announced() {
        return stats.snapshot();
    }

    /** Queues the root of a completed pin and, depending on the strategy, its other blocks. */
    public void pinned(Blockstore blocks, Cid root, HeldBlocks reached) {
        pinned(blocks, Map.of(root, reached));
    }

    /** The same for several pins, whose roots are queued in one write. */
    public void pinned(Blockstore blocks, Map<Cid, HeldBlocks> pins) {
        if (plan.strategy() == Strategy.NONE || pins.isEmpty()) {
            return;
        }
        ProvideRows rows = new ProvideRows(blocks.datastore());
        rows.addNew(List.copyOf(pins.keySet()));
        pins.forEach((root, reached) -> announce(blocks, rows, root.multihash(), reached));
    }

    private void announce(Blockstore blocks, ProvideRows rows, Multihash hash, HeldBlocks reached) {
        boolean isFirst;
        synchronized (freshRoots) {
            isFirst = freshRoots.isEmpty();
            if (hash.code() != Multihash.IDENTITY && freshRoots.size() < MAX_ROOTS) {
                freshRoots.add(hash);
            }
        }
        if (isFirst) {
            rootJob.wake();
        }
        batchJob.wake();
        if (plan.strategy() != Strategy.ROOTS) {
            reached.forEach(blocks.datastore(), cids -> {
                List<Cid> below = cids.stream()
                        .filter(cid -> !cid.multihash().equals(hash))
                        .toList();
                if (!below.isEmpty()) {
                    rows.addNew(below);
                    batchJob.wake();
                }
            });
        }
    }

    // ---- roots ----

    private Next provideFreshRoots() {
        long now = executors.nanoTime();
        if (rootsDueNanos - now > 0) {
            return Next.after(Duration.ofNanos(rootsDueNanos - now));
        }
        List<Multihash> roots;
        synchronized (freshRoots) {
            if (freshRoots.isEmpty() || rootBatches == ROOT_BATCHES) {
                return Next.IDLE;
            }
            roots = List.copyOf(freshRoots);
            freshRoots.clear();
        }
        rootsDueNanos = now + ROOT_SPACING.toNanos();
        rootBatches++;
        provideRoots(roots)
                .whenCompleteAsync(
                        (succeeded, error) -> {
                            rootBatches--;
                            if (error == null && succeeded) {
                                failures = 0;
                            }
                            rootJob.wake();
                            batchJob.wake();
                        },
                        lane::executeAlways);
        return Next.IDLE;
    }

    /** Completes in the lane, with whether any root was accepted. */
    private CompletionStage<Boolean> provideRoots(List<Multihash> roots) {
        if (roots.isEmpty()) {
            return CompletableFuture.completedStage(false);
        }
        rootsInFlight.addAll(roots);
        return send(roots.stream().map(ProvideRows::newRow).toList()).thenApply(failed -> {
            roots.forEach(rootsInFlight::remove);
            roots.forEach(failedRoots::remove);
            failed.stream().limit(MAX_ROOTS - failedRoots.size()).forEach(row -> failedRoots.add(hash(row)));
            return failed.size() < roots.size();
        });
    }

    // ---- batches ----

    private CompletionStage<Next> provideBatch(JobRun run) {
        run.progress(
                ReportTexts.count(announced().total(), "key") + " provided" + (failures == 0 ? "" : "; " + lastError));
        long waitNanos = retryNanos - executors.nanoTime();
        if (failures > 0 && waitNanos > 0) {
            return CompletableFuture.completedStage(Next.after(Duration.ofNanos(waitNanos)));
        }
        try {
            ProvideSource source = repo.get();
            return source == null
                    ? CompletableFuture.completedStage(Next.after(BATCH_DELAY))
                    : startBatch(new ProvideRows(source.datastore()));
        } catch (ClusterException unreadable) {
            stats.failure("cannot read the provide queue: " + unreadable.getMessage());
            throw unreadable;
        }
    }

    private CompletionStage<Next> startBatch(ProvideRows rows) {
        Round round = rounds.current(rows, reprovides.isStalled());
        Instant now = executors.clock().instant();
        reprovidesFirst = !reprovidesFirst;
        for (ProvideQueue queue : reprovidesFirst ? List.of(reprovides, newKeys) : List.of(newKeys, reprovides)) {
            List<Row> batch = queue.equals(newKeys)
                    ? newKeys.next(from -> withoutRoots(rows.newRows(from)))
                    : round == null ? List.of() : reprovides.next(from -> rows.due(from, round, plan.interval(), now));
            if (!batch.isEmpty()) {
                return provideRoots(List.copyOf(failedRoots))
                        .thenCompose(succeeded -> send(batch).thenApply(failed -> {
                            queue.ended(batch, failed);
                            return batchEnded(succeeded || failed.size() < batch.size());
                        }));
            }
        }
        if (!failedRoots.isEmpty()) {
            return provideRoots(List.copyOf(failedRoots)).thenApply(this::batchEnded);
        }
        failures = 0;
        publishFailure(rows);
        if (round == null) {
            return CompletableFuture.completedStage(Next.IDLE);
        }
        Instant due = Objects.requireNonNullElse(
                rows.nextDue(round, plan.interval()), round.began().plus(plan.interval()));
        return CompletableFuture.completedStage(
                Next.at(Collections.max(List.of(due, now.plus(BATCH_DELAY))), executors.clock()));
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

    /** An unreachable DHT does not fail the job: the problem {@code ipfs-not-providing} reports it, and tolerates longer outages. */
    private Next batchEnded(boolean progressed) {
        failures = progressed ? 0 : failures + 1;
        retryNanos = executors.nanoTime() + BACKOFF.after(failures).toNanos();
        return Next.NOW;
    }

    /**
     * Provides keys and removes the rows of those that were accepted.
     *
     * @return completes in the lane, with the remaining rows
     */
    private CompletionStage<List<Row>> send(List<Row> batch) {
        long began = executors.nanoTime();
        List<byte[]> keys =
                batch.stream().map(row -> NodeRows.hashToProvide(row.value())).toList();
        return CompletableFuture.completedStage(keys)
                .thenCompose(provide)
                .handleAsync(
                        (taken, error) -> {
                            List<Row> accepted = new ArrayList<>();
                            List<Row> failed = new ArrayList<>();
                            for (int i = 0; i < batch.size(); i++) {
                                (error == null && taken.get(i) > 0 ? accepted : failed).add(batch.get(i));
                            }
                            if (error != null) {
                                lastError = String.valueOf(
                                        ClusterException.of(error).getMessage());
                            } else if (!failed.isEmpty()) {
                                lastError = "too few of the closest DHT peers accepted the provider records of "
                                        + failed.size() + " of " + batch.size() + " keys";
                            }
                            if (!failed.isEmpty()) {
                                stats.failure(lastError);
                            }
                            return settle(accepted, failed.isEmpty(), executors.nanoTime() - began) ? failed : batch;
                        },
                        lane::executeAlways);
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
        rootJob.close();
        batchJob.close();
        rounds.close();
        lane.close();
    }
}
