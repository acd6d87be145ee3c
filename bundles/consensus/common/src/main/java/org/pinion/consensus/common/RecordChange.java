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

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.common.migration.RecordUpgrades;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;

/**
 * A write or a deletion of one cluster record, as peers exchange it.
 *
 * <pre>
 * | varint n | n bytes: table, 0, key | varint clock | varint 0 for a deletion, or m + 1 | m bytes of the value |
 * </pre>
 *
 * @param table the record's table
 * @param key the record's key
 * @param value the new value, which must not be changed afterwards; null for a deletion
 * @param clock orders the changes of one record under CRDT; 0 under Raft, and at most 1 after an import
 */
@SuppressWarnings("ArrayRecordComponent") // never compared with equals
public record RecordChange(String table, String key, byte @Nullable [] value, long clock) {
    private static final int MAX_NAME_BYTES = ClusterRecords.MAX_TABLE_LENGTH + 1 + ClusterRecords.MAX_KEY_BYTES;
    private static final int OVERHEAD = 16;

    /** An upper bound of the encoded size of any change. */
    public static final int MAX_BYTES = OVERHEAD + MAX_NAME_BYTES + ClusterRecords.MAX_VALUE_BYTES;

    /** Throws {@link IllegalArgumentException} if the table, key or value is beyond its limit. */
    public RecordChange(String table, String key, byte @Nullable [] value, long clock) {
        ClusterRecord.check(table, key, value == null ? 0 : value.length);
        this.table = table;
        this.key = key;
        this.value = value;
        this.clock = clock;
    }

    /** The writes of a commit, with the clock 0. */
    public static List<RecordChange> of(RecordCommit commit) {
        return commit.writes().stream()
                .map(write -> new RecordChange(write.table(), write.key(), write.value(), 0))
                .toList();
    }

    /** The change of the record with a {@link #name}. */
    public static RecordChange named(byte[] name, byte @Nullable [] value, long clock) {
        String text = new String(name, StandardCharsets.UTF_8);
        int end = text.indexOf('\0');
        return new RecordChange(text.substring(0, Math.max(0, end)), text.substring(end + 1), value, clock);
    }

    static byte[] name(String table, String key) {
        return (table + '\0' + key).getBytes(StandardCharsets.UTF_8);
    }

    /** The table and the key in a form that sorts by table and then by key. */
    public byte[] name() {
        return name(table, key);
    }

    /** The record that this change writes; it must not be a deletion. */
    ClusterRecord toRecord() {
        return new ClusterRecord(table, key, Objects.requireNonNull(value));
    }

    /** This change with another clock. */
    public RecordChange at(long newClock) {
        return new RecordChange(table, key, value, newClock);
    }

    /**
     * Whether this change wins over another one of the same record. The higher clock wins, then a deletion, then the greater
     * value. A peer ID could not break the tie, because a peer that lost its disk may use a clock twice.
     */
    public boolean supersedes(RecordChange other) {
        if (clock != other.clock) {
            return clock > other.clock;
        }
        return other.value != null && (value == null || Arrays.compareUnsigned(value, other.value) > 0);
    }

    /** An upper bound of the encoded size. */
    public int bytes() {
        return OVERHEAD + name().length + (value == null ? 0 : value.length);
    }

    /** The encoded change. */
    public byte[] encode() {
        byte[] name = name();
        ByteBuffer out = ByteBuffer.allocate(bytes());
        Varint.write(name.length, out);
        out.put(name);
        Varint.write(clock, out);
        Varint.write(value == null ? 0 : value.length + 1L, out);
        if (value != null) {
            out.put(value);
        }
        return Arrays.copyOf(out.array(), out.position());
    }

    /**
     * Decodes changes up to the end of a buffer.
     *
     * @throws IllegalArgumentException if one is malformed or beyond a limit
     */
    public static List<RecordChange> decodeAll(ByteBuffer in) {
        List<RecordChange> changes = new ArrayList<>();
        while (in.hasRemaining()) {
            changes.add(decode(in));
        }
        return changes;
    }

    /**
     * Decodes the next change, with its value in the current format of its table.
     *
     * @throws IllegalArgumentException if it is malformed or beyond a limit
     */
    public static RecordChange decode(ByteBuffer in) {
        byte[] name = read(in, Varint.readInt(in, MAX_NAME_BYTES));
        long clock = Varint.read(in);
        int length = Varint.readInt(in, ClusterRecords.MAX_VALUE_BYTES + 1);
        RecordChange change = named(name, length == 0 ? null : read(in, length - 1), clock);
        byte[] value = change.value;
        return value == null
                ? change
                : new RecordChange(
                        change.table, change.key, RecordUpgrades.upgrade(change.table, change.key, value), clock);
    }

    private static byte[] read(ByteBuffer in, int length) {
        if (length > in.remaining()) {
            throw new IllegalArgumentException("a record is truncated");
        }
        byte[] bytes = new byte[length];
        in.get(bytes);
        return bytes;
    }
}
