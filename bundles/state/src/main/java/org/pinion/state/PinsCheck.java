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
package org.pinion.state;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.datastore.internal.OfflineCheck;
import org.pinion.spi.flow.Cursor;

/** Compares the pins with their number and their indexes, which are made again from them. */
public final class PinsCheck implements OfflineCheck {
    private static final byte[] START = {};

    private final ProtobufPinCodec codec = new ProtobufPinCodec();

    /** For {@code ServiceLoader}. */
    public PinsCheck() {}

    @Override
    public String subject() {
        return "pins and indexes";
    }

    @Override
    public List<Finding> check(Datastore store, boolean repair) {
        List<Finding> findings = new ArrayList<>();
        if (StoredPins.IMPORTING.exists(store)) {
            findings.add(new Finding(
                    "an import was interrupted and the pin set is not whole; run \"state import\" again, or \"state"
                            + " cleanup\" to start empty",
                    false));
            return findings;
        }
        long pins = 0;
        long unreadable = 0;
        long rows = 0;
        long missing = 0;
        GroupsCheck groups = new GroupsCheck(store);
        try (Cursor<Row> all = store.scan(Space.PINS, START, null)) {
            for (Row row = all.next(); row != null; row = all.next()) {
                pins++;
                Pin pin = read(row);
                if (pin == null) {
                    unreadable++;
                    continue;
                }
                groups.add(pin);
                for (byte[] index : IndexRows.of(pin)) {
                    rows++;
                    missing += store.contains(Space.INDEX, index) ? 0 : 1;
                }
            }
        }
        byte[] size = StoredPins.SIZE.get(store);
        if (unreadable > 0) {
            findings.add(new Finding(
                    unreadable + " pins cannot be read and are in no list; run \"state import\" with a copy", false));
        }
        long counted = size == null ? 0 : ByteBuffer.wrap(size).getLong();
        if (counted != pins) {
            found(findings, "the number of pins is " + pins + ", not " + counted, repair);
        }
        long left = countIndexRows(store) - (rows - missing);
        if (missing > 0 || left > 0) {
            found(findings, missing + " rows of indexes are missing, " + left + " belong to no pin", repair);
        }
        boolean groupsDiffer = groups.differs();
        if (groupsDiffer) {
            found(findings, "the index by holder does not match the pins", repair);
        }
        boolean salvaged = pins > 0 && !StoredPins.INDEXES.exists(store);
        if (repair && (salvaged || groupsDiffer || counted != pins || missing > 0 || left > 0)) {
            makeAgain(store, pins);
        }
        return findings;
    }

    private static void found(List<Finding> findings, String text, boolean repair) {
        findings.add(new Finding(repair ? text : text + "; run this without --dry-run", repair));
    }

    private @Nullable Pin read(Row row) {
        try {
            Pin pin = codec.decode(row.value());
            return pin.cid().equals(Cid.ofBytes(row.key())) ? pin : null;
        } catch (IllegalArgumentException e) {
            return null;
        }
    }

    private static long countIndexRows(Datastore store) {
        return Cursors.count(store.scan(Space.INDEX, START, null).filter(row -> {
            byte kind = row.key().length == 0 ? 0 : row.key()[0];
            return kind != GroupRows.TOTALS.prefix()[0]
                    && kind != GroupRows.MEMBERS.prefix()[0]
                    && kind != ChangeLog.ENTRIES.prefix()[0];
        }));
    }

    private void makeAgain(Datastore store, long pins) {
        byte[] size = StateHead.withoutLog(pins).writeTo(new byte[StateHead.BYTES]);
        store.write(
                new WriteBatch(Purpose.RECORDS)
                        .put(StoredPins.SIZE, size)
                        .delete(StoredPins.INDEXES)
                        .deleteRange(Space.INDEX, START, StoredPins.END),
                Durability.SYNC);
        StoredPins.open(store, codec);
    }
}
