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
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.flow.Cursor;

/**
 * A record in an export or a backup. Immutable.
 *
 * @param record the record
 * @param logPosition the {@link RecordChanges#logPosition} that covers this record and the following ones of its table; empty for those, and if
 *     there is none. After an import on a stopped peer, the other members recognize by it the records that they have deleted since.
 */
public record SavedRecord(ClusterRecord record, String logPosition) {
    private static final Pattern POSITION = Pattern.compile("([0-9a-f]{16}[0-7][0-9a-f]{15})?");

    /** Throws {@link IllegalArgumentException} if the position is malformed. */
    public SavedRecord {
        if (!POSITION.matcher(logPosition).matches()) {
            throw new IllegalArgumentException("log_position must have 32 hexadecimal digits");
        }
    }

    /** All records of a running peer, by table and key. Reading blocks on the disk. */
    public static Cursor<SavedRecord> all(ClusterRecords records) {
        return all(
                records.tables(),
                table -> records.scan(table, ""),
                () -> records instanceof RecordChanges log ? log.logPosition() : Optional.empty());
    }

    /** The records of some tables. {@code position} is asked after each {@code scan} has been opened. */
    public static Cursor<SavedRecord> all(
            List<String> tables, Function<String, Cursor<ClusterRecord>> scan, Supplier<Optional<String>> position) {
        Iterator<String> remaining = tables.iterator();
        return new Cursor<>() {
            private Cursor<ClusterRecord> table = Cursor.empty();

            @Override
            public @Nullable SavedRecord next() {
                ClusterRecord next = table.next();
                boolean beginsTable = next == null;
                while (next == null && remaining.hasNext()) {
                    table.close();
                    table = scan.apply(remaining.next());
                    next = table.next();
                }
                return next == null
                        ? null
                        : new SavedRecord(next, beginsTable ? position.get().orElse("") : "");
            }

            @Override
            public void close() {
                table.close();
            }
        };
    }
}
