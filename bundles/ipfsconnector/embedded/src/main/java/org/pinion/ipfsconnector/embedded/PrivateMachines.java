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
package org.pinion.ipfsconnector.embedded;

import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.SocketException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.DialGate;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.PublicNetwork;
import org.pinion.libp2p.api.Reachability;

/**
 * Keeps strangers from sending this node to machines of private networks. Those that the operator or the cluster named are
 * dialled; others never from a node that is on the public network, and never behind a name. Any thread.
 */
final class PrivateMachines implements DialGate {
    private static final int MAX_NAMED = 8192;

    private final BooleanSupplier isPublic;
    /** Addresses and peers that were named, the last ones. */
    private final Map<Object, Boolean> named = new LinkedHashMap<>() {
        private static final long serialVersionUID = 1L;

        @Override
        protected boolean removeEldestEntry(Map.Entry<Object, Boolean> eldest) {
            return size() > MAX_NAMED;
        }
    };

    /** @param isPublic whether everybody can reach this node */
    PrivateMachines(BooleanSupplier isPublic) {
        this.isPublic = isPublic;
    }

    /** Somebody who may say so wants these addresses to be dialled. */
    synchronized void name(PeerId peer, Collection<Multiaddr> addresses) {
        named.put(peer, true);
        addresses.forEach(address -> named.put(address.withoutPeerId(), true));
    }

    private synchronized boolean isNamed(Object peerOrAddress) {
        return named.containsKey(peerOrAddress);
    }

    @Override
    public boolean allows(PeerId peer, Multiaddr address, InetAddress ip) {
        if (PublicNetwork.contains(ip) || isNamed(address)) {
            return true;
        }
        // addresses in numbers were sorted out where they were heard: what is left comes from the same private network
        boolean isNumber = PublicNetwork.ip(address).isPresent();
        return isNumber && (isNamed(peer) || !isPublic.getAsBoolean());
    }

    /** True if others reached us at a public address, or a machine's own one is public. */
    static boolean isPublic(Host host) {
        return host.reachability() == Reachability.PUBLIC
                || host.addresses().stream()
                        .anyMatch(address ->
                                address.has("ip4") && PublicNetwork.contains(address) && isOfMachine(address));
    }

    /** False for an address that only a router has. */
    private static boolean isOfMachine(Multiaddr address) {
        try {
            return NetworkInterface.getByInetAddress(PublicNetwork.ip(address).orElseThrow()) != null;
        } catch (SocketException e) {
            return true;
        }
    }
}
