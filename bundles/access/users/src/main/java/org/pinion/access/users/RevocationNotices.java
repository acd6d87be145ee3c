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
import java.util.Set;
import org.pinion.common.BoundedMap;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Sends each stored revocation directly to the live trusted peers, which keep it in memory. A peer that cannot store the record,
 * because its disk is full or failing, thereby still refuses the token. A notice is sent once; if it is lost, the record
 * takes effect when it arrives. Any thread; never blocks.
 */
final class RevocationNotices {
    private static final Query<Notice, Query.Empty> REVOKED =
            new Query<>("users.revoked", Notice.class, Query.Empty.class, Duration.ofSeconds(10));

    /** Beyond this number the oldest notice is forgotten. One takes about 120 bytes. */
    private static final int MAX_NOTICES = 20_000;

    private final Part<PeerNames> peers;
    private final Queries queries;
    private final Set<String> received = BoundedMap.newSet(MAX_NOTICES);

    private record Notice(String key) {}

    RevocationNotices(Parts parts) {
        peers = parts.of(PeerNames.class);
        queries = new Queries(parts);
    }

    /** Sends the key of a record in {@link UserStore#revocations}. The record must be durable, because a notice cannot be undone. */
    void send(String key) {
        peers.call(members -> queries.sendEach(
                members.live().stream()
                        .filter(PeerNames.Member::writes)
                        .map(PeerNames.Member::peer)
                        .toList(),
                REVOKED,
                peer -> new Notice(key)));
    }

    /** Whether a peer has reported the revocation of the token or its parent, or the removal of its user. */
    synchronized boolean isRevoked(Token token) {
        return UserStore.endingKeys(token).anyMatch(received::contains);
    }

    /** Starts to receive notices. {@code onReceive} runs after each new one. */
    void listen(Runnable onReceive) {
        queries.answer(REVOKED, (caller, notice) -> {
            if (add(notice.key())) {
                onReceive.run();
            }
            return Query.EMPTY;
        });
    }

    private synchronized boolean add(String key) {
        return received.add(key);
    }
}
