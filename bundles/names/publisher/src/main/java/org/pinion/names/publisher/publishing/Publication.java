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
package org.pinion.names.publisher.publishing;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.publisher.checking.ContentCheck;
import org.pinion.names.publisher.pins.ReplicationCheck;
import org.pinion.names.publisher.pins.VersionPins;
import org.pinion.names.publisher.store.NameOptions;
import org.pinion.names.publisher.store.NameVersion;
import org.pinion.names.publisher.store.PublishAttempt;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;

/**
 * One publish or rollback: pins the content, reports its copies, and switches the name when there are enough. It advances only
 * while its client reads, so the name stays as it was if the client or this peer dies. For one thread, except {@link #cancel}.
 */
public final class Publication implements Cursor<Publication.Progress> {
    private static final Duration FIRST_POLL = Duration.ofMillis(20);
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);
    private static final String INTERRUPTED = PublishAttempt.INTERRUPTED;

    private final NamePublisher publisher;
    private final VersionPins pins;
    private final ReplicationCheck replication;
    private final QuotaCheck quota;
    private final ContentCheck content;
    private final Executors executors;
    private final Request request;
    private final CompletableFuture<Boolean> cancelled = new CompletableFuture<>();
    private final long startedNanos;
    private long checkedNanos;
    private boolean reported;
    private boolean ready;
    private boolean ended;
    private boolean inspected;

    /**
     * What is published.
     *
     * @param origin the origin of the version that a rollback restores; empty otherwise
     * @param holders peers that have the content already
     * @param inspects whether faults of the site prevent the switch
     */
    public record Request(
            String name,
            PublishAttempt attempt,
            OptionalLong origin,
            List<PeerId> holders,
            NameOptions options,
            boolean inspects) {}

    /**
     * One report.
     *
     * @param switched the new version in the last report; empty before it
     * @param warning about the content; empty if there is none
     */
    public record Progress(ReplicationCheck.Copies copies, Optional<NameVersion> switched, String warning) {}

    /** Claims the content; the caller must close the cursor. */
    public Publication(
            NamePublisher publisher,
            VersionPins pins,
            ReplicationCheck replication,
            VersionQuota quota,
            ContentCheck content,
            Executors executors,
            Request request) {
        this.publisher = publisher;
        this.pins = pins;
        this.replication = replication;
        this.executors = executors;
        this.request = request;
        this.content = content;
        content.requireNotBlocked(request.name, request.attempt.cid());
        this.quota = new QuotaCheck(quota, publisher, executors, request.name, request.attempt);
        publisher.begin(request.name, request.attempt);
        startedNanos = executors.nanoTime();
    }

    /** Ends the wait from any thread. */
    public void cancel() {
        cancelled.complete(true);
    }

    @Override
    public @Nullable Progress next() {
        if (ended) {
            return null;
        }
        ReplicationCheck.Copies copies;
        try {
            copies = awaitCopies();
        } catch (ClusterException e) {
            abandon(e.getMessage());
            throw new ClusterException(e.code(), request.name + " was not changed: " + e.getMessage(), e);
        }
        if (!ready) {
            return new Progress(copies, Optional.empty(), "");
        }
        // A write that times out may still take effect, so the lease has to keep the pin until it expires.
        ended = true;
        NameVersion version = publisher.switchTo(request.name, quota.attempt(), request.origin, request.options);
        pins.switched(request.name, version);
        return new Progress(copies, Optional.of(version), pins.metadataWarning(version));
    }

    /** Returns when the name can switch or a report is due. Reports are also how a dead client is noticed. */
    private ReplicationCheck.Copies awaitCopies() {
        PublishAttempt attempt = request.attempt;
        long reportNanos = reported ? checkedNanos + REPORT_INTERVAL.toNanos() : startedNanos;
        Duration timeout = Duration.between(attempt.started(), attempt.deadline());
        while (true) {
            if (reported) {
                pause(Math.min(REPORT_INTERVAL.toNanos(), FIRST_POLL.toNanos() + (checkedNanos - startedNanos) / 10));
            }
            ReplicationCheck.Copies copies =
                    replication.of(pins.ensure(publisher.history(request.name), attempt, request.holders));
            if (copies.areEnough() && request.inspects && !inspected) {
                content.inspect(
                        attempt.cid(),
                        request.options,
                        timeout.minusNanos(executors.nanoTime() - startedNanos),
                        cancelled::isDone);
                inspected = true;
            } else if (request.inspects && !reported) {
                // The first line of progress commits the response's status.
                inspected = content.inspectEarly(attempt.cid(), request.options, cancelled::isDone);
            }
            content.requireNotBlocked(request.name, attempt.cid());
            ready = quota.allowsSwitch(copies.areEnough());
            checkedNanos = executors.nanoTime();
            reported = true;
            if (cancelled.isDone()) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, INTERRUPTED);
            }
            if (!ready && checkedNanos - startedNanos >= timeout.toNanos()) {
                throw new ClusterException(
                        ErrorCode.TIMEOUT,
                        "after " + GoDuration.format(timeout) + ", " + attempt.cid() + " has " + copies
                                + (copies.areEnough()
                                        ? ", but " + quota.obstacle() + "; try again"
                                        : "; make sure that the content is available, or raise --wait-timeout"));
            }
            if (ready || checkedNanos - reportNanos >= 0) {
                return copies;
            }
        }
    }

    /** Waits until that long after the last check. */
    private void pause(long nanos) {
        if (!Waits.pause(Duration.ofNanos(checkedNanos + nanos - executors.nanoTime()), cancelled)) {
            throw new ClusterException(ErrorCode.UNAVAILABLE, INTERRUPTED);
        }
    }

    private void abandon(String reason) {
        if (!ended) {
            ended = true;
            publisher.abandon(request.name, request.attempt, reason);
        }
    }

    @Override
    public void close() {
        abandon(INTERRUPTED);
    }
}
