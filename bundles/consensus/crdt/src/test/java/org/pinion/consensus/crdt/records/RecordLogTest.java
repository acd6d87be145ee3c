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
package org.pinion.consensus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.tuple;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.ByteArrays;
import org.pinion.common.migration.Migrations;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordCounters;
import org.pinion.consensus.common.RecordJournal;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.consensus.crdt.MemoryStore;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.access.internal.Users;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.table.TablePolicies;

class RecordLogTest {
    private static final PeerId A = TestPeer.newId();
    private static final PeerId B = TestPeer.newId();

    private static final PeerId READER = TestPeer.newId();

    private final MemoryStore diskA = new MemoryStore();
    private final MemoryStore diskB = new MemoryStore();
    private final RecordLog a = open(diskA);
    private final RecordLog b = open(diskB);

    /** A log on a peer that trusts everybody, so that all changes are final. */
    private static RecordLog open(Datastore disk) {
        PeerId self = TestPeer.newId();
        return new RecordLog(
                disk,
                new RecordTrust(
                        self,
                        new TrustedPeers(
                                self,
                                TestPeer.settings(Map.of("trusted.peers", "*")).trust()),
                        () -> null,
                        () -> true),
                new RecordCounters());
    }

    /** A log on a peer that trusts {@link #A} and {@link #B}, and has not heard the other members. */
    private static RecordLog openUncertain(Datastore disk) {
        return openAmong(disk, null);
    }

    private static RecordLog openAmong(Datastore disk, @Nullable MemberAgreement members) {
        PeerId self = TestPeer.newId();
        TrustedPeers trust = new TrustedPeers(
                self,
                TestPeer.settings(Map.of("trusted.peers", self.toString())).trust());
        List.of(A, B).forEach(trust::trust);
        return new RecordLog(disk, new RecordTrust(self, trust, () -> members, () -> true), new RecordCounters());
    }

    private static RecordChange change(String key, @Nullable String value) {
        return new RecordChange("t", key, value == null ? null : value.getBytes(StandardCharsets.UTF_8), 0);
    }

    /** Writes each change as a commit of its own. */
    private static void write(RecordLog log, List<RecordChange> changes, long nowMillis) {
        log.write(changes.stream().map(change -> commit(change)).toList(), nowMillis);
    }

    private static RecordCommit commit(RecordChange... changes) {
        return new RecordCommit(
                Stream.of(changes)
                        .map(change -> new RecordCommit.Write(change.table(), change.key(), change.value()))
                        .toList(),
                RecordCommit.Durability.LOCAL);
    }

    /** Returns the keys that were sent. */
    private static List<String> copy(RecordLog from, PeerId source, RecordLog to) {
        RecordProtocol.Page page = RecordProtocol.Page.decode(
                from.pageFor(READER, to.positionIn(source)).encode());
        to.merge(source, page);
        return LogEntry.changes(page.entries()).stream().map(RecordChange::key).toList();
    }

    private static @Nullable String value(Datastore disk, String key) {
        RecordRows.Stored stored = RecordRows.find(disk, change(key, null).name());
        byte[] value = stored == null ? null : stored.change().value();
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    @Test
    void onlyWhatChangedIsSentEvenAfterBothPeersRestart() {
        write(a, List.of(change("x", "1"), change("y", "1"), change("x", "2")), 1);
        assertThat(copy(a, A, b)).containsExactly("y", "x");

        RecordLog restarted = open(diskA);
        write(restarted, List.of(change("z", "1")), 1);
        assertThat(copy(restarted, A, open(diskB))).containsExactly("z");
    }

    @Test
    void aLaterChangeWinsAlthoughItsWallClockIsFarBehind() {
        write(a, List.of(change("x", "future")), 4_000_000_000_000L);
        copy(a, A, b);
        write(b, List.of(change("x", null)), 5);
        copy(b, B, a);
        assertThat(value(diskA, "x")).isNull();
    }

    @Test
    void concurrentChangesWithEqualClocksConverge() {
        write(a, List.of(change("x", "a"), change("y", null)), 7);
        write(b, List.of(change("x", "b"), change("y", "b")), 7);
        copy(a, A, b);
        copy(b, B, a);
        for (Datastore disk : List.of(diskA, diskB)) {
            assertThat(value(disk, "x")).isEqualTo("b");
            assertThat(value(disk, "y")).isNull();
        }
    }

    @Test
    void aPeerRestoredFromACopyIsReadFromWhereTheCopyEnds() {
        write(a, List.of(change("saved", "1")), 1);
        MemoryStore backup = new MemoryStore();
        backup.rows(Space.META).putAll(diskA.rows(Space.META));
        write(a, List.of(change("lost", "1"), change("lost too", "1")), 1);
        copy(a, A, b);

        RecordLog restored = open(backup);
        write(restored, List.of(change("new", "1")), 1);
        assertThat(copy(restored, A, b)).containsExactly("new");
        copy(b, B, restored);
        assertThat(value(backup, "lost")).isEqualTo("1");
    }

    @Test
    void importedRecordsAreSentButDoNotUndoADeletion() {
        write(b, List.of(change("deleted", null)), 1);
        WriteBatch imported = new WriteBatch();
        RecordRows.stage(imported, change("deleted", "old"));
        RecordRows.stage(imported, change("kept", "old"));
        diskA.write(imported, Durability.SYNC);

        RecordLog opened = open(diskA);
        copy(opened, A, b);
        copy(b, B, opened);
        assertThat(value(diskB, "kept")).isEqualTo("old");
        assertThat(value(diskB, "deleted")).isNull();
        assertThat(value(diskA, "deleted")).isNull();
    }

    @Test
    void aPageThatTheDiskRefusedIsRequestedAgain() {
        write(a, List.of(change("x", "1")), 1);
        diskB.refused = batch -> true;
        assertThatThrownBy(() -> copy(a, A, b)).hasMessageContaining("disk is full");
        diskB.refused = batch -> false;
        assertThat(copy(a, A, b)).containsExactly("x");
    }

    private static RecordChange admissionOf(PeerId peer) {
        return new RecordChange(TrustRecord.TABLE, peer.toString(), "trusted".getBytes(StandardCharsets.UTF_8), 0);
    }

    private static RecordChange removalOf(PeerId peer) {
        return new RecordChange(TrustRecord.REMOVALS_TABLE, peer + " 1", new byte[0], 0);
    }

    @Test
    void aRemovalRevertsTheProvisionalChangesAlsoAfterARestart() {
        MemoryStore disk = new MemoryStore();
        RecordLog returned = openUncertain(disk);
        write(returned, List.of(change("x", "final")), 1);
        write(a, List.of(change("x", "void"), change("y", "void")), 2);
        copy(a, A, returned);
        assertThat(value(disk, "x")).isEqualTo("void");

        write(b, List.of(removalOf(A)), 3);
        RecordLog restarted = openUncertain(disk);
        copy(b, B, restarted);

        assertThat(value(disk, "x")).isEqualTo("final");
        assertThat(RecordRows.find(disk, change("y", null).name())).isNull();
        assertThat(restarted.positionIn(B)).isEqualTo(LogPosition.START);
        assertThat(restarted.progress().rewinds()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherAnEarlierAdmissionNorAJoinLetsTheChangesOfARemovedPeerIn(boolean joined) {
        RecordLog unaware = openUncertain(new MemoryStore());
        write(unaware, List.of(admissionOf(A)), 1);
        write(a, List.of(change("x", "void")), 2);
        copy(a, A, unaware);
        MemoryStore disk = new MemoryStore();
        PeerId self = TestPeer.newId();
        TrustedPeers trust = new TrustedPeers(
                self, TestPeer.settings(Map.of("trusted.peers", B.toString())).trust());
        RecordLog remover =
                new RecordLog(disk, new RecordTrust(self, trust, () -> null, () -> joined), new RecordCounters());
        write(remover, List.of(removalOf(A)), 3);

        assertThat(copy(unaware, B, remover)).contains("x");

        assertThat(value(disk, "x")).isNull();
    }

    @Test
    void whatAStartingPeerHasMergedFromOneThatARemovedPeerAdmittedIsReverted() {
        PeerId newcomer = TestPeer.newId();
        RecordLog unaware = openUncertain(new MemoryStore());
        write(a, List.of(admissionOf(newcomer)), 1);
        copy(a, A, unaware);
        write(b, List.of(change("x", "void")), 2);
        copy(b, newcomer, unaware);
        MemoryStore disk = new MemoryStore();
        PeerId self = TestPeer.newId();
        TrustedPeers trust = new TrustedPeers(
                self, TestPeer.settings(Map.of("trusted.peers", B.toString())).trust());
        AtomicBoolean joined = new AtomicBoolean();
        RecordLog remover =
                new RecordLog(disk, new RecordTrust(self, trust, () -> null, joined::get), new RecordCounters());
        write(remover, List.of(removalOf(A)), 3);
        copy(unaware, B, remover);
        assertThat(value(disk, "x")).isEqualTo("void");

        joined.set(true);
        remover.settle(reverted -> {});

        assertThat(value(disk, "x")).isNull();
    }

    @Test
    void aRevocationOutlastsTheRemovalOfItsOrigin() {
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        RecordChange revocation = new RecordChange(Users.REVOCATIONS_TABLE, "token/1", new byte[0], 0);
        write(a, List.of(revocation, change("x", "void")), 1);
        copy(a, A, member);

        write(b, List.of(removalOf(A)), 2);
        copy(b, B, member);

        assertThat(RecordRows.records(disk, Users.REVOCATIONS_TABLE, "").take(2))
                .hasSize(1);
        assertThat(value(disk, "x")).isNull();
    }

    @Test
    void theChangesOfAnUntrustedOriginAreSkippedOnlyOnceARemovalIsKnown() {
        PeerId stranger = TestPeer.newId();
        RecordLog relay = openUncertain(new MemoryStore());
        MemoryStore disk = new MemoryStore();
        RecordLog reader = openUncertain(disk);
        write(a, List.of(change("before", "1")), 1);
        copy(a, stranger, relay);
        copy(relay, B, reader);

        write(reader, List.of(removalOf(A)), 2);
        write(a, List.of(change("after", "1")), 3);
        copy(a, stranger, relay);
        copy(relay, B, reader);

        assertThat(value(disk, "before")).isEqualTo("1");
        assertThat(value(disk, "after")).isNull();
    }

    @Test
    void aDamagedMarkCostsOnlyTheRevertOfItsOwnRecord() {
        MemoryStore disk = new MemoryStore();
        write(a, List.of(change("damaged", "void"), change("intact", "void")), 1);
        copy(a, A, openUncertain(disk));
        disk.corrupt = key -> new String(key, StandardCharsets.UTF_8).matches("(?s).*/provisional/.*damaged");

        RecordLog restarted = openUncertain(disk);
        assertThat(LogEntry.changes(restarted.pageFor(READER, LogPosition.START).entries()))
                .hasSize(2);
        write(b, List.of(removalOf(A)), 2);
        copy(b, B, restarted);

        assertThat(value(disk, "intact")).isNull();
        write(restarted, List.of(change("damaged", "new")), 3);
        assertThat(value(disk, "damaged")).isEqualTo("new");
    }

    @Test
    void aPeerThatRemovesAnotherKeepsWhatItHasAcceptedFromIt() {
        MemoryStore disk = new MemoryStore();
        RecordLog remover = openUncertain(disk);
        write(a, List.of(change("x", "accepted")), 1);
        copy(a, A, remover);

        write(remover, List.of(removalOf(A)), 2);
        remover.settle(reverted -> {});

        assertThat(value(disk, "x")).isEqualTo("accepted");
        assertThat(remover.pageFor(READER, LogPosition.START).entries()).allMatch(entry -> entry.origin() == null);
    }

    @Test
    void aPageHasTheOriginsOfItsProvisionalChanges() {
        RecordLog relay = openUncertain(new MemoryStore());
        write(a, List.of(change("x", "1")), 1);
        copy(a, A, relay);
        write(relay, List.of(change("own", "1")), 1);
        RecordProtocol.Page page = relay.pageFor(READER, LogPosition.START);

        assertThat(RecordProtocol.Page.decode(page.encode()).entries())
                .extracting(LogEntry::origin)
                .containsExactly(A, null);
    }

    @Test
    void aTruncatedPageIsRefused() {
        write(a, List.of(change("x", "value")), 1);
        byte[] page = a.pageFor(READER, LogPosition.START).encode();
        for (int length = 0; length < page.length; length++) {
            byte[] cut = Arrays.copyOf(page, length);
            if (length != 2 + LogPosition.BYTES) {
                assertThatThrownBy(() -> RecordProtocol.Page.decode(cut)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    @Test
    void provisionalChangesBecomeFinalOnceAllMembersAgree() {
        AtomicBoolean agreed = new AtomicBoolean();
        MemoryStore disk = new MemoryStore();
        RecordLog member = openAmong(disk, stub(MemberAgreement.class, Map.of("isComplete", none -> agreed.get())));
        write(a, List.of(change("x", "1")), 1);
        copy(a, A, member);
        member.settle(reverted -> {});
        assertThat(member.hasProvisional()).isTrue();

        agreed.set(true);
        member.settle(reverted -> {});
        assertThat(List.of(member, openUncertain(disk))).noneMatch(RecordLog::hasProvisional);
        assertThat(member.pageFor(READER, LogPosition.START).entries())
                .singleElement()
                .matches(entry -> entry.origin() == null);
    }

    @Test
    void aChangeStandsIfAnotherOriginHasItTooButNotIfThatHasAnOlderOne() {
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        write(a, List.of(change("shared", "stands")), 2);
        copy(a, A, b);
        write(b, List.of(change("contested", "older")), 1);
        write(a, List.of(change("contested", "void"), change("overwritten", "void")), 2);
        copy(a, A, member);
        write(member, List.of(change("overwritten", "own")), 3);
        write(b, List.of(removalOf(A)), 3);

        copy(b, B, member);
        copy(b, B, member);

        assertThat(Stream.of("shared", "contested", "overwritten").map(key -> value(disk, key)))
                .containsExactly("stands", "older", "own");
        assertThat(member.pageFor(READER, LogPosition.START).entries())
                .filteredOn(entry -> entry.origin() == null)
                .extracting(entry -> entry.change().key())
                .containsOnly("shared", "overwritten");
    }

    @Test
    void anOriginThatTheSamePageAdmitsIsAccepted() {
        PeerId newcomer = TestPeer.newId();
        RecordLog relay = openUncertain(new MemoryStore());
        write(relay, List.of(admissionOf(newcomer)), 1);
        write(a, List.of(change("x", "1")), 2);
        copy(a, newcomer, relay);
        MemoryStore disk = new MemoryStore();
        RecordLog reader = openUncertain(disk);
        write(reader, List.of(removalOf(A)), 1);

        copy(relay, B, reader);

        assertThat(value(disk, "x")).isEqualTo("1");
    }

    @Test
    void theWithdrawalsOfAPageCanBeMergedAheadOfTheRest() {
        write(a, List.of(change("x", "1"), new RecordChange(Users.REVOCATIONS_TABLE, "token/1", new byte[0], 0)), 1);

        assertThat(b.mergeUrgent(A, a.pageFor(READER, LogPosition.START)))
                .extracting(RecordChange::key)
                .containsExactly("token/1");
        assertThat(copy(a, A, b)).contains("x");
    }

    @Test
    void aRevertCoversThePeersThatTheRemovedOneHasAdmittedAndNoOthers() {
        PeerId admitted = TestPeer.newId();
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        RecordLog third = open(new MemoryStore());
        write(a, List.of(admissionOf(admitted)), 1);
        write(third, List.of(change("x", "void")), 1);
        copy(a, A, member);
        copy(third, admitted, member);
        write(b, List.of(change("y", "stands"), removalOf(A)), 2);
        long journaled = new RecordJournal(disk).nextChange();

        List<RecordChange> reported = member.merge(B, b.pageFor(READER, LogPosition.START));

        assertThat(reported)
                .filteredOn(change -> change.value() == null)
                .extracting(RecordChange::key)
                .containsOnly("x", admitted.toString());
        assertThat(new RecordJournal(disk).nextChange()).isEqualTo(journaled + 4);
        assertThat(LogEntry.changes(member.pageFor(READER, LogPosition.START).entries()))
                .extracting(RecordChange::key)
                .containsExactly("y", A + " 1");
    }

    private static RecordChange large(String key, String letter) {
        return change(key, letter.repeat(60_000));
    }

    @Test
    void noPageEndsWithinACommitAlthoughPartsOfItHaveBeenOverwritten() {
        write(a, List.of(large("filler", "f")), 1);
        a.write(List.of(commit(large("x", "1"), large("y", "1"), large("z", "1"))), 1);
        write(a, List.of(large("more", "f"), large("still more", "f"), large("even more", "f"), change("x", "2")), 1);

        b.merge(A, RecordProtocol.Page.decode(a.pageFor(B, LogPosition.START).encode()));

        assertThat(Stream.of("x", "y", "z").map(key -> value(diskB, key))).allMatch(value -> value.startsWith("1"));
        assertThat(value(diskB, "more")).isNull();
    }

    @Test
    void aCommitStaysWholeInTheLogOfAPeerThatHasALaterVersionOfAPart() {
        write(b, List.of(change("x", "later")), 2);
        a.write(List.of(commit(change("x", "1"), change("y", "1"))), 1);
        copy(a, A, b);

        assertThat(LogEntry.commits(b.pageFor(READER, LogPosition.START).entries()))
                .extracting(List::size)
                .containsExactly(1, 2);
        assertThat(value(diskB, "x")).isEqualTo("later");
    }

    @Test
    void aWithdrawalOvertakesOnlyWithItsWholeCommit() {
        a.write(
                List.of(
                        commit(revocationOf("1"), change("fits", null)),
                        commit(revocationOf("2"), change("needs space", "1"))),
                1);

        assertThat(b.mergeUrgent(A, a.pageFor(B, LogPosition.START)))
                .extracting(RecordChange::key)
                .containsExactly("1", "fits");
    }

    private static RecordChange revocationOf(String key) {
        return new RecordChange(Users.REVOCATIONS_TABLE, key, new byte[0], 0);
    }

    @Test
    void theRevocationsOfAnyTableOutlastTheRemovalOfTheirOriginButTheRulesOfAGuardDoNot() {
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        byte[] policy = "WITHDRAWAL reserve".getBytes(StandardCharsets.UTF_8);
        write(
                a,
                List.of(
                        new RecordChange(TablePolicies.TABLE, "badge-revocations", policy, 0),
                        new RecordChange("badge-revocations", "1", new byte[0], 0),
                        new RecordChange("denylist", "1", new byte[0], 0)),
                1);
        copy(a, A, member);

        write(b, List.of(removalOf(A)), 2);
        copy(b, B, member);

        assertThat(RecordRows.tables(disk))
                .containsOnly("badge-revocations", TablePolicies.TABLE, TrustRecord.REMOVALS_TABLE);
    }

    @Test
    void aConfirmationCoversNothingThatItsAuthorHasWrittenLater() {
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        write(a, List.of(change("x", "acknowledged")), 1);
        copy(a, A, member);
        LogProgress.End end = a.progress().end();
        write(a, List.of(change("x", "void"), change("y", "void")), 2);
        copy(a, A, member);

        member.confirm(A, end);
        write(b, List.of(removalOf(A)), 3);
        copy(b, B, member);

        assertThat(Stream.of("x", "y").map(key -> value(disk, key))).containsExactly("acknowledged", null);
        assertThatThrownBy(() -> member.confirm(A, a.progress().end())).hasMessageContaining("was removed");
    }

    /** Stores a record as release 0.3.0 does, in the epoch 7. */
    private static void writeAsEarlierRelease(MemoryStore disk, RecordChange change, long sequence) {
        WriteBatch batch = new WriteBatch();
        RecordRows.stageMergeable(batch, change, sequence);
        batch.put(
                Space.META,
                ByteArrays.concat(
                        ColumnCodec.TEXT.encode("consensus/crdt/records/log/"), ColumnCodec.LONG.encode(sequence)),
                change.name());
        batch.put(
                Space.META,
                ColumnCodec.TEXT.encode("consensus/crdt/records/epochs"),
                new LogPosition(7, sequence).encode());
        disk.write(batch, Durability.SYNC);
    }

    @Test
    void aMigratedLogGoesOnFromWhereItsReadersAre() {
        MemoryStore disk = new MemoryStore();
        writeAsEarlierRelease(disk, change("read", "1").at(5), 1);
        writeAsEarlierRelease(disk, change("unread", null).at(5), 2);

        Migrations.run(disk, "the disk", progress -> {});
        RecordLog upgraded = open(disk);
        write(upgraded, List.of(change("new", "1")), 9);

        assertThat(open(disk).pageFor(READER, new LogPosition(7, 1)).entries())
                .extracting(entry -> entry.change().key(), entry -> entry.dot().equals(new LogPosition(7, 2)))
                .containsExactly(tuple("unread", true), tuple("new", false));
        assertThat(upgraded.storage().history().hasGarbage()).isTrue();
        assertThat(disk.get(Space.META, ColumnCodec.TEXT.encode("consensus/crdt/records/epochs")))
                .isNull();
    }

    private static void collect(RecordLog log, long nowMillis) {
        long through = log.progress().end().sequence();
        LogCompaction.of(log, log).begin(log.storage().history().seen(), through);
        assertThat(LogCompaction.of(log, log).compact(through, nowMillis)).isFalse();
    }

    @Test
    void aTombstoneFromABadlyWrongClockIsKeptUntilItsTime() {
        long future = Duration.ofDays(2).toMillis();
        write(a, List.of(change("x", null)), future);

        collect(a, 1);
        assertThat(RecordRows.tombstones(diskA).take(9)).hasSize(1);
        collect(a, future);
        assertThat(RecordRows.tombstones(diskA).take(9)).isEmpty();
    }

    @Test
    void aPeerThatHasCollectedATombstoneGetsItAgainFromOneWhereItHasBeatenALateWrite() {
        write(a, List.of(change("x", null)), 5);
        copy(a, A, b);
        copy(b, B, a);
        collect(a, 6);
        RecordLog late = open(new MemoryStore());
        write(late, List.of(change("x", "late")), 1);

        copy(late, READER, a);
        copy(a, A, b);
        copy(b, B, a);

        assertThat(Stream.of(diskA, diskB).map(disk -> value(disk, "x"))).containsOnlyNulls();
    }

    @Test
    void aRevertFollowsAChainOfAdmissions() {
        List<PeerId> chain = List.of(A, TrackerFakes.peer(3), TrackerFakes.peer(2), TrackerFakes.peer(1));
        RecordLog member = openUncertain(new MemoryStore());
        for (int link = 1; link < chain.size(); link++) {
            RecordLog author = open(new MemoryStore());
            write(author, List.of(admissionOf(chain.get(link))), 1);
            copy(author, chain.get(link - 1), member);
        }
        write(b, List.of(removalOf(A)), 2);

        copy(b, B, member);

        assertThat(LogEntry.changes(member.pageFor(READER, LogPosition.START).entries()))
                .extracting(RecordChange::table)
                .containsExactly(TrustRecord.REMOVALS_TABLE);
    }
}
