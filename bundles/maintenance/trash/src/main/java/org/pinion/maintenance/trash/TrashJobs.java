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
package org.pinion.maintenance.trash;

import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.RepoStat;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.LastingProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.StatusListener;
import org.pinion.spi.state.PinCodec;
import org.pinion.spi.state.PinState;
import org.pinion.toolkit.job.DormantListener;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;

/** The jobs of the trash: one records unpins, one indexes the entries of an earlier release, and one expires entries, or releases them early beside a Kubo that is short of space. Any thread. */
final class TrashJobs implements StatusListener, ProblemSource {
    /** Collects the changes of the pin set into one write. */
    static final Duration BATCH_DELAY = Duration.ofMillis(20);

    private static final Duration INTERVAL = Duration.ofSeconds(30);
    private static final Duration MIN_INTERVAL = Duration.ofSeconds(1);
    private static final int INDEX_PACING = 2;

    private final LocalTrash trash;
    private final TrashReleaseJob releases;
    private final NodeCopies copies;
    private final Job recording;
    private final Job expiry;
    private final Job indexing;
    private final LastingProblem stuck;
    private final List<DormantListener<?>> listeners;
    private volatile boolean used;
    private volatile int highWaterPercent = 100;
    private volatile boolean diskFull;

    /** The size of Kubo's repository at the last expiry step. */
    private long lastRepoBytes;

    /** What was released and Kubo has not collected yet. */
    private long uncollectedBytes;

    TrashJobs(Executors executors, Parts parts, LocalTrash trash, TrashReleaseJob releases, NodeCopies copies) {
        this.trash = trash;
        this.releases = releases;
        this.copies = copies;
        Part<?>[] needed = {parts.of(Datastore.class), parts.of(PinState.class), parts.of(PinCodec.class)};
        recording = Job.define("trash.recording", JobScope.EVERY_PEER, parts, executors)
                .needs(needed)
                .debounce(BATCH_DELAY)
                .build(run -> record());
        expiry = Job.define("trash.expiry", JobScope.EVERY_PEER, parts, executors)
                .needs(needed)
                .pausable()
                .buildAsync(this::expire);
        indexing = Job.define("trash.index", JobScope.EVERY_PEER, parts, executors)
                .needs(needed)
                .paced(INDEX_PACING, INTERVAL)
                .build(run -> trash.store().indexSome() ? Next.NOW : Next.IDLE);
        stuck = new LastingProblem("trash-stuck", INTERVAL.multipliedBy(4), executors);
        BooleanSupplier inUse = () -> used;
        listeners = List.of(
                new DormantListener<>(parts, PinsetListener.class, trash, inUse),
                new DormantListener<>(parts, StatusListener.class, this, inUse));
    }

    /** Follows the pin set and the tracker from now on, because the trash is being switched on or has entries. */
    void listen() {
        used = true;
        listeners.forEach(DormantListener::update);
    }

    /** Applies changed settings. */
    void reconfigure(int changedHighWaterPercent) {
        highWaterPercent = changedHighWaterPercent;
        recording.retryNow();
        expiry.retryNow();
    }

    /** Records the changes of the pin set soon. */
    void changed() {
        recording.wake();
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        if (status == TrackerStatus.PIN_ERROR && !diskFull && trash.size() > 0 && PinErrors.isDiskFull(error)) {
            diskFull = true;
            expiry.retryNow();
        }
    }

    @Override
    public List<Problem> problems() {
        return stuck.look(recording
                .failure()
                .or(expiry::failure)
                .map(cause -> "the trash cannot record or release unpinned content, which keeps using space: " + cause
                        + "; it is retried every " + INTERVAL.toSeconds() + " s")
                .orElse(null));
    }

    private Next record() {
        TrashStore store = trash.update();
        if (!store.isIndexed()) {
            indexing.wake();
        }
        if (store.size() > 0) {
            listen();
            expiry.wakeAfter(Collections.min(List.of(trash.retention(), INTERVAL)));
        }
        return Next.IDLE;
    }

    private CompletionStage<Next> expire(JobRun run) {
        if (trash.store().size() == 0 || !trash.isRetentionKnown()) {
            return CompletableFuture.completedStage(Next.IDLE);
        }
        return releases.expire()
                .thenComposeAsync(expired -> makeRoom(bytesNeeded()), run.executor())
                .thenApply(released -> {
                    run.progress(ReportTexts.pins(trash.size()) + " in the trash");
                    return nextExpiry();
                });
    }

    private CompletableFuture<Long> makeRoom(long bytes) {
        if (bytes == 0) {
            return CompletableFuture.completedFuture(0L);
        }
        AtomicLong needed = new AtomicLong(bytes);
        return releases.makeRoom(needed).thenApply(released -> uncollectedBytes += bytes - needed.get());
    }

    /** How much Kubo needs. Released content still counts there until its next garbage collection. */
    private long bytesNeeded() {
        boolean full = diskFull;
        diskFull = false;
        if (trash.size() == 0 || !copies.isExternal()) {
            return 0;
        }
        if (full) {
            return Long.MAX_VALUE;
        }
        RepoStat stat = copies.stat();
        if (stat.repoBytes() < lastRepoBytes) {
            uncollectedBytes = Math.max(0, uncollectedBytes - (lastRepoBytes - stat.repoBytes()));
        }
        lastRepoBytes = stat.repoBytes();
        if (stat.storageMaxBytes() <= 0) {
            return 0;
        }
        long excess = Math.max(0, stat.repoBytes() - stat.storageMaxBytes() / 100 * highWaterPercent);
        uncollectedBytes = excess == 0 ? 0 : uncollectedBytes;
        return Math.max(0, excess - uncollectedBytes);
    }

    private Next nextExpiry() {
        TrashStore store = trash.store();
        store.saveClock();
        return store.oldest(1).stream()
                .findFirst()
                .map(oldest -> trash.retention().toMillis() - (store.uptimeMillis() - oldest.uptimeMillis()))
                .map(left -> Next.after(
                        Duration.ofMillis(Math.max(MIN_INTERVAL.toMillis(), Math.min(left, INTERVAL.toMillis())))))
                .orElse(Next.IDLE);
    }
}
