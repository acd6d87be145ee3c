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
package org.pinion.libp2p.api;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Connections under a temporary network key that reach a single protocol. A guest is authenticated by the secure channel like
 * any peer, but its connection is not among {@link Dialer#connections}, is not reported to listeners, is not identified, and
 * is closed after 30 s. Only TCP and WebSocket addresses accept guests. Any thread; completions run on an event loop.
 *
 * @spec bundles/invitations/README.md "Guest connections"
 */
public interface GuestAccess {
    /**
     * Accepts guests that have {@code key}, and serves them {@code protocol} and nothing else, until the result is closed.
     *
     * @throws IllegalStateException if the key is already in use
     */
    Registration admit(NetworkSecret key, String protocol, StreamHandler handler);

    /**
     * Connects to a peer as its guest, within the dial timeout. The caller closes the connection. Fails with a
     * {@link NetworkException} as {@link Dialer#connect}; SECRET_DIFFERS means that the peer does not accept the key.
     */
    CompletionStage<Connection> visit(PeerId peer, List<Multiaddr> addresses, NetworkSecret key);
}
