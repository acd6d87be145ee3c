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
package org.pinion.pintracker.common;

import java.time.InstantSource;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.retention.UnpinGate;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.toolkit.internal.TrashAnchor;

/** Changes the pins of the IPFS node without harming those of its own user. Runs in the tracker's lane. */
final class NodePinWriter {

    private final Lane lane;
    private final InstantSource clock;
    private final TrackRows rows;
    private final UnpinGate gate;

    /** Null unless this peer is a volunteer's follower. */
    private final @Nullable FollowerPins follower;

    NodePinWriter(Lane lane, InstantSource clock, TrackRows rows, UnpinGate gate, @Nullable FollowerPins follower) {
        this.lane = lane;
        this.clock = clock;
        this.gate = gate;
        this.rows = rows;
        this.follower = follower;
    }

    /** Whether the node's pin of a CID, if it has one, belongs to the volunteer who runs this follower. */
    boolean isVolunteers(Cid cid) {
        return follower != null && !follower.contains(cid);
    }

    /** Unpins a CID, unless the pin is the volunteer's. Cancelling the result cancels the work. */
    CompletableFuture<Void> unpin(IpfsConnector node, Cid cid) {
        FollowerPins made = follower;
        if (made == null) {
            return node.unpin(cid);
        }
        if (!made.contains(cid)) {
            return CompletableFuture.completedFuture(null);
        }
        OperationSteps steps = new OperationSteps(lane);
        return steps.endingWith(steps.run(() -> node.unpin(cid))
                .thenCompose(unpinned -> steps.run(() -> {
                    made.remove(cid);
                    return CompletableFuture.completedFuture(null);
                })));
    }

    /** As {@link #unpin}, for a pin that is allocated to other peers. */
    CompletableFuture<Void> unpinRemote(IpfsConnector node, Cid cid) {
        return sparingTrash(node, cid, () -> unpin(node, cid));
    }

    /** Makes a change that ends the recursive pin of a CID, after anchoring the copy if the trash still keeps it. */
    private CompletableFuture<Void> sparingTrash(
            IpfsConnector node, Cid cid, Supplier<CompletableFuture<Void>> change) {
        Pin anchor = TrashAnchor.of(cid);
        if (isVolunteers(cid) || !gate.keeps(anchor.cid())) {
            return change.get();
        }
        OperationSteps steps = new OperationSteps(lane);
        return steps.endingWith(node.pinStatus(Pin.of(cid, PinOptions.NONE))
                .thenCompose(held -> held == IpfsPinStatus.RECURSIVE
                        ? anchor(node, anchor, steps)
                        : CompletableFuture.completedFuture(null))
                .thenCompose(anchored -> steps.run(change)));
    }

    /** Only its row leads to the unpin of an anchor. It is written twice, because a crash or a release may come while the node is pinning. */
    private CompletableFuture<Void> anchor(IpfsConnector node, Pin anchor, OperationSteps steps) {
        return steps.run(() -> {
                    rows.put(anchor.cid(), TrackRow.pinned(clock.millis()));
                    return pin(node, anchor);
                })
                .thenRunAsync(() -> rows.put(anchor.cid(), TrackRow.pinned(clock.millis())), lane::executeAlways);
    }

    /** Pins a CID. Cancelling the result cancels the work. */
    CompletableFuture<Void> pin(IpfsConnector node, Pin pin) {
        FollowerPins made = follower;
        if (made == null || made.contains(pin.cid())) {
            return pinInItsMode(node, pin);
        }
        OperationSteps steps = new OperationSteps(lane);
        return steps.endingWith(lacks(node, pin.cid(), PinMode.RECURSIVE)
                .thenCombine(lacks(node, pin.cid(), PinMode.DIRECT), Boolean::logicalAnd)
                .thenCompose(isNew -> steps.run(() -> {
                    if (isNew) {
                        made.add(pin.cid());
                    }
                    return pinInItsMode(node, pin);
                })));
    }

    private static CompletableFuture<Boolean> lacks(IpfsConnector node, Cid cid, PinMode mode) {
        return node.pinStatus(Pin.of(cid, PinOptions.builder().mode(mode).build()))
                .thenApply(held -> held == IpfsPinStatus.UNPINNED || held == IpfsPinStatus.INDIRECT);
    }

    private CompletableFuture<Void> pinInItsMode(IpfsConnector node, Pin pin) {
        if (pin.maxDepth() != 0 || pin.type() != PinType.DATA) {
            return node.pin(pin);
        }
        TrackRow row = rows.get(pin.cid());
        DirectPin direct = new DirectPin(lane, node, pin);
        return row != null && row.recursive() && !isVolunteers(pin.cid())
                ? sparingTrash(node, pin.cid(), direct::replacingRecursive)
                : direct.keepingRecursive();
    }
}
