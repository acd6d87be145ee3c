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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.util.EnumSet;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodeIntegrity;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinState;

/** Pins on this peer's node alone. As with Kubo, the caller also sees the cluster's copies. */
final class NodePinBackend implements PinBackend {
    private final EmbeddedNode node;
    private final Part<PinState> cluster;
    private final Part<UnpinRetention> trash;
    private final boolean unpinsCopies;

    /** {@code unpinsCopies} lets an unpin remove a copy of the cluster, as one in Kubo does. */
    NodePinBackend(EmbeddedNode node, Parts parts, boolean unpinsCopies) {
        this.unpinsCopies = unpinsCopies;
        this.node = node;
        cluster = parts.of(PinState.class);
        trash = parts.of(UnpinRetention.class);
    }

    @Override
    public CompletableFuture<Void> store(Pin pin, KuboCall call) {
        return node.localPins().pin(pin);
    }

    @Override
    public void commit(Pin pin, KuboCall call) {
        node.pins().namePin(pin.cid(), pin.options().name());
    }

    @Override
    public void unpin(Cid root, KuboCall call) {
        if (!endLocalPin(root, call) && unpinsCopies) {
            EmbeddedNode.await(node.connector().unpin(root), call.deadline());
        }
    }

    /** Ends a local pin, and returns false if there is none. The node's pin stays if the cluster or its trash has the CID. */
    boolean endLocalPin(Cid root, KuboCall call) {
        if (node.localPins().get(root).isEmpty()) {
            return false;
        }
        PinState pins = cluster.get();
        // The mark goes first, because the cluster does not repeat an unpin that met it.
        node.localPins().handOver(root);
        UnpinRetention retention = trash.now();
        // Even if it is allocated elsewhere, this may be the only complete copy so far. Sharded content is kept by its
        // shards.
        boolean isWanted = pins.get(root)
                .map(pin -> pin.type() != PinType.META)
                .orElseGet(() -> retention != null && retention.retains(root));
        if (!isWanted) {
            EmbeddedNode.await(node.connector().unpin(root), call.deadline());
        }
        return true;
    }

    @Override
    public IpfsPinStatus recorded(Cid root, KuboCall call) {
        if (node.blocks() instanceof NodeIntegrity integrity) {
            return integrity.recordedStatus(root);
        }
        return Stream.of(IpfsPinStatus.RECURSIVE, IpfsPinStatus.DIRECT)
                .filter(kind -> isListed(root, kind, call))
                .findFirst()
                .orElse(IpfsPinStatus.UNPINNED);
    }

    @Override
    public boolean isListed(Cid root, IpfsPinStatus kind, KuboCall call) {
        return PinCommands.status(node, root, kind == IpfsPinStatus.RECURSIVE, call) == kind;
    }

    @Override
    public void list(IpfsPinStatus kind, KuboCall call, RootVisitor visitor) throws IOException {
        visitor.visitAll(node.connector().pins(EnumSet.of(kind)).map(pin -> pin.cid()));
    }

    @Override
    public String name(Cid root, KuboCall call) {
        return node.pins().pinName(root);
    }
}
