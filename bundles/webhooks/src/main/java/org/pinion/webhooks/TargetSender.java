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
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.health.Problem;
import org.pinion.webhooks.QueuedMessage.Phase;

/**
 * Delivers the ready messages of one target while this peer is the sender. Each message has its own backoff, and while all
 * requests fail the target gets one at a time with growing pauses. For the lane.
 */
final class TargetSender {
    static final int CONCURRENT = 8;

    /** After failing for so long, a target is a problem. */
    static final Duration PATIENCE = Duration.ofMinutes(5);

    private static final Duration FIRST_RETRY = Duration.ofSeconds(5);
    private static final Duration LONGEST_RETRY = Duration.ofMinutes(15);
    private static final Duration FIRST_PAUSE = Duration.ofSeconds(1);
    private static final Duration LONGEST_PAUSE = Duration.ofMinutes(1);
    private static final int MAX_EXPIRED = 512;

    private final WebhookServices services;
    private final WebhookTarget target;
    private final MessageQueue queue;
    private final DeliveryHistory history;
    private final RepeatingTask task;
    private int failedRounds;
    private long pausedUntilMillis;
    private @Nullable Instant failingSince;
    private String lastError = "";

    TargetSender(
            WebhookServices services,
            WebhookTarget target,
            MessageQueue queue,
            DeliveryHistory history,
            BooleanSupplier sending) {
        this.services = services;
        this.target = target;
        this.queue = queue;
        this.history = history;
        task = new RepeatingTask(
                services,
                () -> sending.getAsBoolean()
                        ? Math.max(queue.nextDue(Phase.READY), pausedUntilMillis)
                        : RepeatingTask.NEVER,
                this::sendDue);
    }

    RepeatingTask task() {
        return task;
    }

    private CompletionStage<?> sendDue() {
        long now = services.nowMillis();
        dropExpired(now);
        Map<QueuedMessage, CompletableFuture<WebhookClient.Outcome>> attempts = new LinkedHashMap<>();
        for (QueuedMessage message : queue.due(Phase.READY, now, failedRounds > 0 ? 1 : CONCURRENT)) {
            attempts.put(message, services.client().send(target, message));
        }
        return CompletableFuture.allOf(attempts.values().toArray(CompletableFuture<?>[]::new))
                .thenRunAsync(() -> settle(attempts), services.backInLane());
    }

    private void dropExpired(long now) {
        Predicate<QueuedMessage> expired = message -> now - message.createdMillis() > QueuedMessage.LIFETIME.toMillis();
        // After a long outage of this peer, old messages still get their attempt.
        if (failedRounds > 0) {
            MessageQueue.Change change = queue.change();
            queue.due(Phase.READY, now, MAX_EXPIRED).stream()
                    .filter(expired)
                    .forEach(message -> change.drop(message.id(), now));
            change.commit();
        }
    }

    private void settle(Map<QueuedMessage, CompletableFuture<WebhookClient.Outcome>> attempts) {
        if (attempts.isEmpty() || task.isStopped()) {
            return;
        }
        long now = services.nowMillis();
        MessageQueue.Change change = queue.change();
        boolean anyAccepted = false;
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
            if (now - message.createdMillis() > QueuedMessage.LIFETIME.toMillis()) {
                change.drop(message.id(), now);
            } else {
                change.put(message.dueAt(
                        now + backoff(FIRST_RETRY, message.attempts(), LONGEST_RETRY), message.attempts() + 1));
            }
        }
        if (anyAccepted) {
            reset();
        } else {
            failingSince = failingSince == null ? Instant.ofEpochMilli(now) : failingSince;
            pausedUntilMillis = now + backoff(FIRST_PAUSE, failedRounds++, LONGEST_PAUSE);
        }
        change.commit();
    }

    /** Doubles with each failure, with up to a fifth of jitter. */
    private static long backoff(Duration first, int failures, Duration longest) {
        long millis = Math.min(first.toMillis() << Math.min(failures, 20), longest.toMillis());
        return millis - ThreadLocalRandom.current().nextLong(millis / 5);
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
