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
package org.pinion.toolkit.claim;

import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;

/**
 * Presents the records in a backup as claims, so that the ledger imports only those that can return. A <em>place</em> names the rows that are
 * imported or left out together, such as those of one key. Any thread; blocks.
 */
public interface BackupRules {
    /** The tables that an import must not write without these rules. Never blocks. */
    List<String> tables();

    /**
     * The claims that were current when the backup was made.
     *
     * @param tables opens the saved rows of a table, in the order of their keys
     */
    Cursor<Saved> claims(Function<String, Cursor<ClusterRecord>> tables);

    /** The place of a saved row of any table; empty if no claim decides about it. */
    Optional<String> placeOf(ClusterRecord row);

    /** The saved places that are left out although they are no claims, such as a bucket whose name another user has now. */
    Cursor<String> lostPlaces(Function<String, Cursor<ClusterRecord>> tables);

    /** What an import has to do for a saved claim. */
    enum Need {
        /** Nothing, because its label has that content now. */
        NONE,
        /** If it has ended, it is revived and the rows of its place are left out. Otherwise they bring it back. */
        ROWS_OR_REVIVAL,
        /** The rows of its place bring it back, even if it has ended. */
        ROWS,
        /** It returns with an earlier claim of its place, and does not decide about that. */
        PLACE
    }

    /**
     * A claim in a backup.
     *
     * @param obstacle why it cannot return even with its content; empty if it can
     */
    record Saved(Claim claim, String place, Need need, String obstacle) {}
}
