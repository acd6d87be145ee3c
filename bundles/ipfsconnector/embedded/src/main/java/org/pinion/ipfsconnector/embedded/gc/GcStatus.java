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
package org.pinion.ipfsconnector.embedded.gc;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.DocumentField;
import org.pinion.json.model.gc.PeerGcStatus;
import org.pinion.json.model.gc.PeerGcStatus.GcRun;
import org.pinion.spi.ClusterException;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.events.Event;
import org.pinion.spi.health.Problem;
import org.pinion.spi.observations.Figure;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reports what garbage collection does: as problems, metrics, events, log lines and a status document. Thread-safe. */
final class GcStatus {
    static final Query<Query.Empty, Report> QUERY =
            new Query<>("gc.status", Query.Empty.class, Report.class, Duration.ofSeconds(5));

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** A collection can fail once or twice because another component is still starting. */
    private static final int REPORTED_FAILURES = 3;

    private static final int MAX_REASON_CHARS = 1000;

    private final GcSettings settings;
    private final InstantSource clock;
    private final Consumer<Event> events;
    private final Runnable onEnded;

    // guarded by this
    private final Map<GcTrigger, Long> runs = new EnumMap<>(GcTrigger.class);
    private long removedBlocks;
    private long removedBytes;
    private long releases;
    private Duration runTime = Duration.ZERO;
    private @Nullable GcRun last;
    private boolean collecting;
    private int failures;
    private @Nullable Problem blocked;
    private @Nullable Problem aboveWatermark;

    /** The fields of {@link PeerGcStatus} that each peer supplies. */
    record Report(
            String state,
            long usedBytes,
            long capacityBytes,
            long usedPercent,
            int watermarkPercent,
            long runs,
            long removedBytes,
            @DocumentField(optional = true) @Nullable GcRun last,
            @DocumentField(optional = true) @Nullable String message) {}

    /** {@code onEnded} runs after every collection, and must not block. */
    GcStatus(GcSettings settings, InstantSource clock, Consumer<Event> events, Runnable onEnded) {
        this.settings = settings;
        this.clock = clock;
        this.events = events;
        this.onEnded = onEnded;
    }

    synchronized void started() {
        collecting = true;
    }

    /** Records a collection; one that is not complete has failed or was cancelled. */
    void ended(GcTrigger trigger, GarbageCollector collector, Duration took, boolean isComplete) {
        Map<String, Object> run = new LinkedHashMap<>();
        run.put("trigger", trigger.text());
        run.put("removed_blocks", collector.removedBlocks());
        run.put("removed_bytes", collector.removedBytes());
        run.put("seconds", took.toMillis() / 1000.0);
        String obstacle = collector.obstacle();
        boolean succeeded = isComplete && obstacle == null;
        boolean isNews = succeeded && !collector.wasSkipped();
        synchronized (this) {
            collecting = false;
            removedBlocks += collector.removedBlocks();
            removedBytes += collector.removedBytes();
            runTime = runTime.plus(took);
            if (succeeded) {
                blocked = null;
                failures = 0;
            }
            if (isNews) {
                runs.merge(trigger, 1L, Long::sum);
                last = new GcRun(
                        trigger.text(),
                        clock.instant().truncatedTo(ChronoUnit.SECONDS),
                        took.toMillis() / 1000.0,
                        collector.removedBlocks(),
                        collector.removedBytes());
            }
        }
        if (isNews) {
            String message = "garbage collection (" + trigger.text() + ") removed " + collector.removedBlocks()
                    + " blocks with " + collector.removedBytes() + " bytes";
            LOG.info("{} in {} ms", message, took.toMillis());
            run.put("message", message);
            events.accept(new Event("gc.finished", run));
        } else if (obstacle != null && trigger != GcTrigger.OPERATOR) {
            block("unpinned blocks are kept because " + obstacle);
        }
        onEnded.run();
    }

    /** Records that an automatic run threw. */
    void failed(ClusterException failure) {
        LOG.warn("the automatic garbage collection failed and will be retried: {}", failure.getMessage());
        boolean lasts;
        synchronized (this) {
            lasts = ++failures >= REPORTED_FAILURES;
        }
        if (lasts) {
            block(String.valueOf(failure.getMessage()));
        }
    }

    private void block(String reason) {
        String text = "the IPFS node needs space, but its garbage collection is blocked: "
                + reason.substring(0, Math.min(reason.length(), MAX_REASON_CHARS))
                + "; \"ipfs gc\" retries at once";
        Problem before;
        synchronized (this) {
            before = blocked;
            blocked = new Problem("ipfs-gc-blocked", text, before == null ? clock.instant() : before.since());
        }
        if (before == null) {
            events.accept(new Event("gc.blocked", Map.of("message", text)));
        }
    }

    /** Records that reclaimable content was unpinned because about that many bytes were needed. */
    void released(long bytes) {
        synchronized (this) {
            releases++;
        }
        String message = "the oldest content of the trash was given up because a repair needed " + bytes + " bytes";
        LOG.info("{}", message);
        events.accept(new Event("gc.released", Map.of("bytes", bytes, "message", message)));
    }

    /** Records that nothing is left that could be collected. */
    synchronized void exhausted(RepoStat stat, @Nullable ReclaimableContent trash) {
        if (stat.repoBytes() >= settings.watermarkBytes(stat)) {
            String text = "pinned content, the trash and running adds take " + stat.repoBytes() + " of the IPFS node's "
                    + stat.storageMaxBytes() + " bytes, so garbage collection cannot get below the watermark of "
                    + settings.watermarkPercent() + "%; add a peer or a disk, unpin content, or raise"
                    + " the capacity with \"config set --peer NAME ipfs_connector.embedded.storage_max SIZE\" if the disk has the space";
            Instant since = aboveWatermark == null ? clock.instant() : aboveWatermark.since();
            aboveWatermark = new Problem("ipfs-above-watermark", ReclaimableContent.withAdvice(text, trash), since);
        }
    }

    /** Ends the problems that no longer hold for a store of that size. */
    synchronized void measured(RepoStat stat) {
        if (stat.repoBytes() < settings.cacheLimitBytes(stat)) {
            aboveWatermark = null;
            blocked = null;
        }
    }

    /** Never blocks. */
    synchronized List<Problem> problems() {
        Problem problem = blocked != null ? blocked : aboveWatermark;
        return problem == null ? List.of() : List.of(problem);
    }

    synchronized List<Figure> figures() {
        List<Figure> all = new ArrayList<>();
        for (GcTrigger trigger : GcTrigger.values()) {
            all.add(Figure.counter(
                            "pinion_gc_runs",
                            "Completed garbage collections, by trigger",
                            runs.getOrDefault(trigger, 0L))
                    .with("trigger", trigger.text()));
        }
        all.add(Figure.counter("pinion_gc_seconds", "Time spent in garbage collections", runTime.toMillis() / 1000.0));
        all.add(Figure.counter("pinion_gc_removed_blocks", "Blocks that garbage collections removed", removedBlocks));
        all.add(Figure.counter("pinion_gc_removed_bytes", "Bytes that garbage collections removed", removedBytes));
        all.add(Figure.counter("pinion_gc_releases", "Times that the trash had to give up content early", releases));
        all.add(Figure.gauge("pinion_gc_running", "1 while a garbage collection runs", collecting ? 1 : 0));
        return all;
    }

    synchronized Report report(RepoStat stat) {
        measured(stat);
        String rest = blocked != null ? "blocked" : aboveWatermark != null ? "above_watermark" : "idle";
        long capacity = stat.storageMaxBytes();
        return new Report(
                collecting ? "collecting" : rest,
                stat.repoBytes(),
                capacity,
                capacity == 0 ? 100 : (long) (100.0 * stat.repoBytes() / capacity),
                settings.watermarkPercent(),
                runs.values().stream().mapToLong(Long::longValue).sum(),
                removedBytes,
                last,
                problems().stream().map(Problem::text).findFirst().orElse(null));
    }
}
