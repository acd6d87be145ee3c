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
package org.pinion.access.users;

import java.time.Duration;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;

/**
 * Sends each stored revocation directly to the live trusted peers, which keep it in memory. A peer that cannot store the record,
 * because its disk is full or failing, thereby still refuses the token. A notice is sent once; if it is lost, the record
 * takes effect when it arrives. Any thread; never blocks.
 */
final class RevocationNotices implements QueryHandler {
    private static final String NAME = "users.revoked";

    /** Beyond this number the oldest notice is forgotten. One takes about 120 bytes. */
    private static final int MAX_NOTICES = 20_000;

    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    private final Part<PeerNames> peers;
    private final Part<PeerQueries> queries;
    private final Runnable onReceive;
    private final Set<String> received = new LinkedHashSet<>();

    /** @param onReceive runs after a new notice has been added, and must not block */
    RevocationNotices(Parts parts, Runnable onReceive) {
        peers = parts.of(PeerNames.class);
        queries = parts.of(PeerQueries.class);
        this.onReceive = onReceive;
    }

    /** Sends the key of a record in {@link UserStore#REVOCATIONS}. The record must be durable, because a notice cannot be undone. */
    void send(String key) {
        peers.call(members -> CompletableFuture.allOf(members.live().stream()
                .filter(PeerNames.Member::writes)
                .map(member -> queries.call(client -> client.call(member.peer(), NAME, Map.of("key", key), TIMEOUT))
                        .toCompletableFuture())
                .toArray(CompletableFuture<?>[]::new)));
    }

    /** Whether a peer has reported the revocation of the token or the removal of its user. */
    synchronized boolean isRevoked(Token token) {
        return received.contains(UserStore.revocationKey(token))
                || received.contains(UserStore.revocationKey(token.account()));
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        if (request.get("key") instanceof String key && add(key)) {
            onReceive.run();
        }
        return Cursor.of(List.of());
    }

    private synchronized boolean add(String key) {
        boolean isNew = received.add(key);
        if (received.size() > MAX_NOTICES) {
            received.remove(received.iterator().next());
        }
        return isNew;
    }
}
