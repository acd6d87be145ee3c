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
package org.pinion.libp2p.kad;

import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.spi.exec.Cancellable;

/** Runs one {@link Lookup} on the network, for the peers near a key or for one peer. Belongs to the lane. */
final class Search {
    private static final int MAX_TOLD = 64;

    /** Sends the request of a search to one peer. */
    interface Query {
        /** Returns the peers that the response names and that may be asked, with their credible addresses. */
        CompletionStage<List<PeerAddresses>> ask(PeerId peer, Requests.Caller caller);
    }

    /** The network, as a search uses it. */
    interface World {
        /** Connects to the peer that is looked for. */
        CompletionStage<Void> connect(PeerId peer, Collection<Multiaddr> addresses);

        /** Whether a peer is connected, and its addresses are known. */
        boolean isLocated(PeerId peer);

        /** Calls back when the time of the search is over. */
        Cancellable timer(Runnable task);
    }

    private final Lookup lookup;
    private final Query query;
    private final World world;
    private final Set<Multiaddr> told = new LinkedHashSet<>();
    private final CompletableFuture<Neighbourhood> result = new CompletableFuture<>();
    private @Nullable PeerId wanted;
    private Consumer<PeerId> onClosePeer = peer -> {};
    private @Nullable Cancellable timer;

    Search(Lookup lookup, Query query, World world) {
        this.lookup = lookup;
        this.query = query;
        this.world = world;
    }

    /** Makes the search end as soon as a peer is located. */
    Search lookingFor(PeerId peer) {
        wanted = peer;
        return this;
    }

    /** Reports each peer that is among the closest known ones at the time of its response. */
    Search onClosePeer(Consumer<PeerId> listener) {
        onClosePeer = listener;
        return this;
    }

    /** Begins with these peers; completes with what was found, also after the timeout or {@link #stop}. */
    CompletableFuture<Neighbourhood> start(Collection<PeerId> first) {
        if (!result.isDone()) {
            lookup.heard(first);
            timer = world.timer(this::stop);
            advance();
        }
        return result;
    }

    /** The addresses that responses gave for the wanted peer. */
    Set<Multiaddr> told() {
        return told;
    }

    private void advance() {
        if (result.isDone()) {
            return;
        }
        if (wanted != null && world.isLocated(wanted)) {
            stop();
            return;
        }
        lookup.next().forEach(this::ask);
        if (lookup.done()) {
            lookup.followUp().forEach(this::ask);
        }
        if (lookup.finished()) {
            stop();
        }
    }

    private void ask(PeerId peer) {
        if (wanted != null && peer.equals(wanted)) {
            // it may not serve the DHT: being reached is all that is asked of it
            world.connect(peer, told).whenComplete((connected, error) -> settle(peer, List.of(), error));
            return;
        }
        Requests.Caller caller = new Requests.Caller() {
            @Override
            public boolean isWaiting() {
                return !result.isDone();
            }

            @Override
            public void overdue() {
                lookup.overdue(peer);
                advance();
            }
        };
        query.ask(peer, caller).whenComplete((peers, error) -> settle(peer, peers, error));
    }

    private void settle(PeerId peer, @Nullable List<PeerAddresses> named, @Nullable Throwable error) {
        if (result.isDone()) {
            return;
        }
        if (error != null || named == null) {
            lookup.failed(peer);
        } else {
            lookup.answered(peer);
            for (PeerAddresses each : named) {
                if (wanted != null && each.id().equals(wanted)) {
                    each.addresses().stream().limit(MAX_TOLD - told.size()).forEach(told::add);
                }
            }
            lookup.heard(named.stream().map(PeerAddresses::id).toList());
            if (lookup.named().contains(peer)) {
                onClosePeer.accept(peer);
            }
        }
        advance();
    }

    /** Ends the search; its queued requests are not sent. */
    void stop() {
        if (timer != null) {
            timer.cancel();
        }
        result.complete(new Neighbourhood(lookup.named(), lookup.result()));
    }
}
