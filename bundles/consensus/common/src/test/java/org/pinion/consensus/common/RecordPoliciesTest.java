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

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicies;
import org.pinion.toolkit.table.TablePolicy;

class RecordPoliciesTest {
    private static final RecordChange PLAIN = row("plain", "saved");
    private static final RecordChange REVOCATION = row(Users.REVOCATIONS_TABLE, "saved");

    private final Datastore store = new TrackerFakes.Store();
    private final RecordPolicies policies = new RecordPolicies(store);

    private static RecordChange row(String table, String value) {
        return new RecordChange(table, "key", value == null ? null : value.getBytes(StandardCharsets.UTF_8), 7);
    }

    private void store(RecordChange change) {
        WriteBatch batch = new WriteBatch();
        RecordRows.stage(batch, change);
        store.write(batch, Datastore.Durability.LATER);
    }

    /** The row that a bundle writes before the first one of its table. */
    private static RecordChange declaration(String table, TablePolicy policy) {
        TestServices services = new TestServices();
        MemoryClusterRecords records = new MemoryClusterRecords().registerIn(services);
        Table.of(table, RowCodec.TEXT)
                .withPolicy(policy)
                .open(new Parts(services.context()))
                .put("key", "value");
        return new RecordChange(
                TablePolicies.TABLE,
                table,
                records.get(TablePolicies.TABLE, table).orElseThrow(),
                7);
    }

    @Test
    void aFullDiskTakesDeletionsAndWithdrawals() {
        assertThat(policies.purpose(List.of(row("plain", null), REVOCATION))).isEqualTo(Purpose.MAKING_ROOM);
        assertThat(policies.purpose(List.of(PLAIN, REVOCATION))).isEqualTo(Purpose.RECORDS);
    }

    @Test
    void aDeclarationAppliesToTheRestOfItsPage() {
        RecordChange declaration = declaration("bans", new TablePolicy(TablePolicy.Restore.WITHDRAWAL, true));
        RecordChange ban = row("bans", "value");

        assertThat(policies.urgent(List.of(declaration, PLAIN, ban))).containsExactly(declaration, ban);
    }

    @Test
    void aStoreWithOnlyWithdrawalsIsClean() {
        store(REVOCATION);
        assertThat(policies.isClean()).isTrue();
        store(PLAIN);
        assertThat(policies.isClean()).isFalse();
    }

    @Test
    void aRestoreKeepsWithdrawalsAndTheTablesThatItSkips() {
        store(declaration("live", new TablePolicy(TablePolicy.Restore.SKIP, false)));
        RecordChange live = row("live", "current");

        assertThat(policies.restored(live, row("live", "saved"))).isSameAs(live);
        assertThat(policies.restored(REVOCATION, null)).isSameAs(REVOCATION);
        assertThat(policies.restored(PLAIN, null)).isNull();
        assertThat(policies.restored(null, PLAIN).clock()).isZero();
        assertThat(policies.restored(null, REVOCATION).clock()).isOne();
        assertThat(policies.result().added()).isEqualTo(2);
    }
}
