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

import java.net.InetAddress;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/** Says which machines a host may dial. Called on event loops, before each socket is opened: must not block. */
@FunctionalInterface
public interface DialGate {
    /**
     * True if the socket may be opened.
     *
     * @param peer who is looked for
     * @param address the address that led there, without {@code /p2p}; may hold a name
     * @param ip where it leads
     */
    boolean allows(PeerId peer, Multiaddr address, InetAddress ip);
}
