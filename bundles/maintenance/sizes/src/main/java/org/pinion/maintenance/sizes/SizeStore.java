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
package org.pinion.maintenance.sizes;

import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.OptionalLong;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;

/**
 * The sizes that this peer knows, as rows {@code sizes/CID} in the datastore, and the index {@code sizes-inexact/CID} of the
 * pins without an exact size. Both end with the pin's receipt from {@link UsageTotals}. A new measurement is readable at once and stays
 * in memory until {@link SizeSyncJob}, the only writer, has saved it. Any thread.
 */
final class SizeStore implements PinSizes {
    private static final Column<Cid, byte[]> SIZES = Column.derived(
            Space.META,
            "sizes/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("as in SizeRow, then what the pin counts as in the totals"),
            "the size of a pin");

    private static final Column<Cid, byte[]> INEXACT = Column.derived(
            Space.META,
            "sizes-inexact/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("what the pin counts as in the totals"),
            "the pins without an exact size");

    private static final int MAX_UNSAVED = 16_384;

    /** A row with its CID; the row is null if it cannot be decoded. */
    record Stored(Cid cid, @Nullable SizeRow row) {}

    /** The rows of one CID. The receipt is empty if the pin has not been counted. */
    @SuppressWarnings("ArrayRecordComponent") // the receipts are compared by their content
    record Saved(@Nullable SizeRow size, byte[] receipt, boolean corrupt) {
        static final Saved ABSENT = new Saved(null, new byte[0], false);

        boolean isAbsent() {
            return size == null && receipt.length == 0 && !corrupt;
        }

        private boolean isInexact() {
            return !isAbsent() && (size == null || size.estimated());
        }
    }

    private final Part<Datastore> datastore;
    private final Map<Cid, SizeRow> unsaved = new ConcurrentHashMap<>();

    SizeStore(Part<Datastore> datastore) {
        this.datastore = datastore;
    }

    /** Keeps a measurement unless too many wait to be saved; the pin is then measured again. Never blocks. */
    void offer(Cid cid, SizeRow row) {
        if (unsaved.size() < MAX_UNSAVED) {
            unsaved.put(cid, row);
        }
    }

    @Nullable
    SizeRow unsaved(Cid cid) {
        return unsaved.get(cid);
    }

    /** Some of the CIDs whose measurements wait to be saved. */
    List<Cid> unsavedCids(int max) {
        return unsaved.keySet().stream().limit(max).toList();
    }

    /** Forgets a measurement that was saved or is not needed, unless a newer one has replaced it. */
    void forget(Cid cid, SizeRow row) {
        unsaved.remove(cid, row);
    }

    /** A corrupt row counts as absent, so that it is written again. */
    private @Nullable SizeRow saved(Cid cid) {
        try {
            return SizeRow.decode(SIZES.get(datastore.get(), cid));
        } catch (CorruptDataException corrupt) {
            return null;
        }
    }

    @Nullable
    SizeRow get(Cid cid) {
        SizeRow row = unsaved.get(cid);
        return row != null ? row : saved(cid);
    }

    Saved read(Cid cid) {
        try {
            byte[] value = SIZES.get(datastore.get(), cid);
            if (value == null) {
                byte[] receipt = INEXACT.get(datastore.get(), cid);
                return receipt == null ? Saved.ABSENT : new Saved(null, receipt, false);
            }
            SizeRow size = SizeRow.decode(value);
            return new Saved(
                    size,
                    Arrays.copyOfRange(value, Math.min(SizeRow.LENGTH, value.length), value.length),
                    size == null);
        } catch (CorruptDataException corrupt) {
            return new Saved(null, new byte[0], true);
        }
    }

    /** Adds what has changed to a batch. */
    void stage(WriteBatch batch, Cid cid, Saved before, Saved after) {
        SizeRow size = after.size();
        byte[] receipt = after.receipt();
        if (!before.corrupt() && Objects.equals(before.size(), size) && Arrays.equals(before.receipt(), receipt)) {
            return;
        }
        if (size != null) {
            batch.put(
                    SIZES,
                    cid,
                    ByteBuffer.allocate(SizeRow.LENGTH + receipt.length)
                            .put(size.encode())
                            .put(receipt)
                            .array());
        } else if (before.size() != null || before.corrupt()) {
            batch.delete(SIZES, cid);
        }
        if (after.isInexact()) {
            batch.put(INEXACT, cid, receipt);
        } else if (before.isInexact()) {
            batch.delete(INEXACT, cid);
        }
    }

    void clearInexact(WriteBatch batch) {
        batch.deleteAll(INEXACT);
    }

    /** The pins without an exact size after a CID, in the order of the pin set. */
    Cursor<Cid> inexact(@Nullable Cid after) {
        return CorruptDataException.skipIn(INEXACT.keysAfter(datastore.get(), after));
    }

    /** The saved sizes after a CID, in the order of the pin set. */
    Cursor<Stored> scan(@Nullable Cid after) {
        return CorruptDataException.skipIn(SIZES.scanAfter(datastore.get(), after))
                .map(row -> new Stored(row.key(), SizeRow.decode(row.value())));
    }

    @Override
    public OptionalLong size(Cid cid) {
        SizeRow row = get(cid);
        return row == null ? OptionalLong.empty() : OptionalLong.of(row.bytes());
    }

    @Override
    public OptionalLong sizeAtDepth(Pin pin) {
        SizeRow row = get(pin.cid());
        return row == null || !row.describes(pin) ? OptionalLong.empty() : OptionalLong.of(row.bytes());
    }

    @Override
    public Cursor<Entry> list() {
        return scan(null)
                .filter(stored -> stored.row() != null)
                .map(stored -> new Entry(
                        stored.cid(), Objects.requireNonNull(stored.row()).bytes()));
    }
}
