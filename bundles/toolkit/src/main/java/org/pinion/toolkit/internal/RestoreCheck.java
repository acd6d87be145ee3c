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
import java.util.function.Function;
import java.util.function.Predicate;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/** Registered as a service, it keeps an import of records into a running cluster from writing rows that would do harm. Any thread; blocks. */
public interface RestoreCheck {
    /** The tables whose rows it checks. Never blocks. */
    List<String> tables();

    /**
     * Runs before the import writes a row. Unless it is a dry run, it may itself bring back what no saved row can.
     *
     * @param tables opens the saved rows of a table
     */
    Verdict check(Function<String, Cursor<ClusterRecord>> tables, boolean isDryRun);

    /**
     * What the import leaves out.
     *
     * @param notRestored a label and a reason for everything that does not return
     */
    record Verdict(Predicate<ClusterRecord> leavesOut, List<String> notRestored) {}
}
