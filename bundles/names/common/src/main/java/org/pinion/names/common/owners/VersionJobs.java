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
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** The jobs that have the pins of a store's names reviewed, and settle and prune their histories. They follow the changes. Any thread. */
public final class VersionJobs {
    /** How soon a name is looked at again while its upkeep waits for other members. */
    private static final Next RETRY = Next.after(Duration.ofSeconds(30));

    /** Records age by the wall clock, which timers do not follow. */
    private static final Next CLOCK_CHECK = Next.after(Duration.ofHours(1));

    private static final Next SETTLING = Next.after(Duration.ofSeconds(5));

    /** A pin may disagree with its versions this long, because another peer can be responsible for adjusting it. */
    private static final Duration MAX_UNSETTLED = JobRun.TAKEOVER.multipliedBy(2);

    private final NameStore store;
    private final Executors executors;
    private final VersionPins pins;
    private final PerNameJob review;
    private final PerNameJob pruning;

    /** By name. Only the review uses it. */
    private final Map<String, Unsettled> unsettled = new HashMap<>();

    private record Unsettled(List<Cid> pins, long sinceNanos) {}

    /** Defines the jobs {@code PREFIX.pins} and {@code PREFIX.pruning}, until the parts are closed. */
    public VersionJobs(String prefix, NameStore store, Parts parts, Executors executors) {
        this.store = store;
        this.executors = executors;
        pins = new VersionPins(store.namespace(), parts);
        Part<PinOwners> owners = parts.of(PinOwners.class);
        review = new PerNameJob(
                Job.define(prefix + ".pins", JobScope.EVERY_PEER, parts, executors)
                        .needs(owners),
                store,
                executors,
                (run, history) -> review(history));
        pruning = new PerNameJob(
                Job.define(prefix + ".pruning", JobScope.ONE_PEER, parts, executors)
                        .needs(owners),
                store,
                executors,
                (run, history) -> history.unsettled().isEmpty() ? prune(history) : settle(history.name()));
        // The cluster forgets its reviews when it restarts, and drops those that exceed its queue.
        owners.listen(
                () -> review.add(store.all().stream().map(VersionHistory::name).toList()));
        parts.provide(PinsetListener.class, new ChangedPins());
    }

    private final class ChangedPins implements PinsetListener {
        @Override
        public void pinned(Pin pin) {
            conflicted(pin.cid());
        }

        @Override
        public void unpinned(Pin pin) {
            conflicted(pin.cid());
        }

        @Override
        public void conflicted(Cid cid) {
            List<VersionHistory> histories = store.withCid(cid);
            if (!histories.isEmpty()) {
                review.add(histories.stream().map(VersionHistory::name).toList());
            }
        }
    }

    /** Has the jobs look at these names. Never blocks. */
    public void changed(List<String> names) {
        review.add(names);
        pruning.add(names);
    }

    /** The job that fails while a pin does not match its versions. */
    public Job reviewJob() {
        return review.job();
    }

    /** The job that deletes old records. */
    public Job pruningJob() {
        return pruning.job();
    }

    private Next review(VersionHistory history) {
        List<Cid> pending = pins.review(history);
        if (pending.isEmpty()) {
            unsettled.remove(history.name());
            return Next.IDLE;
        }
        Unsettled earlier = unsettled.get(history.name());
        if (earlier == null || !earlier.pins.equals(pending)) {
            unsettled.put(history.name(), new Unsettled(pending, executors.nanoTime()));
        } else if (executors.nanoTime() - earlier.sinceNanos > MAX_UNSETTLED.toNanos()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE, "the pin " + pending.get(0) + " does not match its versions yet");
        }
        return SETTLING;
    }

    /** It comes before the pruning, which deletes the versions from which others inherit. */
    private Next settle(String name) {
        if (!store.catchUp()) {
            return RETRY;
        }
        NameChanges changes = store.change(name);
        store.read(name).unsettled().forEach(changes::put);
        changes.commit(RecordCommit.Durability.LOCAL);
        return SETTLING;
    }

    /** The agreed time is never later than this peer's, so most names are decided without it. */
    private Next prune(VersionHistory history) {
        Instant now = executors.clock().instant();
        if (HistoryPruning.changes(store, history, now).isEmpty()) {
            return HistoryPruning.nextDue(history, now)
                    .map(due -> Next.at(due, executors.clock()).orSooner(CLOCK_CHECK))
                    .orElse(Next.IDLE);
        }
        NameChanges due = pins.agreedTime()
                .map(agreed -> HistoryPruning.changes(store, history, agreed))
                .orElse(null);
        if (due == null || due.isEmpty()) {
            return RETRY;
        }
        if (pins.review(history).isEmpty()) {
            due.commit(RecordCommit.Durability.LOCAL);
        }
        return SETTLING;
    }
}
