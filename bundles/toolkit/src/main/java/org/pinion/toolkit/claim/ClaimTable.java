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
package org.pinion.toolkit.claim;

import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.records.RecordCounts;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * The claims of one kind in the cluster records, whose tables all kinds share. A feature writes its claims here, in the commits that have its
 * other rows. It needs no running ledger for that. Thread-safe.
 *
 * @spec bundles/claims/README.md "Records"
 */
public final class ClaimTable extends ClaimReader {
    /** The table of the live claims, by kind and place. */
    public static final String LIVE = "live-claims";
    /** The table that finds the place of a claim by its CID. */
    public static final String PLACES = "claim-places";
    /** The table of the ended claims. An end is a row of its own, so that no concurrent write undoes it. */
    public static final String ENDS = "ended-claims";

    /** No backup brings a plugin back, because it would run code that nobody has asked for since. */
    private static final String UNRESTORED_KIND = "plugin";

    private final TableRows<ClaimRow> live;
    private final TableRows<String> places;
    private final TableRows<ClaimRow> ends;
    private final ClaimConversion conversion;
    private final Part<PinCodec> codec;

    /** Counts what may have added a row, so that the pins of a cluster without such claims cost no lookup. */
    private final AtomicLong changes = new AtomicLong();

    private volatile long emptyAtChanges = -1;
    /** The notification of this peer's own first row may come after its pin is claimed. */
    private volatile boolean hasWritten;

    /** How the live claims of a kind are sorted. */
    public enum Order {
        /** By CID and ID. */
        CID,
        /** By CID, user and ID. An ID has no slash. */
        CID_AND_USER,
        /** By the place that the feature chooses, such as a label. A second row finds each claim by its CID. */
        PLACE
    }

    private ClaimTable(
            String kind,
            Order order,
            TableRows<ClaimRow> live,
            TableRows<String> places,
            TableRows<ClaimRow> ends,
            ClaimConversion conversion,
            Part<PinCodec> codec) {
        super(kind, order, live, places, ends, conversion::await);
        this.live = live;
        this.places = places;
        this.ends = ends;
        this.conversion = conversion;
        this.codec = codec;
    }

    /** Opens the claims of a kind that is sorted by CID, until the parts are closed. */
    public static ClaimTable open(String kind, Parts parts) {
        return open(kind, Order.CID, parts, FormerClaims.tablesOf(kind));
    }

    /**
     * Opens the claims of a kind, until the parts are closed. Nothing is read yet.
     *
     * @param former where earlier releases have kept them; they are converted in this order
     */
    public static ClaimTable open(String kind, Order order, Parts parts, List<FormerTable> former) {
        Part<PinCodec> codec = parts.of(PinCodec.class);
        RowCodec<ClaimRow> rows =
                RowCodec.of(row -> row.encode(codec::get), (key, value) -> ClaimRow.decode(key, value, codec::get));
        Table<ClaimRow> live = Table.of(LIVE, rows)
                .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
                .withPolicyForPrefix(UNRESTORED_KIND + "/", new TablePolicy(TablePolicy.Restore.SKIP, false));
        ClaimTable table = new ClaimTable(
                kind,
                order,
                // To its pin, an unreadable claim is like one that has not arrived. A label must not seem free for
                // that.
                (order == Order.PLACE ? live : live.skipUnreadable()).open(parts),
                Table.of(PLACES, RowCodec.TEXT)
                        .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, false))
                        .open(parts),
                Table.of(ENDS, rows)
                        .withPolicy(new TablePolicy(TablePolicy.Restore.ADD_MISSING, true))
                        .unreadableAs(ClaimTable::unreadableEnd)
                        .open(parts),
                new ClaimConversion(kind, former, parts),
                codec);
        TableRows.listenToAll(parts, table::changed);
        table.storage().listen(() -> {
            table.changes.incrementAndGet();
            table.conversion.mayBeNeeded();
        });
        return table;
    }

    private static ClaimRow unreadableEnd(String key) {
        String[] names = key.split("/", 3);
        return ClaimRow.unknown(new OwnerId(names[0], names[2]), cidOf(names[1] + "/"))
                .withEnd(new ClaimEnd(Instant.EPOCH, ClaimEnd.Reason.UNKNOWN));
    }

    private void changed(String table, String key) {
        if (table.equals(LIVE)) {
            if (key.startsWith(prefix)) {
                changes.incrementAndGet();
            }
        } else {
            conversion.changed(table);
        }
    }

    /** The key of a claim, which sorts by the bytes of its CID. */
    public static String keyOf(Cid cid, String id) {
        return HexFormat.of().formatHex(cid.bytes()) + "/" + id;
    }

    /** The CID that a key begins with. */
    public static Cid cidOf(String key) {
        return Cid.ofBytes(HexFormat.of().parseHex(key, 0, key.indexOf('/')));
    }

    /** These claims as a {@linkplain org.pinion.toolkit.table.Commits#barrier barrier} shows them. */
    public ClaimReader through(RecordReader reader) {
        return new ClaimReader(
                kind, order, live.through(reader), places.through(reader), ends.through(reader), conversion::await);
    }

    /** The place that a record of the table {@link #LIVE} has among these claims; empty if it is of another kind or table. */
    public Optional<String> placeIn(String table, String recordKey) {
        return table.equals(LIVE) ? within(recordKey) : Optional.empty();
    }

    private Optional<String> within(String recordKey) {
        return recordKey.startsWith(prefix) ? Optional.of(recordKey.substring(prefix.length())) : Optional.empty();
    }

    /** Decodes a live or an ended claim of a backup. */
    public ClaimRow decode(ClusterRecord saved) {
        return ClaimRow.decode(saved.key(), saved.value(), codec::get);
    }

    /** The tables whose changes concern these claims, each with the keys of the claims that its records belong to. */
    public List<ClaimRecords.Source> sources() {
        ClaimRecords.Source begun = switch (order) {
            case CID -> new ClaimRecords.Source(live, prefix, this::within);
            case CID_AND_USER ->
                new ClaimRecords.Source(live, prefix, key -> within(key).map(place -> place.replaceFirst("/.*/", "/")));
            case PLACE -> new ClaimRecords.Source(places, prefix, this::within);
        };
        List<ClaimRecords.Source> all =
                new ArrayList<>(List.of(begun, new ClaimRecords.Source(ends, prefix, this::within)));
        all.addAll(conversion.sources());
        return all;
    }

    /** As {@link TableRows#listen(Consumer, Runnable)}, with the places of changed rows. */
    public void listen(Consumer<String> changed, Runnable reordered) {
        live.listen(key -> within(key).ifPresent(changed), reordered);
    }

    /** As {@link TableRows#listen(Consumer)}, with the keys of changed ends. */
    public void listenToEnds(Consumer<String> changed) {
        ends.listen(key -> within(key).ifPresent(changed));
    }

    /** As {@link TableRows#storage}. */
    public Part<?> storage() {
        return live.storage();
    }

    /** As {@link TableRows#isReadable}. */
    public boolean isReadable() {
        return live.isReadable();
    }

    /** As {@link TableRows#unwritable}. */
    public Optional<String> unwritable() {
        return live.unwritable();
    }

    /** As {@link TableRows#counts}. */
    public RecordCounts counts() {
        conversion.await();
        return live.counts();
    }

    /** Whether its writes can be {@linkplain #quiet quiet}, so that no listener learns of the first one. */
    public boolean hasQuietWrites() {
        return order == Order.PLACE;
    }

    /** False if the kind certainly has no live claim. Never blocks. */
    public boolean mayHaveRows() {
        return hasWritten || hasQuietWrites() || changes.get() != emptyAtChanges || !conversion.isKnownToBeDone();
    }

    /** As {@link #mayHaveRows}, but it may block to find out. */
    public boolean hasRows() {
        long seen = changes.get();
        if (!mayHaveRows() || !isReadable()) {
            return false;
        }
        if (hasWritten || hasQuietWrites() || !places("", "").take(1).isEmpty()) {
            return true;
        }
        emptyAtChanges = seen;
        return false;
    }

    /** Whether no claim of an earlier release is left. Blocks on the disk. */
    public boolean isConverted() {
        return conversion.isDone();
    }

    /** Converts the claims of earlier releases, until all are or it is stopped. Blocks. */
    public void convert(BooleanSupplier isStopping) {
        conversion.run(this, new ClaimReader(kind, order, live, places, ends, () -> {}), isStopping);
    }

    private String placeOf(ClaimRow row) {
        Claim claim = row.claim();
        String id = claim.id().id();
        return switch (order) {
            case CID -> keyOf(claim.cid(), id);
            case CID_AND_USER -> row.place().isEmpty() ? keyOf(claim.cid(), claim.user() + "/" + id) : row.place();
            case PLACE -> row.place();
        };
    }

    private String recordKeyOf(ClaimRow row) {
        return prefix + keyOf(row.claim().cid(), row.claim().id().id());
    }

    /** Adds the beginning of a claim to a commit. Putting a live claim again changes it. */
    public Commit put(Commit commit, ClaimRow row) {
        if (!row.claim().isLive()) {
            throw new IllegalArgumentException("the claim " + row.claim().id() + " has ended, so give it a new ID");
        }
        hasWritten = true;
        commit.put(live, prefix + placeOf(row), row);
        return order == Order.PLACE ? commit.put(places, recordKeyOf(row), row.place()) : commit;
    }

    /** Adds the end of a claim to a commit, in writes that a full disk accepts. The claim need not have a row here. */
    public Commit end(Commit commit, ClaimRow row, ClaimEnd end) {
        return remove(changeEnd(commit, row.withEnd(end)), row);
    }

    /** Adds the change of an end to a commit. */
    public Commit changeEnd(Commit commit, ClaimRow ended) {
        return commit.put(ends, recordKeyOf(ended), ended);
    }

    /** Adds the removal of a claim's rows to a commit, without an end. Only a claim that has one, or has no pin, may lose its rows. */
    public Commit remove(Commit commit, ClaimRow row) {
        String place = placeOf(row);
        if (!place.isEmpty()) {
            vacate(commit, place);
        }
        return order == Order.PLACE ? commit.delete(places, recordKeyOf(row)) : commit;
    }

    /** Adds the deletion of the row at a place to a commit, for a claim that gets another place. */
    public Commit vacate(Commit commit, String place) {
        return commit.delete(live, prefix + place);
    }

    /** Adds the deletion of an end to a commit. Without it a row of the claim would count again, so those go too. */
    public Commit forget(Commit commit, ClaimRow ended) {
        removeLeftovers(commit, ended);
        return commit.delete(ends, recordKeyOf(ended));
    }

    /** Adds the deletion of the rows that an ended claim still has on this peer to a commit. */
    public void removeLeftovers(Commit commit, ClaimRow ended) {
        String key = ended.claim().key();
        Optional<String> place = placeOf(key);
        Stream.concat(place.stream(), Stream.of(ended.place()).filter(any -> order == Order.PLACE))
                .filter(one ->
                        at(one).filter(row -> row.claim().key().equals(key)).isPresent())
                .forEach(one -> vacate(commit, one));
        if (order == Order.PLACE && place.isPresent()) {
            commit.delete(places, prefix + key);
        }
    }

    /** As {@link Commit#requireFirstKey}, for places. */
    public Commit requireFirst(Commit commit, String start, String firstPlace) {
        return commit.requireFirstKey(live, prefix + start, firstPlace.isEmpty() ? "" : prefix + firstPlace);
    }

    /** Adds the removal of a pin to the commit that ends its claim, unless it has further ones of this kind. */
    public void removePin(Commit commit, DerivedPin removal, ClaimReader reader, String key, String place) {
        String ofCid = prefix + keyOf(removal.pin().cid(), "");
        if (order != Order.PLACE) {
            var unused = commit.addPin(removal, reader.liveRows(), ofCid, (only, any) -> only.equals(prefix + place));
        } else if (commit.addPin(removal, reader.placeRows(), ofCid, (only, any) -> only.equals(prefix + key))) {
            quiet(commit, key, place, true, true);
        }
    }

    /**
     * As {@link Commit#quiet}.
     *
     * @param toFeature whether those who {@link #listen} need not hear of the claim's row
     * @param toLedger whether the ledger need not review the claim
     */
    public void quiet(Commit commit, String key, String place, boolean toFeature, boolean toLedger) {
        if (toFeature) {
            commit.quiet(live, prefix + place);
        }
        if (toLedger) {
            commit.quiet(places, prefix + key);
        }
    }
}
