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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.state.internal.PinState;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;
import org.pinion.toolkit.internal.StorageRule;
import org.pinion.toolkit.internal.StorageRule.Allocation;
import org.pinion.toolkit.internal.StorageSurvey;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.webhooks.QueuedMessage.Phase;

/** Asks the holders of one target's watched pins for their copies, while this peer is the sender. For the lane. */
final class PinCheckJob {
    private static final int BATCH = 64;
    private static final Duration SHORTEST_INTERVAL = Duration.ofSeconds(1);
    private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(5);
    private static final Duration LONGEST_INTERVAL_AFTER_FAILURE = Duration.ofHours(1);
    private static final Duration LONGEST_WATCH = Duration.ofDays(30);
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(10);

    private final WebhookServices services;
    private final WebhookTarget target;
    private final MessageQueue queue;
    private final Runnable onQueued;
    private final Job job;

    /**
     * What the holders of a pin report.
     *
     * @param holders those with a complete copy, if they are enough; otherwise empty
     * @param errors those of the holders that have given up or keep failing, if too few others remain; otherwise empty
     */
    private record Finding(Pin pin, List<PeerId> holders, List<Map<String, Object>> errors) {}

    /** @param onQueued runs after each batch */
    PinCheckJob(
            WebhookServices services,
            WebhookTarget target,
            MessageQueue queue,
            BooleanSupplier sending,
            Runnable onQueued) {
        this.services = services;
        this.target = target;
        this.queue = queue;
        this.onQueued = onQueued;
        job = services.job("checks." + target.id(), JobScope.EVERY_PEER)
                .buildAsync(
                        run -> sending.getAsBoolean() ? checkDue(run) : CompletableFuture.completedStage(Next.IDLE));
    }

    Job job() {
        return job;
    }

    private CompletionStage<Next> checkDue(JobRun run) {
        long now = services.nowMillis();
        run.progress(target.name() + ": " + queue.count(Phase.WATCHED) + " watched");
        if (queue.nextDue(Phase.WATCHED) > now) {
            return CompletableFuture.completedStage(services.at(queue.nextDue(Phase.WATCHED)));
        }
        PinState pins = services.require(PinState.class);
        MembershipSnapshot members = services.require(Members.class).snapshot();
        Map<String, CompletableFuture<Finding>> checks = new LinkedHashMap<>();
        MessageQueue.Change obsolete = queue.change();
        for (QueuedMessage watch : queue.due(Phase.WATCHED, now, BATCH)) {
            Optional<Pin> pin = PinEvents.watched(watch, pins);
            if (pin.isEmpty()) {
                // Not marked as done: this peer's pin set may be behind, and then the watch comes again.
                obsolete.remove(watch.id());
            } else if (now - watch.createdMillis() > LONGEST_WATCH.toMillis()) {
                obsolete.put(QueuedMessage.done(watch.id(), now));
            } else {
                checks.put(
                        watch.id(),
                        check(pin.get(), members, watch.attempts() == 0 && target.wants(EventType.PIN_FAILED)));
            }
        }
        obsolete.commit();
        return CompletableFuture.allOf(checks.values().toArray(CompletableFuture<?>[]::new))
                .thenApplyAsync(all -> run.isStopping() ? Next.IDLE : settle(checks), run.executor());
    }

    private CompletableFuture<Finding> check(Pin pin, MembershipSnapshot members, boolean lookForFailure) {
        int minimum = pin.isEverywhere()
                ? StorageRule.EVERY_ONLINE_MEMBER
                : StorageRule.minimum(pin.options().replicationMin());
        Finding nothing = new Finding(pin, List.of(), List.of());
        ReplicaMover mover = services.require(ReplicaMover.class);
        return StorageSurvey.take(Allocation.of(pin), minimum, members, peers -> mover.survey(pin, peers))
                .thenCompose(survey -> {
                    StorageStatus status = survey.status();
                    if (status.isStored()) {
                        return CompletableFuture.completedFuture(new Finding(pin, survey.holders(), List.of()));
                    }
                    if (!lookForFailure || !status.hasFailed()) {
                        return CompletableFuture.completedFuture(nothing);
                    }
                    int spare = Math.max(0, status.complete() + status.missing().size() - status.required());
                    return errors(pin)
                            .thenApply(errors -> errors.size() > spare ? new Finding(pin, List.of(), errors) : nothing);
                })
                .toCompletableFuture()
                .exceptionally(unknown -> nothing);
    }

    /** A survey has no texts, and does not tell a first failure from a final one. */
    private CompletableFuture<List<Map<String, Object>>> errors(Pin pin) {
        CompletableFuture<List<Map<String, Object>>> errors = services.parts()
                .of(PinStatuses.class)
                .call(statuses -> statuses.status(pin.cid()))
                .thenApply(status -> status.peers().entrySet().stream()
                        .filter(peer -> hasFailed(peer.getValue()))
                        .map(peer -> Map.<String, Object>of(
                                "peer", peer.getKey(),
                                "peername", peer.getValue().peername(),
                                "error", peer.getValue().error(),
                                "attempts", peer.getValue().attemptCount()))
                        .toList())
                .toCompletableFuture();
        return ThreadClock.current().orTimeout(errors, STATUS_TIMEOUT);
    }

    private static boolean hasFailed(PeerPinStatus status) {
        CopyState state = CopyState.of(status.status(), status.error(), status.attemptCount());
        return state.isFailed() && (state != CopyState.FAILED || PinErrors.isPermanent(status.error()));
    }

    private Next settle(Map<String, CompletableFuture<Finding>> checks) {
        long now = services.nowMillis();
        MessageQueue.Change change = queue.change();
        checks.forEach((id, finding) -> change.find(id)
                .filter(message -> message.phase() == Phase.WATCHED)
                .ifPresent(watch -> settle(change, watch, finding.join(), now)));
        change.commit();
        onQueued.run();
        return Next.NOW;
    }

    private void settle(MessageQueue.Change change, QueuedMessage watch, Finding finding, long now) {
        if (!finding.holders.isEmpty()) {
            change.put(
                    target.wants(EventType.PIN_REPLICATED)
                            ? message(watch.id(), EventType.PIN_REPLICATED, finding.pin, "holders", finding.holders)
                            : QueuedMessage.done(watch.id(), now));
            return;
        }
        if (!finding.errors.isEmpty()) {
            String id = target.messageId(EventType.PIN_FAILED, watch.body());
            change.add(message(id, EventType.PIN_FAILED, finding.pin, "errors", finding.errors));
        }
        boolean failed = watch.attempts() > 0 || !finding.errors.isEmpty();
        change.put(watch.dueAt(now, failed ? 1 : 0)
                .postponed(now, SHORTEST_INTERVAL, failed ? LONGEST_INTERVAL_AFTER_FAILURE : LONGEST_INTERVAL));
    }

    private QueuedMessage message(String id, EventType type, Pin pin, String field, List<?> peers) {
        Map<String, Object> data = EventJson.pin(pin);
        data.put(field, peers);
        return QueuedMessage.ready(id, type.text(), pin.cid().toString(), data, services.nowMillis());
    }
}
