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
package org.pinion.cluster.heartbeat;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** An IPFS node that only tells its identity, and can be down or slow. */
public final class FakeIpfs implements IpfsConnector {
    public boolean down;
    public CompletableFuture<IpfsId> slow;
    public int questions;

    @Override
    public CompletableFuture<IpfsId> id() {
        questions++;
        if (slow != null) {
            return slow;
        }
        List<Multiaddr> addresses =
                List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/4001"), Multiaddr.parse("/ip4/10.0.0.9/tcp/4001"));
        return down
                ? CompletableFuture.failedFuture(new IllegalStateException("connection refused"))
                : CompletableFuture.completedFuture(new IpfsId(Fakes.peer(9), addresses, ""));
    }

    @Override
    public CompletableFuture<Void> pin(Pin pin) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<Void> unpin(Cid cid) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletableFuture<IpfsPinStatus> pinStatus(Pin pin) {
        return CompletableFuture.completedFuture(IpfsPinStatus.UNPINNED);
    }

    @Override
    public Cursor<IpfsPin> pins(Set<IpfsPinStatus> kinds) {
        return Cursor.empty();
    }
}
