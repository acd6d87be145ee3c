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
package org.pinion.names.common.store;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.TableRows;

/** Changes of the rows of one name, which take effect together. For one thread. */
public final class NameChanges {
    private final String name;
    private final TableRows<NameRow> rows;
    private final Commits commits;
    private final List<Consumer<Commit>> changes = new ArrayList<>();

    NameChanges(String name, TableRows<NameRow> rows, Commits commits) {
        this.name = name;
        this.rows = rows;
        this.commits = commits;
    }

    /** Adds or replaces a row. */
    public NameChanges put(NameRow row) {
        changes.add(commit -> commit.put(rows, NameStore.key(name, row), row));
        return this;
    }

    /** Adds the end of a version. {@code byOwner} says whether its owner has asked for that. */
    public NameChanges end(String versionId, Instant time, boolean byOwner) {
        return put(new VersionEnd(versionId, time, byOwner));
    }

    /** Deletes a row. */
    public NameChanges delete(NameRow row) {
        changes.add(commit -> commit.delete(rows, NameStore.key(name, row)));
        return this;
    }

    /** Adds the first changes to a commit, as many as it has room for. */
    public void addTo(Commit commit, int max) {
        int limit = commit.bytes() + RecordCommit.MAX_BYTES / 4;
        for (int i = 0; i < Math.min(max, changes.size()) && commit.bytes() < limit; i++) {
            changes.get(i).accept(commit);
        }
    }

    /** Whether there is nothing to write. */
    public boolean isEmpty() {
        return changes.isEmpty();
    }

    /**
     * Writes the changes, and blocks until they are visible here. Those that exceed one commit are split in their order, which only the
     * upkeep of a long history needs.
     *
     * @return whether a majority has acknowledged them all
     */
    public boolean commit(RecordCommit.Durability durability) {
        boolean isAtMajority = true;
        for (Iterator<Consumer<Commit>> left = changes.iterator(); left.hasNext(); ) {
            Commit commit = commits.begin();
            // The other half is room for the last change.
            while (left.hasNext()
                    && commit.size() < RecordCommit.MAX_WRITES / 2
                    && commit.bytes() < RecordCommit.MAX_BYTES / 2) {
                left.next().accept(commit);
            }
            isAtMajority &= commit.commit(durability) == RecordCommit.Outcome.STORED_AT_MAJORITY;
        }
        return isAtMajority;
    }
}
