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
package org.pinion.toolkit.table.internal;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.pinion.json.model.records.ImportedRecords;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.toolkit.table.TablePolicies;

class TableRestoreTest {
    private static final byte[] OLD = {1};
    private static final byte[] NEW = {2};

    private final TableRestore restore = new TableRestore(new TablePolicies(table -> Optional.empty()));

    @Test
    void aRestoreNeverUndoesARevocationUnlessItsBundleOverridesThat() {
        ClusterRecord revocation = new ClusterRecord(Users.REVOCATIONS_TABLE, "token/1", OLD);

        assertThat(restore.admit(revocation, null)).isTrue();
        assertThat(restore.admit(revocation, OLD)).isFalse();
        assertThat(restore.admit(revocation, NEW)).isFalse();
        assertThat(restore.admitOverride(revocation, NEW)).isTrue();
        assertThat(restore.admitOverride(revocation, OLD)).isFalse();
        assertThat(restore.result())
                .isEqualTo(new ImportedRecords(
                        1, 1, 2, 1, List.of(new ImportedRecords.ImportedTable(Users.REVOCATIONS_TABLE, 1, 1, 2, 1))));
    }
}
