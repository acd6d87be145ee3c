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
package org.pinion.consensus.common;

import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.table.TablePolicies;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.internal.TableRestore;

/** Applies the {@linkplain TablePolicy policies of tables} to the records in a datastore. For one operation on one thread; blocks on the disk. */
public final class RecordPolicies {
    private final Datastore store;
    private final RecordReader declarations;
    private final TablePolicies policies;
    private final TableRestore restore;

    /** Reads nothing yet. */
    public RecordPolicies(Datastore store) {
        this(store, RecordRows.reader(store));
    }

    /** Reads the declared policies through a reader of the same store. */
    public RecordPolicies(Datastore store, RecordReader declarations) {
        this.store = store;
        this.declarations = declarations;
        policies = new TablePolicies(this::declared);
        restore = new TableRestore(policies);
    }

    private Optional<byte[]> declared(String table) {
        try {
            return declarations.get(TablePolicies.TABLE, table);
        } catch (CorruptDataException unreadable) {
            return Optional.of(new byte[0]);
        }
    }

    /** Takes note of a change that is not stored yet, in case it declares a policy. */
    public void learn(RecordChange change) {
        policies.learn(change.table(), change.key(), change.value());
    }

    private TablePolicy of(RecordChange change) {
        learn(change);
        byte[] value = change.value();
        return value == null ? TablePolicy.DEFAULT : policies.of(change.table(), change.key(), value);
    }

    /** Whether a change may use the reserve of a full disk. */
    public boolean usesReserve(RecordChange change) {
        return change.value() == null || of(change).usesReserve();
    }

    /** The purpose of a batch with these changes, of which a later one may declare the policy of an earlier one. */
    public Purpose purpose(List<RecordChange> changes) {
        changes.forEach(this::learn);
        return changes.stream().allMatch(this::usesReserve) ? Purpose.MAKING_ROOM : Purpose.RECORDS;
    }

    /** Whether a record withdraws access, and therefore survives a cleanup. */
    public boolean isWithdrawal(RecordChange change) {
        return of(change).restore() == TablePolicy.Restore.WITHDRAWAL;
    }

    /**
     * The received changes that are applied ahead of earlier ones that do not fit on the disk. Only withdrawals are: the end of a request
     * that overtook the request which replaces it could release content.
     */
    public List<RecordChange> urgent(List<RecordChange> changes) {
        return changes.stream()
                .filter(change -> isWithdrawal(change) && usesReserve(change))
                .toList();
    }

    /** Whether a whole commit is applied ahead of earlier ones: if it has an {@link #urgent} change, and all others may use the reserve too. */
    public boolean isUrgent(List<RecordChange> commit) {
        // A table's declaration counts as a withdrawal, but that is no reason for the table's first row to overtake.
        List<RecordChange> rows = commit.stream()
                .filter(change -> !change.table().equals(TablePolicies.TABLE))
                .toList();
        return purpose(commit) == Purpose.MAKING_ROOM
                && !urgent(rows.isEmpty() ? commit : rows).isEmpty();
    }

    /** Whether a change ends a credential: it is a withdrawal, and neither one of trust in peers nor the rule of a guard. */
    public boolean isRevocation(RecordChange change) {
        String table = change.table();
        return isWithdrawal(change)
                && !TrustRecord.dependsOn(table)
                && !table.equals(TrustRecord.ADMISSION_TABLE)
                && !table.equals(TablePolicies.TABLE)
                && policies.guardOf(table).isEmpty();
    }

    /** Whether there are no records but those that a cleanup leaves. */
    public boolean isClean() {
        return RecordRows.records(store)
                .filter(stored -> !isWithdrawal(stored))
                .take(1)
                .isEmpty();
    }

    /** Whether a stored record stays when saved records replace the others. */
    public boolean survivesRestore(RecordChange stored) {
        return isWithdrawal(stored) || of(stored).restore() == TablePolicy.Restore.SKIP;
    }

    /** The record that a key has after saved records have replaced the stored ones. Null stands for none. */
    public @Nullable RecordChange restored(@Nullable RecordChange stored, @Nullable RecordChange saved) {
        RecordChange kept = stored != null && survivesRestore(stored) ? stored : null;
        if (saved == null || !restore.admit(saved.toRecord(), kept == null ? null : kept.value())) {
            return kept;
        }
        // Under CRDT, a withdrawal has to win over what another peer imports from an older backup.
        return saved.at(isWithdrawal(saved) ? 1 : 0);
    }

    /** What {@link #restored} has done with the saved records. */
    public ImportedRecords result() {
        return restore.result();
    }
}
