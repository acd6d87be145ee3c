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
import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.common.Documents;
import org.pinion.maintenance.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerQueries;

/**
 * Merges the logs of several peers, the newest entry first, with one page of each in memory. A peer that does not answer
 * yields a row with the result {@value #MISSING}, which does not count towards the limit. For one thread; it blocks.
 */
final class ClusterAudit implements Cursor<Map<String, Object>> {
    static final String MISSING = "missing";
    static final Duration TIMEOUT = Duration.ofSeconds(8);

    /** With a fixed number of digits, times sort as text. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final PeerQueries queries;
    private final InstantSource clock;
    private final AuditFilter filter;
    private final Queue<Source> starved = new ArrayDeque<>();
    private final Queue<Source> ready = new PriorityQueue<>(
            Comparator.comparingLong((Source source) -> source.rows.element().timeMillis())
                    .reversed());
    private final List<String> unreachable = new ArrayList<>();
    private long remaining;

    /** The log of one peer. */
    private final class Source {
        final PeerId peer;
        final String name;
        final Queue<AuditRow> rows = new ArrayDeque<>();

        /** Null after the last page. */
        @Nullable
        CompletableFuture<Map<String, Object>> page;

        Source(PeerId peer, String name) {
            this.peer = peer;
            this.name = AuditText.printable(name);
        }

        void request(@Nullable Object position) {
            Map<String, Object> request = new HashMap<>(filter.document());
            request.put("limit", remaining);
            if (position != null) {
                request.put("position", position);
            }
            page = queries.call(peer, AuditQuery.NAME, request, TIMEOUT);
        }

        void fill() {
            while (rows.isEmpty() && page != null) {
                Map<String, Object> response = Waits.await(page, TIMEOUT.multipliedBy(2), "the search");
                Documents.documents(response, "entries").forEach(entry -> rows.add(AuditRow.of(entry)));
                page = null;
                if (response.containsKey("position") && rows.size() < remaining) {
                    request(response.get("position"));
                }
            }
        }
    }

    /**
     * Requests the first page of all peers at once.
     *
     * @param peers their names by their IDs
     */
    ClusterAudit(PeerQueries queries, InstantSource clock, Map<PeerId, String> peers, AuditFilter filter, long limit) {
        this.queries = queries;
        this.clock = clock;
        this.filter = filter;
        remaining = limit;
        peers.forEach((peer, name) -> starved.add(new Source(peer, name)));
        starved.forEach(source -> source.request(null));
    }

    /** The names of the peers so far that may have entries but did not send them. */
    List<String> unreachable() {
        return unreachable;
    }

    @Override
    public @Nullable Map<String, Object> next() {
        if (remaining == 0) {
            return null;
        }
        for (Source source = starved.poll(); source != null; source = starved.poll()) {
            try {
                source.fill();
            } catch (ClusterException e) {
                return missing(source, e);
            }
            if (!source.rows.isEmpty()) {
                ready.add(source);
            }
        }
        Source newest = ready.poll();
        if (newest == null) {
            return null;
        }
        remaining--;
        starved.add(newest);
        return json(newest, newest.rows.remove());
    }

    private Map<String, Object> missing(Source source, ClusterException failure) {
        if (failure.code() != ErrorCode.NOT_SUPPORTED) {
            unreachable.add(source.name);
        }
        List<String> texts = List.of("", "", "", "", "", "", "", AuditText.printable(reason(failure)));
        Map<String, Object> json = json(source, new AuditRow(clock.millis(), 0, texts));
        json.put("result", MISSING);
        return json;
    }

    /** Why a peer sent nothing. */
    static String reason(ClusterException failure) {
        return failure.code() == ErrorCode.NOT_SUPPORTED
                ? "no audit log: the peer runs IPFS Cluster or an earlier release, or its bundle is stopped"
                : "no response: " + failure.getMessage();
    }

    private static Map<String, Object> json(Source source, AuditRow row) {
        Map<String, Object> json = new LinkedHashMap<>();
        json.put("time", TIME.format(Instant.ofEpochMilli(row.timeMillis())));
        json.put("peer", source.peer.toString());
        json.put("peername", source.name);
        AuditRow.FIELDS.forEach(field -> json.put(field, row.text(field)));
        json.put("result", AuditRow.result(row.status()));
        json.put("status", row.status());
        return json;
    }

    @Override
    public void close() {
        // Each page is a call of its own, which ends by its timeout.
    }
}
