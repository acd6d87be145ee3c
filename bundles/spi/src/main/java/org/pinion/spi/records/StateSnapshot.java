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

import java.util.Iterator;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;

/**
 * The pin set and the cluster records of a peer at one moment, for a backup or an export. Writes go on while it is read. For one thread;
 * reading blocks on the disk.
 *
 * @param pins in the order of their CIDs
 * @param records by table and key
 */
public record StateSnapshot(Cursor<Pin> pins, Cursor<SavedRecord> records) implements AutoCloseable {
    /** Implemented by the {@link ClusterRecords} of CRDT and Raft. */
    public interface Source {
        /**
         * Opens both cursors between two commits. Any thread; blocks until the running commit is written.
         *
         * @param pins opens a cursor that no later write changes
         * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} while this peer has only a part of some commit
         */
        StateSnapshot snapshot(Supplier<Cursor<Pin>> pins);
    }

    /** As {@link Source#snapshot}. The records of a third-party consensus can only be read one table after the other. */
    public static StateSnapshot of(@Nullable ClusterRecords records, Supplier<Cursor<Pin>> pins) {
        if (records instanceof Source source) {
            return source.snapshot(pins);
        }
        Cursor<ClusterRecord> all = records == null ? Cursor.empty() : tableByTable(records);
        return new StateSnapshot(pins.get(), SavedRecord.all(all, Optional.empty()));
    }

    private static Cursor<ClusterRecord> tableByTable(ClusterRecords records) {
        Iterator<String> remaining = records.tables().iterator();
        return new Cursor<>() {
            private Cursor<ClusterRecord> table = Cursor.empty();

            @Override
            public @Nullable ClusterRecord next() {
                ClusterRecord next = table.next();
                while (next == null && remaining.hasNext()) {
                    table.close();
                    table = records.scan(remaining.next(), "");
                    next = table.next();
                }
                return next;
            }

            @Override
            public void close() {
                table.close();
            }
        };
    }

    @Override
    public void close() {
        try (pins) {
            records.close();
        }
    }
}
