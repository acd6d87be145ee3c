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
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerRestore;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.toolkit.claim.BackupRules;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimKind;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.claim.Claims;
import org.pinion.toolkit.internal.RestoreCheck;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.TableRows;

/** The claims of one kind, which it presents to the cluster as owners of pins. Its review is dormant until the kind has a row. Thread-safe. */
final class KindLedger implements OwnerSource {
    /** Most writes are complete after this time, so that their pins need no second look. */
    private static final Duration DEBOUNCE = Duration.ofSeconds(1);

    /** An end also stops a write that is still running, so it has to outlast the slowest one. */
    private static final Duration SHORTEST_RETENTION = Duration.ofHours(2);

    private final ClaimKind kind;
    private final ClaimRecords records;
    private final @Nullable ClaimTable table;
    private final List<ClaimRecords.Source> sources;
    private final Ledger ledger;
    private final Parts parts;
    private final Executors executors;
    private final Part<RecordQuorum> quorum;
    private final TableRows<?> storage;
    private final Dormant<ClaimReview> review;
    private final Job job;

    KindLedger(Ledger ledger, ClaimKind kind, Parts parts, Executors executors) {
        this.ledger = ledger;
        this.kind = kind;
        this.parts = parts;
        this.executors = executors;
        quorum = parts.of(RecordQuorum.class);
        Optional<ClaimRecords> own = kind.records();
        table = own.isPresent() ? null : kind.table().orElseGet(() -> ClaimTable.open(name(), parts));
        records = table == null ? own.orElseThrow() : new StoredClaims(kind, table);
        sources = records.sources();
        review = new Dormant<>(() -> new ClaimReview(this));
        storage = sources.get(0).table();
        job = Job.define("claims." + name(), JobScope.ONE_PEER_PER_KEY, parts, executors)
                .needs(
                        storage.storage(),
                        parts.of(PinOwners.class),
                        parts.of(Datastore.class),
                        parts.of(PinChanges.class))
                .debounce(DEBOUNCE)
                .paced(2, Duration.ofSeconds(5))
                .build(this::step);
    }

    private record ImportCheck(KindLedger ledger, BackupRules rules) implements RestoreCheck {
        @Override
        public List<String> tables() {
            return rules.tables();
        }

        @Override
        public Verdict check(Function<String, Cursor<ClusterRecord>> tables, boolean isDryRun) {
            new Commits(ledger.parts).catchUpIfPossible();
            return new SavedRecords(ledger, rules, isDryRun).check(tables);
        }
    }

    void start() {
        parts.provide(OwnerSource.class, this);
        kind.backup().ifPresent(rules -> parts.provide(RestoreCheck.class, new ImportCheck(this, rules)));
        TableRows.listenToAll(parts, (changed, key) -> {
            for (ClaimRecords.Source source : sources) {
                if (source.table().name().equals(changed) && key.startsWith(source.prefix())) {
                    job.wake();
                }
            }
        });
        job.wake();
    }

    private Next step(JobRun run) {
        if (table != null) {
            table.convert(run::isStopping);
            if (!table.isConverted()) {
                return Next.NOW;
            }
            // From now on, the pins of a cluster without such claims cost no lookup.
            var unused = table.hasRows();
        }
        boolean hasRecords = hasRecords() || (table != null && table.hasQuietWrites());
        return hasRecords || review.ifBuilt().isPresent() ? review.get().step(run, hasRecords) : Next.IDLE;
    }

    /** Whether one of its tables has a row. */
    boolean hasRecords() {
        for (ClaimRecords.Source source : sources) {
            if (!source.table().keys(source.prefix()).take(1).isEmpty()) {
                return true;
            }
        }
        return false;
    }

    String name() {
        return kind.traits().name();
    }

    ClaimKind rules() {
        return kind;
    }

    ClaimRecords records() {
        return records;
    }

    /** The live claims with a CID among which are those that let a caller read it. */
    Cursor<Claim> live(Cid cid, Caller caller) {
        return kind.live(cid, caller)
                .orElseGet(() -> Cursors.present(
                                Cursor.of(records.owners(cid)),
                                owner -> records.find(cid, owner.id().id()))
                        .filter(Claim::isLive));
    }

    /** Empty if its claims follow from a history. */
    Optional<ClaimTable> table() {
        return Optional.ofNullable(table);
    }

    Parts parts() {
        return parts;
    }

    EndHorizon horizon() {
        return ledger.horizon();
    }

    /** Whether its ended claims are of no use without their content, unlike a request, which is only the wish for a pin. */
    boolean needsContent() {
        return kind.traits().hasCurrent() && !kind.traits().isPin();
    }

    /**
     * Claims that ended before this time may be pruned. Under CRDT, a peer that returns can still bring a pin that lists one of them, which
     * only its end removes again.
     */
    Instant oldestKept(Instant now) {
        RecordQuorum records = quorum.now();
        boolean isOnlyForUndo = table != null && kind.undo().isPresent();
        boolean goesWithContent = isOnlyForUndo && records != null && records.commitsPins();
        return now.minus(horizon().reach(goesWithContent ? SHORTEST_RETENTION : Claims.MIN_RETENTION));
    }

    /** See {@link ClaimReview#countTrash}. */
    long countTrash(String user, long sinceMillis, long beforeMillis) {
        return hasRecords() ? review.get().countTrash(user, sinceMillis, beforeMillis) : 0;
    }

    LedgerTrash trash() {
        return ledger.trash();
    }

    /** See {@link ClaimFollower#preview}. */
    void previewChanges() {
        review.ifBuilt().ifPresent(ClaimReview::previewChanges);
    }

    Executors executors() {
        return executors;
    }

    /** The index of its ended claims, with all records that this peer has. */
    EndIndex index() {
        return review.get().currentIndex();
    }

    /** Its ended claims, with all records that this peer has. Only for a kind with {@link ClaimKind#undo}. */
    KindHistory history() {
        return new KindHistory(
                this, kind.undo().orElseThrow(), index(), review.get().erasures());
    }

    PrunedEnds pruned() {
        return review.get().pruned();
    }

    Erasures erasures() {
        return review.get().erasures();
    }

    /** False while there are no records, as with some third-party consensus. Never blocks. */
    boolean isReadable() {
        return storage.isReadable();
    }

    /** See {@link Claims#review}. */
    void reviewLater(List<Cid> pins) {
        review.get().add(pins);
        job.wake();
    }

    /** Adds the end of a claim to a batch, unless it has ended. */
    void end(CommitBatch batch, Cid cid, String id, ClaimEnd.Reason reason) {
        if (records.find(cid, id).map(Claim::isLive).orElse(endsWithPin())) {
            ClaimEnd end = new ClaimEnd(executors.clock().instant(), reason);
            batch.add(commit -> records.end(commit, cid, id, end));
        }
    }

    void close() {
        parts.close();
    }

    @Override
    public String kind() {
        return name();
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return records.mayOwn(cid);
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return records.owners(cid);
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        return isReadable()
                && records.find(cid, id)
                        .filter(claim -> !claim.isLive() || claim.type() == Claim.Type.EMPTY)
                        .isPresent();
    }

    @Override
    public boolean endsWithPin() {
        return kind.traits().endsWithPin();
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        CommitBatch batch = new CommitBatch(parts, RecordCommit.Durability.LOCAL);
        ids.forEach(id -> end(batch, cid, id, ClaimEnd.Reason.REMOVED));
        batch.flush();
    }

    @Override
    public void expire(Instant now, Predicate<Cid> cids) {
        Optional<ClaimReview> running = review.ifBuilt();
        if (running.isPresent() && storage.unwritable().isEmpty()) {
            running.get().expiry().endBefore(now, cids);
        }
    }

    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        return restore(new OwnerRestore(cid, ids, now, null, false)).outcome() == OwnerRestore.Outcome.KEPT;
    }

    @Override
    public OwnerRestore.Result restore(OwnerRestore saved) {
        if (!kind.isRestoredFromBackups()) {
            return OwnerRestore.Result.of(saved.ids().stream()
                    .allMatch(id ->
                            records.find(saved.cid(), id).filter(Claim::isLive).isPresent()));
        }
        return isReadable() ? new SavedClaims(this, saved).bringBack() : OwnerRestore.Result.of(true);
    }

    @Override
    public boolean edit(Cid cid, String id, PinOptions terms) {
        return kind.edit(cid, id, terms);
    }
}
