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
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.UnpinRetention;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.guard.ReadGuard;

/**
 * Makes each pin a request in the cluster. The caller has the role {@code own} there, so it ends only its own requests, and the local pins that
 * have not become one. As with Kubo beside a cluster, it also sees the cluster's copies.
 */
final class ClusterPinBackend implements PinBackend {
    /** No local user has a colon in its name. */
    private static final String USER_PREFIX = "kuborpc:";

    private static final Duration POLL = Duration.ofMillis(10);
    private static final int MAX_POLLS = 200;

    private final EmbeddedNode node;
    private final NodePinBackend local;
    private final CallerPart<Pinset> pinset;
    private final Part<Secrets> identity;
    private final Part<PinState> cluster;
    private final Part<UnpinRetention> trash;

    ClusterPinBackend(EmbeddedNode node, Parts parts) {
        this.node = node;
        local = new NodePinBackend(node, parts, false);
        pinset = new CallerPart<>(parts, Pinset.class);
        identity = parts.of(Secrets.class);
        cluster = parts.of(PinState.class);
        trash = parts.of(UnpinRetention.class);
    }

    /** The applications of each peer are a separate owner, as those of separate Kubo nodes are. */
    private Pinset requests(KuboCall call) {
        Caller caller = call.exchange().caller();
        String user =
                CallerPart.isOperator(caller) ? USER_PREFIX + identity.get().peerId() : caller.user();
        // Only administrators get here, and their blocks have come without the adder.
        return pinset.get(ReadGuard.exempt(user, Role.OWN, caller.credential()));
    }

    @Override
    public CompletableFuture<Void> store(Pin pin, KuboCall call) {
        // The node would replace another owner's recursive pin with the direct one.
        return kind(pin) == IpfsPinStatus.DIRECT && local.recorded(pin.cid(), call) == IpfsPinStatus.RECURSIVE
                ? CompletableFuture.completedFuture(null)
                : local.store(pin, call);
    }

    /** An upload never renames the pin that it equals. */
    @Override
    public void pin(Cid root, String name, KuboCall call) {
        PinBackend.super.pin(root, name(root, call).isEmpty() ? name : "", call);
    }

    @Override
    public void commit(Pin pin, KuboCall call) {
        try {
            Pinset requests = requests(call);
            // Kubo's commands have no replication or metadata, so a repeated pin keeps what was set elsewhere.
            PinOptions options = requests.get(pin.cid()).map(Pin::options).orElse(PinOptions.NONE).toBuilder()
                    .mode(pin.options().mode())
                    .name(pin.options().name())
                    .expireAt(null)
                    .pinUpdate(null)
                    .userAllocations(List.of(identity.get().peerId()))
                    .build();
            EmbeddedNode.await(requests.pin(Pin.of(pin.cid(), options)).toCompletableFuture(), call.deadline());
        } catch (ClusterException e) {
            throw new ClusterException(
                    e.code(),
                    pin.cid() + " is pinned only on this peer, because its cluster pin failed: " + e.getMessage(),
                    e);
        }
        node.localPins().handOver(pin.cid());
    }

    @Override
    public void unpin(Cid root, KuboCall call) {
        Pinset requests = requests(call);
        if (requests.get(root).isPresent()) {
            EmbeddedNode.await(requests.unpin(root).toCompletableFuture(), call.deadline());
        }
        local.endLocalPin(root, call);
        // The tracker follows the pin set within moments, and Kubo's clients expect their next command to find no pin.
        for (int poll = 0; poll < MAX_POLLS && isLeftOver(root, call); poll++) {
            if (!Waits.pause(POLL, new CompletableFuture<>())) {
                return;
            }
        }
    }

    private boolean isLeftOver(Cid root, KuboCall call) {
        return cluster.get().get(root).isEmpty()
                && !isTrash(root)
                && local.recorded(root, call) != IpfsPinStatus.UNPINNED;
    }

    private static IpfsPinStatus kind(Pin pin) {
        return pin.options().mode() == PinMode.DIRECT ? IpfsPinStatus.DIRECT : IpfsPinStatus.RECURSIVE;
    }

    @Override
    public IpfsPinStatus recorded(Cid root, KuboCall call) {
        return requests(call)
                .get(root)
                .or(() -> node.localPins().get(root))
                .map(ClusterPinBackend::kind)
                .orElse(IpfsPinStatus.UNPINNED);
    }

    @Override
    public boolean isListed(Cid root, IpfsPinStatus kind, KuboCall call) {
        return recorded(root, call) == kind || (!isTrash(root) && local.isListed(root, kind, call));
    }

    /** The node also pins the trash, which a client that has just unpinned must not find. */
    private boolean isTrash(Cid root) {
        UnpinRetention retention = trash.now();
        return retention != null
                && cluster.get().get(root).isEmpty()
                && node.localPins().get(root).isEmpty()
                && retention.retains(root);
    }

    @Override
    public void list(IpfsPinStatus kind, KuboCall call, RootVisitor visitor) throws IOException {
        Pinset requests = requests(call);
        visitor.visitAll(requests.list(null).filter(pin -> kind(pin) == kind).map(Pin::cid));
        local.list(kind, call, root -> {
            if (!isTrash(root)
                    && requests.get(root).filter(pin -> kind(pin) == kind).isEmpty()) {
                visitor.visit(root);
            }
        });
    }

    @Override
    public String name(Cid root, KuboCall call) {
        return requests(call).get(root).map(pin -> pin.options().name()).orElseGet(() -> local.name(root, call));
    }
}
