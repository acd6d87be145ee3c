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
package org.pinion.maintenance.failures;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinErrors;

/**
 * Since when each pin has been failing on this peer, and its last error, which the tracker does not show during a retry.
 * The rows are in {@code META}: {@code maintenance/failures/CID} = first failure in milliseconds since 1970, error in UTF-8.
 * Thread-safe; methods block on the disk.
 */
final class FailureRecords {
    private static final byte[] PREFIX = "maintenance/failures/".getBytes(StandardCharsets.UTF_8);
    private static final byte[] END = "maintenance/failures0".getBytes(StandardCharsets.UTF_8);
    private static final int MAX_ERROR_CHARS = 1024;

    private final Part<Datastore> store;

    record Failure(Cid cid, Instant since, String error) {
        boolean isPastDeadline() {
            return error.startsWith(PinErrors.DEADLINE_PASSED);
        }
    }

    FailureRecords(Part<Datastore> store) {
        this.store = store;
    }

    Optional<Failure> get(Cid cid) {
        return Optional.ofNullable(store.get().get(Space.META, key(cid))).map(value -> decode(cid, value));
    }

    void put(Failure failure) {
        String error = failure.error();
        byte[] text =
                error.substring(0, Math.min(error.length(), MAX_ERROR_CHARS)).getBytes(StandardCharsets.UTF_8);
        byte[] value = ByteBuffer.allocate(Long.BYTES + text.length)
                .putLong(failure.since().toEpochMilli())
                .put(text)
                .array();
        store.get().write(new WriteBatch(Purpose.RECORDS).put(Space.META, key(failure.cid()), value), Durability.LATER);
    }

    void delete(Cid cid) {
        store.get().write(new WriteBatch(Purpose.RECORDS).delete(Space.META, key(cid)), Durability.LATER);
    }

    /** A snapshot of all rows. */
    Cursor<Failure> list() {
        return store.get()
                .scan(Space.META, PREFIX, END)
                .map(row -> decode(Cid.read(ByteBuffer.wrap(row.key()).position(PREFIX.length)), row.value()));
    }

    private static Failure decode(Cid cid, byte[] value) {
        return new Failure(
                cid,
                Instant.ofEpochMilli(ByteBuffer.wrap(value).getLong()),
                new String(value, Long.BYTES, value.length - Long.BYTES, StandardCharsets.UTF_8));
    }

    private static byte[] key(Cid cid) {
        ByteBuffer key = ByteBuffer.allocate(PREFIX.length + cid.size()).put(PREFIX);
        cid.writeTo(key);
        return key.array();
    }
}
