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

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.webhooks.WebhookProtocol.Offer;

/** Turns the problems that begin or end into messages, on the sender. For the lane. */
final class ProblemEvents {
    private static final int MAX_SHARED = 100;

    private final WebhookServices services;
    private final Collection<Subscription> subscriptions;
    private final ReportedProblems reported;

    /** The IDs of the beginnings that are queued, so that a problem which outlasts the memory of its ID is not repeated. */
    private Set<String> begun = Set.of();

    /** @param subscriptions a view of the current ones */
    ProblemEvents(WebhookServices services, Collection<Subscription> subscriptions) {

        this.services = services;
        this.subscriptions = subscriptions;
        reported = new ReportedProblems(services.parts().of(Datastore.class));
    }

    ReportedProblems reported() {
        return reported;
    }

    void report() {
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
            Offer offer = Offer.of(target, some);
            var unused = services.queries().sendEach(services.otherPeers(), WebhookProtocol.OFFER, peer -> offer);
        }
    }
}
