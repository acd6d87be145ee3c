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
package org.pinion.access.audit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.QueryHandler;

/**
 * Answers a trusted peer with one page of this peer's log, the newest entry first, or with the log's status.
 *
 * <p>A request has the fields of an {@link AuditFilter}, a {@code limit}, and from the second page on the {@code position} of the previous
 * response. A response has {@code entries}, and a {@code position} unless it is the last. A request with {@code status}
 * gets that instead.
 */
final class AuditQuery implements QueryHandler {
    static final String NAME = "audit.log";

    private static final int MAX_PAGE_BYTES = 256 << 10;
    private static final int FIELD_NAME_BYTES = 100;

    /** A search for something rare ends its page early, so that it responds in time. */
    private static final int MAX_SCANNED = 50_000;

    private static final Duration FLUSH_WAIT = Duration.ofSeconds(1);

    private final AuditStore store;
    private final AuditWriter writer;
    private final BooleanSupplier recordsAll;

    private record Head(AuditCategory category, AuditStore.Numbered entry, Cursor<AuditStore.Numbered> rest) {}

    /** @param recordsAll whether requests are recorded also on APIs that require no authentication */
    AuditQuery(AuditStore store, AuditWriter writer, BooleanSupplier recordsAll) {
        this.store = store;
        this.writer = writer;
        this.recordsAll = recordsAll;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        if (!request.containsKey("position")) {
            writer.flush()
                    .completeOnTimeout(null, FLUSH_WAIT.toMillis(), TimeUnit.MILLISECONDS)
                    .join();
        }
        return Cursor.of(List.of(request.containsKey("status") ? status() : page(request)));
    }

    private Map<String, Object> status() {
        long entries = 0;
        long bytes = 0;
        long dropped = 0;
        for (AuditCategory category : AuditCategory.values()) {
            AuditStore.Extent extent = store.extent(category);
            entries += extent.entries();
            bytes += extent.bytes();
            dropped += extent.dropped() + writer.unrecordedDrops(category);
        }
        String recording = recordsAll.getAsBoolean()
                ? "all"
                : writer.settings().mode().equals("off") ? "nothing" : "authenticated";
        return Map.of("recording", recording, "entries", entries, "bytes", bytes, "dropped", dropped);
    }

    private Map<String, Object> page(Map<String, Object> request) {
        Map<?, ?> previous = request.get("position") instanceof Map<?, ?> given ? given : Map.of();
        Queue<Head> heads = new PriorityQueue<>(
                Comparator.comparingLong((Head head) -> head.entry.row().timeMillis())
                        .reversed());
        List<Cursor<AuditStore.Numbered>> opened = new ArrayList<>();
        try {
            for (AuditCategory category : AuditCategory.values()) {
                long below = previous.isEmpty() ? Long.MAX_VALUE : Documents.numberOrZero(previous, category.text());
                Cursor<AuditStore.Numbered> rows = store.below(category, below);
                opened.add(rows);
                advance(heads, category, rows);
            }
            List<Map<String, Object>> entries =
                    matching(heads, AuditFilter.of(request), Documents.number(request, "limit"));
            Map<String, Object> position = new HashMap<>();
            heads.forEach(head -> position.put(head.category.text(), head.entry.number() + 1));
            return position.isEmpty() ? Map.of("entries", entries) : Map.of("entries", entries, "position", position);
        } finally {
            opened.forEach(Cursor::close);
        }
    }

    private static List<Map<String, Object>> matching(Queue<Head> heads, AuditFilter filter, long limit) {
        List<Map<String, Object>> entries = new ArrayList<>();
        long bytes = 0;
        for (int scanned = 0;
                !heads.isEmpty() && scanned < MAX_SCANNED && entries.size() < limit && bytes < MAX_PAGE_BYTES;
                scanned++) {
            Head head = heads.remove();
            AuditRow row = head.entry.row();
            if (filter.matches(row)) {
                entries.add(row.document());
                bytes += FIELD_NAME_BYTES + row.encode().length;
            }
            advance(heads, head.category, head.rest);
        }
        return entries;
    }

    private static void advance(Queue<Head> heads, AuditCategory category, Cursor<AuditStore.Numbered> rows) {
        AuditStore.Numbered next = rows.next();
        if (next != null) {
            heads.add(new Head(category, next, rows));
        }
    }
}
