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

import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.RemovedPins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The journal of removed pins in one datastore. Any thread.
 */
final class RemovalJournal implements RemovedPins {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.state");
    private static final SingleRow<byte[]> ON = SingleRow.source(
            Space.META, "state/journal", ColumnCodec.EMPTY, "the trash is on, so removed pins are journalled");

    private static final Column<Cid, byte[]> REMOVED = Column.source(
            Space.META,
            "state/removed/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("the pin as protobuf"),
            "a removed pin, written in the batch that removes it");

    private final Datastore store;
    private final PinCodec codec;
    private volatile boolean recording;

    RemovalJournal(Datastore store, PinCodec codec) {
        this.store = store;
        this.codec = codec;
        recording = ON.exists(store);
    }

    /** Stages the entry of a removed pin if the journal is on. A direct pin does not replace one with more content. */
    void stage(WriteBatch batch, @Nullable Pin removed) {
        if (recording
                && removed != null
                && (removed.maxDepth() != 0
                        || removedPin(removed.cid())
                                .filter(earlier -> earlier.maxDepth() != 0)
                                .isEmpty())) {
            batch.put(REMOVED, removed.cid(), codec.encode(removed));
        }
    }

    @Override
    public synchronized void recordRemovals(boolean on) {
        if (on == recording) {
            return;
        }
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        if (on) {
            batch.mark(ON);
        } else {
            batch.delete(ON).deleteAll(REMOVED);
        }
        store.write(batch, Datastore.Durability.SYNC);
        recording = on;
    }

    @Override
    public boolean recordsRemovals() {
        return recording;
    }

    @Override
    public Optional<Pin> removedPin(Cid cid) {
        try {
            byte[] value = REMOVED.get(store, cid);
            return value == null ? Optional.empty() : Optional.of(codec.decode(value));
        } catch (IllegalArgumentException | CorruptDataException e) {
            LOG.warn("the options of the removed pin {} cannot be read: {}", cid, e.getMessage());
            return Optional.empty();
        }
    }

    @Override
    public Cursor<Cid> removedCids() {
        return REMOVED.keysAfter(store, null);
    }

    @Override
    public void forgetRemoval(WriteBatch batch, Cid cid) {
        batch.delete(REMOVED, cid);
    }
}
