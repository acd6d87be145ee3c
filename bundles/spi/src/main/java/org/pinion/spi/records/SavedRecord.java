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

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import org.pinion.spi.flow.Cursor;

/**
 * A record in an export or a backup. Immutable.
 *
 * @param record the record
 * @param logPosition the position in the peer's change log that covers this record and the following ones of its table; empty for those, and if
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

    /** All records of a running peer, as in a {@link StateSnapshot}. */
    public static Cursor<SavedRecord> all(ClusterRecords records) {
        return StateSnapshot.of(records, Cursor::empty).records();
    }

    /** Gives the first record of each table the position that covers them all. */
    public static Cursor<SavedRecord> all(Cursor<ClusterRecord> records, Optional<String> position) {
        Set<String> begun = new HashSet<>();
        return records.map(record -> new SavedRecord(record, begun.add(record.table()) ? position.orElse("") : ""));
    }
}
