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

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.json.document.Documents;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCounter;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimSelector;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The claims of a kind that has no records of its own. An end is a record of its own, so that no concurrent write undoes it. Thread-safe.
 *
 * @spec bundles/claims/README.md "Records"
 */
final class StoredClaims implements ClaimRecords {
    private static final String LIVE = "claims";
    private static final int PAGE = 500;

    private final String kind;
    private final TableRows<Row> live;
    private final TableRows<Row> ends;
    /** Counts what may have added a row, so that the pins of a cluster without such claims cost no lookup. */
    private final AtomicLong changes = new AtomicLong();

    private volatile long emptyAtChanges = -1;
    /** The notification of this peer's own first row may come after its pin is claimed. */
    private volatile boolean hasWritten;

    /** A claim, which has {@code ended} and {@code reason} in the table of ends. */
    record Row(
            String user,
            String label,
            String version,
            String ownerLabel,
            String protection,
            String name,
            int minCopies,
            int maxCopies,
            long bytes,
            @DocumentField(optional = true) boolean internal,
            @DocumentField(optional = true) boolean direct,
            @DocumentField(optional = true) @Nullable Map<String, String> metadata,
            @DocumentField(optional = true) @Nullable Instant expires,
            @DocumentField(optional = true) @Nullable Instant began,
            @DocumentField(optional = true) @Nullable Instant ended,
            @DocumentField(optional = true) @Nullable String reason) {
        static Row of(Claim claim) {
            PinOptions terms = claim.owner().terms();
            ClaimEnd end = claim.end();
            return new Row(
                    claim.user(),
                    claim.label(),
                    claim.version(),
                    claim.owner().label(),
                    claim.owner().protection(),
                    terms.name(),
                    terms.replicationMin(),
                    terms.replicationMax(),
                    Math.max(0, claim.bytes()),
                    claim.type() == Claim.Type.INTERNAL,
                    terms.mode() == PinMode.DIRECT,
                    terms.metadata().isEmpty() ? null : terms.metadata(),
                    terms.expireAt(),
                    claim.began(),
                    end == null ? null : end.time(),
                    end == null ? null : end.reason().name());
        }
    }

    private StoredClaims(String kind, Parts parts) {
        this.kind = kind;
        // The codec is made at its first use, so that an idle peer does not load it.
        RowCodec<Row> codec = RowCodec.of(Documents::toJson, (key, value) -> Documents.fromJson(value, Row.class));
        // An unreadable claim is like one that has not arrived, and an unreadable end still ends its claim.
        live = Table.of(LIVE, codec)
                .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
                .skipUnreadable()
                .open(parts);
        ends = Table.of("claim-ends", codec)
                .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
                .skipUnreadable()
                .open(parts);
    }

    static ClaimRecords open(String kind, Parts parts) {
        StoredClaims opened = new StoredClaims(kind, parts);
        opened.live.listen(key -> opened.changes.incrementAndGet(), opened.changes::incrementAndGet);
        opened.live.storage().listen(opened.changes::incrementAndGet);
        return opened;
    }

    /** False if no kind has a live claim here. May block. */
    boolean mayHaveRows() {
        long seen = changes.get();
        if (!mayOwnAny() || !live.isReadable()) {
            return false;
        }
        if (live.isEmpty()) {
            emptyAtChanges = seen;
            return false;
        }
        return true;
    }

    void put(Commit commit, Claim claim) {
        if (!claim.isLive() || claim.type() == Claim.Type.EMPTY) {
            throw new IllegalArgumentException("the claim " + claim.id() + " must be live and have content");
        }
        hasWritten = true;
        commit.put(live, key(claim.cid(), claim.id().id()), Row.of(claim));
    }

    private String key(Cid cid, String id) {
        return kind + "/" + cid + "/" + id;
    }

    @Override
    public List<Source> sources() {
        Function<String, Optional<String>> own =
                key -> key.startsWith(kind + "/") ? Optional.of(key) : Optional.empty();
        return List.of(new Source(live, own), new Source(ends, own));
    }

    @Override
    public Group read(String key) {
        if (!ends.contains(key)) {
            return new Group(
                    live.get(key).map(row -> toClaim(key, row)).stream().toList(), null);
        }
        Claim ended = ends.get(key)
                .map(row -> toClaim(key, row))
                .filter(claim -> !claim.isLive())
                .orElseGet(() -> unknown(key).withEnd(new ClaimEnd(Instant.EPOCH, ClaimEnd.Reason.UNKNOWN)));
        // A restore or a concurrent change can bring the row of a claim that has ended.
        return new Group(List.of(ended), live.contains(key) ? Instant.EPOCH : null);
    }

    private Claim unknown(String key) {
        return toClaim(key, new Row("", "", "", "", "", "", 0, 0, 0, true, false, null, null, null, null, null));
    }

    private Claim toClaim(String key, Row row) {
        String[] names = key.split("/", 3);
        PinOptions terms = PinOptions.builder()
                .name(row.name)
                .replication(row.minCopies, row.maxCopies)
                .expireAt(row.expires)
                .mode(row.direct ? PinMode.DIRECT : PinMode.RECURSIVE)
                .metadata(Objects.requireNonNullElse(row.metadata, Map.of()))
                .build();
        ClaimEnd.Reason reason = Stream.of(ClaimEnd.Reason.values())
                .filter(known -> known.name().equals(row.reason))
                .findFirst()
                .orElse(ClaimEnd.Reason.UNKNOWN);
        return new Claim(
                new PinOwner(new OwnerId(kind, names[2]), row.ownerLabel, terms, row.protection),
                Cid.parse(names[1]),
                row.internal ? Claim.Type.INTERNAL : Claim.Type.CONTENT,
                key,
                row.user,
                row.label,
                row.version,
                row.bytes,
                Objects.requireNonNullElse(row.began, Instant.EPOCH),
                row.ended == null ? null : new ClaimEnd(row.ended, reason));
    }

    @Override
    public boolean mayOwn(Cid cid) {
        return mayOwnAny();
    }

    private boolean mayOwnAny() {
        return hasWritten || changes.get() != emptyAtChanges;
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        return !mayHaveRows()
                ? List.of()
                : unended(live.entries(key(cid, ""))).take(Integer.MAX_VALUE).stream()
                        .sorted(Comparator.comparing(Claim::began))
                        .map(Claim::owner)
                        .toList();
    }

    private Cursor<Claim> unended(Cursor<Map.Entry<String, Row>> rows) {
        return rows.filter(row -> !ends.contains(row.getKey())).map(row -> toClaim(row.getKey(), row.getValue()));
    }

    @Override
    public Optional<Claim> find(Cid cid, String id) {
        return read(key(cid, id)).claims().stream().findFirst();
    }

    @Override
    public Cursor<Claim> live(ClaimSelector selector) {
        Cursor<Map.Entry<String, Row>> rows = Cursors.paged(last -> live.entries(
                        kind + "/", last.map(row -> row.getKey() + " ").orElse(""))
                .take(PAGE));
        return unended(rows).filter(claim -> claim.type() != Claim.Type.INTERNAL && selector.matches(claim));
    }

    @Override
    public void end(Commit commit, Cid cid, String id, ClaimEnd end) {
        String key = key(cid, id);
        Claim ending = find(cid, id).orElseGet(() -> unknown(key));
        commit.put(ends, key, Row.of(ending.withEnd(end))).delete(live, key);
    }

    @Override
    public void prune(Commit commit, String key, Instant now, Instant oldestKept) {
        if (ends.contains(key) && live.contains(key)) {
            commit.delete(live, key);
        } else if (read(key).claims().stream()
                .anyMatch(claim -> !claim.isLive() && claim.endedAt().isBefore(oldestKept))) {
            commit.delete(ends, key);
        }
    }

    private static RecordCounter bytes() {
        return new RecordCounter("claim-bytes", LIVE, "", "user", "bytes");
    }

    /** The bytes of all kinds that the ledger stores. */
    long bytesOf(String user) {
        return user.isEmpty() ? 0 : live.counts().count(bytes(), user).sum();
    }

    /** As {@link #bytesOf}, for all users. */
    Map<String, Long> bytesByUser() {
        return live.counts().counts(bytes()).entrySet().stream()
                .filter(user -> !user.getKey().isEmpty())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, user -> user.getValue().sum()));
    }
}
