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
package org.pinion.api.server.transport;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.eclipse.jetty.io.EndPoint;

/**
 * Bounds the connections of a server. At the limit, a new one displaces those that have waited longest for their clients, so stalled
 * connections cannot keep others out. Thread-safe.
 */
public final class ConnectionLimit {
    /** Finding the least active connections looks at all, so this fraction is closed at once. */
    private static final int CLOSED_DIVISOR = 32;

    private final int max;
    private final Set<DisconnectAwareEndPoint> open = ConcurrentHashMap.newKeySet();

    private record Candidate(DisconnectAwareEndPoint socket, long idleMillis) {}

    /** A limit of that many connections. */
    public ConnectionLimit(int max) {
        this.max = max;
    }

    /** Returns whether there is a place for another connection, which is false only if all are being served. */
    boolean makeRoom() {
        if (open.size() >= max) {
            open.stream()
                    .filter(DisconnectAwareEndPoint::waitsForClient)
                    .map(socket -> new Candidate(socket, socket.getIdleFor()))
                    .sorted(Comparator.comparingLong(Candidate::idleMillis).reversed())
                    .limit(open.size() - max + 1 + max / CLOSED_DIVISOR)
                    .forEach(candidate -> {
                        closed(candidate.socket);
                        candidate.socket.displace();
                    });
        }
        return open.size() < max;
    }

    void opened(DisconnectAwareEndPoint socket) {
        open.add(socket);
    }

    void closed(EndPoint socket) {
        open.remove(socket);
    }
}
