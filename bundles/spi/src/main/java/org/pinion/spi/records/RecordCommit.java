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
package org.pinion.spi.records;

import java.nio.charset.StandardCharsets;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.flow.Cursor;

/**
 * Writes and deletions of records, in any tables, that take effect together or not at all. Immutable.
 *
 * @param writes 1 to {@link #MAX_WRITES} changes of distinct records, of at most {@link #MAX_BYTES} together
 * @param durability where the commit has to be stored before it is acknowledged
 * @param conditions all of them must hold at the commit; only where {@link RecordQuorum#checksConditions} is true
 * @param pins change the pin set in the same step, each for another CID. The commit is rejected unless {@link RecordQuorum#commitsPins} is true
 */
public record RecordCommit(
        List<Write> writes, Durability durability, List<Condition> conditions, List<DerivedPin> pins) {
    /** The most writes or conditions of one commit. */
    public static final int MAX_WRITES = 1000;

    /** The limit of the tables, keys and values of one commit, in bytes. */
    public static final int MAX_BYTES = 192 * 1024;

    /**
     * Copies the lists.
     *
     * @throws IllegalArgumentException if there is no write, a record occurs twice, or a limit is exceeded
     */
    public RecordCommit {
        writes = List.copyOf(writes);
        conditions = List.copyOf(conditions);
        pins = List.copyOf(pins);
        int longest = Math.max(writes.size(), conditions.size());
        long bytes = writes.stream().mapToLong(Write::bytes).sum();
        if (writes.isEmpty() || longest > MAX_WRITES || bytes > MAX_BYTES) {
            throw new IllegalArgumentException("a commit has " + writes.size() + " writes of " + bytes + " bytes and "
                    + conditions.size() + " conditions; it needs a write, and may have "
                    + MAX_WRITES + " of each and " + MAX_BYTES + " bytes; split it");
        }
        if (pins.size() > writes.size() || (pins.isEmpty() && writes.stream().anyMatch(Write::isQuiet))) {
            throw new IllegalArgumentException("a commit has " + pins.size() + " pins and " + writes.size()
                    + " writes; each pin needs the write of its owner, and a quiet write needs a pin");
        }
        Set<String> seen = new HashSet<>();
        for (Write write : writes) {
            String name = write.table + "/" + write.key;
            if (!seen.add(name)) {
                throw new IllegalArgumentException("a commit changes " + name + " twice; keep only the last change");
            }
        }
    }

    /** A commit without pins. */
    public RecordCommit(List<Write> writes, Durability durability, List<Condition> conditions) {
        this(writes, durability, conditions, List.of());
    }

    /** A commit without conditions. */
    public RecordCommit(List<Write> writes, Durability durability) {
        this(writes, durability, List.of());
    }

    /** Where a commit is fsynced before it is acknowledged. Under Raft that is always a majority of the members. */
    public enum Durability {
        /** On this peer, whose reads then show it. Under CRDT it is lost if this peer is lost or removed before the others have it. */
        LOCAL,
        /**
         * As {@link #MAJORITY} if a majority responds, and otherwise as {@link #LOCAL}: for a change that has to work at whichever peers are
         * left. The {@link Outcome} says which it was.
         */
        MAJORITY_IF_REACHABLE,
        /**
         * At a majority of the members. It is never reverted, and every later {@linkplain RecordCommits#barrier barrier} shows it. If all its
         * writes may use the reserve of a full disk, a full peer stores it ahead of earlier changes, so it must not depend on them.
         */
        MAJORITY
    }

    /** What became of a commit. */
    public enum Outcome {
        /** Nothing was written, because a condition did not hold or a conflicting change was being committed. Read and decide again. */
        REJECTED,
        /** It is durable on this peer, and no majority has acknowledged it yet. */
        STORED_LOCALLY,
        /** A majority has acknowledged it. */
        STORED_AT_MAJORITY
    }

    /**
     * One change of a record.
     *
     * @param table the record's table
     * @param key the record's key
     * @param value the new value, which must not be changed afterwards; null for a deletion
     * @param isQuiet whether it leaves nothing to do at any peer. It then reaches neither a {@link RecordListener} nor the {@link RecordChanges}
     */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    public record Write(String table, String key, byte @Nullable [] value, boolean isQuiet) {
        /** Throws {@link IllegalArgumentException} if the table, key or value is beyond its limit in {@link ClusterRecords}. */
        public Write(String table, String key, byte @Nullable [] value, boolean isQuiet) {
            ClusterRecord.check(table, key, value == null ? 0 : value.length);
            this.table = table;
            this.key = key;
            this.value = value;
            this.isQuiet = isQuiet;
        }

        /** A change that is reported. */
        public Write(String table, String key, byte @Nullable [] value) {
            this(table, key, value, false);
        }

        /** What it counts towards {@link RecordCommit#MAX_BYTES}. */
        public int bytes() {
            return table.length() + key.getBytes(StandardCharsets.UTF_8).length + (value == null ? 0 : value.length);
        }
    }

    /**
     * Requires that the first key under a prefix is a given one, which also expresses that a key exists or is absent.
     *
     * @param table the table
     * @param prefix at most {@link ClusterRecords#MAX_KEY_BYTES}; empty for the whole table
     * @param firstKey the expected key; empty to require that there is none
     * @param onlyValue unless it is empty, that key has to be the only one, and its value has to have this {@link #digest}
     */
    public record Condition(String table, String prefix, String firstKey, String onlyValue) {
        /** Throws {@link IllegalArgumentException} if the table or a key is beyond its limit in {@link ClusterRecords}. */
        public Condition {
            for (String key : List.of(prefix, firstKey)) {
                ClusterRecord.check(table, key.isEmpty() ? "-" : key, 0);
            }
        }

        /** A condition on the first key alone. */
        public Condition(String table, String prefix, String firstKey) {
            this(table, prefix, firstKey, "");
        }

        /** What stands for a value in a condition. */
        public static String digest(byte[] value) {
            return HexFormat.of().formatHex(Multihash.sha256(value).digest());
        }

        /** Whether the records under the prefix meet it. It closes the cursor. */
        public boolean isMetBy(Cursor<ClusterRecord> records) {
            List<ClusterRecord> first = records.take(onlyValue.isEmpty() ? 1 : 2);
            if (first.isEmpty()) {
                return firstKey.isEmpty();
            }
            return first.get(0).key().equals(firstKey)
                    && (onlyValue.isEmpty()
                            || (first.size() == 1
                                    && digest(first.get(0).value()).equals(onlyValue)));
        }
    }
}
