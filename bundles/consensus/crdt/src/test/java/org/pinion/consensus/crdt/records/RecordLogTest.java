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
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordCounters;
import org.pinion.consensus.common.RecordJournal;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.MemoryStore;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.consensus.crdt.support.TrustedPeers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.access.Users;
import org.pinion.spi.consensus.TrustRecord;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.toolkit.internal.MemberAgreement;

class RecordLogTest {
    private static final PeerId A = TestPeer.newId();
    private static final PeerId B = TestPeer.newId();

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
                        new TrustedPeers(self, TestPeer.settings(Map.of("trusted.peers", "*"))),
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
        TrustedPeers trust = new TrustedPeers(self, TestPeer.settings(Map.of("trusted.peers", self.toString())));
        List.of(A, B).forEach(trust::trust);
        return new RecordLog(disk, new RecordTrust(self, trust, () -> members, () -> true), new RecordCounters());
    }

    private static RecordChange change(String key, @Nullable String value) {
        return new RecordChange("t", key, value == null ? null : value.getBytes(StandardCharsets.UTF_8), 0);
    }

    /** Returns the keys that were sent. */
    private static List<String> copy(RecordLog from, PeerId source, RecordLog to) {
        RecordProtocol.Page page = RecordProtocol.Page.decode(
                from.pageAfter(to.positionIn(source)).encode(RecordProtocol.ID_WITH_ORIGINS));
        to.merge(source, page);
        return page.changes().stream().map(RecordChange::key).toList();
    }

    private static @Nullable String value(Datastore disk, String key) {
        RecordRows.Stored stored = RecordRows.find(disk, change(key, null).name());
        byte[] value = stored == null ? null : stored.change().value();
        return value == null ? null : new String(value, StandardCharsets.UTF_8);
    }

    @Test
    void onlyWhatChangedIsSentEvenAfterBothPeersRestart() {
        a.write(List.of(change("x", "1"), change("y", "1"), change("x", "2")), 1);
        assertThat(copy(a, A, b)).containsExactly("y", "x");

        RecordLog restarted = open(diskA);
        restarted.write(List.of(change("z", "1")), 1);
        assertThat(copy(restarted, A, open(diskB))).containsExactly("z");
    }

    @Test
    void aLaterChangeWinsAlthoughItsWallClockIsFarBehind() {
        a.write(List.of(change("x", "future")), 4_000_000_000_000L);
        copy(a, A, b);
        b.write(List.of(change("x", null)), 5);
        copy(b, B, a);
        assertThat(value(diskA, "x")).isNull();
    }

    @Test
    void concurrentChangesWithEqualClocksConverge() {
        a.write(List.of(change("x", "a"), change("y", null)), 7);
        b.write(List.of(change("x", "b"), change("y", "b")), 7);
        copy(a, A, b);
        copy(b, B, a);
        for (Datastore disk : List.of(diskA, diskB)) {
            assertThat(value(disk, "x")).isEqualTo("b");
            assertThat(value(disk, "y")).isNull();
        }
    }

    @Test
    void aPeerRestoredFromACopyIsReadFromWhereTheCopyEnds() {
        a.write(List.of(change("saved", "1")), 1);
        MemoryStore backup = new MemoryStore();
        backup.rows(Space.META).putAll(diskA.rows(Space.META));
        a.write(List.of(change("lost", "1"), change("lost too", "1")), 1);
        copy(a, A, b);

        RecordLog restored = open(backup);
        restored.write(List.of(change("new", "1")), 1);
        assertThat(copy(restored, A, b)).containsExactly("new");
        copy(b, B, restored);
        assertThat(value(backup, "lost")).isEqualTo("1");
    }

    @Test
    void importedRecordsAreSentButDoNotUndoADeletion() {
        b.write(List.of(change("deleted", null)), 1);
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
        a.write(List.of(change("x", "1")), 1);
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
        returned.write(List.of(change("x", "final")), 1);
        a.write(List.of(change("x", "void"), change("y", "void")), 2);
        copy(a, A, returned);
        assertThat(value(disk, "x")).isEqualTo("void");

        b.write(List.of(removalOf(A)), 3);
        RecordLog restarted = openUncertain(disk);
        copy(b, B, restarted);

        assertThat(value(disk, "x")).isEqualTo("final");
        assertThat(RecordRows.find(disk, change("y", null).name())).isNull();
        assertThat(restarted.positionIn(B)).isEqualTo(LogPosition.START);
        assertThat(restarted.rewinds()).isOne();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void neitherAnEarlierAdmissionNorAJoinLetsTheChangesOfARemovedPeerIn(boolean joined) {
        RecordLog unaware = openUncertain(new MemoryStore());
        unaware.write(List.of(admissionOf(A)), 1);
        a.write(List.of(change("x", "void")), 2);
        copy(a, A, unaware);
        MemoryStore disk = new MemoryStore();
        PeerId self = TestPeer.newId();
        TrustedPeers trust = new TrustedPeers(self, TestPeer.settings(Map.of("trusted.peers", B.toString())));
        RecordLog remover =
                new RecordLog(disk, new RecordTrust(self, trust, () -> null, () -> joined), new RecordCounters());
        remover.write(List.of(removalOf(A)), 3);

        assertThat(copy(unaware, B, remover)).contains("x");

        assertThat(value(disk, "x")).isNull();
    }

    @Test
    void aRevocationOutlastsTheRemovalOfItsOrigin() {
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        RecordChange revocation = new RecordChange(Users.REVOCATIONS_TABLE, "token/1", new byte[0], 0);
        a.write(List.of(revocation, change("x", "void")), 1);
        copy(a, A, member);

        b.write(List.of(removalOf(A)), 2);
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
        a.write(List.of(change("before", "1")), 1);
        copy(a, stranger, relay);
        copy(relay, B, reader);

        reader.write(List.of(removalOf(A)), 2);
        a.write(List.of(change("after", "1")), 3);
        copy(a, stranger, relay);
        copy(relay, B, reader);

        assertThat(value(disk, "before")).isEqualTo("1");
        assertThat(value(disk, "after")).isNull();
    }

    @Test
    void aDamagedMarkCostsOnlyTheRevertOfItsOwnRecord() {
        MemoryStore disk = new MemoryStore();
        a.write(List.of(change("damaged", "void"), change("intact", "void")), 1);
        copy(a, A, openUncertain(disk));
        disk.corrupt = key -> new String(key, StandardCharsets.UTF_8).matches("(?s).*/provisional/.*damaged");

        RecordLog restarted = openUncertain(disk);
        assertThat(restarted.pageAfter(LogPosition.START).changes()).hasSize(2);
        b.write(List.of(removalOf(A)), 2);
        copy(b, B, restarted);

        assertThat(value(disk, "intact")).isNull();
        restarted.write(List.of(change("damaged", "new")), 3);
        assertThat(value(disk, "damaged")).isEqualTo("new");
    }

    @Test
    void aPeerThatRemovesAnotherKeepsWhatItHasAcceptedFromIt() {
        MemoryStore disk = new MemoryStore();
        RecordLog remover = openUncertain(disk);
        a.write(List.of(change("x", "accepted")), 1);
        copy(a, A, remover);

        remover.write(List.of(removalOf(A)), 2);
        remover.settle(reverted -> {});

        assertThat(value(disk, "x")).isEqualTo("accepted");
        assertThat(remover.pageAfter(LogPosition.START).entries()).allMatch(entry -> entry.origin() == null);
    }

    @Test
    void onlyAReaderThatKnowsOriginsIsSentThem() {
        RecordLog relay = openUncertain(new MemoryStore());
        a.write(List.of(change("x", "1")), 1);
        copy(a, A, relay);
        relay.write(List.of(change("own", "1")), 1);
        RecordProtocol.Page page = relay.pageAfter(LogPosition.START);

        assertThat(RecordProtocol.Page.decode(page.encode(RecordProtocol.ID_WITH_ORIGINS))
                        .entries())
                .extracting(RecordProtocol.Entry::origin)
                .containsExactly(A, null);
        assertThat(page.encode(RecordProtocol.ID)[0]).isEqualTo(RecordProtocol.PAGE);
        assertThat(RecordProtocol.Page.decode(page.encode(RecordProtocol.ID)).changes())
                .extracting(RecordChange::key)
                .containsExactly("x", "own");
    }

    @Test
    void aTruncatedPageIsRefused() {
        a.write(List.of(change("x", "value")), 1);
        byte[] page = a.pageAfter(LogPosition.START).encode(RecordProtocol.ID);
        for (int length = 0; length < page.length; length++) {
            byte[] cut = Arrays.copyOf(page, length);
            if (length != 1 + LogPosition.BYTES) {
                assertThatThrownBy(() -> RecordProtocol.Page.decode(cut)).isInstanceOf(IllegalArgumentException.class);
            }
        }
    }

    @Test
    void provisionalChangesBecomeFinalOnceAllMembersAgree() {
        AtomicBoolean agreed = new AtomicBoolean();
        MemoryStore disk = new MemoryStore();
        RecordLog member = openAmong(disk, stub(MemberAgreement.class, Map.of("isComplete", none -> agreed.get())));
        a.write(List.of(change("x", "1")), 1);
        copy(a, A, member);
        member.settle(reverted -> {});
        assertThat(member.hasProvisional()).isTrue();

        agreed.set(true);
        member.settle(reverted -> {});
        assertThat(List.of(member, openUncertain(disk))).noneMatch(RecordLog::hasProvisional);
        assertThat(member.pageAfter(LogPosition.START).entries())
                .singleElement()
                .matches(entry -> entry.origin() == null);
    }

    @Test
    void aChangeStandsIfAnotherOriginHasItTooButNotIfThatHasAnOlderOne() {
        MemoryStore disk = new MemoryStore();
        RecordLog member = openUncertain(disk);
        a.write(List.of(change("shared", "stands")), 2);
        copy(a, A, b);
        b.write(List.of(change("contested", "older")), 1);
        a.write(List.of(change("contested", "void"), change("overwritten", "void")), 2);
        copy(a, A, member);
        member.write(List.of(change("overwritten", "own")), 3);
        b.write(List.of(removalOf(A)), 3);

        copy(b, B, member);
        copy(b, B, member);

        assertThat(Stream.of("shared", "contested", "overwritten").map(key -> value(disk, key)))
                .containsExactly("stands", "older", "own");
        assertThat(member.pageAfter(LogPosition.START).entries())
                .filteredOn(entry -> entry.origin() == null)
                .extracting(entry -> entry.change().key())
                .containsOnly("shared", "overwritten");
    }

    @Test
    void anOriginThatTheSamePageAdmitsIsAccepted() {
        PeerId newcomer = TestPeer.newId();
        RecordLog relay = openUncertain(new MemoryStore());
        relay.write(List.of(admissionOf(newcomer)), 1);
        a.write(List.of(change("x", "1")), 2);
        copy(a, newcomer, relay);
        MemoryStore disk = new MemoryStore();
        RecordLog reader = openUncertain(disk);
        reader.write(List.of(removalOf(A)), 1);

        copy(relay, B, reader);

        assertThat(value(disk, "x")).isEqualTo("1");
    }

    @Test
    void theWithdrawalsOfAPageCanBeMergedAheadOfTheRest() {
        a.write(List.of(change("x", "1"), new RecordChange(Users.REVOCATIONS_TABLE, "token/1", new byte[0], 0)), 1);

        assertThat(b.mergeUrgent(A, a.pageAfter(LogPosition.START)))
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
        a.write(List.of(admissionOf(admitted)), 1);
        third.write(List.of(change("x", "void")), 1);
        copy(a, A, member);
        copy(third, admitted, member);
        b.write(List.of(change("y", "stands"), removalOf(A)), 2);
        long journaled = new RecordJournal(disk).nextChange();

        List<RecordChange> reported = member.merge(B, b.pageAfter(LogPosition.START));

        assertThat(reported)
                .filteredOn(change -> change.value() == null)
                .extracting(RecordChange::key)
                .containsOnly("x", admitted.toString());
        assertThat(new RecordJournal(disk).nextChange()).isEqualTo(journaled + 4);
        assertThat(member.pageAfter(LogPosition.START).changes())
                .extracting(RecordChange::key)
                .containsExactly("y", A + " 1");
    }

    @Test
    void aRevertFollowsAChainOfAdmissions() {
        List<PeerId> chain = List.of(A, TrackerFakes.peer(3), TrackerFakes.peer(2), TrackerFakes.peer(1));
        RecordLog member = openUncertain(new MemoryStore());
        for (int link = 1; link < chain.size(); link++) {
            RecordLog author = open(new MemoryStore());
            author.write(List.of(admissionOf(chain.get(link))), 1);
            copy(author, chain.get(link - 1), member);
        }
        b.write(List.of(removalOf(A)), 2);

        copy(b, B, member);

        assertThat(member.pageAfter(LogPosition.START).changes())
                .extracting(RecordChange::table)
                .containsExactly(TrustRecord.REMOVALS_TABLE);
    }
}
