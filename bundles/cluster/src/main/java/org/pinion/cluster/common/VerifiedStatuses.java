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
package org.pinion.cluster.common;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PinInfo;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.PinReconciler;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** Asks a peer of any release for its status of a CID, checked against its IPFS node where it can do that. Any thread. */
public final class VerifiedStatuses {
    private final PeerId self;
    private final Part<RpcClient> rpc;
    private final Part<PinTracker> tracker;

    public VerifiedStatuses(LocalPeer peer) {
        self = peer.id();
        rpc = peer.part(RpcClient.class);
        tracker = peer.part(PinTracker.class);
    }

    /** The timeout applies to each call to another peer. The stage may complete on an event loop. */
    public CompletionStage<@Nullable PinInfo> of(PeerId peer, Cid cid, Duration timeout) {
        if (peer.equals(self)) {
            return tracker.call(local -> PinReconciler.verifiedStatus(local, cid));
        }
        return rpc.call(client -> client.call(peer, RpcMethods.TRACKER_VERIFIED_STATUS, cid, timeout)
                .exceptionallyCompose(failure -> RpcFailures.isUnknownMethod(failure)
                        ? client.call(peer, RpcMethods.TRACKER_STATUS, cid, timeout)
                        : CompletableFuture.failedFuture(failure)));
    }
}
