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

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** Makes one direct pin on an IPFS node that may have a recursive pin of the same CID. Starts in the tracker's lane. */
final class DirectPin {

    private final IpfsConnector node;
    private final Pin pin;
    private final OperationSteps steps;

    DirectPin(Lane lane, IpfsConnector node, Pin pin) {
        this.node = node;
        this.pin = pin;
        steps = new OperationSteps(lane);
    }

    /** Fails if there is a recursive pin, which the embedded node would otherwise replace. */
    CompletableFuture<Void> keepingRecursive() {
        return steps.endingWith(isRecursive().thenCompose(recursive -> {
            if (recursive) {
                throw new ClusterException(
                        ErrorCode.FORBIDDEN,
                        pin.cid() + " is already pinned recursively on the IPFS node, and this peer has no record of"
                                + " making that pin; pin it recursively in the cluster, or remove the node's pin");
            }
            return steps.run(() -> node.pin(pin));
        }));
    }

    /** Replaces a recursive pin. The embedded node does that atomically; Kubo refuses, and needs an unpin first. */
    CompletableFuture<Void> replacingRecursive() {
        CompletableFuture<Void> attempt = steps.run(() -> node.pin(pin));
        return steps.endingWith(attempt.exceptionally(refused -> null)
                .thenCompose(ended -> isRecursive())
                .thenCompose(recursive -> recursive ? unpinAndPin() : attempt)
                // An interrupted attempt may have left the guard too. If it stays, it costs one block.
                .thenCompose(
                        pinned -> withGuard(guard -> node.unpin(guard.cid())).exceptionally(stays -> null)));
    }

    private CompletableFuture<Void> unpinAndPin() {
        return withGuard(node::pin)
                .thenCompose(guarded -> steps.run(() -> node.unpin(pin.cid())))
                .thenCompose(unpinned -> steps.run(() -> node.pin(pin)));
    }

    private CompletableFuture<Boolean> isRecursive() {
        return node.pinStatus(Pin.of(pin.cid(), PinOptions.NONE)).thenApply(held -> held == IpfsPinStatus.RECURSIVE);
    }

    /**
     * Runs a step on the temporary pin that protects the root block from garbage collection: an inline block that links to
     * the root as a raw block. Nodes store blocks by their multihash, so it keeps the root and nothing below it.
     */
    private CompletableFuture<Void> withGuard(Function<Pin, CompletableFuture<Void>> step) {
        Multihash hash = pin.cid().multihash();
        if (hash.code() == Multihash.IDENTITY) {
            return CompletableFuture.completedFuture(null); // the CID contains the block
        }
        byte[] block = DagCbor.encodeLinks(List.of(Cid.v1(Cid.RAW, hash)));
        Pin guard = Pin.of(Cid.v1(Cid.DAG_CBOR, Multihash.identity(block)), PinOptions.NONE);
        return steps.run(() -> step.apply(guard));
    }
}
