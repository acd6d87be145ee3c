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
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** The bitswap side of a crowd peer: it serves blocks and never wants any. Thread-safe. */
final class BitswapServer {
    static final String PROTOCOL = "/ipfs/bitswap/1.2.0";

    private static final int WANTLIST = 1;
    private static final int PAYLOAD = 3;
    private static final int PRESENCES = 4;
    private static final int ENTRIES = 1;
    private static final int ENTRY_CID = 1;
    private static final int ENTRY_CANCEL = 3;
    private static final int ENTRY_WANT_TYPE = 4;
    private static final int ENTRY_SEND_DONT_HAVE = 5;
    private static final int HAVE = 0;
    private static final int DONT_HAVE = 1;

    private final Map<Multihash, byte[]> blocks = new ConcurrentHashMap<>();

    void put(Cid cid, byte[] data) {
        blocks.put(cid.multihash(), data);
    }

    /** The messages that answer one message: one for each block, and one for all presences. */
    List<Protobuf> respond(Protobuf message) {
        List<Protobuf> responses = new ArrayList<>();
        List<Protobuf> presences = new ArrayList<>();
        for (Protobuf entry : message.message(WANTLIST).messages(ENTRIES)) {
            if (entry.number(ENTRY_CANCEL) != 0) {
                continue;
            }
            Cid cid = Cid.ofBytes(entry.bytes(ENTRY_CID));
            byte[] data = blocks.get(cid.multihash());
            if (data != null && entry.number(ENTRY_WANT_TYPE) == 0) {
                responses.add(Protobuf.EMPTY.with(
                        PAYLOAD, Protobuf.EMPTY.with(1, prefix(cid)).with(2, data)));
            } else if (data != null || entry.number(ENTRY_SEND_DONT_HAVE) != 0) {
                presences.add(Protobuf.EMPTY.with(1, cid.bytes()).with(2, data == null ? DONT_HAVE : HAVE));
            }
        }
        if (!presences.isEmpty()) {
            responses.add(Protobuf.EMPTY.withAll(PRESENCES, presences));
        }
        return responses;
    }

    /** A version 1 CID without its digest. */
    private static byte[] prefix(Cid cid) {
        return Arrays.copyOf(cid.bytes(), cid.size() - cid.multihash().digestSize());
    }
}
