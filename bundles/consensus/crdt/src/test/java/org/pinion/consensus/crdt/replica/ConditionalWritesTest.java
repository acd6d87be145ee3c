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
package org.pinion.consensus.crdt.replica;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.ADJUST;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.MOVE;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.OPERATOR;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.OWNER;
import static org.pinion.spi.consensus.internal.PinWrite.Intent.REMOVE;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.NullSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.TestReplica;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.offline.DagCheck;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.CrdtRows.ElementId;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.owner.OwnerMarks;

class ConditionalWritesTest {
    private static final SetKey KEY = SetKey.of(TestReplica.SHARED);

    private final TestReplica a = new TestReplica();
    private final TestReplica b = new TestReplica();

    private void share() {
        a.write(OPERATOR, "first");
        b.hear(a);
    }

    private void log(Intent intent, String name) {
        a.replica.append(List.of(a.operation(intent, name)));
    }

    @Test
    void anOperatorsPutsHaveTheBytesOfUnconditionalOnes() {
        for (String name : List.of("one", "two")) {
            byte[] value = a.operation(OPERATOR, name).value();
            assertThat(a.write(OPERATOR, name)).isEqualTo(b.commit(Map.of(KEY.text(), value)));
        }
    }

    @Test
    void aForeignIdCountsAsPlain() {
        for (String id : List.of("/CIQ", "AQ", "CQA", "AQAA")) {
            assertThat(Lineage.of(new Delta.Element("/k", id, new byte[0]))).isEqualTo(Lineage.PLAIN);
        }
    }

    @Test
    void aStaleWriteIsRejected() {
        PinOperation stale = a.operation(OPERATOR, "stale");
        share();
        assertThat(a.replica.commit(List.of(stale)).nodes()).isEmpty();
        assertThat(a.replica.append(List.of(stale))).isEmpty();
        assertThat(stale.isAccepted()).isFalse();
    }

    @Test
    void aLosingPutIsReportedAndStaysUntilAWriteHasSeenIt() {
        a.write(OWNER, "z");
        PinOperation remove = a.operation(REMOVE, "z");
        PinOperation move = a.operation(MOVE, "moved");
        b.write(OPERATOR, "o");
        a.hear(b);
        assertThat(a.changes).singleElement().matches(PinChange::conflicted);
        a.replica.commit(List.of(remove));
        a.replica.commit(List.of(move));
        assertThat(remove.isAccepted()).isFalse();
        assertThat(a.names()).containsExactly("o", "moved");
        a.write(ADJUST, "both");
        b.hear(a);
        assertThat(b.names()).containsExactly("both");
    }

    @Test
    void theOperatorsNewestTermsComeFirst() {
        share();
        a.write(OPERATOR, "second");
        b.write(OWNER, "user");
        b.write(MOVE, "moved");
        a.hear(b);
        assertThat(a.names()).containsExactly("second", "moved");
    }

    @Test
    void plainPutsDoNotConflictEvenAfterTheHighestWasSeen() {
        a.write(OPERATOR, "a");
        b.write(OPERATOR, "b");
        b.write(OWNER, "user");
        b.hear(a);
        assertThat(b.changes).isEmpty();
        assertThat(b.names()).containsExactly("user");
    }

    @Test
    void aRemovalOutlivesConcurrentAmendmentsAndARestart() {
        share();
        a.write(REMOVE, "");
        for (Intent intent : List.of(MOVE, ADJUST)) {
            b.write(intent, "amended");
            a.hear(b);
            a.reopen();
            a.changes.addAll(a.replica.flushLog().changes());
        }
        b.hear(a);
        assertThat(a.changes).isEmpty();
        assertThat(b.names()).isEmpty();
    }

    @Test
    void aLoggedRemovalOutlivesAmendmentsThatArriveNewestFirst() {
        share();
        log(REMOVE, "");
        b.write(MOVE, "once");
        b.write(MOVE, "twice");
        a.hear(b);
        assertThat(a.names()).isEmpty();
        a.write(OWNER, "again");
        b.hear(a);
        assertThat(b.names()).containsExactly("again");
    }

    @Test
    void aNewOwnerAndItsAmendmentsOutliveARemoval() {
        share();
        a.write(REMOVE, "");
        b.write(MOVE, "moved");
        b.write(OWNER, "user");
        b.write(MOVE, "kept");
        a.hear(b);
        assertThat(a.replica.operations().size()).isZero();
        assertThat(a.names()).containsExactly("kept");
    }

    @Test
    void aReplacedLoggedPutOfTheOperatorKeepsItsRevision() {
        share();
        log(OPERATOR, "second");
        log(MOVE, "moved");
        b.write(OWNER, "user");
        b.write(OWNER, "users");
        assertThat(a.names()).containsExactly("moved");
        a.replica.flushLog();
        b.hear(a);
        assertThat(b.names()).containsExactly("moved", "users");
    }

    @Test
    void aReplacedLoggedPutOfAnOwnerIsNoAmendment() {
        share();
        log(OWNER, "user");
        log(MOVE, "moved");
        a.replica.flushLog();
        b.write(REMOVE, "");
        b.hear(a);
        assertThat(b.names()).containsExactly("moved");
    }

    @Test
    void aLoggedPutConflictsWithAMergedOne() {
        log(OWNER, "user");
        b.write(OPERATOR, "operator");
        a.hear(b);
        assertThat(a.changes).singleElement().matches(PinChange::conflicted);
        assertThat(a.names()).containsExactly("operator", "user");
    }

    @Test
    void anImportedPinCanBeWrittenBeforeItIsAdopted() {
        WriteBatch batch = new WriteBatch();
        a.pins.put(batch, a.operation(OPERATOR, "imported").condition().pin());
        a.store.write(batch, Durability.SYNC);
        a.pins.written();
        assertThat(a.names()).containsExactly("imported");
        a.write(MOVE, "moved");
        assertThat(a.names()).containsExactly("moved");
    }

    @Test
    void aRowOfAnEarlierReleaseIsNoDamage() {
        byte[] row = CrdtRows.ELEMENTS.key(
                new ElementId(KEY, a.write(OWNER, "user").get(0).multihash()));
        a.store.write(new WriteBatch().put(Space.ELEMENTS, row, Varint.encode(1)), Durability.SYNC);
        assertThat(new DagCheck().check(a.store, false)).isEmpty();
        assertThat(a.names()).containsExactly("user");
    }

    @ParameterizedTest
    @CsvSource({"OPERATOR, MOVE, OPERATOR", "MOVE, OPERATOR, OPERATOR", "OWNER, MOVE, OWNER", "MOVE, MOVE, AMENDMENT"})
    void twoWritesInOneBatchReplaceWhatTheFirstReadAndRankAsTheStrongerOne(
            PinWrite.Intent first, PinWrite.Intent second, Lineage.Kind kind) {
        Cid read = a.write(OPERATOR, "read").get(0);

        a.replica.append(List.of(a.operation(first, "first")));
        a.replica.append(List.of(a.operation(second, "second")));

        Lineage lineage = a.replica.operations().get(KEY).lineage();
        assertThat(lineage.kind()).isEqualTo(kind);
        assertThat(lineage.seen()).containsOnly(Lineage.fingerprint(read.multihash()));
    }

    @Test
    void anOperatorsWriteReplacesTheVersionOfAnOwnerThatItHasRead() {
        a.write(OWNER, "user");
        a.write(OPERATOR, "operator");

        assertThat(a.names()).containsExactly("operator");
    }

    @ParameterizedTest
    @NullSource
    @ValueSource(strings = "2030-01-01T00:00:00Z")
    void aRemovedPlainPinListsTheOwnersOfTheVersionsUnderIt(Instant expiry) {
        TestReplica peer = new TestReplica();
        Pin requested = Pin.of(
                TestReplica.SHARED,
                PinOptions.builder()
                        .metadata(Map.of("pinion.requests", "00000000000000a1"))
                        .build());
        Pin plain = Pin.of(
                TestReplica.SHARED,
                PinOptions.builder().name("plain").expireAt(expiry).build());
        peer.replica.commit(
                List.of(PinOperation.of(new PinWrite(peer.versions(), requested, PinWrite.Intent.OWNER), peer.codec)));
        peer.replica.commit(List.of(TestReplica.put(plain)));

        Pin removed = peer.replica
                .commit(List.of(TestReplica.remove(plain)))
                .changes()
                .get(0)
                .pin();

        assertThat(OwnerMarks.of(removed).listed()).hasSize(1);
        assertThat(OwnerMarks.of(removed).operators().options()).isEqualTo(plain.options());
    }
}
