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

import java.util.ArrayList;
import java.util.List;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;

/** Sends DHT requests from a crowd peer to one server. Every call waits for the server's response. */
final class DhtClient {
    private static final int RECORD_KEY = 1;
    private static final int RECORD_VALUE = 2;
    private static final int BATCH = 1000;

    private final CrowdPeer peer;
    private final Multiaddr server;

    DhtClient(CrowdPeer peer, Multiaddr server) {
        this.peer = peer;
        this.server = server;
    }

    PeerId id() {
        return peer.id();
    }

    void addProvider(List<Multihash> keys) throws Exception {
        Protobuf self = peer.contact().encoded();
        for (int from = 0; from < keys.size(); from += BATCH) {
            List<Protobuf> requests = new ArrayList<>();
            for (Multihash key : keys.subList(from, Math.min(from + BATCH, keys.size()))) {
                requests.add(DhtWire.request(DhtWire.ADD_PROVIDER, key.bytes()).with(DhtWire.PROVIDER_PEERS, self));
            }
            // ADD_PROVIDER has no response; the response to a later request shows that the server has read it.
            requests.add(DhtWire.request(DhtWire.FIND_NODE, id().bytes()));
            peer.call(server, requests);
        }
    }

    List<PeerId> providers(Multihash key) throws Exception {
        return call(DhtWire.request(DhtWire.GET_PROVIDERS, key.bytes())).messages(DhtWire.PROVIDER_PEERS).stream()
                .map(DhtWire::idOf)
                .toList();
    }

    /** Fails if the server refuses the record. */
    void putValue(byte[] key, byte[] value) throws Exception {
        call(DhtWire.request(DhtWire.PUT_VALUE, key)
                .with(DhtWire.RECORD, Protobuf.EMPTY.with(RECORD_KEY, key).with(RECORD_VALUE, value)));
    }

    /** The stored value; empty if there is none. */
    byte[] getValue(byte[] key) throws Exception {
        return call(DhtWire.request(DhtWire.GET_VALUE, key))
                .message(DhtWire.RECORD)
                .bytes(RECORD_VALUE);
    }

    private Protobuf call(Protobuf request) throws Exception {
        return peer.call(server, List.of(request));
    }
}
