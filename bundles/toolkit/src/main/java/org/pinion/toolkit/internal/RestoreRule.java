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
package org.pinion.toolkit.internal;

import java.util.List;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/**
 * The part of a restore into a running cluster that only a table's own bundle can decide, because it depends on what the rows mean. That
 * bundle registers it as a service, and declares the table with {@code Table.restoredByItsBundle}. Any thread; may block on the disk.
 */
public interface RestoreRule {
    /** The name of the table. */
    String table();

    /**
     * The rows that the restore writes whatever the table's policy says, because current rows would keep saved ones from taking effect.
     * It changes nothing itself, and closes the cursor.
     *
     * @param saved the saved rows of the table
     */
    List<ClusterRecord> overrides(Cursor<ClusterRecord> saved);
}
