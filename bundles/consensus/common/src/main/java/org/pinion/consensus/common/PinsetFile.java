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
package org.pinion.consensus.common;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;

/**
 * The file format of Raft's snapshots and backups: all pins, sorted by CID. It is here because the offline commands write
 * backups without Raft on their class path.
 *
 * <pre>
 * | "pinion raft 1\n" | u32 n | n bytes of a pin as protobuf | ... | u32 0 |
 * | "pinion raft 2\n" | the same | u32 n | n bytes of a {@link RecordChange} | ... | u32 0 |
 * </pre>
 *
 * Version 2 adds the cluster records, sorted by name. A file without records has version 1.
 */
public final class PinsetFile {

    /** The first bytes of the file, in ASCII. */
    public static final String HEAD = "pinion raft 1\n";

    /** The first bytes of a file that also has records. */
    public static final String HEAD_WITH_RECORDS = "pinion raft 2\n";

    private PinsetFile() {}

    /** Writes the pins and any records of a datastore, and flushes {@code target}. Blocks on the disk; any thread. */
    public static void write(Datastore store, PinCodec codec, OutputStream target) throws IOException {
        boolean withRecords = !RecordRows.isEmpty(store);
        DataOutputStream out = new DataOutputStream(target);
        out.writeBytes(withRecords ? HEAD_WITH_RECORDS : HEAD);
        try (Cursor<Row> rows = store.scan(Space.PINS, new byte[0], null)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                if (isPin(row.value(), codec)) {
                    out.writeInt(row.value().length);
                    out.write(row.value());
                }
            }
        }
        out.writeInt(0);
        if (withRecords) {
            writeRecords(store, out);
        }
        out.flush();
    }

    private static void writeRecords(Datastore store, DataOutputStream out) throws IOException {
        try (Cursor<RecordChange> records = RecordRows.records(store)) {
            for (RecordChange record = records.next(); record != null; record = records.next()) {
                byte[] bytes = record.encode();
                out.writeInt(bytes.length);
                out.write(bytes);
            }
        }
        out.writeInt(0);
    }

    /** Listings of the pin set skip a row that cannot be decoded; in the file it would make all other pins unreadable. */
    private static boolean isPin(byte[] value, PinCodec codec) {
        try {
            codec.decode(value);
            return true;
        } catch (IllegalArgumentException damaged) {
            return false;
        }
    }
}
