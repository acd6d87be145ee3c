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
package org.pinion.spi.ipfsnode;

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;

/** How the node in this process finds content and other nodes beyond its connections, and is found. Any thread. */
public interface NodeRouting {
    /**
     * Looks for nodes that are said to have something. Done when enough were found or nobody is left to ask, and failed
     * when nobody could be asked; cancelling it ends the search.
     *
     * @param most how many are enough
     * @param found gets each of them once; must not block
     */
    CompletableFuture<Void> findProviders(Cid cid, int most, Consumer<Provider> found);

    /** Where a node is, without {@code /p2p}; {@code NOT_FOUND} if nobody who was asked knows. */
    CompletableFuture<List<Multiaddr>> findPeer(PeerId peer);

    /** Tells others now that this node has something, whatever its settings say; fails when nobody could be told. */
    CompletableFuture<Void> provide(List<Cid> cids);

    /** Who is asked, with Kubo's names: auto, autoclient, dht, dhtclient, dhtserver or delegated. */
    String type();

    /** What was announced since the start. */
    Announced announced();

    /**
     * A node that is said to have something.
     *
     * @param id the node
     * @param addresses where it is said to be, without {@code /p2p}; possibly none
     * @param protocols how it is said to give it, under the names of delegated routing; empty if that was not told
     */
    record Provider(PeerId id, List<Multiaddr> addresses, List<String> protocols) {
        /** Copies the lists. */
        public Provider {
            addresses = List.copyOf(addresses);
            protocols = List.copyOf(protocols);
        }
    }

    /**
     * What was announced.
     *
     * @param total how often something was announced, renewals included
     * @param together how many the last announcement named
     * @param interval after how long everything is announced again; zero = never
     * @param average what announcing one took
     * @param took what the last announcement took
     * @param last when that ended; null = there was none
     * @param failure why the last attempt reached nobody; empty = it did
     */
    record Announced(
            long total,
            long together,
            Duration interval,
            Duration average,
            Duration took,
            @Nullable Instant last,
            String failure) {}
}
