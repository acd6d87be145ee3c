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
package org.pinion.names.common.owners;

import java.time.Duration;
import java.util.List;
import java.util.function.BiFunction;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.exec.Executors;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobBuilder;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.KeyQueue;

/** A job that looks at each name when it has changed, and again when its rule says so. Any thread. */
public final class PerNameJob {
    private final KeyQueue<String> queue;
    private final Job job;

    /** Builds the job, which is idle until names are added. */
    public PerNameJob(
            JobBuilder builder, NameStore store, Executors executors, BiFunction<JobRun, VersionHistory, Next> rule) {
        queue = new KeyQueue<>(executors, NameStore.MAX_ROWS);
        job = builder.build(run -> queue.process(run, name -> rule.apply(run, store.get(name))));
    }

    /** Has it look at these names. Never blocks. */
    public void add(List<String> names) {
        names.forEach(name -> queue.add(name, Duration.ZERO));
        job.wake();
    }

    /** The job, for its state. */
    public Job job() {
        return job;
    }
}
