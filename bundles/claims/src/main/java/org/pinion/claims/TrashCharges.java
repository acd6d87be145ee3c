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

import java.util.HexFormat;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/**
 * This peer's count of the bytes that users have in the trash. Content counts once for a user, by the claim that ended last. Thread-safe;
 * blocks on the disk.
 *
 * @spec bundles/claims/README.md "A user's trash"
 */
final class TrashCharges {
    private static final int PAGE = 500;
    private static final ColumnCodec<Charge> CHARGE = Documents.columnCodec(Charge.class);
    private static final Column<String, Charge> BY_CONTENT = Column.derived(
            Space.META,
            "ledger/trash/c/",
            ColumnCodec.TEXT.describedAs("user, 0, CID"),
            CHARGE,
            "what counts as a user's trash");
    private static final Column<String, Charge> BY_END = Column.derived(
            Space.META,
            "ledger/trash/e/",
            ColumnCodec.TEXT.describedAs("end in hexadecimal, mark"),
            CHARGE,
            "the same, the oldest first");
    private static final Column<String, Charge> BY_MARK = Column.derived(
            Space.META,
            "ledger/trash/m/",
            ColumnCodec.TEXT.describedAs("mark"),
            CHARGE,
            "the same, by the record that would erase it");
    private static final Column<String, Long> SUMS = Column.derived(
            Space.META,
            "ledger/trash/s/",
            ColumnCodec.TEXT.describedAs("user"),
            ColumnCodec.LONG,
            "the bytes in a user's trash");

    private static final Column<String, Long> UNCOUNTED = Column.derived(
            Space.META,
            "ledger/trash/u/",
            ColumnCodec.TEXT.describedAs("user, 0, kind"),
            ColumnCodec.LONG,
            "the users whose trash is counted, with the time before which their ends are still to be added");

    /**
     * An ended claim that counts.
     *
     * @param ended in milliseconds since 1970
     * @param mark the key of the record in {@link Erasures} that would erase it
     */
    record Charge(String kind, String user, Cid cid, long bytes, long ended, String mark) {}

    private final Part<Datastore> store;

    TrashCharges(Parts parts) {
        store = parts.of(Datastore.class);
    }

    /** The time before which a user's ends of a kind are still to be added, or 0 if none is; empty if they are not counted at all. */
    OptionalLong uncountedBefore(String user, String kind) {
        Long millis = UNCOUNTED.get(store.get(), user + "\0" + kind);
        return millis == null ? OptionalLong.empty() : OptionalLong.of(millis);
    }

    void setUncountedBefore(String user, String kind, long millis) {
        store.get().write(ClaimTasks.newBatch().put(UNCOUNTED, user + "\0" + kind, millis), Datastore.Durability.LATER);
    }

    long bytesOf(String user) {
        return SUMS.getOr(store.get(), user, 0L);
    }

    Optional<Charge> find(String user, Cid cid) {
        return Optional.ofNullable(BY_CONTENT.get(store.get(), contentKey(user, cid)));
    }

    Optional<Charge> withMark(String mark) {
        return Optional.ofNullable(BY_MARK.get(store.get(), mark));
    }

    /** The cursor holds no snapshot. */
    Cursor<Charge> of(String user) {
        return between(BY_CONTENT, user + "\0", user + "\1");
    }

    /** Those that ended from one time until before another. The cursor holds no snapshot. */
    Cursor<Charge> ended(long fromMillis, long beforeMillis) {
        return between(BY_END, hex(fromMillis), hex(beforeMillis));
    }

    private Cursor<Charge> between(Column<String, Charge> order, String from, String to) {
        Cursor<Column.Entry<String, Charge>> rows = Cursors.paged(last -> order.scan(
                        store.get(), last.map(row -> row.key() + "\0").orElse(from), to)
                .take(PAGE));
        return rows.map(Column.Entry::value);
    }

    /** Counts a claim in place of an earlier one with its user and content. */
    void add(Charge charge) {
        change(charge, stored -> charge);
    }

    void remove(Charge charge) {
        change(charge, stored -> charge.equals(stored) ? null : stored);
    }

    private void change(Charge subject, Function<@Nullable Charge, @Nullable Charge> change) {
        Datastore disk = store.get();
        String key = contentKey(subject.user, subject.cid);
        synchronized (this) {
            Charge before = BY_CONTENT.get(disk, key);
            Charge after = change.apply(before);
            if (Objects.equals(before, after)) {
                return;
            }
            WriteBatch batch = ClaimTasks.newBatch();
            long sum = SUMS.getOr(disk, subject.user, 0L);
            if (before != null) {
                batch.delete(BY_CONTENT, key).delete(BY_END, endKey(before)).delete(BY_MARK, before.mark);
                sum -= before.bytes;
            }
            if (after != null) {
                byte[] value = CHARGE.encode(after);
                Stream.of(BY_CONTENT.key(key), BY_END.key(endKey(after)), BY_MARK.key(after.mark))
                        .forEach(row -> batch.put(Space.META, row, value));
                sum += after.bytes;
            }
            disk.write(
                    sum > 0 ? batch.put(SUMS, subject.user, sum) : batch.delete(SUMS, subject.user),
                    Datastore.Durability.LATER);
        }
    }

    private static String contentKey(String user, Cid cid) {
        return user + "\0" + cid;
    }

    private static String endKey(Charge charge) {
        return hex(charge.ended) + charge.mark;
    }

    private static String hex(long millis) {
        return HexFormat.of().toHexDigits(Math.max(0, millis));
    }
}
