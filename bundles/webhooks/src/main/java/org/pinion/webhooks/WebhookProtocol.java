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
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.json.document.DocumentField;
import org.pinion.toolkit.query.Query;

/** The queries about webhooks. */
final class WebhookProtocol {
    private static final Duration TIMEOUT = Duration.ofSeconds(4);

    static final Query<Sync, Claim> SENDER = new Query<>("webhooks.sender", Sync.class, Claim.class, TIMEOUT);
    static final Query<Offer, Receipt> OFFER = new Query<>("webhooks.offer", Offer.class, Receipt.class, TIMEOUT);
    static final Query<Query.Empty, PeerQueues> STATUS =
            new Query<>("webhooks.status", Query.Empty.class, PeerQueues.class, TIMEOUT);

    static final Query<Query.Empty, KnownRows> ROWS =
            new Query<>("webhooks.rows", Query.Empty.class, KnownRows.class, TIMEOUT);

    static final Query<Copy, Query.Empty> COPY = new Query<>("webhooks.copy", Copy.class, Query.Empty.class, TIMEOUT);

    private WebhookProtocol() {}

    /** The IDs of the targets in a peer's records, and of those among them that it cannot decrypt. */
    record KnownRows(List<String> ids, List<String> locked) {}

    /** The URL and the secret of the target with an ID, for a peer that cannot decrypt them. */
    record Copy(String target, String url, String secret) {
        @Override
        public String toString() {
            return "the copy of " + target;
        }
    }

    /** The {@linkplain ReportedProblems problems} that the caller reported while it was the sender. */
    record Sync(String problems) {}

    /** Whether a peer is the sender, and if so its reported problems and whether its job fails. */
    record Claim(boolean sending, String problems, boolean failing) {}

    /** Messages for the target with an ID. */
    record Offer(String target, List<Row> messages) {
        static Offer of(WebhookTarget target, List<QueuedMessage> messages) {
            return new Offer(
                    target.id(),
                    messages.stream().map(message -> new Row(message.encode())).toList());
        }
    }

    @SuppressWarnings("ArrayRecordComponent") // never compared
    record Row(byte[] row) {}

    /** The IDs of the offered messages that are done; null if the peer lacks the target. */
    record Receipt(@DocumentField(optional = true) @Nullable List<String> done) {}

    record PeerQueues(boolean sending, List<QueueCounts> targets, List<Attempt> deliveries) {}

    record QueueCounts(String id, long queued, long watched, long dropped, String error) {}

    /** Its time is in milliseconds since 1970. */
    record Attempt(
            long time,
            String webhook,
            String id,
            String event,
            String subject,
            int attempt,
            int status,
            String result,
            String error) {}
}
