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
package org.pinion.names.publisher.following;

import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.common.Waits;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.owners.VersionPins;
import org.pinion.names.common.store.Inheritance;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameHead;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.SourceSequences;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.names.publisher.settings.NameSettings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.names.ResolveOptions;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Starts and stops follows and, on one peer, polls them and switches their versions. Thread-safe. */
public final class FollowJob implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.publisher");
    private static final Duration RESOLVE_TIMEOUT = Duration.ofMinutes(2);
    private static final Duration MAX_POLL_INTERVAL = Duration.ofHours(1);
    private static final Duration MAX_RETRY_INTERVAL = Duration.ofMinutes(10);
    private static final Duration SLOW_REPLICATION = Duration.ofHours(1);
    private static final Duration COPY_CHECK_INTERVAL = Duration.ofSeconds(1);
    private static final int THREADS = 8;
    private static final int MAX_QUEUED = 1024;
    private static final int MAX_FAILURE_CHARS = 1000;

    /** A single failed lookup is common in the DHT, and no problem yet. */
    private static final int REPORTED_FAILURES = 2;

    private final PeerId self;
    private final NameStore store;
    private final VersionPins pins;
    private final Part<PinStorage> stored;
    private final Executors executors;
    private final EventLog events;
    private final Part<NameResolver> resolver;
    private final Part<IpfsSwarm> node;
    private final Workers workers;
    private final Job job;

    /** Only the job's lane adds to it. */
    private final Map<String, Poll> polls = new ConcurrentHashMap<>();

    /** The state of one follow. While it is {@code busy}, the fields that are not volatile belong to its worker. */
    private static final class Poll {
        final AttemptWatches watches;
        volatile boolean busy;
        volatile @Nullable Throwable error;
        long checkedNanos;
        long dueNanos;
        int failures;
        String failure = "";

        Poll(long dueNanos, AttemptWatches watches) {
            this.watches = watches;
            this.dueNanos = dueNanos;
            checkedNanos = dueNanos - COPY_CHECK_INTERVAL.toNanos();
        }
    }

    private record Resolved(Cid cid, SourceSequences source, Duration ttl) {}

    /** Polls nothing until it is woken. */
    public FollowJob(
            PeerId self,
            NameStore store,
            Supplier<NameSettings> settings,
            Parts parts,
            Executors executors,
            EventLog events) {
        this.self = self;
        this.store = store;
        pins = new VersionPins(store.namespace(), parts);
        this.executors = executors;
        this.events = events;
        stored = parts.of(PinStorage.class);
        resolver = parts.of(NameResolver.class);
        node = parts.of(IpfsSwarm.class);
        workers = executors.workers("names.following", THREADS, MAX_QUEUED);
        job = Job.define("names.following", JobScope.ONE_PEER, parts, executors)
                .onAssignment(this::assignmentChanged)
                .build(run -> advance(run, settings.get().minPollInterval()));
    }

    /** Looks at the follows soon. Never blocks. */
    public void wake() {
        job.wake();
    }

    /** Each follow that is not up to date, with the reason, if this peer polls them. Never blocks. */
    public List<String> failures() {
        return store.all().stream()
                .filter(history -> job.isAssigned()
                        && history.isFollowed()
                        && !history.failure().isEmpty())
                .map(history -> history.name() + ": " + history.failure())
                .toList();
    }

    private void assignmentChanged() {
        if (!job.isAssigned()) {
            retainPolls(Set.of());
        }
    }

    private void retainPolls(Set<String> names) {
        polls.forEach((name, poll) -> {
            if (!names.contains(name) && polls.remove(name, poll)) {
                poll.watches.close();
            }
        });
    }

    /**
     * Follows a name, or changes the policy of a follow. Blocks.
     *
     * @return what the name points to now
     * @throws ClusterException if it does not resolve, which is usually a typing error
     */
    public Cid follow(String name, VersionPolicy policy) {
        Cid cid = resolve(name, ResolveOptions.DEFAULT).cid;
        VersionHistory history = store.get(name);
        long since = history.isFollowed() ? history.head().orElseThrow().since() : history.lastSequence();
        // The head that had the known settings is replaced, so this one has to state them.
        VersionPolicy stated = history.isFollowed()
                ? policy.withInheritance(
                        new Inheritance(Set.of(), policy.inheritance().isPending()))
                : policy;
        NameChanges changes = store.add(name);
        // The version remembers a lower limit, so that raising it again does not bring back what was released.
        history.live()
                .filter(live -> stated.limit() < live.policy().limit())
                .ifPresent(live -> changes.put(live.withPolicy(stated)));
        changes.put(new NameHead(since, false, now(), stated)).commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
        return cid;
    }

    /** Ends a follow, which releases its versions. Blocks. */
    public void unfollow(String name) {
        VersionHistory history = store.get(name);
        if (!history.isFollowed()) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND, name + " is not followed; \"follows ls\" lists the names that are");
        }
        store.change(name)
                .put(new NameHead(
                        history.lastSequence(), true, now(), history.policy().orElseThrow()))
                .commit(RecordCommit.Durability.MAJORITY_IF_REACHABLE);
    }

    /** Hands the follows that are due to workers, because one lookup can take minutes. */
    private Next advance(JobRun run, Duration minInterval) {
        List<VersionHistory> followed =
                store.all().stream().filter(VersionHistory::isFollowed).toList();
        retainPolls(followed.stream().map(VersionHistory::name).collect(Collectors.toSet()));
        run.progress(followed.isEmpty() ? "" : ReportTexts.count(followed.size(), "subscription"));
        Next next = Next.IDLE;
        for (VersionHistory history : followed) {
            Poll poll = polls.computeIfAbsent(
                    history.name(), name -> new Poll(executors.nanoTime(), new AttemptWatches(stored)));
            Optional.ofNullable(poll.error).ifPresent(run::partlyFailed);
            if (poll.busy) {
                continue;
            }
            long waitNanos = poll.dueNanos - executors.nanoTime();
            if (poll.error != null || !history.running(now()).isEmpty()) {
                waitNanos = poll.checkedNanos + COPY_CHECK_INTERVAL.toNanos() - executors.nanoTime();
            }
            if (waitNanos > 0) {
                next = next.orSooner(Next.after(Duration.ofNanos(waitNanos)));
            } else {
                start(history.name(), poll, minInterval);
            }
        }
        return next;
    }

    private void start(String name, Poll poll, Duration minInterval) {
        poll.busy = true;
        CompletionStage<Boolean> task = workers.call("too many follows are waiting", () -> {
            step(name, poll, minInterval);
            return true;
        });
        task.whenComplete((done, failure) -> {
            poll.error = failure;
            poll.checkedNanos = executors.nanoTime();
            poll.busy = false;
            job.wake();
        });
    }

    private boolean isDue(Poll poll) {
        return executors.nanoTime() - poll.dueNanos >= 0;
    }

    private void step(String name, Poll poll, Duration minInterval) {
        if (isDue(poll)) {
            Duration wait;
            try {
                Resolved resolved = resolve(name, ResolveOptions.NO_CACHE);
                observe(store.get(name), resolved);
                poll.failures = 0;
                wait = Collections.min(List.of(resolved.ttl, MAX_POLL_INTERVAL));
            } catch (ClusterException e) {
                poll.failure = e.getMessage();
                wait = new Backoff(minInterval, MAX_RETRY_INTERVAL).after(++poll.failures);
            }
            poll.dueNanos = executors.nanoTime() + Math.max(wait.toNanos(), minInterval.toNanos());
        }
        String failure = switchIfReplicated(store.get(name), poll.watches);
        poll.watches.retain(
                store.get(name).running(now()).stream().map(PublishAttempt::cid).toList());
        if (failure.isEmpty() && poll.failures > 0) {
            failure = poll.failures >= REPORTED_FAILURES
                    ? poll.failure
                    : store.get(name).failure();
        }
        failure = failure.substring(0, Math.min(failure.length(), MAX_FAILURE_CHARS));
        if (store.get(name).isFollowed() && !failure.equals(store.get(name).failure())) {
            store.putFailure(name, failure);
        }
    }

    private Resolved resolve(String name, ResolveOptions options) {
        ResolvedName resolved = Waits.awaitOrCancel(
                resolver.get().resolve(IpfsPath.parse(name), options), RESOLVE_TIMEOUT, "resolving " + name);
        IpfsPath path = resolved.path();
        Cid cid = path.bareCid()
                .orElseGet(() ->
                        Waits.awaitOrCancel(node.get().resolve(path.toString()), RESOLVE_TIMEOUT, "resolving " + path));
        Map<String, Long> sequences = new HashMap<>();
        resolved.records().forEach(record -> sequences.put(IpnsNames.text(record.name()), record.sequence()));
        return new Resolved(cid, new SourceSequences(sequences), resolved.ttl());
    }

    /**
     * Starts to replicate what the name points to. Of the earlier attempts only the oldest goes on: it lets a name that changes
     * faster than it replicates switch at all, while content that never arrives cannot block a newer version.
     */
    private void observe(VersionHistory history, Resolved resolved) {
        List<PublishAttempt> running = history.running(now());
        boolean isOutdated = Stream.concat(
                        history.versions().stream().map(NameVersion::source),
                        running.stream().map(PublishAttempt::source))
                .anyMatch(resolved.source::isBehind);
        if (!history.isFollowed() || isOutdated) {
            return;
        }
        NameVersion live = history.live().orElse(null);
        if (live != null && live.cid().equals(resolved.cid)) {
            if (!live.source().equals(resolved.source)) {
                store.put(history.name(), live.withSource(resolved.source));
            }
            supersede(history, running);
        } else if (running.isEmpty() || !running.get(0).cid().equals(resolved.cid)) {
            store.put(
                    history.name(),
                    PublishAttempt.start(
                            executors.random(),
                            resolved.cid,
                            now(),
                            PublishAttempt.NO_DEADLINE,
                            "",
                            history.policy().orElseThrow(),
                            resolved.source));
            supersede(history, running.subList(0, Math.max(0, running.size() - 1)));
        }
    }

    private void supersede(VersionHistory history, List<PublishAttempt> attempts) {
        attempts.forEach(attempt -> store.put(
                history.name(), attempt.failed("the name changed before this version was replicated", now())));
    }

    /** Switches to the newest attempt that has its copies, and returns what keeps the newest one from having them. */
    private String switchIfReplicated(VersionHistory history, AttemptWatches watches) {
        List<PublishAttempt> running = history.running(now());
        String failure = "";
        for (int i = 0; i < running.size(); i++) {
            PublishAttempt attempt = running.get(i);
            String obstacle;
            try {
                StorageStatus copies = watches.copiesOf(
                        pins.ensure(history, attempt, List.of()).cid(),
                        history.policy().orElse(attempt.policy()).terms());
                if (copies.isStored()) {
                    supersede(history, running.subList(i + 1, running.size()));
                    switchTo(history.name(), attempt);
                    break;
                }
                boolean isLate = copies.missing().stream().anyMatch(StorageStatus.MissingCopy::failed)
                        || attempt.started().plus(SLOW_REPLICATION).isBefore(now());
                obstacle =
                        isLate ? attempt.cid() + " is not replicated; \"status " + attempt.cid() + "\" shows why" : "";
            } catch (ClusterException e) {
                obstacle = attempt.cid() + " cannot be pinned: " + e.getMessage();
            }
            failure = i == 0 ? obstacle : failure;
        }
        return failure;
    }

    private void switchTo(String name, PublishAttempt attempt) {
        boolean hasCaughtUp = store.catchUp();
        VersionHistory history = store.read(name);
        VersionPolicy policy = history.policy().orElseThrow();
        long sequence = history.nextSequence(now(), self);
        NameVersion version =
                attempt.succeeded(sequence, sequence, now()).withPolicy(hasCaughtUp ? policy : policy.pending(true));
        store.append(name, version, attempt);
        pins.switched(name, version);
        String message = "the subscription " + name + " is replicated as " + attempt.cid();
        LOG.info(message);
        events.publish(new Event("follow.switched", Map.of("name", name, "message", message)));
    }

    private Instant now() {
        return executors.clock().instant();
    }

    @Override
    public void close() {
        workers.close();
        retainPolls(Set.of());
    }
}
