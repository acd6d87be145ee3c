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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.PeerAddresses;
import org.pinion.libp2p.api.ProtocolException;
import org.pinion.libp2p.kad.KadMessage.Link;
import org.pinion.libp2p.kad.KadMessage.Peer;
import org.pinion.libp2p.kad.KadMessage.Value;

/**
 * What the questions of other peers are answered. Belongs to the lane.
 *
 * @spec https://github.com/libp2p/specs/blob/master/kad-dht/README.md
 */
final class Answers {
    /** What is known about peers. */
    interface Known {
        /** This peer. */
        PeerId self();

        /** The peers of the table that are nearest to a point. */
        List<PeerId> nearest(KadId target, int count);

        /** Where a peer is, this one included. */
        List<Multiaddr> addresses(PeerId peer);

        /** The peers that are connected now. */
        Set<PeerId> connected();
    }

    /**
     * The sender of a request.
     *
     * @param sameMachine true if it is connected over loopback
     */
    record Asker(PeerId peer, boolean sameMachine) {}

    private final Scope scope;
    private final int width;
    private final Known known;
    private final ServerRecords records;

    Answers(Scope scope, int width, Known known, ServerRecords records) {
        this.scope = scope;
        this.width = width;
        this.known = known;
        this.records = records;
    }

    /**
     * Returns the response, which is empty when the request has none. Completes in the lane. Fails with a {@link
     * ProtocolException} if the request breaks a rule, with a {@link Refusal}, or with the error of the record store.
     */
    CompletableFuture<Optional<KadMessage>> to(KadMessage question, Asker asker) {
        try {
            return switch (question.kind()) {
                case PING -> CompletableFuture.completedFuture(Optional.of(question));
                case FIND_NODE -> CompletableFuture.completedFuture(Optional.of(findNode(question, asker)));
                case GET_PROVIDERS -> getProviders(question, asker).thenApply(Optional::of);
                // The specification asks for an echo, but Go peers would take it for the response to their next
                // request.
                case ADD_PROVIDER -> addProvider(question, asker).thenApply(stored -> Optional.empty());
                case GET_VALUE -> getValue(question, asker).thenApply(Optional::of);
                case PUT_VALUE -> putValue(question, asker).thenApply(stored -> Optional.of(question));
            };
        } catch (ProtocolException | Refusal e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private KadMessage findNode(KadMessage question, Asker asker) {
        checkKey(question, Limits.REQUEST_BYTES);
        return question.answer(null, closer(question.key(), KadCodec.peerId(question.key()), asker), List.of());
    }

    private CompletableFuture<KadMessage> getProviders(KadMessage question, Asker asker) {
        checkKey(question, Limits.PROVIDER_KEY_BYTES);
        return records.providers(scope, question.key()).thenApply(providers -> {
            Set<PeerId> connected = known.connected();
            List<Peer> having = new ArrayList<>();
            int addressBytes = 0;
            for (PeerAddresses provider : providers) {
                Set<Multiaddr> all = new LinkedHashSet<>(provider.addresses());
                all.addAll(known.addresses(provider.id()));
                List<Multiaddr> addresses = scope.credible(all, asker.sameMachine);
                int bytes = addresses.stream()
                        .mapToInt(address -> address.bytes().length)
                        .sum();
                boolean fits = addressBytes + bytes <= Limits.PROVIDER_ADDRESS_BYTES;
                addressBytes += fits ? bytes : 0;
                having.add(peer(provider.id(), fits ? addresses : List.of(), connected));
            }
            return question.answer(null, closer(question.key(), null, asker), having);
        });
    }

    private CompletableFuture<?> addProvider(KadMessage question, Asker asker) {
        checkKey(question, Limits.PROVIDER_KEY_BYTES);
        for (Peer provider : question.providers()) {
            if (provider.id().equals(asker.peer) && !provider.addresses().isEmpty()) {
                List<Multiaddr> addresses = scope.credible(provider.addresses(), asker.sameMachine);
                return records.addProvider(scope, question.key(), new PeerAddresses(asker.peer, addresses));
            }
        }
        throw new Refusal(asker.peer + " names no provider with an address, or another than itself");
    }

    private CompletableFuture<KadMessage> getValue(KadMessage question, Asker asker) {
        checkKey(question, Limits.REQUEST_BYTES);
        return records.value(scope, question.key())
                .thenApply(
                        found -> question.answer(found.orElse(null), closer(question.key(), null, asker), List.of()));
    }

    private CompletableFuture<?> putValue(KadMessage question, Asker asker) {
        checkKey(question, Limits.REQUEST_BYTES);
        Value value = question.value();
        if (value == null) {
            throw ProtocolException.resetStream(asker.peer + " wants to store nothing");
        }
        if (!Arrays.equals(question.key(), value.key())) {
            throw ProtocolException.resetStream("a value to store names another key than its message");
        }
        if (value.value().length > Limits.VALUE_BYTES) {
            throw ProtocolException.resetStream(
                    "a value to store has " + value.value().length + " bytes, limit " + Limits.VALUE_BYTES);
        }
        return records.putValue(scope, question.key(), value.value());
    }

    private static void checkKey(KadMessage question, int max) {
        int length = question.key().length;
        if (length == 0 || length > max) {
            throw ProtocolException.resetStream(
                    question.kind() + " with a key of " + length + " bytes, must be 1 to " + max);
        }
    }

    /**
     * The peers near a key whose address is known. A peer that is looked for itself comes first, whoever it is: that is
     * how peers are found that do not serve the DHT.
     */
    private List<Peer> closer(byte[] key, @Nullable PeerId wanted, Asker asker) {
        Set<PeerId> ids = new LinkedHashSet<>();
        if (wanted != null) {
            ids.add(wanted);
        }
        // two more, for the asker and for the one that comes first
        known.nearest(KadId.of(key), width + 2).stream()
                .filter(id -> !id.equals(asker.peer) && !id.equals(known.self()))
                .forEach(ids::add);
        List<Peer> closer = new ArrayList<>();
        Set<PeerId> connected = known.connected();
        int room = width;
        for (PeerId id : ids) {
            List<Multiaddr> addresses = scope.credible(known.addresses(id), asker.sameMachine);
            boolean first = wanted != null && id.equals(wanted);
            if (!addresses.isEmpty() && (first || room > 0)) {
                closer.add(peer(id, addresses, connected));
                room -= first ? 0 : 1;
            }
        }
        return closer;
    }

    private static Peer peer(PeerId id, List<Multiaddr> addresses, Set<PeerId> connected) {
        return new Peer(id, addresses, connected.contains(id) ? Link.CONNECTED : Link.NOT_CONNECTED);
    }
}
