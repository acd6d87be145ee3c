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

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.pinion.common.ByteArrays;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.owner.OwnerMarks;

/** Keys of the secondary indexes. At most 256 bytes of a name, key or value are in one, and 00 is written there as 00 ff. */
final class IndexRows {
    private static final Column<byte[], byte[]> CREATED = Column.derived(
            Space.INDEX,
            "c",
            ColumnCodec.BYTES.describedAs("u64 second, CID"),
            ColumnCodec.EMPTY,
            "pins by the time when they were made");

    private static final Column<byte[], byte[]> EXPIRING = Column.derived(
            Space.INDEX,
            "e",
            ColumnCodec.BYTES.describedAs("u64 second, CID"),
            ColumnCodec.EMPTY,
            "pins that expire, by time");

    private static final Column<byte[], byte[]> METADATA = Column.derived(
            Space.INDEX,
            "m",
            ColumnCodec.BYTES.describedAs("key, 00 00, value, 00 00, CID"),
            ColumnCodec.EMPTY,
            "pins with metadata, except for the marks of their owners");

    private static final Column<byte[], byte[]> NAMES = Column.derived(
            Space.INDEX, "n", ColumnCodec.BYTES.describedAs("name, 00 00, CID"), ColumnCodec.EMPTY, "pins with a name");

    private static final Column<byte[], byte[]> TYPES = Column.derived(
            Space.INDEX,
            "t",
            ColumnCodec.BYTES.describedAs("u8 type, CID"),
            ColumnCodec.EMPTY,
            "pins that are not plain data");

    private static final int MAX_TEXT_BYTES = 256;
    private static final int TIME_PREFIX_BYTES = 1 + Long.BYTES;

    private IndexRows() {}

    /** All index keys of a pin. */
    static List<byte[]> of(Pin pin) {
        List<byte[]> rows = new ArrayList<>(4);
        byte[] cid = pin.cid().bytes();
        Instant made = pin.timestamp();
        if (made != null && made.getEpochSecond() > 0) {
            rows.add(ByteArrays.concat(created(made.getEpochSecond()), cid));
        }
        Instant end = pin.options().expireAt();
        if (end != null && end.getEpochSecond() > 0) {
            rows.add(ByteArrays.concat(expiry(end.getEpochSecond()), cid));
        }
        if (!pin.options().name().isEmpty()) {
            rows.add(ByteArrays.concat(name(pin.options().name()), cid));
        }
        for (Map.Entry<String, String> entry : pin.options().metadata().entrySet()) {
            byte[] row = ByteArrays.concat(metadata(entry.getKey(), entry.getValue()), cid);
            if (isIndexed(entry.getKey()) && !contains(rows, row)) {
                rows.add(row);
            }
        }
        if (pin.type() != PinType.DATA) {
            rows.add(ByteArrays.concat(type(pin.type()), cid));
        }
        return rows;
    }

    /** The marks of the owners would add two rows to most pins, and the owners' own records already find their pins. */
    static boolean isIndexed(String metadataKey) {
        return !OwnerMarks.isMark(metadataKey);
    }

    /** Whether a key is one of those. */
    static boolean contains(List<byte[]> rows, byte[] row) {
        for (byte[] other : rows) {
            if (Arrays.equals(other, row)) {
                return true;
            }
        }
        return false;
    }

    /** The start of all keys with an end at or after that second. */
    static byte[] expiry(long second) {
        return EXPIRING.key(ColumnCodec.LONG.encode(second));
    }

    /** The start of all keys of pins made at or after that second. */
    static byte[] created(long second) {
        return CREATED.key(ColumnCodec.LONG.encode(second));
    }

    /** The second in a key that starts with a time. */
    static long secondOfTime(byte[] key) {
        return ByteBuffer.wrap(key).getLong(1);
    }

    /** The CID in a key that starts with a time. */
    static Cid cidOfTime(byte[] key) {
        return Cid.ofBytes(Arrays.copyOfRange(key, TIME_PREFIX_BYTES, key.length));
    }

    /** The start of all keys of that name, and of longer names that begin with the same 256 bytes. */
    static byte[] name(String name) {
        ByteArrayOutputStream out = start(NAMES);
        text(out, name);
        end(out);
        return out.toByteArray();
    }

    /** The start of all keys of names that begin so. */
    static byte[] namePrefix(String prefix) {
        ByteArrayOutputStream out = start(NAMES);
        text(out, prefix);
        return out.toByteArray();
    }

    /** The start of all keys of that metadata. */
    static byte[] metadata(String key, String value) {
        ByteArrayOutputStream out = start(METADATA);
        text(out, key);
        end(out);
        text(out, value);
        end(out);
        return out.toByteArray();
    }

    /** The start of all keys of that type; there are none of {@link PinType#DATA}. */
    static byte[] type(PinType type) {
        return TYPES.key(new byte[] {(byte) type.bit()});
    }

    /** The CID in a key that starts with {@code prefix}. */
    static Cid cidBehind(byte[] prefix, byte[] key) {
        return Cid.ofBytes(Arrays.copyOfRange(key, prefix.length, key.length));
    }

    /** The CID in any key of the index of names. */
    static Cid cidOfName(byte[] key) {
        int i = 1;
        while (key[i] != 0 || key[i + 1] != 0) {
            i += key[i] == 0 ? 2 : 1;
        }
        return Cid.ofBytes(Arrays.copyOfRange(key, i + 2, key.length));
    }

    private static ByteArrayOutputStream start(Column<?, ?> index) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(64);
        out.writeBytes(index.prefix());
        return out;
    }

    private static void text(ByteArrayOutputStream out, String text) {
        byte[] utf8 = text.getBytes(StandardCharsets.UTF_8);
        for (int i = 0; i < Math.min(utf8.length, MAX_TEXT_BYTES); i++) {
            out.write(utf8[i]);
            if (utf8[i] == 0) {
                out.write(0xff);
            }
        }
    }

    private static void end(ByteArrayOutputStream out) {
        out.write(0);
        out.write(0);
    }
}
