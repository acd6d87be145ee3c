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
package org.pinion.claims;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCounter;
import org.pinion.spi.records.RecordCounts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRow;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.EndedOwners;
import org.pinion.toolkit.internal.TrashReach;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.Commit;

/** The claims of all kinds that are registered on this peer. Thread-safe. */
final class Ledger implements Claims, UsageSource, TrashReach, EndedOwners {
    private static final RecordCounter CHARGED =
            new RecordCounter("claim-bytes", ClaimTable.LIVE, "", ClaimRow.USER, ClaimRow.CHARGED);

    private final Parts parts;
    private final Map<String, KindLedger> kinds = new ConcurrentSkipListMap<>();

    private final Dormant<EndHorizon> horizon;
    private final LedgerTrash trash;

    Ledger(Parts parts, Executors executors) {
        this.parts = parts;
        horizon = new Dormant<>(() -> new EndHorizon(parts, executors));
        trash = new LedgerTrash(this, parts, executors);
    }

    LedgerTrash trash() {
        return trash;
    }

    EndHorizon horizon() {
        // Waits outside the lock under which the horizon is built.
        var unused = parts.of(Datastore.class).get();
        return horizon.get();
    }

    @Override
    public Duration reach(Duration atLeast) {
        return horizon().reach(atLeast);
    }

    @Override
    public Duration span(Duration uptime) {
        return horizon().span(uptime);
    }

    /** Opens and closes kinds until it has those of a list. Of two with one name, the older counts. */
    synchronized void follow(List<ClaimKind> registered, Function<ClaimKind, KindLedger> opener) {
        for (KindLedger open : kinds()) {
            if (!registered.contains(open.rules())) {
                kinds.remove(open.name());
                open.close();
            }
        }
        for (ClaimKind kind : registered) {
            if (!kinds.containsKey(kind.traits().name())) {
                KindLedger opened = opener.apply(kind);
                kinds.put(opened.name(), opened);
                opened.start();
            }
        }
    }

    /** Sorted by name. */
    List<KindLedger> kinds() {
        return List.copyOf(kinds.values());
    }

    KindLedger require(String kind) {
        KindLedger found = kinds.get(kind);
        if (found == null) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the bundle of the claims of the kind \"" + kind
                            + "\" is not running on this peer; try again, or use another peer");
        }
        return found;
    }

    @Override
    public void put(Commit commit, Claim claim) {
        String kind = claim.id().kind();
        require(kind)
                .table()
                .orElseThrow(() -> new IllegalArgumentException(
                        "the kind \"" + kind + "\" has records of its own, and writes its claims there"))
                .put(commit, ClaimRow.of(claim));
    }

    @Override
    public void end(List<Claim> claims, ClaimEnd.Reason reason, RecordCommit.Durability durability) {
        CommitBatch batch = new CommitBatch(parts, durability);
        for (Claim claim : claims) {
            require(claim.id().kind()).end(batch, claim.cid(), claim.id().id(), reason);
        }
        batch.flush();
        PinOwners pins = parts.of(PinOwners.class).get();
        // If this queue is full or lost, the review finds the ends in the log.
        claims.forEach(claim -> pins.changed(claim.cid()));
    }

    @Override
    public Optional<Claim> find(Cid cid, OwnerId id) {
        return require(id.kind()).records().find(cid, id.id());
    }

    @Override
    public Cursor<Claim> live(@Nullable String kind, ClaimSelector selector) {
        return Cursors.flatMap(
                Cursor.of(kind == null ? kinds() : List.of(require(kind))),
                one -> one.hasRecords() ? one.records().live(selector) : Cursor.empty());
    }

    @Override
    public Cursor<Claim> ended(String kind, ClaimSelector selector) {
        KindLedger ledger = require(kind);
        if (!ledger.hasRecords()) {
            return Cursor.empty();
        }
        EndIndex index = ledger.index();
        return index.claims(index.matching(selector));
    }

    @Override
    public Cursor<Claim> endedInternal(String kind, String label) {
        EndIndex index = require(kind).index();
        return index.claims(index.internal(label));
    }

    @Override
    public Optional<PinOwner> find(Cid cid) {
        return kinds().stream()
                .filter(kind ->
                        !kind.rules().traits().isPin() && kind.rules().undo().isPresent() && kind.hasRecords())
                .flatMap(kind -> {
                    EndIndex index = kind.index();
                    return index
                            .claims(index.withCid(cid).filter(EndIndex.Entry::listed))
                            .filter(claim -> !kind.erasures().covers(claim))
                            .take(1)
                            .stream();
                })
                .map(Claim::owner)
                .findFirst();
    }

    @Override
    public boolean isErased(Claim ended) {
        return require(ended.id().kind()).erasures().covers(ended);
    }

    @Override
    public void review(String kind, List<Cid> pins) {
        require(kind).reviewLater(pins);
    }

    @Override
    public List<String> handOver(String from, String to) {
        List<String> left = new ArrayList<>();
        kinds().stream()
                .filter(KindLedger::hasRecords)
                .forEach(one -> left.addAll(one.rules().handOver(from, to)));
        return left;
    }

    @Override
    public Map<String, Long> bytesByUser() {
        Map<String, Long> bytes = new HashMap<>();
        counts().ifPresent(counts -> counts.counts(CHARGED).forEach((user, count) -> bytes.put(user, count.sum())));
        bytes.remove("");
        return bytes;
    }

    @Override
    public long bytesOf(String user) {
        return user.isEmpty()
                ? 0
                : counts().map(counts -> counts.count(CHARGED, user).sum()).orElse(0L);
    }

    /** All kinds share one counter, but each may still have to be converted. Empty if none has a claim. */
    private Optional<RecordCounts> counts() {
        return kinds.values().stream()
                .flatMap(kind -> kind.table().stream())
                .filter(ClaimTable::hasRows)
                .map(ClaimTable::counts)
                .reduce((first, same) -> first);
    }
}
