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
package org.pinion.consensus.crdt;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.compaction.CompactionTask;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.monitor.internal.MetricListener;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Compacts the history every {@code compaction_interval}. A round prunes only what the round before has seen, and both need every
 * member online. So a member that restarts or lags needs no snapshot, and none has an unpin that the compaction could obscure. The
 * tombstones that a round writes supersede nothing, so they cause no writes on other peers. With an interval of zero it only
 * reports the peers that need the history. Thread-safe.
 */
final class CompactionJob implements AutoCloseable {
    private static final Duration RETRY = Duration.ofMinutes(1);

    /** What {@code init} writes, and so no choice of the operator. */
    private static final Duration INTERVAL_FROM_INIT = Duration.ofHours(1);

    /** Peers take their turns at different times, so that only the first writes the tombstones of superseded elements. */
    private static final double MAX_JITTER = 0.3;

    private final Parts parts;
    private final Executors executors;
    private final CrdtPeer peer;
    private final Duration interval;
    private final Supplier<Set<PeerId>> others;
    private final Part<PeerNames> names;
    private final Part<LocalPrivacy> privacy;
    private final HistoryReaders readers;
    private final Job job;
    private final LastingProblem pruned;
    private volatile List<Problem> problems = List.of();
    private volatile @Nullable CompactionTask running;

    // Only the step uses these.
    private long dueNanos;
    private long seenHeight;
    private long compactedHeight;
    private long runningHeight;

    /**
     * Starts the job.
     *
     * @param parts its own, which it closes
     * @param others the other members and trusted peers
     */
    CompactionJob(
            Parts parts,
            Executors executors,
            CrdtPeer peer,
            NamedCluster cluster,
            Duration interval,
            Supplier<Set<PeerId>> others) {
        this.parts = parts;
        this.executors = executors;
        this.peer = peer;
        this.interval = interval;
        this.others = others;
        names = parts.of(PeerNames.class);
        privacy = parts.of(LocalPrivacy.class);
        pruned = new LastingProblem("crdt-history-pruned", Duration.ZERO, executors);
        readers = new HistoryReaders(parts);
        dueNanos = executors.nanoTime() + retryNanos();
        job = Job.define("crdt.compaction", JobScope.EVERY_PEER, parts, executors)
                .needs(names, parts.of(ClusterRecords.class), parts.of(Datastore.class))
                .build(this::step);
        parts.provide(ProblemSource.class, () -> problems);
        parts.provide(MetricListener.class, metric -> {
            if (metric.name().equals("ping")
                    && !metric.value().isEmpty()
                    && cluster.affiliation(metric.peer()) != NamedCluster.Affiliation.OTHER
                    && readers.heard(metric)) {
                job.wake();
            }
        });
        job.wake();
    }

    Duration interval() {
        return interval;
    }

    /** The peers of IPFS Cluster that were seen in this cluster, online or not. */
    Set<PeerId> readers() {
        return readers.known();
    }

    /** Stops waiting for those of the {@link #readers} that are offline. */
    void forgetReaders() {
        readers.forget();
        job.wake();
    }

    private long retryNanos() {
        return interval.isZero() ? RETRY.toNanos() : Math.min(interval.toNanos(), RETRY.toNanos());
    }

    private Next step(JobRun run) {
        String obstacle = obstacle();
        run.progress(obstacle);
        if (!obstacle.isEmpty()) {
            stopRound();
            seenHeight = 0;
            dueNanos = executors.nanoTime() + retryNanos();
        }
        CompactionTask task = running;
        if (task != null && !task.isDone()) {
            run.progress("compacting");
            return Next.after(RETRY);
        }
        if (task != null) {
            endRound(run, task);
        } else if (executors.nanoTime() - dueNanos >= 0) {
            beginRound();
        }
        return Next.after(Duration.ofNanos(dueNanos - executors.nanoTime()));
    }

    /** Why nothing may be compacted now; otherwise empty. */
    private String obstacle() {
        SortedSet<PeerId> needing = readers.update();
        problems = pruned.look(needing.stream()
                .filter(reader -> names.get().isAlive(reader) && isPruned())
                .findFirst()
                .map(reader -> "peer " + reader
                        + " runs IPFS Cluster and cannot read the compacted history, so it may lack pins, and is given no content;"
                        + " run Pinion on it, or rebuild the cluster from an export")
                .orElse(null));
        if (!needing.isEmpty()) {
            return "waits: " + needing.first() + " runs IPFS Cluster and needs the whole history";
        }
        if (interval.isZero()) {
            return "off: compaction_interval is 0s";
        }
        if (interval.equals(INTERVAL_FROM_INIT) && !isPrivate() && !isPruned()) {
            return "waits for a first \"state compact\": peers of IPFS Cluster may join, and need the whole history";
        }
        PeerNames members = names.get();
        return Stream.concat(members.offline().stream(), others.get().stream())
                .filter(other -> !members.isAlive(other) && !members.wasRemoved(other))
                .findFirst()
                .map(other -> "waits: " + members.name(other) + " is offline")
                .orElse("");
    }

    /** A private cluster has no use for a peer of IPFS Cluster, which cannot keep content private. */
    private boolean isPrivate() {
        LocalPrivacy local = privacy.now();
        return local != null && local.ofContent().isPrivate();
    }

    private boolean isPruned() {
        return CrdtRows.isCompacted(
                CrdtRows.VERSION.get(parts.of(Datastore.class).get()));
    }

    private void beginRound() {
        long height = peer.settledHeight();
        if (height < 0) {
            dueNanos = executors.nanoTime() + retryNanos();
            return;
        }
        if (seenHeight > compactedHeight) {
            runningHeight = seenHeight;
            CompactionTask task = peer.compactUpTo(seenHeight);
            running = task;
            task.result().whenComplete((done, failure) -> job.wake());
        }
        seenHeight = height;
        dueNanos = executors.nanoTime()
                + (long) (interval.toNanos() * (1 + ThreadLocalRandom.current().nextDouble(MAX_JITTER)));
    }

    private void endRound(JobRun run, CompactionTask task) {
        running = null;
        try {
            task.result().toCompletableFuture().join();
            compactedHeight = runningHeight;
        } catch (CompletionException | CancellationException e) {
            run.partlyFailed(ClusterException.of(e));
        }
    }

    private void stopRound() {
        CompactionTask task = running;
        running = null;
        if (task != null) {
            task.stop("the compaction was stopped");
        }
    }

    @Override
    public void close() {
        parts.close();
        stopRound();
    }
}
