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
package org.pinion.ipfsconnector.embedded.network;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.RestrictedExchange;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Fetches blocks for a reader that keeps them itself. Thread-safe. */
public final class UnstoredFetches {
    private final IpfsNetwork network;
    private final Duration timeout;

    /** One object, so that bitswap sees that all requests have the same sources. */
    private final Predicate<PeerId> members;

    public UnstoredFetches(IpfsNetwork network, Duration timeout) {
        this.network = network;
        this.timeout = timeout;
        members = network.preferred()::isMember;
    }

    /** Asks only the nodes of members. */
    public CompletableFuture<byte[]> fromMembers(Cid cid) {
        return fetch(cid, () -> {
            network.denylist().check(cid);
            if (!(network.exchange() instanceof RestrictedExchange exchange)) {
                throw new ClusterException(
                        ErrorCode.NOT_SUPPORTED, "the installed block exchange cannot ask single peers");
            }
            return exchange.getFrom(cid, timeout, members);
        });
    }

    /** Asks all connected nodes, and searches for providers. */
    public CompletableFuture<byte[]> fromNetwork(Cid cid) {
        return fetch(cid, () -> network.want(cid, timeout));
    }

    public boolean isConnectedMember(PeerId node) {
        return members.test(node) && network.isConnected(node);
    }

    private static CompletableFuture<byte[]> fetch(Cid cid, Supplier<CompletableFuture<byte[]>> request) {
        CompletableFuture<byte[]> result = new CompletableFuture<>();
        try {
            CompletableFuture<byte[]> want = request.get();
            result.whenComplete((data, failure) -> want.cancel(false));
            want.handle((data, failure) -> failure == null
                    ? result.complete(data)
                    : result.completeExceptionally(NetworkReader.notFetched(cid, failure)));
        } catch (ClusterException refused) {
            result.completeExceptionally(refused);
        }
        return result;
    }
}
