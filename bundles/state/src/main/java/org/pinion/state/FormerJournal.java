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

import java.util.function.BiConsumer;
import org.pinion.common.Cursors;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.UnpinHolds;
import org.pinion.toolkit.internal.TrashStore;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Turns the removals that 0.4.0 has journalled, and that its trash had not read yet, into entries. That needs decoded pins, which no step of the datastore's migration has. */
final class FormerJournal {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.state");
    private static final int PAGE = 512;

    private static final Column<Cid, byte[]> REMOVED = Column.source(
            Space.META,
            "state/removed/",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("the pin as protobuf"),
            "from 0.4.0, a removed pin that is to get its entry in the trash");

    private FormerJournal() {}

    /** Moves all rows, before the pin set is changed. After a crash, another call continues. */
    static void moveTo(TrashStore trash, Datastore store, PinCodec codec, BiConsumer<WriteBatch, Pin> stageUnpin) {
        try (Cursor<Column.Entry<Cid, byte[]>> rows = CorruptDataException.skipIn(REMOVED.scan(store))) {
            for (var page = Cursors.nextPage(rows, PAGE); !page.isEmpty(); page = Cursors.nextPage(rows, PAGE)) {
                WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
                for (Column.Entry<Cid, byte[]> row : page) {
                    batch.delete(REMOVED, row.key());
                    if (UnpinHolds.of(store, row.key()) != UnpinHolds.Hold.KEPT) {
                        stageUnpin.accept(batch, decode(row, codec));
                    }
                }
                store.write(batch, Datastore.Durability.LATER);
                trash.endBatch(true);
            }
        }
    }

    private static Pin decode(Column.Entry<Cid, byte[]> row, PinCodec codec) {
        try {
            return codec.decode(row.value());
        } catch (IllegalArgumentException e) {
            LOG.warn("the options of the removed pin {} cannot be read: {}", row.key(), e.getMessage());
            return Pin.of(row.key(), PinOptions.NONE);
        }
    }
}
