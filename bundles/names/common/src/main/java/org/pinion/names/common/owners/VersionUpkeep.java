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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** The job that settles the inherited settings and the unknown sizes of a store's names, and gives up the attempts whose peers have stopped. Any thread. */
public final class VersionUpkeep {
    /** Also how soon a peer notices that it has become responsible for a name. */
    private static final Next RETRY = Next.after(Duration.ofSeconds(30));

    private static final Next SOON = Next.after(Duration.ofSeconds(5));

    private final NameStore store;
    private final Executors executors;
    private final Part<PinOwners> owners;
    private final PerNameJob job;

    /** When this peer first saw each unfinished attempt, by its name and ID. Only the job uses it. */
    private final Map<String, Map<String, Long>> seenNanos = new HashMap<>();

    /** Defines the job {@code PREFIX.upkeep}, until the parts are closed. */
    public VersionUpkeep(String prefix, NameStore store, Parts parts, Executors executors) {
        this.store = store;
        this.executors = executors;
        owners = parts.of(PinOwners.class);
        job = new PerNameJob(
                Job.define(prefix + ".upkeep", JobScope.ONE_PEER_PER_KEY, parts, executors)
                        .needs(owners),
                store,
                executors,
                this::step);
    }

    /** Has the job look at these names. Never blocks. */
    public void changed(List<String> names) {
        job.add(names);
    }

    /** The job, for its state. */
    public Job job() {
        return job.job();
    }

    private Next step(JobRun run, VersionHistory history) {
        String name = history.name();
        List<PublishAttempt> watched = watch(history);
        if (history.unfinished().isEmpty()
                && history.unsettled().isEmpty()
                && history.uncompared().isEmpty()) {
            return Next.IDLE;
        }
        if (!run.isMine(name.getBytes(StandardCharsets.UTF_8))) {
            return RETRY;
        }
        if (!watched.isEmpty()) {
            owners.get()
                    .agreedTime()
                    .ifPresent(now -> watched.stream()
                            .filter(attempt -> !attempt.isRunning(now))
                            .forEach(attempt -> store.put(name, attempt.failed(PublishAttempt.INTERRUPTED, now))));
        }
        if (settling(history).isEmpty() || !store.catchUp()) {
            return watched.isEmpty() ? RETRY : SOON;
        }
        settling(store.read(name)).commit(RecordCommit.Durability.LOCAL);
        return SOON;
    }

    /** The inherited settings come first, because they say how many versions stay. */
    private NameChanges settling(VersionHistory history) {
        if (history.unsettled().isEmpty()) {
            return store.compareAgain(history, executors.clock().instant());
        }
        NameChanges changes = store.change(history.name());
        history.unsettled().forEach(changes::put);
        return changes;
    }

    /** Returns the attempts that have had their whole time by this peer's clock, because that of their own peer may be behind. */
    private List<PublishAttempt> watch(VersionHistory history) {
        long now = executors.nanoTime();
        Map<String, Long> earlier = seenNanos.getOrDefault(history.name(), Map.of());
        Map<String, Long> seen = new HashMap<>();
        history.unfinished().forEach(attempt -> seen.put(attempt.id(), earlier.getOrDefault(attempt.id(), now)));
        if (seen.isEmpty()) {
            seenNanos.remove(history.name());
        } else {
            seenNanos.put(history.name(), seen);
        }
        return history.unfinished().stream()
                .filter(attempt -> attempt.started()
                        .plusNanos(now - seen.getOrDefault(attempt.id(), now))
                        .isAfter(attempt.deadline()))
                .toList();
    }
}
