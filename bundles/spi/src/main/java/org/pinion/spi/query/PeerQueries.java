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
package org.pinion.spi.query;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.flow.Cursor;

/**
 * Sends a request to the {@link QueryHandler} of that name on a peer, which may be this one. Peers answer only peers that
 * they trust. Any thread.
 *
 * <p>Requests and responses are <em>documents</em> of at most 1 MiB: maps from strings to strings, booleans, numbers, byte
 * arrays, and lists and maps of those. Integers arrive as {@code Long}, other numbers as {@code Double}, and CIDs, peer IDs
 * and instants as their text. A handler ignores keys that it does not know, so that a bundle can add optional ones.
 *
 * <p>A failure is a {@link ClusterException}: the one that the handler threw; {@code NOT_SUPPORTED} if the peer has no such
 * handler, as with IPFS Cluster; {@code UNAVAILABLE} if it is unreachable, silent or does not trust this
 * peer.
 */
public interface PeerQueries {
    /**
     * Streams the response. Opening and reading block. Closing the cursor cancels the request.
     *
     * @param idleTimeout how long the peer may be silent; positive
     */
    Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idleTimeout);

    /**
     * Requests the first document of the response, or an empty map if there is none. Does not block; completions must not.
     *
     * @param timeout how long to wait, including the dial
     */
    CompletableFuture<Map<String, Object>> call(PeerId peer, String name, Map<String, ?> request, Duration timeout);
}
