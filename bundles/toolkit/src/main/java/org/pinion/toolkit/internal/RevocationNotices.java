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
package org.pinion.toolkit.internal;

import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArrayList;
import org.pinion.common.BoundedMap;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Sends each stored revocation directly to the live trusted peers, which keep it in memory. A peer that cannot store the record,
 * because its disk is full or failing, thereby still refuses the credential. If a notice is lost, the record
 * takes effect when it arrives. The users bundle provides it for all kinds of credentials. Any thread; never blocks.
 */
public final class RevocationNotices {
    private static final Query<Notice, Query.Empty> REVOKED =
            new Query<>("users.revoked", Notice.class, Query.Empty.class, Duration.ofSeconds(10));

    /** Beyond this number the oldest notice is forgotten. One takes about 120 bytes. */
    private static final int MAX_NOTICES = 20_000;

    private final Part<PeerNames> peers;
    private final Queries queries;
    private final Set<String> received = BoundedMap.newSet(MAX_NOTICES);
    private final List<Runnable> listeners = new CopyOnWriteArrayList<>();

    private record Notice(String key) {}

    /** Receives notices until the parts are closed. */
    public RevocationNotices(Parts parts) {
        peers = parts.of(PeerNames.class);
        queries = new Queries(parts);
        queries.answer(REVOKED, (caller, notice) -> {
            if (add(notice.key())) {
                listeners.forEach(Runnable::run);
            }
            return Query.EMPTY;
        });
    }

    /** Sends the name of a revocation. Its record must be durable, because a notice cannot be undone. */
    void send(CredentialTerms.Revocation revocation) {
        peers.call(members -> queries.sendEach(
                members.live().stream()
                        .filter(PeerNames.Member::writes)
                        .map(PeerNames.Member::peer)
                        .toList(),
                REVOKED,
                peer -> new Notice(name(revocation))));
    }

    /** Whether a peer has reported a revocation. */
    public synchronized boolean wasReceived(CredentialTerms.Revocation revocation) {
        return !received.isEmpty() && received.contains(name(revocation));
    }

    private static String name(CredentialTerms.Revocation revocation) {
        return revocation.table() + ":" + revocation.key();
    }

    /** Runs a listener, which must not block, after each new notice, until the result is cancelled. */
    public Cancellable onReceive(Runnable listener) {
        listeners.add(listener);
        return () -> listeners.remove(listener);
    }

    private synchronized boolean add(String key) {
        return received.add(key);
    }
}
