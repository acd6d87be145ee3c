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
package org.pinion.webhooks;

import java.time.Duration;
import java.time.Instant;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.health.Problem;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.webhooks.QueuedMessage.Phase;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Delivers the ready messages of one target while this peer is the sender. Each message has its own backoff, and while all
 * requests fail the target gets one at a time with growing pauses. A receiver can ask for a pause with {@code Retry-After}, and
 * disables the target with the status 410. For the lane.
 */
final class DeliveryJob {
    static final int CONCURRENT = 8;

    /** After failing for so long, a target is a problem. */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");
    private static final Backoff RETRY = new Backoff(Duration.ofSeconds(5), Duration.ofMinutes(15));
    private static final Backoff PAUSE = new Backoff(Duration.ofSeconds(1), Duration.ofMinutes(1));
    private static final int GONE = 410;
    private static final int MAX_EXPIRED = 512;

    private final WebhookServices services;
    private final WebhookTarget target;
    private final MessageQueue queue;
    private final DeliveryHistory history;
    private final BooleanSupplier sending;
    private final Job job;
    private Optional<DisabledTarget> disabled = Optional.empty();
    private int failedRounds;
    private long pausedUntilMillis;
    private @Nullable Instant failingSince;
    private String lastError = "";

    DeliveryJob(
            WebhookServices services,
            WebhookTarget target,
            MessageQueue queue,
            DeliveryHistory history,
            BooleanSupplier sending) {
        this.services = services;
        this.target = target;
        this.queue = queue;
        this.history = history;
        this.sending = sending;
        job = services.job("delivery." + target.id(), JobScope.EVERY_PEER).buildAsync(this::sendDue);
    }

    Job job() {
        return job;
    }

    private CompletionStage<Next> sendDue(JobRun run) {
        long now = services.nowMillis();
        run.progress(target.name() + ": " + queue.count(Phase.READY) + " queued");
        long due = sending.getAsBoolean() ? Math.max(queue.nextDue(Phase.READY), pausedUntilMillis) : Long.MAX_VALUE;
        if (due > now) {
            return CompletableFuture.completedStage(services.at(due));
        }
        dropExpired(now);
        if (disabled.isPresent()) {
            pausedUntilMillis = now + PAUSE.max().toMillis();
            return CompletableFuture.completedStage(Next.NOW);
        }
        Map<QueuedMessage, CompletableFuture<WebhookClient.Outcome>> attempts = new LinkedHashMap<>();
        for (QueuedMessage message : queue.due(Phase.READY, now, failedRounds > 0 ? 1 : CONCURRENT)) {
            attempts.put(message, services.client().send(target, message));
        }
        return CompletableFuture.allOf(attempts.values().toArray(CompletableFuture<?>[]::new))
                .thenComposeAsync(
                        all -> attempts.isEmpty() || run.isStopping()
                                ? CompletableFuture.completedStage(Next.NOW)
                                : settle(attempts),
                        run.executor());
    }

    private void dropExpired(long now) {
        Predicate<QueuedMessage> expired = message -> now - message.createdMillis() > QueuedMessage.LIFETIME.toMillis();
        // After a long outage of this peer, old messages still get their attempt.
        if (failedRounds > 0 || disabled.isPresent()) {
            MessageQueue.Change change = queue.change();
            queue.due(Phase.READY, now, MAX_EXPIRED).stream()
                    .filter(expired)
                    .forEach(message -> change.drop(message.id(), now));
            change.commit();
        }
    }

    private CompletionStage<Next> settle(Map<QueuedMessage, CompletableFuture<WebhookClient.Outcome>> attempts) {
        long now = services.nowMillis();
        MessageQueue.Change change = queue.change();
        boolean anyAccepted = false;
        boolean gone = false;
        long askedMillis = 0;
        for (Map.Entry<QueuedMessage, CompletableFuture<WebhookClient.Outcome>> attempt : attempts.entrySet()) {
            QueuedMessage message = attempt.getKey();
            WebhookClient.Outcome outcome = attempt.getValue().join();
            history.add(now, target, message, outcome);
            if (outcome.accepted()) {
                anyAccepted = true;
                change.put(QueuedMessage.done(message.id(), now));
                continue;
            }
            lastError = outcome.error();
            gone |= outcome.status() == GONE;
            askedMillis = Math.max(askedMillis, outcome.retryAfter().toMillis());
            if (now - message.createdMillis() > QueuedMessage.LIFETIME.toMillis()) {
                change.drop(message.id(), now);
            } else {
                change.put(message.dueAt(
                        now + Math.max(askedMillis, delay(RETRY, message.attempts() + 1)), message.attempts() + 1));
            }
        }
        if (anyAccepted) {
            reset();
        } else {
            failingSince = failingSince == null ? Instant.ofEpochMilli(now) : failingSince;
            pausedUntilMillis = now + delay(PAUSE, ++failedRounds);
        }
        // The pause after a 410 lasts until the row is read back. If its write fails, the next 410 repeats it.
        long pauseMillis = Math.max(askedMillis, gone ? PAUSE.max().toMillis() : 0);
        if (pauseMillis > 0) {
            pausedUntilMillis = Math.max(pausedUntilMillis, now + pauseMillis);
        }
        change.commit();
        return gone ? disable(now) : CompletableFuture.completedStage(Next.NOW);
    }

    private CompletionStage<Next> disable(long now) {
        CompletionStage<Void> write =
                services.disabled().putAsync(target.id(), new DisabledTarget(Instant.ofEpochMilli(now)));
        return ThreadClock.current()
                .orTimeout(write.thenApply(stored -> Next.NOW).toCompletableFuture(), PAUSE.max());
    }

    private long delay(Backoff backoff, int failures) {
        return backoff.after(failures, services.executors().random()).toMillis();
    }

    /** Applies the target's row in {@link DisabledTarget#TABLE}. */
    void setDisabled(Optional<DisabledTarget> row) {
        if (row.isPresent() && disabled.isEmpty()) {
            LOG.warn("{}", DisabledTarget.explain(target));
        }
        if (row.isEmpty() && disabled.isPresent()) {
            reset();
            job.retryNow();
        }
        disabled = row;
    }

    /** Forgets the failures, because the receiver works again or another peer sends now. */
    void reset() {
        failedRounds = 0;
        pausedUntilMillis = 0;
        failingSince = null;
    }

    /** The last error while messages wait and none is accepted; otherwise empty. */
    String error() {
        return failingSince == null || queue.count(Phase.READY) == 0 ? "" : lastError;
    }

    Optional<Problem> problem() {
        if (!sending.getAsBoolean()) {
            return Optional.empty();
        }
        if (disabled.isPresent()) {
            return Optional.of(new Problem(
                    "webhook-disabled",
                    DisabledTarget.explain(target),
                    disabled.get().since()));
        }
        Instant since = failingSince;
        if (since == null || error().isEmpty() || services.nowMillis() - since.toEpochMilli() < PATIENCE.toMillis()) {
            return Optional.empty();
        }
        return Optional.of(new Problem(
                "webhook-failing",
                "the " + target + " accepts no events, and " + queue.count(Phase.READY) + " are waiting: " + lastError
                        + "; repair the receiver and run \"webhooks test " + target.name() + "\"",
                since));
    }
}
