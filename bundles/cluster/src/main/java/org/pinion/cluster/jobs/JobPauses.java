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
package org.pinion.cluster.jobs;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.TableView;

/** Applies the pauses that operators have recorded for the whole cluster. Each has an end, so that none is forgotten. Any thread. */
final class JobPauses {
    private static final int MAX_PAUSES = 1000;
    private static final Table<Pause> TABLE = Table.of("job-pauses", RowCodec.json(Pause.class))
            .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
            .skipUnreadable();

    private final InstantSource clock;
    private final TableRows<Pause> rows;
    private final TableView<Pause> view;
    private final Job job;
    private final List<ManagedJob> jobs;

    /** The row under a job's name. */
    private record Pause(Instant until) {}

    JobPauses(LocalPeer peer) {
        clock = peer.executors().clock();
        rows = TABLE.open(peer.parts());
        view = rows.view(peer.executors(), MAX_PAUSES);
        job = Job.define("jobs.pauses", JobScope.EVERY_PEER, peer.parts(), peer.executors())
                .build(run -> apply());
        jobs = peer.parts().all(ManagedJob.class, () -> {
            if (!view.rows().isEmpty()) {
                job.wake();
            }
        });
        view.start(changed -> job.wake());
    }

    private Next apply() {
        Next next = Next.IDLE;
        for (ManagedJob other : jobs) {
            Optional<Instant> end = end(other.name());
            other.setPaused(end.isPresent());
            next = next.orSooner(end.map(time -> Next.at(time, clock)).orElse(Next.IDLE));
        }
        return next;
    }

    /** When the pause of a job ends; empty if it is not paused. Never blocks. */
    Optional<Instant> end(String name) {
        return Optional.ofNullable(view.rows().get(name)).map(Pause::until).filter(clock.instant()::isBefore);
    }

    /** Records a pause, and returns its end. */
    Instant pause(String name, Duration duration) {
        checkPausable(name);
        Instant until = clock.instant().plus(duration).truncatedTo(ChronoUnit.SECONDS);
        rows.put(name, new Pause(until));
        return until;
    }

    /** Returns whether the job was paused. */
    boolean resume(String name) {
        boolean wasPaused = end(name).isPresent();
        if (!wasPaused) {
            checkPausable(name);
        }
        rows.delete(name);
        return wasPaused;
    }

    private void checkPausable(String name) {
        List<String> pausable = jobs.stream()
                .filter(ManagedJob::isPausable)
                .map(ManagedJob::name)
                .sorted()
                .toList();
        if (!pausable.contains(name)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "this peer has no job \"" + name + "\" that can be paused; these can: "
                            + String.join(", ", pausable));
        }
    }
}
