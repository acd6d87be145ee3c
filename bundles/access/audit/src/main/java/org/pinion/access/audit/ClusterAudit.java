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

import java.time.Instant;
import java.time.InstantSource;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.audit.AuditEntry;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;

/**
 * Merges the logs of several peers, the newest entry first, with one page of each in memory. A peer that does not answer
 * yields a row with the result {@value #MISSING}, which does not count towards the limit. For one thread; it blocks.
 */
final class ClusterAudit implements Cursor<AuditEntry> {
    static final String MISSING = "missing";

    /** With a fixed number of digits, times sort as text. */
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final Queries queries;
    private final InstantSource clock;
    private final AuditFilter filter;
    private final Queue<Source> starved = new ArrayDeque<>();
    private final Queue<Source> ready = new PriorityQueue<>(
            Comparator.comparingLong((Source source) -> source.rows.element().time())
                    .reversed());
    private final List<String> unreachable = new ArrayList<>();
    private long remaining;

    /** The log of one peer. */
    private final class Source {
        final PeerId peer;
        final String name;
        final Queue<AuditProtocol.Row> rows = new ArrayDeque<>();

        /** Null after the last page. */
        @Nullable
        CompletableFuture<PeerOutcome<AuditProtocol.Page>> page;

        Source(PeerId peer, String name) {
            this.peer = peer;
            this.name = AuditText.printable(name);
        }

        void request(@Nullable Map<String, Long> position) {
            page = queries.send(peer, AuditProtocol.PAGE, filter.request(remaining, position));
        }

        /** Waits for rows or the end of the log, and returns the outcome if the peer did not answer. */
        @Nullable
        PeerOutcome<?> fill() {
            while (rows.isEmpty() && page != null) {
                PeerOutcome<AuditProtocol.Page> outcome =
                        Waits.await(page, AuditProtocol.TIMEOUT.multipliedBy(2), "the search");
                page = null;
                if (outcome.response().isEmpty()) {
                    return outcome;
                }
                AuditProtocol.Page response = outcome.orThrow();
                rows.addAll(response.entries());
                if (response.position() != null && rows.size() < remaining) {
                    request(response.position());
                }
            }
            return null;
        }
    }

    /**
     * Requests the first page of all peers at once.
     *
     * @param peers their names by their IDs
     */
    ClusterAudit(Queries queries, InstantSource clock, Map<PeerId, String> peers, AuditFilter filter, long limit) {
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
    public @Nullable AuditEntry next() {
        if (remaining == 0) {
            return null;
        }
        for (Source source = starved.poll(); source != null; source = starved.poll()) {
            PeerOutcome<?> failure = source.fill();
            if (failure != null) {
                return missing(source, failure);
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
        AuditProtocol.Row row = newest.rows.remove();
        return entry(newest, row, AuditRow.result(row.status()));
    }

    private AuditEntry missing(Source source, PeerOutcome<?> failure) {
        if (failure.isUnknown()) {
            unreachable.add(source.name);
        }
        return entry(
                source, new AuditProtocol.Row(clock.millis(), 0, "", "", "", "", "", "", "", reason(failure)), MISSING);
    }

    /** Why a peer sent nothing. */
    static String reason(PeerOutcome<?> failure) {
        return failure.kind() == PeerOutcome.Kind.UNSUPPORTED
                ? "no audit log: the peer runs IPFS Cluster, or its bundle is stopped"
                : "no response: " + failure.error();
    }

    /** The sender need not have cleaned the texts. */
    private static AuditEntry entry(Source source, AuditProtocol.Row row, String result) {
        return new AuditEntry(
                TIME.format(Instant.ofEpochMilli(row.time())),
                source.peer,
                source.name,
                AuditText.printable(row.user()),
                AuditText.printable(row.role()),
                AuditText.printable(row.credential()),
                AuditText.printable(row.remote()),
                AuditText.printable(row.api()),
                AuditText.printable(row.action()),
                AuditText.printable(row.target()),
                AuditText.printable(row.message()),
                result,
                row.status());
    }

    @Override
    public void close() {
        // Each page is a call of its own, which ends by its timeout.
    }
}
