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
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.state.PinState;
import org.pinion.webhooks.QueuedMessage.Phase;

/**
 * Keeps a standby peer's queue in step with the sender's. The standby offers its due messages, the sender queues those that it
 * missed, and answers which ones are done. What the standby keeps is therefore what it has to send if the sender dies. For the
 * lane.
 */
final class Handover {
    static final String QUERY = "webhooks.offer";

    private static final int MAX_MESSAGES = 500;
    private static final int MAX_BYTES = 512 << 10;

    /** The sender is given time to deliver a new message by itself. */
    private static final Duration HEAD_START = Duration.ofSeconds(2);

    private static final Duration LONGEST_INTERVAL = Duration.ofMinutes(5);

    private final WebhookServices services;
    private final WebhookTarget target;
    private final MessageQueue queue;
    private final Supplier<Optional<PeerId>> otherSender;
    private final RepeatingTask task;

    Handover(
            WebhookServices services,
            WebhookTarget target,
            MessageQueue queue,
            Supplier<Optional<PeerId>> otherSender) {
        this.services = services;
        this.target = target;
        this.queue = queue;
        this.otherSender = otherSender;
        task = new RepeatingTask(services, this::nextDue, this::offerDue);
    }

    RepeatingTask task() {
        return task;
    }

    private long nextDue() {
        long due = Math.min(queue.nextDue(Phase.WATCHED), queue.nextDue(Phase.READY));
        return due == RepeatingTask.NEVER || otherSender.get().isEmpty()
                ? RepeatingTask.NEVER
                : due + HEAD_START.toMillis();
    }

    private CompletionStage<?> offerDue() {
        Optional<PeerId> sender = otherSender.get();
        List<QueuedMessage> offered = due();
        if (sender.isEmpty() || offered.isEmpty()) {
            return CompletableFuture.completedStage(null);
        }
        return services.require(PeerQueries.class)
                .call(sender.get(), QUERY, request(target, offered), WebhookServices.QUERY_TIMEOUT)
                .thenAcceptAsync(response -> settle(offered, response), services.backInLane());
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

    static Map<String, Object> request(WebhookTarget target, List<QueuedMessage> messages) {
        return Map.of(
                "target",
                target.id(),
                "messages",
                messages.stream()
                        .map(message -> Map.of("row", message.encode()))
                        .toList());
    }

    private void settle(List<QueuedMessage> offered, Map<String, Object> response) {
        if (task.isStopped()) {
            return;
        }
        long now = services.nowMillis();
        Set<?> done = response.get("done") instanceof List<?> ids ? Set.copyOf(ids) : Set.of();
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

    /** Queues the messages of a {@link #request} that are new to this peer, and responds with the IDs of those that are done. */
    Map<String, Object> accept(Map<String, Object> request) {
        long now = services.nowMillis();
        List<String> done = new ArrayList<>();
        MessageQueue.Change change = queue.change();
        for (Map<?, ?> document : Documents.documents(request, "messages")) {
            QueuedMessage offered =
                    QueuedMessage.decode(Documents.bytes(document, "row")).dueAt(now, 0);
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
        return Map.of("done", done);
    }
}
