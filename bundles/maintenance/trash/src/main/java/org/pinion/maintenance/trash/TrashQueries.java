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
package org.pinion.maintenance.trash;

import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.UnaryOperator;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.state.PinCodec;

/**
 * Answers the queries of {@link ClusterTrash} from this peer's trash. A request has the caller's clock in {@code now}, and all
 * times in it and in its response are by that clock, so the peers' clocks need not agree.
 */
final class TrashQueries {
    /** Responds with the retention. */
    static final String INFO = "trash.info";

    /** Responds with the CIDs that match a filter: the next ones in their order, or the latest unpins. With {@code shards} it includes those. */
    static final String FIND = "trash.find";

    /** Responds with the entries of CIDs, and with how many of the CIDs fit into the response. */
    static final String LOOKUP = "trash.lookup";

    /** Releases the entries of CIDs, or all. */
    static final String EMPTY = "trash.empty";

    static final int MAX_FOUND = 1_000;

    /** A response has at most 1 MiB. */
    private static final int LOOKUP_BYTES = 256 << 10;

    private final InstantSource clock;
    private final LocalTrash trash;
    private final TrashReleases releases;
    private final NodeCopies copies;
    private final Part<PinCodec> codec;

    private record Handler(String name, UnaryOperator<Map<String, Object>> respond) implements QueryHandler {
        @Override
        public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
            return Cursor.of(List.of(respond.apply(request)));
        }
    }

    TrashQueries(InstantSource clock, Parts parts, LocalTrash trash, TrashReleases releases, NodeCopies copies) {
        this.clock = clock;
        this.trash = trash;
        this.releases = releases;
        this.copies = copies;
        codec = parts.of(PinCodec.class);
    }

    List<QueryHandler> handlers() {
        return List.of(
                new Handler(
                        INFO, request -> Map.of("retention", trash.retention().toMillis())),
                new Handler(FIND, this::find),
                new Handler(LOOKUP, this::lookup),
                new Handler(EMPTY, this::empty));
    }

    private Map<String, Object> find(Map<String, Object> request) {
        long offset = Documents.number(request, "now") - clock.millis();
        TrashFilter filter = TrashFilter.of(request);
        long limit = Math.min(Documents.number(request, "limit"), MAX_FOUND);
        boolean latest = Documents.flag(request, "latest");
        boolean shards = Boolean.TRUE.equals(request.get("shards"));
        Cid after = request.containsKey("after") ? Cid.parse(Documents.text(request, "after")) : null;
        Queue<TrashEntry> found =
                latest ? new PriorityQueue<>(Comparator.comparingLong(TrashEntry::unpinnedMillis)) : new ArrayDeque<>();
        boolean more = false;
        try (Cursor<TrashEntry> all = trash.update().list(after)) {
            for (TrashEntry entry = all.next(); entry != null; entry = all.next()) {
                if (!(entry.isWhole() || (shards && entry.pin().type() == PinType.SHARD))
                        || !filter.matches(entry.pin(), entry.unpinnedMillis() + offset)
                        || trash.isPinned(entry.cid())) {
                    continue;
                }
                more = found.size() >= limit;
                if (more && !latest) {
                    break;
                }
                found.add(entry);
                if (more) {
                    found.remove();
                }
            }
        }
        List<Map<String, Object>> pins = found.stream()
                .map(entry -> Map.<String, Object>of(
                        "cid", entry.cid().toString(), "unpinned", entry.unpinnedMillis() + offset))
                .toList();
        return Map.of("pins", pins, "more", more);
    }

    private Map<String, Object> lookup(Map<String, Object> request) {
        long now = Documents.number(request, "now");
        long offset = now - clock.millis();
        TrashStore store = trash.update();
        List<Map<String, Object>> entries = new ArrayList<>();
        long bytes = 0;
        int done = 0;
        for (Cid cid : Documents.cids(request, "cids")) {
            if (bytes >= LOOKUP_BYTES) {
                break;
            }
            done++;
            TrashEntry entry = store.get(cid);
            if (entry != null && !trash.isPinned(cid)) {
                byte[] pin = codec.get().encode(entry.pin());
                bytes += pin.length;
                entries.add(Map.of(
                        "pin",
                        pin,
                        "unpinned",
                        entry.unpinnedMillis() + offset,
                        "expires",
                        now + trash.retention().toMillis() - (store.uptimeMillis() - entry.uptimeMillis()),
                        "bytes",
                        entry.bytes(),
                        "held",
                        copies.isHeld(entry.pin())));
            }
        }
        return Map.of("entries", entries, "done", done);
    }

    private Map<String, Object> empty(Map<String, Object> request) {
        TrashReleases.Released released = Waits.awaitOrCancel(
                Documents.flag(request, "all") ? releases.empty() : releases.empty(Documents.cids(request, "cids")),
                TrashReleases.MAX_WAIT,
                "emptying the trash");
        return Map.of("entries", released.entries(), "copies", released.copies());
    }
}
