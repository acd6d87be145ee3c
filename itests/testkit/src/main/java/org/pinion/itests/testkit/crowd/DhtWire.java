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
import java.util.Collection;
import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/** Field numbers and message types of the Kademlia DHT, and its key space. */
final class DhtWire {
    static final String PROTOCOL = CrowdNetwork.dhtProtocol();

    static final int BUCKET_SIZE = 20;

    static final int TYPE = 1;
    static final int KEY = 2;
    static final int RECORD = 3;
    static final int CLOSER_PEERS = 8;
    static final int PROVIDER_PEERS = 9;

    static final int PUT_VALUE = 0;
    static final int GET_VALUE = 1;
    static final int ADD_PROVIDER = 2;
    static final int GET_PROVIDERS = 3;
    static final int FIND_NODE = 4;

    private DhtWire() {}

    static Protobuf request(int type, byte[] key) {
        return Protobuf.EMPTY.with(TYPE, type).with(KEY, key);
    }

    static Protobuf peer(PeerId id, Multiaddr address) {
        return Protobuf.EMPTY.with(1, id.bytes()).with(2, address.bytes());
    }

    static PeerId idOf(Protobuf peer) {
        return PeerId.ofBytes(peer.bytes(1));
    }

    /** The first 64 bits of a key's place in the key space, which are enough to order a few thousand peers. */
    static long position(byte[] key) {
        return ByteBuffer.wrap(Multihash.sha256(key).digest()).getLong();
    }

    /** The contacts that are closest to a key by XOR distance, the closest first. */
    static List<Contact> closest(Collection<Contact> contacts, byte[] key) {
        long target = position(key);
        return contacts.stream()
                .sorted((a, b) -> Long.compareUnsigned(a.position() ^ target, b.position() ^ target))
                .limit(BUCKET_SIZE)
                .toList();
    }

    /** An entry of a routing table. */
    record Contact(PeerId id, long position, Protobuf encoded) {
        static Contact of(PeerId id, Multiaddr address) {
            return new Contact(id, DhtWire.position(id.bytes()), peer(id, address));
        }
    }
}
