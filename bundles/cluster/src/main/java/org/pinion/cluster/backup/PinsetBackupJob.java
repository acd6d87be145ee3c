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
package org.pinion.cluster.backup;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.BackupSettings;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.BackupSeries.Kind;
import org.pinion.toolkit.internal.BackupSeries.Outcome;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Backs up the pin set and the cluster records periodically, and reports a failure as a problem. */
final class PinsetBackupJob implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration STARTUP_DELAY = Duration.ofMinutes(1);
    private static final Duration RETRY = Duration.ofHours(1);

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<PinState> state;
    private final BackupWriter writer;
    private final BackupStamp stamp;
    private final LastingProblem problem;
    private final Lane lane;
    private BackupSettings planned = BackupSettings.NONE;
    private long dueNanos;
    private volatile @Nullable String failure;

    PinsetBackupJob(LocalPeer peer) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        state = peer.part(PinState.class);
        writer = new BackupWriter(peer, Kind.SCHEDULED);
        stamp = new BackupStamp(peer);
        problem = new LastingProblem(ProblemCodes.BACKUP_FAILED, Duration.ZERO, executors);
        // A lane of the job itself would be interrupted at shutdown, perhaps while the files are rotated.
        lane = executors.lane("cluster.backups", 16);
        peer.job("pins.backup", JobScope.EVERY_PEER)
                .on(lane)
                .needs(config)
                .pausable()
                .build(this::backUpIfDue)
                .wake();
    }

    private Next backUpIfDue(JobRun run) {
        BackupSettings settings = config.get().backups();
        if (!settings.equals(planned)) {
            planned = settings;
            dueNanos = executors.nanoTime() + firstDelay().toNanos();
        }
        if (planned.interval().isZero()) {
            failure = null;
            return Next.IDLE;
        }
        if (executors.nanoTime() - dueNanos >= 0) {
            Duration wait = Collections.min(List.of(planned.interval(), tryBackUp(run)));
            dueNanos = executors.nanoTime() + wait.toNanos();
        }
        return Next.after(Duration.ofNanos(dueNanos - executors.nanoTime()));
    }

    /** The next backup is due one interval after the last, even across a restart, but not right at startup. */
    private Duration firstDelay() {
        Duration interval = planned.interval();
        Duration wait = interval.compareTo(STARTUP_DELAY) < 0 ? interval : STARTUP_DELAY;
        Duration left = interval.minus(age());
        return left.compareTo(wait) > 0 && left.compareTo(interval) <= 0 ? left : wait;
    }

    private Duration age() {
        try {
            Path newest = Kind.SCHEDULED.file(writer.folder(), 0);
            Instant now = executors.clock().instant();
            return Files.exists(newest)
                    ? Duration.between(Files.getLastModifiedTime(newest).toInstant(), now)
                    : planned.interval();
        } catch (IOException | ClusterException unknown) {
            return planned.interval();
        }
    }

    /** Returns the time until the next attempt. */
    private Duration tryBackUp(JobRun run) {
        try {
            backUp(run);
            failure = null;
            return planned.interval();
        } catch (IOException | RuntimeException e) {
            String reason = e instanceof IOException
                    ? e.toString()
                    : ClusterException.of(e).getMessage();
            failure = "the backup of the pin set failed in " + planned.folder() + ": " + reason
                    + "; earlier backups are intact";
            run.partlyFailed(e);
            return ClusterException.of(e).code() == ErrorCode.UNAVAILABLE ? STARTUP_DELAY : RETRY;
        }
    }

    private void backUp(JobRun run) throws IOException {
        Path newest = Kind.SCHEDULED.file(writer.folder(), 0);
        String revision = stamp.revision();
        Outcome outcome = stamp.matches(revision, newest) ? Outcome.UNCHANGED : writer.save();
        if (outcome == Outcome.EMPTY) {
            return;
        }
        if (outcome == Outcome.SAVED) {
            LOG.info("saved the pins and the cluster records to {}", newest);
        } else {
            // The time of the newest backup says when it was last known to be current.
            Files.setLastModifiedTime(newest, FileTime.from(executors.clock().instant()));
        }
        stamp.save(revision, newest);
        run.progress(ReportTexts.pins(state.get().size()));
    }

    @Override
    public List<Problem> problems() {
        return problem.look(failure);
    }

    void close() {
        lane.close();
    }
}
