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

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.common.BoundedMap;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.document.Documents;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.KeySearch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.claim.ClaimRecords;
import org.pinion.toolkit.claim.ClaimSelector;

/**
 * This peer's index of the ended claims of one kind. An entry is only a hint: {@link #claims} checks it against the records, so it can stay until it
 * is behind the {@link EndHorizon}. Any thread; blocks on the disk. Its cursors hold no snapshot.
 *
 * @spec bundles/claims/README.md "Local rows"
 */
final class EndIndex {
    private static final int FIRST_PAGE = 8;
    private static final int PAGE = 256;
    private static final int CACHED_GROUPS = 32;
    private static final int DIGEST_BYTES = 8;
    private static final String END_OF_TEXT = "\0";
    private static final ColumnCodec<Entry> ENTRY = Documents.columnCodec(Entry.class);

    private static final Column<String, Entry> BY_TIME = Column.derived(
            Space.META,
            "claims/{kind}/t/",
            ColumnCodec.TEXT.describedAs("inverted end, digest"),
            ENTRY,
            "ended claims, the latest first");

    private static final Column<String, Entry> BY_CID = Column.derived(
            Space.META,
            "claims/{kind}/c/",
            ColumnCodec.TEXT.describedAs("CID, slash, digest"),
            ENTRY,
            "ended claims by their content");

    private static final Column<String, Entry> BY_USER = Column.derived(
            Space.META,
            "claims/{kind}/u/",
            ColumnCodec.TEXT.describedAs("user, 0, inverted end, digest"),
            ENTRY,
            "a user's ended claims, the latest first");

    private static final Column<String, Entry> BY_LABEL = Column.derived(
            Space.META,
            "claims/{kind}/l/",
            ColumnCodec.TEXT.describedAs("escaped label, 0, user, 0, inverted beginning, digest"),
            ENTRY,
            "ended claims by their labels");

    private static final Column<String, Entry> INTERNAL = Column.derived(
            Space.META,
            "claims/{kind}/i/",
            ColumnCodec.TEXT.describedAs("escaped label, 0, 0, beginning, digest"),
            ENTRY,
            "ended internal claims by their labels, the oldest first");

    private final Part<Datastore> store;
    private final ClaimRecords records;
    private final Column<String, Entry> byTime;
    private final Column<String, Entry> byCid;
    private final Column<String, Entry> byUser;
    private final Column<String, Entry> byLabel;
    private final Column<String, Entry> internal;

    /** An ended claim. The times are in milliseconds since 1970. */
    record Entry(
            String key,
            String id,
            Cid cid,
            String user,
            String label,
            long began,
            long ended,
            String reason,
            boolean listed) {
        static Entry of(Claim claim) {
            ClaimEnd end = Objects.requireNonNull(claim.end());
            return new Entry(
                    claim.key(),
                    claim.id().id(),
                    claim.cid(),
                    claim.user(),
                    claim.label(),
                    claim.began().toEpochMilli(),
                    end.time().toEpochMilli(),
                    end.reason().name(),
                    claim.type() != Claim.Type.INTERNAL);
        }

        boolean wasReplaced() {
            return reason.equals(ClaimEnd.Reason.REPLACED.name());
        }

        /** Its user and label. */
        ClaimSelector place() {
            return new ClaimSelector(user, label, false);
        }
    }

    EndIndex(Parts parts, String kind, ClaimRecords records) {
        store = parts.of(Datastore.class);
        byTime = BY_TIME.with(kind);
        byCid = BY_CID.with(kind);
        byUser = BY_USER.with(kind);
        byLabel = BY_LABEL.with(kind);
        internal = INTERNAL.with(kind);
        this.records = records;
    }

    /** Stages the rows of an ended claim, and returns whether it is new. */
    boolean add(WriteBatch batch, Claim ended) {
        Entry entry = Entry.of(ended);
        byte[] value = ENTRY.encode(entry);
        List<byte[]> keys = keys(entry, value);
        boolean isNew = !store.get().contains(Space.META, keys.get(0));
        if (isNew) {
            keys.forEach(key -> batch.put(Space.META, key, value));
        }
        return isNew;
    }

    /** Whether an end was indexed before, perhaps under the key that it had in an earlier release. */
    boolean knows(Claim ended) {
        long millis = ended.endedAt().toEpochMilli();
        return !latest(null, millis, millis)
                .filter(entry -> entry.cid.equals(ended.cid())
                        && entry.id.equals(ended.id().id()))
                .take(1)
                .isEmpty();
    }

    /** Stages the removal of an entry. */
    void remove(WriteBatch batch, Entry entry) {
        keys(entry, ENTRY.encode(entry)).forEach(key -> batch.delete(Space.META, key));
    }

    private List<byte[]> keys(Entry entry, byte[] value) {
        String digest = HexFormat.of().formatHex(Multihash.sha256(value).digest(), 0, DIGEST_BYTES);
        List<byte[]> keys = new ArrayList<>(
                List.of(byTime.key(descending(entry.ended) + digest), byCid.key(entry.cid + "/" + digest)));
        if (entry.listed || !entry.user.isEmpty()) {
            keys.add(byUser.key(entry.user + END_OF_TEXT + descending(entry.ended) + digest));
        }
        if (entry.listed) {
            keys.add(byLabel.key(ofLabel(entry.label, entry.user) + descending(entry.began) + digest));
        } else if (!entry.label.isEmpty()) {
            keys.add(internal.key(ofLabel(entry.label, "") + HexFormat.of().toHexDigits(entry.began) + digest));
        }
        return keys;
    }

    private static String descending(long millis) {
        return HexFormat.of().toHexDigits(~Math.max(0, millis));
    }

    private static String ofLabel(String label, String user) {
        return ofLabelsFrom(label) + END_OF_TEXT + user + END_OF_TEXT;
    }

    /** The escapes keep the order and the prefixes of labels. */
    private static String ofLabelsFrom(String start) {
        return start.replace("\1", "\1\2").replace(END_OF_TEXT, "\1\1");
    }

    private Cursor<Entry> scan(byte[] from, byte[] to) {
        Cursor<Datastore.Row> rows = Cursors.paged(last -> Arrays.compareUnsigned(from, to) >= 0
                ? List.of()
                : store.get()
                        .scan(
                                Space.META,
                                last.map(row -> KeySearch.successor(row.key())).orElse(from),
                                to)
                        .take(last.isEmpty() ? FIRST_PAGE : PAGE));
        return rows.map(row -> ENTRY.decode(row.value()));
    }

    /** The entries from the first whose key begins with one text to the last whose key begins with another. */
    private Cursor<Entry> scan(Column<String, Entry> order, String first, String last) {
        return scan(order.key(first), KeySearch.endOf(order.key(last)));
    }

    private static Optional<Entry> first(Cursor<Entry> entries) {
        return entries.take(1).stream().findFirst();
    }

    boolean isEmpty() {
        return first(scan(byTime, "", "")).isEmpty();
    }

    /** The entries of a user or of everybody that ended between two times, which are included; the latest first. */
    Cursor<Entry> latest(@Nullable String user, long sinceMillis, long untilMillis) {
        String start = user == null ? "" : user + END_OF_TEXT;
        return scan(user == null ? byTime : byUser, start + descending(untilMillis), start + descending(sinceMillis));
    }

    /** The entries with a CID, also the internal ones. */
    Cursor<Entry> withCid(Cid cid) {
        return scan(byCid, cid + "/", cid + "/");
    }

    /** The internal entries with a label, the oldest first. */
    Cursor<Entry> internal(String label) {
        return scan(internal, ofLabel(label, ""), ofLabel(label, ""));
    }

    /** The entries that a selector matches, by label and user, and the one that began last first. */
    Cursor<Entry> matching(ClaimSelector selector) {
        String start = start(selector);
        return scan(byLabel, start, start)
                .filter(entry -> selector.user() == null || entry.user.equals(selector.user()));
    }

    private static String start(ClaimSelector selector) {
        String user = selector.user();
        if (selector.isPrefix()) {
            return ofLabelsFrom(selector.label());
        }
        return user == null ? ofLabelsFrom(selector.label()) + END_OF_TEXT : ofLabel(selector.label(), user);
    }

    /** One entry for each label and user that a selector matches. It skips the others without reading them. */
    Cursor<Entry> places(ClaimSelector selector) {
        String start = start(selector);
        Cursor<Entry> all = Cursors.iterate(last -> first(scan(
                last.map(entry -> KeySearch.endOf(byLabel.key(ofLabel(entry.label, entry.user))))
                        .orElse(byLabel.key(start)),
                KeySearch.endOf(byLabel.key(start)))));
        return all.filter(entry -> selector.user() == null || entry.user.equals(selector.user()));
    }

    /** The entries with the label and user of one that began no later than a time, the one that began last first. */
    Cursor<Entry> begunBy(Entry place, long millis) {
        String start = ofLabel(place.label, place.user);
        return scan(byLabel, start + descending(millis), start);
    }

    /** The claims of the entries that the records confirm. */
    Cursor<Claim> claims(Cursor<Entry> entries) {
        // Otherwise a long history would be read once for each of its versions.
        Map<String, Map<Entry, Claim>> groups = new BoundedMap<>(CACHED_GROUPS, true);
        return Cursors.present(
                entries,
                entry -> Optional.ofNullable(
                        groups.computeIfAbsent(entry.key, this::endedIn).get(entry)));
    }

    private Map<Entry, Claim> endedIn(String key) {
        return records.read(key).claims().stream()
                .filter(claim -> !claim.isLive())
                .collect(Collectors.toMap(Entry::of, claim -> claim, (first, equal) -> first));
    }
}
