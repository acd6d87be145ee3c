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
package org.pinion.libp2p.kad;

import java.net.InetAddress;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.PublicNetwork;

/** What kind of network an address is on. Pure; names are never resolved. */
final class Addresses {
    private Addresses() {}

    static boolean isRelay(Multiaddr address) {
        return address.has("p2p-circuit");
    }

    static boolean isLoopback(Multiaddr address) {
        return PublicNetwork.ip(address).filter(InetAddress::isLoopbackAddress).isPresent();
    }

    /** True for an IP address of a private network or of this machine. */
    static boolean isPrivate(Multiaddr address) {
        return PublicNetwork.ip(address)
                .filter(ip -> !PublicNetwork.contains(ip) && !PublicNetwork.isUnusable(ip))
                .isPresent();
    }
}
