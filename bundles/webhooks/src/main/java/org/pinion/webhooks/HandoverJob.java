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
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.webhooks.QueuedMessage.Phase;
import org.pinion.webhooks.WebhookProtocol.Offer;
import org.pinion.webhooks.WebhookProtocol.Receipt;

/**
 * Keeps a standby peer's queue in step with the sender's. The standby offers its due messages, the sender queues those that it
 * missed, and answers which ones are done. What the standby keeps is therefore what it has to send if the sender dies. For the
 * lane.
 */
final class HandoverJob {

    private static final int MAX_MESSAGES = 500;
    private static final int MAX_BYTES = 512 << 10;

    /** The sender is given time to deliver a new message by itself. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(5);

    private final WebhookServices services;
    private final WebhookTarget target;
    private final MessageQueue queue;
    private final Supplier<Optional<PeerId>> otherSender;
    private final Job job;

    HandoverJob(
            WebhookServices services,
            WebhookTarget target,
            MessageQueue queue,
            Supplier<Optional<PeerId>> otherSender) {
        this.services = services;
        this.target = target;
        this.queue = queue;
        this.otherSender = otherSender;
        job = services.job("handover." + target.id(), JobScope.EVERY_PEER).buildAsync(this::offerDue);
    }

    Job job() {
        return job;
    }

    private long nextDue() {
        long due = Math.min(queue.nextDue(Phase.WATCHED), queue.nextDue(Phase.READY));
        return due == Long.MAX_VALUE || otherSender.get().isEmpty() ? Long.MAX_VALUE : due + HEAD_START.toMillis();
    }

    private CompletionStage<Next> offerDue(JobRun run) {
        List<QueuedMessage> offered = nextDue() > services.nowMillis() ? List.of() : due();
        if (offered.isEmpty()) {
            return CompletableFuture.completedStage(services.at(nextDue()));
        }
        return services.queries()
                .send(otherSender.get().orElseThrow(), WebhookProtocol.OFFER, Offer.of(target, offered))
                .thenApplyAsync(
                        outcome -> {
                            if (run.isStopping() || outcome.kind() == PeerOutcome.Kind.UNSUPPORTED) {
                                return Next.after(SenderJobs.INTERVAL);
                            }
                            settle(offered, outcome.orThrow());
                            return services.at(nextDue());
                        },
                        run.executor());
    }

    /** One request's worth of due messages, without the watches whose pins are gone. */
    private List<QueuedMessage> due() {
        long now = services.nowMillis();
        PinState pins = services.require(PinState.class);
        List<QueuedMessage> due = new ArrayList<>(queue.due(Phase.READY, now, MAX_MESSAGES / 2));
        due.addAll(queue.due(Phase.WATCHED, now, MAX_MESSAGES - due.size()));
        List<QueuedMessage> offered = new ArrayList<>();
        MessageQueue.Change obsolete = queue.change();
        long bytes = 0;
        for (QueuedMessage message : due) {
            if (message.phase() == Phase.WATCHED
                    && PinEvents.watched(message, pins).isEmpty()) {
                obsolete.remove(message.id());
            } else if (bytes < MAX_BYTES) {
                bytes += message.encode().length;
                offered.add(message);
            }
        }
        obsolete.commit();
        return offered;
    }

    private void settle(List<QueuedMessage> offered, Receipt receipt) {
        long now = services.nowMillis();
        Set<String> done = Set.copyOf(Objects.requireNonNullElse(receipt.done(), List.of()));
        MessageQueue.Change change = queue.change();
        for (QueuedMessage message : offered) {
            change.find(message.id())
                    .filter(stored -> stored.phase() != Phase.DONE)
                    .ifPresent(stored -> change.put(
                            done.contains(stored.id())
                                    ? QueuedMessage.done(stored.id(), now)
                                    : stored.postponed(now, HEAD_START, LONGEST_INTERVAL)));
        }
        change.commit();
    }

    /** Queues the messages of an offer that are new to this peer, and responds with the IDs of those that are done. */
    Receipt accept(Offer offer) {
        long now = services.nowMillis();
        List<String> done = new ArrayList<>();
        MessageQueue.Change change = queue.change();
        for (WebhookProtocol.Row message : offer.messages()) {
            QueuedMessage offered = QueuedMessage.decode(message.row()).dueAt(now, 0);
            QueuedMessage known = change.find(offered.id()).orElse(null);
            if (known == null) {
                change.add(offered);
            } else if (known.phase() == Phase.DONE) {
                done.add(offered.id());
            } else if (known.phase() == Phase.WATCHED && offered.phase() == Phase.READY) {
                change.put(offered);
            }
        }
        change.commit();
        return new Receipt(done);
    }
}
