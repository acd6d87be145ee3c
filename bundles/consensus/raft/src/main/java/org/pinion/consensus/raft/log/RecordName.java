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
package org.pinion.consensus.raft.log;

import java.util.Comparator;
import java.util.NavigableSet;
import org.pinion.consensus.common.RecordChange;
import org.pinion.spi.records.RecordCommit;

/** Identifies the record that a change concerns. The names under one prefix sort next to each other. */
public record RecordName(String table, String key) implements Comparable<RecordName> {
    private static final Comparator<RecordName> ORDER =
            Comparator.comparing(RecordName::table).thenComparing(RecordName::key);

    public static RecordName of(RecordChange change) {
        return new RecordName(change.table(), change.key());
    }

    /** Whether a change of one of some records can affect a condition. */
    static boolean isAnyUnder(NavigableSet<RecordName> names, RecordCommit.Condition condition) {
        RecordName first = names.ceiling(new RecordName(condition.table(), condition.prefix()));
        return first != null && first.table.equals(condition.table()) && first.key.startsWith(condition.prefix());
    }

    @Override
    public int compareTo(RecordName other) {
        return ORDER.compare(this, other);
    }
}
