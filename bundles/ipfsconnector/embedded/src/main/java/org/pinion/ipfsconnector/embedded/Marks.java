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
package org.pinion.ipfsconnector.embedded;

import java.util.HashMap;
import java.util.Map;
import java.util.function.Supplier;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** Writes a row for each block that a walk meets, in batches. For one thread. */
final class Marks {
    /** The first byte of every value. */
    static final byte HELD = 0;

    private static final int BATCH = 512;

    /** How marks stand in rows; the first byte of a value is the mark. */
    interface Form {
        byte[] key(Multihash hash);

        byte[] value(Multihash hash, byte mark);
    }

    private final Datastore datastore;
    private final Form form;
    private final Supplier<WriteBatch> batches;
    private final Map<Multihash, Byte> fresh = new HashMap<>();

    /** @param batches makes the batches that are written */
    Marks(Datastore datastore, Form form, Supplier<WriteBatch> batches) {
        this.datastore = datastore;
        this.form = form;
        this.batches = batches;
    }

    void put(Multihash hash, byte mark) {
        fresh.put(hash, mark);
        if (fresh.size() >= BATCH) {
            flush();
        }
    }

    /** Writes what is still in memory. */
    void flush() {
        WriteBatch batch = batches.get();
        fresh.forEach((hash, mark) -> batch.put(Space.NODE, form.key(hash), form.value(hash, mark)));
        datastore.write(batch, Durability.LATER);
        fresh.clear();
    }
}
