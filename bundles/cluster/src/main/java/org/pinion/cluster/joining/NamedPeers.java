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
package org.pinion.cluster.joining;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.host.PeerstoreFile;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.part.Part;

/** The other peers whose addresses the operator has given to this one. Any thread; blocks while a name is resolved. */
final class NamedPeers {
    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final Part<PeerFolder> folder;
    private final Part<Host> host;
    private final Map<Multiaddr, List<Multiaddr>> resolved = new ConcurrentHashMap<>();

    NamedPeers(LocalPeer peer) {
        self = peer.id();
        config = peer.part(ClusterConfig.class);
        folder = peer.part(PeerFolder.class);
        host = peer.host();
    }

    /** The peers of {@code --bootstrap}; no value while one of its names does not resolve. */
    Optional<Set<PeerId>> bootstrap() {
        List<Multiaddr> addresses = config.get().settings().bootstrap();
        Set<PeerId> peers = peersAt(addresses);
        return addresses.stream().filter(NamedPeers::isName).allMatch(resolved::containsKey)
                ? Optional.of(peers)
                : Optional.empty();
    }

    /** The peers of {@code cluster.peer_addresses}, and those of {@code --bootstrap} without {@code --no-trust}. */
    Set<PeerId> contacts() {
        ClusterConfig now = config.get();
        Set<PeerId> peers = peersAt(now.settings().peerAddresses());
        if (now.joining().trustsBootstrap()) {
            peers.addAll(peersAt(now.settings().bootstrap()));
        }
        return peers;
    }

    /** The peerstore is the operator's only before the first start. Later it has everybody who has connected. */
    Set<PeerId> peerstore() {
        return peersAt(PeerstoreFile.addresses(
                folder.get().root().resolve(config.get().settings().peerstoreFile())));
    }

    /** Whether the operator has pointed this peer at another one in any of these ways. */
    boolean namesOthers() {
        ClusterSettings settings = config.get().settings();
        return !peerstore().isEmpty()
                || Stream.concat(settings.bootstrap().stream(), settings.peerAddresses().stream())
                        .anyMatch(address -> isName(address)
                                || address.peerId()
                                        .filter(peer -> !peer.equals(self))
                                        .isPresent());
    }

    private Set<PeerId> peersAt(List<Multiaddr> addresses) {
        if (addresses.isEmpty()) {
            return new TreeSet<>();
        }
        return addresses.stream()
                .flatMap(address -> isName(address) ? resolve(address).stream() : Stream.of(address))
                .flatMap(address -> address.peerId().stream())
                .filter(peer -> !peer.equals(self))
                .collect(Collectors.toCollection(TreeSet::new));
    }

    private static boolean isName(Multiaddr address) {
        return address.peerId().isEmpty() && address.has("dnsaddr");
    }

    private List<Multiaddr> resolve(Multiaddr name) {
        List<Multiaddr> known = resolved.get(name);
        if (known != null) {
            return known;
        }
        try {
            List<Multiaddr> found = Waits.await(host.get().resolve(name), TIMEOUT, "resolving " + name);
            if (!found.isEmpty()) {
                resolved.put(name, found);
            }
            return found;
        } catch (ClusterException loggedByTheDialer) {
            return List.of();
        }
    }
}
