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
package org.pinion.pintracker.common;

import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;

/** The keys in {@link Space#TRACKER} that consist of one prefix and a CID. Immutable. */
final class CidKeys {
    private final byte[] prefix;

    CidKeys(char letter, byte... rest) {
        prefix = ByteBuffer.allocate(1 + rest.length)
                .put((byte) letter)
                .put(rest)
                .array();
    }

    byte[] of(Cid cid) {
        ByteBuffer key = ByteBuffer.allocate(prefix.length + cid.size()).put(prefix);
        cid.writeTo(key);
        return key.array();
    }

    Cid cid(Datastore.Row row) {
        return Cid.ofBytes(Arrays.copyOfRange(row.key(), prefix.length, row.key().length));
    }

    /** The rows behind a CID, or all if it is null. */
    Cursor<Datastore.Row> scan(Datastore store, @Nullable Cid after) {
        byte[] from = after == null ? prefix : Arrays.copyOf(of(after), prefix.length + after.size() + 1);
        return store.scan(Space.TRACKER, from, end());
    }

    void clear(WriteBatch batch) {
        batch.deleteRange(Space.TRACKER, prefix, end());
    }

    /** No CID begins with the highest byte. */
    private byte[] end() {
        return ByteBuffer.allocate(prefix.length + 1)
                .put(prefix)
                .put((byte) 0xff)
                .array();
    }
}
