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
package org.pinion.libp2p.host.relay;

import java.io.IOException;
import java.util.List;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * A place at a relay. Its voucher is not kept: nothing of ours shows it to anybody.
 *
 * @param expireSeconds when it ends, in Unix seconds
 * @param addresses of the relay; unreadable ones were skipped
 * @spec https://github.com/libp2p/specs/blob/master/relay/circuit-v2.md
 */
record Reservation(long expireSeconds, List<Multiaddr> addresses) {
    Reservation {
        addresses = List.copyOf(addresses);
    }

    byte[] encode() {
        return Proto.write(out -> {
            out.writeUInt64(1, expireSeconds);
            Proto.writeAddresses(out, 2, addresses);
        });
    }

    static Reservation decode(ProtoMessage fields) throws IOException {
        return new Reservation(fields.number(1, 0), fields.addresses(2, RelayPeer.MAX_ADDRESSES));
    }
}
