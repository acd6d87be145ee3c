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
package org.pinion.cluster.host;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Registration;

/**
 * Protects the connections of trusted members from being trimmed by the connection manager. At most as many as the low
 * watermark are protected; otherwise a peer that trusts everybody could never close any. Not thread-safe.
 */
final class ProtectedConnections {
    private final Host host;
    private int limit;
    private final Predicate<PeerId> trusted;
    private final Map<PeerId, Registration> kept = new HashMap<>();

    ProtectedConnections(Host host, int limit, Predicate<PeerId> trusted) {
        this.host = host;
        this.limit = limit;
        this.trusted = trusted;
    }

    /** Changes the limit. Peers that are protected already stay so until they disconnect. */
    void limit(int wanted) {
        limit = wanted;
    }

    /** Protects a connected member if it is trusted, and releases it if it is not. */
    void update(PeerId member) {
        if (!trusted.test(member)) {
            release(member);
        } else if (kept.size() < limit && !kept.containsKey(member)) {
            kept.put(member, host.protect(member));
        }
    }

    /** Ends the protection of a peer. */
    void release(PeerId member) {
        Registration registration = kept.remove(member);
        if (registration != null) {
            registration.close();
        }
    }

    void close() {
        kept.values().forEach(Registration::close);
        kept.clear();
    }
}
