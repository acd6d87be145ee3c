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

import org.pinion.consensus.common.RecordChange;
import org.pinion.spi.records.RecordCommit;

/** Identifies the record that a change concerns. */
public record RecordName(String table, String key) {
    public static RecordName of(RecordChange change) {
        return new RecordName(change.table(), change.key());
    }

    /** Whether a change of this record can affect a condition. */
    boolean isUnder(RecordCommit.Condition condition) {
        return table.equals(condition.table()) && key.startsWith(condition.prefix());
    }
}
