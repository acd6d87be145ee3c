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
package org.pinion.itests.testkit.crowd;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.crowd.DhtWire.Contact;

/** The DHT side of a crowd peer: a fixed routing table and the provider records that it was given. Thread-safe. */
final class DhtServer {
    private final Map<Multihash, Map<PeerId, Protobuf>> providers = new ConcurrentHashMap<>();
    private final Map<ByteBuffer, Contact> neighbours = new ConcurrentHashMap<>();
    private volatile List<Contact> table = List.of();

    /** Fills the buckets from the members in a random order, as a node that has been online for long has them. */
    void fillTable(PeerId self, List<Contact> members, Random random) {
        long own = DhtWire.position(self.bytes());
        List<Contact> order = new ArrayList<>(members);
        Collections.shuffle(order, random);
        int[] sizes = new int[Long.SIZE + 1];
        List<Contact> kept = new ArrayList<>();
        for (Contact member : order) {
            int bucket = Long.numberOfLeadingZeros(member.position() ^ own);
            if (!member.id().equals(self) && sizes[bucket]++ < DhtWire.BUCKET_SIZE) {
                kept.add(member);
            }
        }
        table = List.copyOf(kept);
    }

    /** Remembers a DHT client, which only a lookup of its own id returns. */
    void addNeighbour(Contact client) {
        neighbours.put(ByteBuffer.wrap(client.id().bytes()), client);
    }

    void addProvider(Multihash key, Protobuf provider) {
        providers
                .computeIfAbsent(key, first -> Collections.synchronizedMap(new LinkedHashMap<>()))
                .put(DhtWire.idOf(provider), provider);
    }

    boolean hasProvider(Multihash key, PeerId provider) {
        return providers.getOrDefault(key, Map.of()).containsKey(provider);
    }

    /** The response to a request; empty for ADD_PROVIDER, which has none. */
    Optional<Protobuf> respond(PeerId sender, Protobuf request) {
        int type = (int) request.number(DhtWire.TYPE);
        byte[] key = request.bytes(DhtWire.KEY);
        if (type == DhtWire.ADD_PROVIDER) {
            request.messages(DhtWire.PROVIDER_PEERS).stream()
                    .filter(peer -> DhtWire.idOf(peer).equals(sender) && peer.bytes(2).length > 0)
                    .forEach(peer -> addProvider(Multihash.ofBytes(key), peer));
            return Optional.empty();
        }
        if (type == DhtWire.PUT_VALUE) {
            return Optional.of(request);
        }
        List<Protobuf> closer = Stream.concat(
                        Stream.ofNullable(neighbours.get(ByteBuffer.wrap(key))), DhtWire.closest(table, key).stream())
                .map(Contact::encoded)
                .toList();
        Protobuf response = DhtWire.request(type, key).withAll(DhtWire.CLOSER_PEERS, closer);
        if (type == DhtWire.GET_PROVIDERS) {
            Map<PeerId, Protobuf> known = providers.getOrDefault(Multihash.ofBytes(key), Map.of());
            response = response.withAll(DhtWire.PROVIDER_PEERS, List.copyOf(known.values()));
        }
        return Optional.of(response);
    }
}
