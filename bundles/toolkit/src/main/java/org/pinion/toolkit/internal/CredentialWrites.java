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
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;

/**
 * Writes credentials and one table of revocations. Each write is one commit, which waits for a majority if there is one. A third party's
 * consensus may have records without commits, and then gets the rows one by one, in an order that is safe at each step. Any thread; blocks.
 */
public final class CredentialWrites {
    private final String table;
    private final TableRows<String> revocations;
    private final Commits commits;
    private final Part<RevocationNotices> notices;

    /** The keys that are being committed. Their notices go out once they are stored here, and do not wait for the majority. */
    private final Dormant<Set<String>> unannounced = new Dormant<>(this::announceWhenStored);

    /** Opens a table of revocations until the parts are closed. */
    public CredentialWrites(String table, Parts parts) {
        this.table = table;
        revocations = Table.of(table, RowCodec.TEXT)
                .withPolicy(new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true))
                .open(parts);
        commits = new Commits(parts);
        notices = parts.of(RevocationNotices.class);
    }

    /** The table of revocations. Only the presence of a key counts. */
    public TableRows<String> revocations() {
        return revocations;
    }

    /** Whether the consensus has commits and barriers. Waits for the records like a read. */
    public boolean hasCommits() {
        return revocations.storage().get() instanceof RecordCommits;
    }

    /** Adds a row. */
    public <R> void add(TableRows<R> rows, String key, R row) {
        if (hasCommits()) {
            commits.begin().put(rows, key, row).commit(Durability.MAJORITY_IF_REACHABLE);
        } else {
            rows.put(key, row);
        }
    }

    /** Stores and announces a revocation, and deletes rows with it. Returns false if a majority is known not to have it yet. */
    public boolean revoke(String key, String value, List<Deletion> deletions) {
        unannounced.get().add(key);
        try {
            boolean atMajority = write(key, value, deletions);
            announce(key);
            return atMajority;
        } finally {
            unannounced.get().remove(key);
        }
    }

    private boolean write(String key, String value, List<Deletion> deletions) {
        if (!hasCommits()) {
            revocations.put(key, value);
            delete(deletions);
            return true;
        }
        return begin(deletions).put(revocations, key, value).commit(Durability.MAJORITY_IF_REACHABLE)
                == Outcome.STORED_AT_MAJORITY;
    }

    /** Deletes rows. A credential has to come before its revocation. */
    public void delete(List<Deletion> deletions) {
        if (!hasCommits()) {
            deletions.forEach(deletion -> deletion.rows.delete(deletion.key));
        } else if (!deletions.isEmpty()) {
            begin(deletions).commit(Durability.LOCAL);
        }
    }

    private Commit begin(List<Deletion> deletions) {
        Commit commit = commits.begin();
        deletions.forEach(deletion -> commit.delete(deletion.rows, deletion.key));
        return commit;
    }

    private Set<String> announceWhenStored() {
        Set<String> keys = ConcurrentHashMap.newKeySet();
        revocations.listen(key -> {
            if (keys.contains(key)) {
                announce(key);
            }
        });
        return keys;
    }

    private void announce(String key) {
        RevocationNotices running = notices.now();
        if (running != null) {
            running.send(new CredentialTerms.Revocation(table, key));
        }
    }

    /**
     * A row to delete.
     *
     * @param rows its table
     * @param key its key
     */
    public record Deletion(TableRows<?> rows, String key) {}
}
