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
package org.pinion.cluster.status;

import java.time.Duration;
import java.util.List;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.PinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethod;
import org.pinion.spi.rpc.RpcMethods;

/** The status streams of one other peer, opened with the method and the idle timeout that suit its implementation. */
public final class RemoteStatuses {
    /** A stream may pause while the other peer compares its pins with its IPFS node, but not forever. */
    private static final Duration IDLE = Duration.ofMinutes(2);

    /** The reference lists all pins of its IPFS node before it sends a row, and gives that node five minutes. */
    private static final Duration REFERENCE_IDLE = Duration.ofMinutes(6);

    private final RpcClient rpc;
    private final PeerId peer;
    private final boolean runsPinion;

    public RemoteStatuses(RpcClient rpc, Host host, PeerId peer) {
        this.rpc = rpc;
        this.peer = peer;
        runsPinion = host.peerstore()
                .info(peer)
                .map(info -> info.agentVersion().startsWith("pinion/"))
                .orElse(false);
    }

    /** The statuses that match a filter, in the order in which the peer sends them. */
    public Cursor<PinInfo> statusAll(StatusFilter filter) {
        Cursor<StatusFilter> argument = Cursor.of(List.of(filter));
        return runsPinion
                ? Cursors.flatMap(open(RpcMethods.TRACKER_STATUS_ROWS, argument), batch -> Cursor.of(batch.rows()))
                : open(RpcMethods.TRACKER_STATUS_ALL, argument);
    }

    /** Makes the peer retry its failed pins, and returns their statuses in the order in which it sends them. */
    Cursor<PinInfo> recoverAll() {
        return open(RpcMethods.CLUSTER_RECOVER_ALL_LOCAL, Cursor.empty());
    }

    /** Sorts a stream of this peer by CID. Pinion sends its rows sorted; the reference sends them in no order. */
    public Cursor<PinInfo> sorted(Cursor<PinInfo> rows) {
        return runsPinion ? rows : StatusSorter.sorted(peer, rows, StatusSorter.MAX_IN_MEMORY);
    }

    private <A, R> Cursor<R> open(RpcMethod<A, R> method, Cursor<A> arguments) {
        return rpc.stream(peer, method, arguments, runsPinion ? IDLE : REFERENCE_IDLE);
    }
}
