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
package org.pinion.api.pinsvcapi;

import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.part.Part;

/** Finds the addresses of the IPFS nodes that hold pins. It asks each peer once, and serves one response on one thread. */
final class Delegates {
    private final Part<Peers> peers;
    private final Function<Cid, CompletionStage<GlobalPinInfo>> statuses;
    private final Map<PeerId, CompletionStage<Set<Multiaddr>>> nodes = new HashMap<>();
    private @Nullable CompletionStage<Set<Multiaddr>> everywhere;

    Delegates(Part<Peers> peers, Function<Cid, CompletionStage<GlobalPinInfo>> statuses) {
        this.peers = peers;
        this.statuses = statuses;
    }

    /** The nodes that pin it or will; one that does not respond is omitted. */
    CompletionStage<Set<Multiaddr>> of(Pin pin) {
        if (pin.allocations().isEmpty()) {
            if (everywhere == null) {
                everywhere = statuses.apply(pin.cid()).handle((info, failure) -> ofHolders(info));
            }
            return everywhere;
        }
        CompletionStage<Set<Multiaddr>> all = CompletableFuture.completedFuture(new LinkedHashSet<>());
        for (PeerId peer : pin.allocations()) {
            all = all.thenCombine(nodes.computeIfAbsent(peer, this::node), (found, more) -> {
                PinStatusJson.addressed(found, null, List.copyOf(more));
                return found;
            });
        }
        return all;
    }

    /** The status of a pin that is allocated everywhere names the node of each peer. */
    private static Set<Multiaddr> ofHolders(@Nullable GlobalPinInfo info) {
        Set<Multiaddr> found = new LinkedHashSet<>();
        if (info != null) {
            for (PeerPinStatus peer : info.peers().values()) {
                if (peer.status() != TrackerStatus.REMOTE) {
                    PinStatusJson.addressed(found, peer.ipfsPeerId(), peer.ipfsAddresses());
                }
            }
        }
        return found;
    }

    private CompletionStage<Set<Multiaddr>> node(PeerId peer) {
        return peers.call(all -> all.ipfsId(peer)).handle((node, failure) -> {
            Set<Multiaddr> found = new LinkedHashSet<>();
            if (node != null) {
                PinStatusJson.addressed(found, node.id(), node.addresses());
            }
            return found;
        });
    }
}
