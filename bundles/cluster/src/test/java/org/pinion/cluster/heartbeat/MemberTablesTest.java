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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;

import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrustTables;

class MemberTablesTest {
    private static final PeerId B = peer(2);

    private final TestServices services = new TestServices();
    private final Parts parts = new Parts(services.context());
    private final AtomicInteger changes = new AtomicInteger();
    private final MemberTables tables = new MemberTables(peer(1), parts, changes::incrementAndGet);
    private final MemoryClusterRecords records = new MemoryClusterRecords().registerIn(services);

    @Test
    void theArrivalOfTheRecordsAndEachChangeOfAMemberAreReported() {
        assertThat(tables.isReadable()).isTrue();
        MemberTables.Row row = new MemberTables.Row("b", "writer");
        tables.put(B, row);
        assertThat(tables.members()).isEqualTo(Map.of(B, row));

        tables.delete(B);

        assertThat(records.scan("members", "").take(1)).isEmpty();
        assertThat(changes).hasValue(3);
    }

    @Test
    void aPeerCannotPreventItsRemovalByTheRunThatItAnnounces() {
        tables.remove(B, new MemberTables.Removal("x\n".repeat(1000), true));
        assertThat(tables.removals()).containsOnlyKeys(B);
    }

    @Test
    void aDistrustIsARemovalOnlyWithItsNoteAndNotForThisPeer() {
        TrustTables trust = new TrustTables(parts);
        trust.distrust(peer(1), "removed");
        trust.distrust(B, "removed:1f");
        trust.distrust(peer(3));
        assertThat(tables.removals()).isEqualTo(Map.of(B, new MemberTables.Removal("1f", true)));
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void trustEndsOnlyARemovalThatHadWithdrawnIt(boolean distrusted) {
        tables.remove(B, new MemberTables.Removal(null, distrusted));
        assertThat(tables.removals()).containsOnlyKeys(B);
        changes.set(0);

        new TrustTables(parts).liftRemovals(B);

        assertThat(tables.removals().isEmpty()).isEqualTo(distrusted);
        assertThat(changes).hasPositiveValue();
    }
}
