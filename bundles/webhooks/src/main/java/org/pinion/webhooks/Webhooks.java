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
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.datastore.Datastore;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.DormantListener;
import org.pinion.webhooks.WebhookProtocol.Offer;
import org.pinion.webhooks.WebhookProtocol.PeerQueues;
import org.pinion.webhooks.WebhookProtocol.Receipt;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Follows the targets in the cluster records, and feeds their queues. Without targets it does nothing. For the lane, unless noted. */
final class Webhooks implements PinsetListener {
    static final int MAX_TARGETS = 16;

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");
    private static final int BATCH = 1024;

    /** The records may be incomplete for a moment, as while a snapshot is installed. */
    private static final Duration QUEUE_DELETION_DELAY = Duration.ofMinutes(1);

    private final WebhookServices services;
    private final Map<String, Subscription> subscriptions = new LinkedHashMap<>();
    private final DeliveryHistory history = new DeliveryHistory();
    private final PinChanges changes = new PinChanges();
    private final Job intake;
    private final Job cleanup;
    private final SenderJobs role;
    private final SealingJob sealing;

    /** The targets that have the first batch of changes already, while the batch could not be stored for all. */
    private final Set<String> fed = new HashSet<>();

    private PinChanges.@Nullable Batch batch;

    private final AtomicBoolean outdated = new AtomicBoolean();

    /** False once it is known that there are no targets. */
    private volatile boolean listening = true;

    private final DormantListener<PinsetListener> pinset;
    private volatile boolean hadTargets;
    private volatile boolean targetsKnown;

    /** When the first creator of a subscribed target expires. */
    private long expiryMillis = Long.MAX_VALUE;

    /** Any thread. */
    Webhooks(WebhookServices services) {
        this.services = services;
        role = new SenderJobs(services, subscriptions.values());
        sealing = new SealingJob(services, role::isSending);
        intake = services.job("intake", JobScope.EVERY_PEER).build(run -> takeChanges());
        cleanup = services.job("cleanup", JobScope.EVERY_PEER).build(run -> deleteOrphans());
        pinset = new DormantListener<>(services.parts(), PinsetListener.class, this, () -> hadTargets || !targetsKnown);
    }

    /** Keeps the changes of the pin set until it has read the targets. Any thread. */
    void start() {
        pinset.update();
        reloadSoon();
    }

    /** As {@link #reloadSoon}, after a target's row has changed. The first target gets the very next change. Any thread. */
    void targetsChanged() {
        hadTargets = true;
        start();
    }

    SealingJob sealing() {
        return sealing;
    }

    SenderJobs role() {
        return role;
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
            intake.wake();
        }
    }

    /** Reads the targets again, and keeps the changes of the pin set until then. Any thread. */
    void reloadSoon() {
        outdated.set(true);
        listening = true;
        intake.retryNow();
    }

    private Next takeChanges() {
        // The batch is taken first, so that a target gets every change that came after it was added.
        PinChanges.Batch first = firstBatch();
        if (outdated.getAndSet(false) || services.nowMillis() >= expiryMillis) {
            try {
                reload();
            } catch (RuntimeException e) {
                outdated.set(true);
                throw e;
            }
        }
        store(first);
        return changes.isEmpty() ? services.at(expiryMillis) : Next.NOW;
    }

    private void reload() {
        Datastore store = services.parts().of(Datastore.class).now();
        boolean read = false;
        expiryMillis = Long.MAX_VALUE;
        if (services.targets().isReadable() && store != null) {
            List<WebhookRow> rows = services.rows();
            read = true;
            if (!rows.isEmpty()) {
                hadTargets = true;
                sealing.start();
            }
            if (hadTargets) {
                List<WebhookRow> valid =
                        rows.stream().filter(row -> !services.hasEnded(row)).toList();
                expiryMillis = valid.stream()
                        .flatMap(row -> Stream.ofNullable(row.creator().expires()))
                        .map(Instant::toEpochMilli)
                        .reduce(Long.MAX_VALUE, Math::min);
                subscribe(valid.stream().flatMap(row -> open(row).stream()).toList());
            }
            if (!orphans(store).isEmpty()) {
                cleanup.wakeAfter(QUEUE_DELETION_DELAY);
            }
        }
        targetsKnown = read;
        pinset.update();
        listening = !subscriptions.isEmpty();
        // A change that was announced during this reload may have added a target.
        if (outdated.get()) {
            listening = true;
        }
    }

    /** A subscription goes on while the sealer is absent, or while the secret of a newly sealed row has not arrived. */
    private Optional<WebhookTarget> open(WebhookRow row) {
        return services.open(row)
                .or(() -> Optional.ofNullable(subscriptions.get(row.id())).map(Subscription::target));
    }

    private void subscribe(List<WebhookTarget> targets) {
        for (Subscription old : List.copyOf(subscriptions.values())) {
            if (!targets.contains(old.target())) {
                subscriptions.remove(old.target().id());
                old.stop();
            }
        }
        for (WebhookTarget target : targets) {
            Optional<DisabledTarget> disabled = services.disabled().get(target.id());
            Subscription subscription =
                    subscriptions.computeIfAbsent(target.id(), id -> new Subscription(services, target, role, history));
            subscription.setDisabled(disabled);
            subscription.wake();
        }
        role.subscriptionsChanged();
    }

    private Set<String> orphans(Datastore store) {
        Set<String> stored = MessageQueue.storedTargets(store);
        stored.removeAll(subscriptions.keySet());
        return stored;
    }

    private Next deleteOrphans() {
        if (outdated.get() || !services.targets().isReadable()) {
            return Next.IDLE;
        }
        // A queue may belong to a row that this peer cannot read or decrypt.
        int known = subscriptions.size()
                + (int) services.rows().stream().filter(services::hasEnded).count();
        if (services.targets().keys("").take(known + 1).size() == known) {
            Datastore store = services.require(Datastore.class);
            orphans(store).forEach(id -> MessageQueue.delete(store, id));
        }
        return Next.IDLE;
    }

    private PinChanges.Batch firstBatch() {
        return batch == null ? changes.peek(BATCH) : batch;
    }

    private void store(PinChanges.Batch first) {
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
    }

    Receipt accept(Offer offer) {
        Subscription subscription = subscriptions.get(offer.target());
        return subscription == null ? new Receipt(null) : subscription.accept(offer);
    }

    PeerQueues status() {
        return new PeerQueues(
                role.isSending(),
                subscriptions.values().stream().map(Subscription::status).toList(),
                history.attempts());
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
                        services.lane()::executeAlways);
    }

    /** Stores the waiting changes and ends the targets' jobs. */
    void close() {
        subscriptions.values().forEach(Subscription::stop);
        try {
            while (!changes.isEmpty()) {
                store(firstBatch());
            }
        } catch (ClusterException e) {
            LOG.warn("the latest changes of the pin set are not in this peer's queue of webhooks: {}", e.getMessage());
        }
    }
}
