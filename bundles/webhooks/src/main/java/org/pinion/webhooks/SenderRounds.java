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
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.health.ClusterHealth;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * What a peer with targets does every few seconds: it asks the others who sends, and as the sender it reports the problems that
 * began or ended. For the lane.
 */
final class SenderRounds {
    static final String QUERY = "webhooks.sender";
    static final Duration INTERVAL = Duration.ofSeconds(3);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.webhooks");
    private static final int MAX_SHARED = 100;

    private final WebhookServices services;
    private final SenderElection election;
    private final Collection<Subscription> subscriptions;
    private final ReportedProblems reported;
    private final RepeatingTask task;
    private long lastRoundNanos;

    /** The IDs of the beginnings that are queued, so that a problem which outlasts the memory of its ID is not repeated. */
    private Set<String> begun = Set.of();

    /** @param subscriptions a view of the current ones */
    SenderRounds(
            WebhookServices services,
            SenderElection election,
            Collection<Subscription> subscriptions,
            Runnable beforeRound) {
        this.services = services;
        this.election = election;
        this.subscriptions = subscriptions;
        reported = new ReportedProblems(services.parts().of(Datastore.class));
        lastRoundNanos = services.executors().nanoTime() - INTERVAL.toNanos();
        task = new RepeatingTask(services, this::nextDue, () -> {
            beforeRound.run();
            return round();
        });
    }

    RepeatingTask task() {
        return task;
    }

    private long nextDue() {
        return services.nowMillis()
                + INTERVAL.minusNanos(services.executors().nanoTime() - lastRoundNanos)
                        .toMillis();
    }

    /** A standby asks only the sender, as long as that answers. */
    private CompletionStage<?> round() {
        lastRoundNanos = services.executors().nanoTime();
        List<PeerId> peers = election.otherSender().map(List::of).orElseGet(services::otherPeers);
        String own = election.isSending() ? "" : reported.text(ReportedProblems.Episode::own);
        return services.askAll(peers, QUERY, Map.of("problems", own))
                .thenAcceptAsync(responses -> conclude(responses), services.backInLane());
    }

    private void conclude(Map<PeerId, Map<String, Object>> responses) {
        if (task.isStopped()) {
            return;
        }
        boolean wasSending = election.isSending();
        Map<PeerId, Long> candidates = new HashMap<>();
        responses.forEach((peer, response) -> {
            if (response.get("claim") instanceof Number claim) {
                candidates.put(peer, claim.longValue());
            }
        });
        election.update(candidates, services.executors().nanoTime());
        if (wasSending != election.isSending()) {
            LOG.info(wasSending ? "another peer sends the webhooks now" : "this peer sends the webhooks now");
            subscriptions.forEach(Subscription::resetFailures);
        }
        subscriptions.forEach(Subscription::wake);
        if (election.isSending()) {
            reportProblems();
        } else if (!wasSending) {
            election.otherSender()
                    .map(responses::get)
                    .ifPresent(sender -> reported.copy(Documents.textOrEmpty(sender, "problems")));
        }
        subscriptions.forEach(Subscription::forgetDone);
    }

    /** Answers another peer's round. */
    Map<String, Object> answer(Map<String, Object> request) {
        if (!election.isSending()) {
            return Map.of("claim", 0);
        }
        reported.adopt(Documents.textOrEmpty(request, "problems"));
        return Map.of("claim", election.claim(), "problems", reported.text(episode -> true));
    }

    private void reportProblems() {
        long now = services.nowMillis();
        List<ReportedProblems.Episode> ended =
                reported.compare(services.require(ClusterHealth.class).problems(), now);
        Set<String> begunNow = new HashSet<>();
        for (Subscription subscription : subscriptions) {
            WebhookTarget target = subscription.target();
            List<QueuedMessage> messages = new ArrayList<>();
            for (ReportedProblems.Episode episode : reported.open()) {
                String key = target.id() + episode.id();
                begunNow.add(key);
                if (target.wants(EventType.PROBLEM_BEGAN) && !begun.contains(key)) {
                    messages.add(message(target, EventType.PROBLEM_BEGAN, episode));
                }
            }
            if (target.wants(EventType.PROBLEM_ENDED)) {
                ended.forEach(episode -> messages.add(message(target, EventType.PROBLEM_ENDED, episode)));
            }
            if (!messages.isEmpty()) {
                share(target, messages);
                subscription.update(change -> messages.forEach(change::add));
            }
        }
        begun = begunNow;
        reported.close(ended);
    }

    private QueuedMessage message(WebhookTarget target, EventType type, ReportedProblems.Episode episode) {
        return QueuedMessage.ready(
                target.messageId(type, episode.id()),
                type.text(),
                episode.code(),
                episode.data(),
                services.nowMillis());
    }

    /** Only the sender makes these messages, so the others get a copy in case it dies. */
    private void share(WebhookTarget target, List<QueuedMessage> messages) {
        for (int from = 0; from < messages.size(); from += MAX_SHARED) {
            List<QueuedMessage> some = messages.subList(from, Math.min(messages.size(), from + MAX_SHARED));
            var unused = services.askAll(services.otherPeers(), Handover.QUERY, Handover.request(target, some));
        }
    }
}
