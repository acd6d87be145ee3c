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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.KeyQueue;

/** Measures pins one at a time, and at most a fifth of the time. The caller offers every pin again until it has a size. Any thread. */
final class MeasurementJob {
    private static final int MAX_WAITING = 4096;
    private static final int BUSY = 1024;

    /** A step follows a failure after this long, so that the job does not keep failing for a pin that was removed. */
    private static final Next AFTER_FAILURE = Next.after(Duration.ofSeconds(10));

    private final Consumer<Cid> measurement;
    private final KeyQueue<Cid> waiting;
    private final Job job;
    private boolean failed;

    /** {@code measurement} blocks, and does nothing for a pin that cannot be measured yet. */
    MeasurementJob(String name, Executors executors, Parts parts, Consumer<Cid> measurement) {
        this.measurement = measurement;
        waiting = new KeyQueue<>(executors, MAX_WAITING);
        job = Job.define(name, JobScope.EVERY_PEER, parts, executors)
                .debounce(SizeSyncJob.BATCH_DELAY)
                .paced(4, Duration.ofMinutes(5))
                .build(this::step);
    }

    /** Drops the pin if the queue is full. */
    void offer(Cid cid) {
        waiting.add(cid, Duration.ZERO);
        job.wake();
    }

    /** Whether a pass over the pin set should wait. It does not wait for a queue whose measurements fail. */
    boolean isBusy() {
        return waiting.size() > BUSY && job.failure().isEmpty();
    }

    private Next step(JobRun run) {
        failed = false;
        Next next = waiting.process(run, cid -> {
            try {
                measurement.accept(cid);
            } catch (ClusterException | IllegalArgumentException e) {
                // Retries by the queue would read a damaged pin too often, and could leave no place for other pins.
                failed = true;
                run.partlyFailed(new ClusterException(
                        ClusterException.of(e).code(), "pin " + cid + " could not be measured: " + e.getMessage(), e));
            }
            return Next.IDLE;
        });
        return failed ? next.orSooner(AFTER_FAILURE) : next;
    }
}
