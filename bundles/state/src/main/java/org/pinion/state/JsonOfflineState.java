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

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.ServiceLoader;
import java.util.TreeMap;
import java.util.concurrent.ForkJoinPool;
import java.util.function.Consumer;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.JoinState;
import org.pinion.spi.consensus.internal.OfflineConsensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.state.internal.OfflineState;
import org.pinion.spi.state.internal.PinCodec;

/**
 * The pin set as lines of JSON, read and written as streams. An import is checked whole before anything changes: the
 * pins wait in a temporary file. Should the process die while they are put in, the next use of the state says so.
 */
public final class JsonOfflineState implements OfflineState {
    private static final int PINS_PER_BATCH = 16_000;

    private final PinCodec codec = new ProtobufPinCodec();
    private final ZoneId zone;
    private final Iterable<OfflineConsensus> consensuses;

    /** For the service loader: times are written in this machine's zone, as the reference does. */
    public JsonOfflineState() {
        this(
                ZoneId.systemDefault(),
                ServiceLoader.load(OfflineConsensus.class, JsonOfflineState.class.getClassLoader()));
    }

    JsonOfflineState(ZoneId zone, Iterable<OfflineConsensus> consensuses) {
        this.zone = zone;
        this.consensuses = consensuses;
    }

    @Override
    public long exportTo(Datastore store, OutputStream out, Privacy privacy) throws IOException {
        StoredPins pins = StoredPins.openForExport(store, codec);
        try (Cursor<Row> rows = pins.rows(null)) {
            return new PinExport(pins, zone, privacy).write(rows, out);
        }
    }

    @Override
    public boolean isHalfImported(Datastore store) {
        return StoredPins.IMPORTING.exists(store);
    }

    @Override
    public long importFrom(Datastore store, InputStream in, Consumer<Privacy> beforeReplacing) throws IOException {
        try (SpooledPins pins = JsonPinText.spool(in, false, ForkJoinPool.commonPool())) {
            beforeReplacing.accept(pins.privacy());
            replace(store, pins);
            return pins.size();
        }
    }

    private void replace(Datastore store, SpooledPins file) throws IOException {
        WriteBatch start = cleaning();
        start.mark(StoredPins.IMPORTING);
        store.write(start, Durability.SYNC);
        StoredPins pins = StoredPins.openForImport(store, codec);
        try (Cursor<SpooledPins.Encoded> all = file.encoded();
                Beside writer = new Beside(ForkJoinPool.commonPool())) {
            WriteBatch batch = new WriteBatch(Purpose.RECORDS);
            long count = 0;
            for (SpooledPins.Encoded next = all.next(); next != null; next = all.next()) {
                Pin pin = OwnerMarks.withoutExportTime(next.pin());
                byte[] bytes = pin.equals(next.pin()) ? next.bytes() : codec.encode(pin);
                if (file.areDifferent()) {
                    pins.putNew(batch, pin, bytes);
                } else {
                    pins.put(batch, pin, bytes);
                }
                if (++count % PINS_PER_BATCH == 0 || count == file.size()) {
                    WriteBatch rows = sorted(batch);
                    // should it break off, the row above says that nothing of this counts
                    writer.then(() -> store.write(rows, Durability.UNLOGGED));
                    if (!file.areDifferent()) {
                        writer.await(); // what comes may replace what is written now
                    }
                    pins.written();
                    batch = new WriteBatch(Purpose.RECORDS);
                }
            }
            writer.await();
        }
        store.sync();
        store.write(new WriteBatch().delete(StoredPins.IMPORTING).mark(JoinState.IMPORTED), Durability.SYNC);
    }

    /**
     * Rows side by side cost the store less than rows all over it; of one key the order stays. What an export wrote is in
     * order already within each kind of rows, which the first byte of a key tells.
     */
    private static WriteBatch sorted(WriteBatch batch) {
        Map<Integer, List<WriteBatch.Change>> kinds = new TreeMap<>();
        for (WriteBatch.Change change : batch.changes()) {
            byte[] key = change.key();
            int kind = change.space().ordinal() << Byte.SIZE | (key.length == 0 ? 0 : key[0] & 0xff);
            kinds.computeIfAbsent(kind, first -> new ArrayList<>()).add(change);
        }
        WriteBatch sorted = new WriteBatch(Purpose.RECORDS);
        for (List<WriteBatch.Change> changes : kinds.values()) {
            changes.sort((one, other) -> Arrays.compareUnsigned(one.key(), other.key()));
            for (WriteBatch.Change change : changes) {
                byte[] value = change.value();
                if (value == null) {
                    sorted.delete(change.space(), change.key());
                } else {
                    sorted.put(change.space(), change.key(), value);
                }
            }
        }
        return sorted;
    }

    @Override
    public void cleanPins(Datastore store) {
        store.write(cleaning(), Durability.SYNC);
    }

    @Override
    public void clean(Datastore store) {

        store.write(cleaning().deleteAll(Space.META, "records/"), Durability.SYNC);
    }

    private WriteBatch cleaning() {
        byte[] start = {};
        WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
        batch.deleteRange(Space.PINS, start, StoredPins.END).deleteRange(Space.INDEX, start, StoredPins.END);
        // the tracker would unpin every CID that has a row and no pin
        batch.deleteRange(Space.TRACKER, start, StoredPins.END);
        batch.delete(JoinState.IMPORTED);
        // all kinds, not only the one in use: another one would bring its old pins back when it is chosen again
        consensuses.forEach(consensus -> consensus.forget(batch));
        return batch.deleteAll(Space.META, "state/").deleteAll(Space.META, "consensus/");
    }
}
