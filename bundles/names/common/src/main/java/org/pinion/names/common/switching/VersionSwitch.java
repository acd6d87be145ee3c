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
package org.pinion.names.common.switching;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.names.common.owners.VersionPins;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageWatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One attempt to give a name a new version: it claims the content, reports its copies, and switches the name once the content is stored.
 * It advances only while it is read, and one write switches the name, so the name stays as it was if the client or this peer dies. For
 * one thread, except {@link #cancel}.
 */
public final class VersionSwitch implements Cursor<VersionSwitch.Progress> {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.names.common");
    private static final Duration REPORT_INTERVAL = Duration.ofSeconds(1);

    /** How soon the rules and the quota are asked again about stored content. */
    private static final Duration RETRY_INTERVAL = Duration.ofMillis(100);

    private static final Duration STATUS_TIMEOUT = Duration.ofMinutes(1);

    private static final Duration MAX_SIZE_WAIT = Duration.ofSeconds(5);
    private static final Duration SIZE_POLL = Duration.ofMillis(20);
    private static final int MAX_FAILURE_CHARS = 1000;

    private final Services services;
    private final Executors executors;
    private final Request request;
    private final SwitchRules rules;
    private final QuotaCheck quota;
    private final long startedNanos;
    private volatile boolean isCancelled;
    private @Nullable StorageWatch watch;
    private boolean isReady;
    private boolean hasEnded;

    /** What all switches of one namespace share. */
    public record Services(
            NameStore store, VersionPins pins, VersionQuota quota, Part<PinStorage> stored, Executors executors) {
        /** Looks the other services up when they are needed. */
        public static Services of(NameStore store, Parts parts, Executors executors) {
            return new Services(
                    store,
                    new VersionPins(store.namespace(), parts),
                    new VersionQuota(store, parts),
                    parts.of(PinStorage.class),
                    executors);
        }
    }

    /**
     * What is switched.
     *
     * @param name the name as the store has it
     * @param label the name as messages show it
     * @param holders peers that have the content already
     */
    public record Request(String name, String label, PublishAttempt attempt, List<PeerId> holders) {}

    /**
     * One report. There is one every second.
     *
     * @param switched the new version in the last report; empty before it
     * @param warning about the content; empty if there is none
     */
    public record Progress(StorageStatus copies, Optional<NameVersion> switched, String warning) {}

    /** Records the attempt, unless its user's quota is used up or its history is full. The caller must close the cursor. */
    public VersionSwitch(Services services, Request request, SwitchRules rules) {
        this.services = services;
        this.request = request;
        this.rules = rules;
        executors = services.executors;
        if (!rules.isRollback()) {
            services.store.checkRoomInHistory(request.name, request.label);
        }
        quota = new QuotaCheck(services, request, rules);
        services.store.put(request.name, request.attempt);
        startedNanos = executors.nanoTime();
    }

    /** Ends the wait within a second. Any thread. */
    public void cancel() {
        isCancelled = true;
    }

    @Override
    public @Nullable Progress next() {
        if (hasEnded) {
            return null;
        }
        StorageStatus copies;
        try {
            copies = awaitCopies();
        } catch (ClusterException e) {
            throw abandon(e);
        }
        return isReady ? commit(copies) : new Progress(copies, Optional.empty(), "");
    }

    private Progress commit(StorageStatus copies) {
        // A write that times out may still take effect, so the attempt has to keep the pin until it expires.
        hasEnded = true;
        Optional<NameVersion> previous = services.store.get(request.name).live();
        previous.ifPresent(this::awaitSizes);
        // It is read now, because the size of a released pin is forgotten.
        long previousBytes = previous.map(
                        earlier -> bytes(earlier.cid(), earlier.notes().bytes()))
                .orElse(-1L);
        NameStore.Appended appended;
        try {
            appended = rules.commit(
                    quota.attempt(),
                    SwitchWarnings.expectedCopies(copies, request.attempt.policy()),
                    bytes(request.attempt.cid(), rules.uploadedBytes()));
        } catch (HttpStatusException refusal) {
            throw abandon(refusal);
        }
        NameVersion version = appended.version();
        services.pins.switched(request.name, version);
        String warning = Stream.of(
                        services.pins.metadataWarning(version),
                        rules.warning(),
                        previous.map(earlier -> SwitchWarnings.shrunk(
                                        version, earlier, previousBytes, services.store.get(request.name)))
                                .orElse(""),
                        previous.map(earlier -> SwitchWarnings.fewerCopies(version, earlier))
                                .orElse(""),
                        SwitchWarnings.withoutMajority(appended))
                .filter(text -> !text.isEmpty())
                .collect(Collectors.joining(" "));
        return new Progress(copies, Optional.of(version), warning);
    }

    /** Holders report a size just after their copy. Without it, the last good version stays until the upkeep knows it. */
    private void awaitSizes(NameVersion previous) {
        long deadlineNanos = executors.nanoTime() + MAX_SIZE_WAIT.toNanos();
        while (bytes(request.attempt.cid(), rules.uploadedBytes()) < 0
                || bytes(previous.cid(), previous.notes().bytes()) < 0) {
            if (executors.nanoTime() - deadlineNanos >= 0 || !Waits.pause(SIZE_POLL, new CompletableFuture<>())) {
                return;
            }
        }
    }

    private long bytes(Cid cid, long known) {
        return services.store.sizes().bytes(cid, known);
    }

    /** Returns when the name can switch or a report is due. Reports are also how a dead client is noticed. */
    private StorageStatus awaitCopies() {
        PublishAttempt attempt = request.attempt;
        Duration timeout = Duration.between(attempt.started(), attempt.deadline());
        long reportNanos = executors.nanoTime() + (watch == null ? 0 : REPORT_INTERVAL.toNanos());
        Duration maxWait = RETRY_INTERVAL;
        while (true) {
            StorageStatus copies = nextStatus(maxWait);
            boolean isAllowed =
                    rules.allows(copies, timeout.minusNanos(executors.nanoTime() - startedNanos), () -> isCancelled);
            isReady = quota.allowsSwitch(copies.isStored() && isAllowed);
            long nowNanos = executors.nanoTime();
            if (isCancelled) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, PublishAttempt.INTERRUPTED);
            }
            if (!isReady && nowNanos - startedNanos >= timeout.toNanos()) {
                throw timedOut(timeout, copies, isAllowed ? quota.obstacle() : "another run has not finished");
            }
            if (isReady || nowNanos - reportNanos >= 0) {
                return copies;
            }
            maxWait = copies.isStored() ? RETRY_INTERVAL : Duration.ofNanos(reportNanos - nowNanos);
        }
    }

    private StorageStatus nextStatus(Duration maxWait) {
        Pin pin = services.pins.ensure(services.store.get(request.name), request.attempt, request.holders);
        Cid cid = pin.cid();
        if (watch == null) {
            watch = services.stored
                    .get()
                    .watch(cid, OwnTerms.of(request.attempt.policy().terms()));
        }
        StorageStatus copies = Waits.await(watch.next(maxWait), STATUS_TIMEOUT, "asking for the copies of " + cid);
        if (!copies.isLimitedToOneCopy() || copies.complete() == 0) {
            return copies;
        }
        if (!rules.isRollback() || !pin.isEverywhere()) {
            throw new ClusterException(ErrorCode.STORAGE, cid + " has " + copies);
        }
        // A rollback entrusts the cluster with nothing new, and may be needed most while members are down.
        return new StorageStatus(
                1,
                1,
                List.of(),
                copies.missing().stream().map(StorageStatus.MissingCopy::name).toList());
    }

    private ClusterException timedOut(Duration timeout, StorageStatus copies, String obstacle) {
        return new ClusterException(
                ErrorCode.TIMEOUT,
                "after " + GoDuration.format(timeout) + ", " + request.attempt.cid() + " has " + copies
                        + (copies.isStored()
                                ? ", but " + obstacle + "; try again"
                                : "; make sure that the content is available, or raise --wait-timeout"));
    }

    /** Gives the attempt up, so that its pin is released, and returns the error for its client. */
    public ClusterException abandon(ClusterException cause) {
        recordFailure(cause.getMessage());
        String message = request.label + " was not changed: " + cause.getMessage();
        return cause instanceof HttpStatusException
                ? new HttpStatusException(cause.httpStatus(), message)
                : new ClusterException(cause.code(), message, cause);
    }

    private void recordFailure(String reason) {
        hasEnded = true;
        PublishAttempt attempt = request.attempt;
        try {
            services.store.put(
                    request.name,
                    attempt.failed(
                            reason.substring(0, Math.min(reason.length(), MAX_FAILURE_CHARS)),
                            executors.clock().instant()));
        } catch (ClusterException e) {
            LOG.warn(
                    "the pin {} of a failed change of {} stays until {}: {}",
                    attempt.cid(),
                    request.label,
                    attempt.deadline(),
                    e.getMessage());
        }
    }

    @Override
    public void close() {
        if (watch != null) {
            watch.close();
        }
        if (!hasEnded) {
            recordFailure(PublishAttempt.INTERRUPTED);
        }
    }
}
