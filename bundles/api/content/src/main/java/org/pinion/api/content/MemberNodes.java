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
package org.pinion.api.content;

import java.time.Duration;
import java.util.Collections;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.ipfsconnector.IpfsSwarm;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects this peer's IPFS node to those of other members, so that blocks can come by bitswap. Thread-safe. */
final class MemberNodes {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.content");
    private static final long REDIAL_NANOS = Duration.ofSeconds(5).toNanos();
    private static final int MAX_MEMBERS = 1024;

    private final ContentServices services;
    private final Map<PeerId, Dial> dials = Collections.synchronizedMap(new BoundedMap<>(MAX_MEMBERS, true));

    /** {@code node} completes with the ID of the member's node, or with null if that is unknown. */
    private record Dial(long beganNanos, CompletableFuture<@Nullable PeerId> node) {}

    MemberNodes(ContentServices services) {
        this.services = services;
    }

    /** Whether the embedded node can ask a member's node now. If not, it dials that node for later. Does not block. */
    boolean isConnected(PeerId member) {
        NodeRetrieval retrieval = services.retrieval().now();
        if (retrieval == null) {
            return false;
        }
        Dial last = dials.get(member);
        PeerId node = last == null ? null : last.node().getNow(null);
        if (node != null && retrieval.isConnectedMember(node)) {
            return true;
        }
        connect(member);
        return false;
    }

    /** Dials a member's node, unless that was tried a moment ago. Does not block. */
    void connect(PeerId member) {
        Peers peers = services.peers().now();
        IpfsSwarm swarm = services.swarm().now();
        long now = services.executors().nanoTime();
        Dial last = dials.get(member);
        if (peers == null || swarm == null || (last != null && now - last.beganNanos() < REDIAL_NANOS)) {
            return;
        }
        CompletableFuture<@Nullable PeerId> node = peers.ipfsId(member)
                .thenCompose(id -> swarm.connect(id.addresses()).<@Nullable PeerId>thenApply(none -> id.id()))
                .exceptionally(failure -> {
                    LOG.debug("cannot connect to the IPFS node of {}", member, failure);
                    return null;
                })
                .toCompletableFuture();
        dials.put(member, new Dial(now, node));
    }
}
