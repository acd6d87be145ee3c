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
package org.pinion.libp2p.api;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/** Finds peers and content with the help of other peers. Any thread; completions run on a thread of the routing: must not block. */
public interface Routing extends AutoCloseable {
    /**
     * The addresses of a peer, without {@code /p2p}: those of the peerstore if it is connected and has any, else what others know.
     * They are in the peerstore for a while as well. Calls for the same peer share one search.
     *
     * <p>Fails with a {@link NetworkException}: NO_ADDRESS (nobody who was asked knows the peer), LIMIT (too many
     * searches at once), CLOSED.
     */
    CompletionStage<List<Multiaddr>> findPeer(PeerId peer);

    /**
     * The peers nearest to a key (a peer id in bytes, or any other) that answered, the nearest first, at most as many as
     * a bucket holds; empty when no peer is known. Fails with a {@link NetworkException}: LIMIT, CLOSED.
     */
    CompletionStage<List<PeerAddresses>> closestPeers(byte[] key);

    /**
     * Looks for peers that said to have something. Completes when enough were found or nobody is left to ask; cancelling
     * it ends the search. Fails with a {@link NetworkException}: LIMIT, CLOSED.
     *
     * @param key the multihash of what is looked for, in bytes
     * @param most how many peers are enough
     * @param found gets each of them once, with the addresses that were told, possibly none; on a thread of the routing
     */
    default CompletableFuture<Void> findProviders(byte[] key, int most, Consumer<PeerAddresses> found) {
        return CompletableFuture.completedFuture(null);
    }

    /**
     * Tells the peers nearest to each key that we have what it stands for. They remember it for 48 hours. Keys whose
     * SHA-256 begin alike lie together: one search serves many of them, so large sets come in that order.
     *
     * <p>Returns for each key how many peers accepted its record, or 0 if fewer than a fifth of its closest peers did, in
     * which case the caller should retry the key. Peers of the LAN DHT get the records too, but count only as long as the
     * public DHT has never had a peer and is not {@linkplain DhtOptions#expectsWan expected}. Cancelling the future
     * starts no further lookups. Fails with a {@link NetworkException}: NO_ADDRESS (we have no address that the peers
     * could use, or no peer is known), LIMIT, CLOSED.
     *
     * @param keys multihashes in bytes
     */
    default CompletableFuture<List<Integer>> provide(List<byte[]> keys) {
        return CompletableFuture.failedFuture(
                new NetworkException(NetworkException.Reason.NO_ADDRESS, "this routing tells nobody what we have"));
    }

    /**
     * Looks for the best valid IPNS record of a name, and sends it to the closest peers that lack it. Returns the
     * serialized record, or empty if the peers that responded have none. Fails with a {@link NetworkException}: NO_ADDRESS
     * (no peer responded), LIMIT, CLOSED.
     */
    default CompletableFuture<Optional<byte[]>> getIpnsRecord(PeerId name) {
        return CompletableFuture.completedFuture(Optional.empty());
    }

    /**
     * Stores a serialized IPNS record here and on the peers closest to its name, which keep it for up to 48 hours. Peers
     * count as they do for {@link #provide}. Fails with an {@link IllegalArgumentException} if the record is invalid or a
     * peer has a better one, or with a {@link NetworkException}: NO_ADDRESS (no peer accepted it), LIMIT, CLOSED.
     */
    default CompletableFuture<Void> putIpnsRecord(PeerId name, byte[] record) {
        return CompletableFuture.failedFuture(
                new NetworkException(NetworkException.Reason.NO_ADDRESS, "this routing stores no records"));
    }

    /**
     * Checks the known peers and looks for more, connecting to them; completes when done. Calls made while one runs are
     * served together by the next one. Runs by itself at the interval of the settings, and when the first peers are met.
     */
    CompletionStage<Void> refresh();

    /** The peers that are asked now. */
    Set<PeerId> peers();

    /** Stops to answer and to ask; what waits fails with CLOSED. Returns when its threads are gone. */
    @Override
    void close();
}
