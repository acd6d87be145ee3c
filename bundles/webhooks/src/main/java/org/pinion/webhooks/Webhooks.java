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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.maintenance.common.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordListener;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the targets in the cluster records, and feeds their queues. Without targets it does nothing. For the lane, unless noted. */
final class Webhooks implements PinsetListener, RecordListener, ProblemSource {
    static final int MAX_TARGETS = 16;
    static final String STATUS_QUERY = "webhooks.status";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");
    private static final int BATCH = 1024;
    private static final Duration RELOAD_RETRY = Duration.ofSeconds(5);

    /** The records may be incomplete for a moment, as while a snapshot is installed. */
    private static final Duration QUEUE_DELETION_DELAY = Duration.ofMinutes(1);

    private final WebhookServices services;
    private final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    private final DeliveryHistory history = new DeliveryHistory();
    private final PinChanges changes = new PinChanges();
    private final RepeatingTask intake;
    private SenderElection election;
    private @Nullable SenderRounds rounds;
    private boolean closed;

    /** The targets that have the first batch of changes already, while the batch could not be stored for all. */
    private final Set<String> fed = new HashSet<>();

    private PinChanges.@Nullable Batch batch;

    private final AtomicBoolean reloadQueued = new AtomicBoolean();

    /** False once it is known that there are no targets. */
    private volatile boolean listening = true;

    private volatile List<Problem> problems = List.of();

    /** Any thread. */
    Webhooks(WebhookServices services) {
        this.services = services;
        election = new SenderElection(services.self(), services.executors().nanoTime());
        intake = new RepeatingTask(
                services, () -> changes.isEmpty() || isLoading() ? RepeatingTask.NEVER : 0, this::storeChanges);
    }

    private boolean isLoading() {
        return listening && subscriptions.isEmpty();
    }

    /** Any thread. */
    @Override
    public void pinned(Pin pin) {
        take(pin, false);
    }

    /** Any thread. */
    @Override
    public void unpinned(Pin pin) {
        take(pin, true);
    }

    private void take(Pin pin, boolean removed) {
        if (listening && changes.add(pin, removed)) {
            services.lane().executeAlways(intake::wake);
        }
    }

    /** Any thread. */
    @Override
    public void changed(String table, String key) {
        if (table.equals(WebhookTarget.TABLE)) {
            reloadSoon();
        }
    }

    /** Reads the targets again, and keeps the changes of the pin set until then. Any thread. */
    void reloadSoon() {
        listening = true;
        if (!reloadQueued.getAndSet(true)) {
            services.lane().executeAlways(() -> {
                reloadQueued.set(false);
                try {
                    reload();
                } catch (ClusterException e) {
                    LOG.debug("the webhooks are read again later: {}", e.getMessage());
                    services.lane().schedule(RELOAD_RETRY, this::reloadSoon);
                }
            });
        }
    }

    private void reload() {
        ClusterRecords records = services.parts().of(ClusterRecords.class).now();
        Datastore store = services.parts().of(Datastore.class).now();
        if (!closed && records != null && store != null) {
            subscribe(read(records));
            if (!orphans(store).isEmpty()) {
                services.lane().schedule(QUEUE_DELETION_DELAY, this::deleteOrphans);
            }
        }
        listening = !subscriptions.isEmpty();
        // A change that was announced during this reload may have added a target.
        if (reloadQueued.get()) {
            listening = true;
        }
        intake.wake();
    }

    /** The targets, by name. Any thread that may block. */
    static List<WebhookTarget> read(ClusterRecords records) {
        List<WebhookTarget> targets = new ArrayList<>();
        try (Cursor<ClusterRecord> all = records.scan(WebhookTarget.TABLE, "")) {
            // Concurrent additions on several peers can exceed the limit.
            for (ClusterRecord one = all.next(); one != null && targets.size() < 2 * MAX_TARGETS; one = all.next()) {
                try {
                    targets.add(WebhookTarget.decode(one));
                } catch (IllegalArgumentException malformed) {
                    LOG.warn("a record in the table {} is malformed and ignored", WebhookTarget.TABLE);
                }
            }
        }
        return targets;
    }

    private void subscribe(List<WebhookTarget> targets) {
        for (Subscription old : List.copyOf(subscriptions.values())) {
            if (!targets.contains(old.target())) {
                subscriptions.remove(old.target().id());
                old.stop();
            }
        }
        for (WebhookTarget target : targets) {
            subscriptions.computeIfAbsent(target.id(), id -> new Subscription(services, target, election, history));
        }
        if (targets.isEmpty() && rounds != null) {
            rounds.task().stop();
            rounds = null;
            election = new SenderElection(services.self(), services.executors().nanoTime());
            problems = List.of();
            services.client().close();
        } else if (!targets.isEmpty() && rounds == null) {
            rounds = new SenderRounds(services, election, subscriptions.values(), this::collectProblems);
            rounds.task().wake();
        }
    }

    private Set<String> orphans(Datastore store) {
        Set<String> stored = MessageQueue.storedTargets(store);
        stored.removeAll(subscriptions.keySet());
        return stored;
    }

    private void deleteOrphans() {
        try {
            Datastore store = services.require(Datastore.class);
            orphans(store).forEach(id -> MessageQueue.delete(store, id));
        } catch (ClusterException e) {
            LOG.debug("the queue of a removed webhook stays until the next start: {}", e.getMessage());
        }
    }

    private CompletionStage<?> storeChanges() {
        PinChanges.Batch first = batch == null ? changes.peek(BATCH) : batch;
        batch = first;
        long now = services.nowMillis();
        for (Subscription subscription : subscriptions.values()) {
            WebhookTarget target = subscription.target();
            if (!fed.contains(target.id()) && (target.watchesPins() || target.wants(EventType.PIN_REMOVED))) {
                subscription.forgetDone();
                subscription.update(change -> PinEvents.add(target, change, first, now));
                fed.add(target.id());
            }
        }
        changes.remove(first);
        batch = null;
        fed.clear();
        return CompletableFuture.completedStage(null);
    }

    private void collectProblems() {
        problems = subscriptions.values().stream()
                .flatMap(one -> one.problems().stream())
                .toList();
    }

    /** Any thread. */
    @Override
    public List<Problem> problems() {
        return problems;
    }

    /** Answers one of the three queries of this bundle. A peer that lacks the target answers with an empty document. */
    Map<String, Object> answer(String query, Map<String, Object> request) {
        if (query.equals(SenderRounds.QUERY)) {
            return rounds == null ? Map.of() : rounds.answer(request);
        }
        if (query.equals(Handover.QUERY)) {
            Subscription subscription = subscriptions.get(Documents.text(request, "target"));
            return subscription == null ? Map.of() : subscription.accept(request);
        }
        return Map.of(
                "sending", election.isSending(),
                "targets",
                        subscriptions.values().stream()
                                .map(Subscription::status)
                                .toList(),
                "deliveries", history.documents());
    }

    /** Sends a test event from this peer, outside the queue. */
    CompletableFuture<WebhookClient.Outcome> test(WebhookTarget target) {
        String id = UUID.randomUUID().toString().replace("-", "");
        Map<String, Object> data = Map.of("webhook", target.name(), "peer", services.self());
        QueuedMessage message = QueuedMessage.ready(id, "webhook.test", "", data, services.nowMillis());
        return services.client()
                .send(target, message)
                .thenApplyAsync(
                        outcome -> {
                            history.add(services.nowMillis(), target, message, outcome);
                            return outcome;
                        },
                        services.backInLane());
    }

    /** Stores the waiting changes and ends all tasks. */
    void close() {
        closed = true;
        intake.stop();
        subscriptions.values().forEach(Subscription::stop);
        if (rounds != null) {
            rounds.task().stop();
        }
        try {
            while (!changes.isEmpty()) {
                storeChanges();
            }
        } catch (ClusterException e) {
            LOG.warn("the latest changes of the pin set are not in this peer's queue of webhooks: {}", e.getMessage());
        }
    }
}
