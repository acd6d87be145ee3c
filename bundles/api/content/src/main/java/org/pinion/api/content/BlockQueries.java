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
package org.pinion.api.content;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.query.QueryHandler;

/**
 * Transfers stored blocks between peers over the cluster's own connections. This works when their IPFS nodes are not
 * connected, and it stores nothing at the peer that reads. Thread-safe.
 */
final class BlockQueries implements QueryHandler {
    private static final String NAME = "content.block";

    /** Smaller than the limit of a document. */
    private static final int PART_BYTES = 512 << 10;

    private final ContentServices services;

    BlockQueries(ContentServices services) {
        this.services = services;
    }

    @Override
    public String name() {
        return NAME;
    }

    /** The response is empty if the block is missing. Otherwise it has the block in parts, or only its size for a probe. */
    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        Cid cid = Cid.parse(String.valueOf(request.get("cid")));
        byte[] data = services.denylist().get().blocks(cid) ? null : services.readStored(cid);
        if (data == null) {
            return Cursor.empty();
        }
        if (request.containsKey("probe")) {
            return Cursor.of(List.of(Map.of("size", data.length)));
        }
        List<Map<String, Object>> parts = new ArrayList<>();
        for (int from = 0; from == 0 || from < data.length; from += PART_BYTES) {
            byte[] part = data.length <= PART_BYTES
                    ? data
                    : Arrays.copyOfRange(data, from, Math.min(data.length, from + PART_BYTES));
            parts.add(Map.of("data", part));
        }
        return Cursor.of(parts);
    }

    /** Asks whether a peer has stored a block, without blocking. */
    static CompletableFuture<Boolean> probe(PeerQueries queries, PeerId peer, Cid cid, Duration timeout) {
        return queries.call(peer, NAME, Map.of("cid", cid, "probe", true), timeout)
                .thenApply(response -> response.containsKey("size"));
    }

    /** Downloads a block; returns null if the peer sends none, or one that does not match the CID. Blocks. */
    static byte @Nullable [] download(PeerQueries queries, PeerId peer, Cid cid, Duration timeout) {
        byte[] data = null;
        try (Cursor<Map<String, Object>> parts = queries.stream(peer, NAME, Map.of("cid", cid), timeout)) {
            for (Map<String, Object> part = parts.next(); part != null; part = parts.next()) {
                if (!(part.get("data") instanceof byte[] more)) {
                    return null;
                }
                data = data == null ? more : concat(data, more);
                if (data.length > CarReader.MAX_SECTION_BYTES) {
                    return null;
                }
            }
        }
        return data != null && cid.multihash().matches(data) ? data : null;
    }

    private static byte[] concat(byte[] first, byte[] second) {
        byte[] both = Arrays.copyOf(first, first.length + second.length);
        System.arraycopy(second, 0, both, first.length, second.length);
        return both;
    }
}
