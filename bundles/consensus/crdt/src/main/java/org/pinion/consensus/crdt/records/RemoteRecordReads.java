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
package org.pinion.consensus.crdt.records;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.Majority;
import org.pinion.consensus.common.PagedRecordReader;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRange;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.dag.Utf8Order;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/**
 * Reads records at a majority, for a peer that cannot catch up. Of the versions of a record, the one counts that a merge would keep. Thread-safe;
 * its readers and the handler of its query block.
 */
final class RemoteRecordReads {
    private static final Query<Request, Rows> READ =
            new Query<>("records.read", Request.class, Rows.class, RecordMajority.TIMEOUT);

    /** Any range serves to find out which members respond. */
    private static final RecordRange PROBE = new RecordRange("-", "", "", 1);

    private final LogAccess log;
    private final Voters voters;
    private final Queries queries;

    /**
     * A range, with what the responder needs to tell whether its rows may be merged with the requester's.
     *
     * @param position how far the requester has merged the responder's log; null if it does not use its own rows
     * @param removed the peers whose provisional changes the requester would skip
     */
    record Request(
            RecordRange range,
            @DocumentField(optional = true) @Nullable LogPosition position,
            List<PeerId> removed) {}

    /** {@code position} is how far the responder has merged the requester's log. */
    record Rows(RecordRange.Page records, RecordRange.Page tombstones, LogPosition position) {}

    RemoteRecordReads(LogAccess log, Voters voters, Queries queries) {
        this.log = log;
        this.voters = voters;
        this.queries = queries;
    }

    /** Answers the queries of the other peers until the parts are closed. */
    void serve() {
        queries.answer(READ, (sender, request) -> {
            RecordLog own = log.joined();
            if (own.hasUncheckedRecords()
                    || (request.position != null && own.skipsDeletions(request.position))
                    || !Collections.disjoint(own.storage().provisional().origins(), request.removed)) {
                throw resynchronizing();
            }
            return readHere(own, request.range, own.positionIn(sender));
        });
    }

    private static ClusterException resynchronizing() {
        return new ClusterException(ErrorCode.UNAVAILABLE, "the cluster records are being resynchronized");
    }

    /** A record that is deleted or written between the two scans must not be missed by both, so the tombstones are read twice. */
    private static Rows readHere(RecordLog own, RecordRange range, LogPosition position) {
        Datastore store = own.storage().store();
        RecordRange.Page before = range.readTombstones(store);
        RecordRange.Page records = range.readRecords(store);
        return new Rows(records, newest(List.of(before, range.readTombstones(store))), position);
    }

    /** Finds a majority, and returns a reader that keeps to it: another one could have other parts of a commit that is still spreading. */
    CompletionStage<RecordReader> open() {
        boolean usesOwnRows = !log.joined().hasUncheckedRecords();
        List<PeerId> responders = new CopyOnWriteArrayList<>();
        List<Map.Entry<String, CompletionStage<?>>> responses = new ArrayList<>();
        responses.add(Map.entry(
                "this peer",
                usesOwnRows
                        ? CompletableFuture.completedFuture(true)
                        : CompletableFuture.failedFuture(resynchronizing())));
        for (MemberState member : voters.others()) {
            responses.add(Map.entry(
                    member.name(),
                    member.online()
                            ? queries.send(member.peer(), READ, new Request(PROBE, null, List.of()))
                                    .thenAccept(outcome -> {
                                        outcome.orThrow();
                                        responders.add(member.peer());
                                    })
                            : CompletableFuture.failedFuture(Voters.offline())));
        }
        return Majority.of(responses).thenApply(reached -> {
            List<PeerId> majority = List.copyOf(responders);
            return new PagedRecordReader(range -> read(range, majority, usesOwnRows));
        });
    }

    private RecordRange.Page read(RecordRange range, List<PeerId> peers, boolean usesOwnRows) {
        RecordLog own = log.joined();
        List<PeerId> removed =
                List.copyOf(Removals.read(own.storage().store()).accepted().keySet());
        List<Rows> all = new ArrayList<>();
        for (PeerOutcome<Rows> outcome : queries.askEach(
                peers, READ, peer -> new Request(range, usesOwnRows ? own.positionIn(peer) : null, removed))) {
            Rows rows = outcome.orThrow();
            if (own.skipsDeletions(rows.position)) {
                throw resynchronizing();
            }
            all.add(rows);
        }
        if (usesOwnRows) {
            all.add(readHere(own, range, LogPosition.START));
        }
        RecordRange.Page page = newest(all.stream()
                .flatMap(rows -> Stream.of(rows.records, rows.tombstones))
                .toList());
        page.changes().forEach(own::observed);
        return page;
    }

    /** Merges pages of one range, up to the first key at which one of them has ended early. */
    private static RecordRange.Page newest(List<RecordRange.Page> pages) {
        String nextKey = pages.stream()
                .map(RecordRange.Page::nextKey)
                .filter(key -> !key.isEmpty())
                .min(Utf8Order.INSTANCE)
                .orElse("");
        NavigableMap<String, RecordChange> versions = new TreeMap<>(Utf8Order.INSTANCE);
        for (RecordRange.Page page : pages) {
            page.changes()
                    .forEach(change ->
                            versions.merge(change.key(), change, (one, other) -> other.supersedes(one) ? other : one));
        }
        return RecordRange.Page.of((nextKey.isEmpty() ? versions : versions.headMap(nextKey, false)).values(), nextKey);
    }
}
