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
package org.pinion.itests.testkit.contract;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.testkit.contract.ContractRecords.TABLE;
import static org.pinion.itests.testkit.contract.ContractRecords.firstKey;
import static org.pinion.itests.testkit.contract.ContractRecords.keys;
import static org.pinion.itests.testkit.contract.ContractRecords.put;
import static org.pinion.itests.testkit.contract.Stages.await;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommit.Outcome;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.state.internal.PinState;

/** What a consensus with one ordered log does beyond that, as Raft and its stand-in in the simulator do. */
public abstract class ReplicatedLogContract extends ReplicatedRecordsContract {
    private static final Cid CID = Cid.v1(Cid.RAW, Multihash.sha256(new byte[] {1}));

    /** For an implementation's test. */
    protected ReplicatedLogContract() {}

    /** The pin set of a member. */
    protected abstract PinState pinsOf(ContractPeer peer);

    private static Consensus consensusOf(ContractPeer peer) {
        return (Consensus) peer.records();
    }

    @Test
    void theMembersAreTrustedWhateverIsRequested() {
        Pair pair = start();
        TrustSource trust = (TrustSource) pair.first().records();

        trust.distrust(pair.second().id());

        assertThat(trust.inForce())
                .isEqualTo(new TrustInForce(
                        false, Set.of(pair.first().id(), pair.second().id())));
    }

    @Test
    void theMembersAgreeOnThemselvesAndTheLastOneCannotBeRemoved() {
        Pair pair = start();
        Consensus first = consensusOf(pair.first());
        assertThat(first.peers())
                .containsExactlyInAnyOrder(pair.first().id(), pair.second().id())
                .isSorted()
                .isEqualTo(consensusOf(pair.second()).peers());
        assertThat(first.leader())
                .isPresent()
                .isEqualTo(consensusOf(pair.second()).leader());

        await(((Membership) first).removePeer(pair.second().id()));

        assertThat(first.peers()).containsExactly(pair.first().id());
        assertThat(((RecordQuorum) first).voters()).isOne();
        assertThat(pair.a().commit(put("alone", ""))).isEqualTo(Outcome.STORED_AT_MAJORITY);
        assertThatThrownBy(
                        () -> await(((Membership) first).removePeer(pair.first().id())))
                .hasMessageContaining("1-peer cluster");
    }

    @Test
    void ofConcurrentCommitsWithTheSameConditionsOneWinsAndBothWritersSeeIt() {
        Pair pair = start();
        for (int round = 0; round < 10; round++) {
            String slot = round + "/";
            List<RecordCommit.Condition> free = List.of(firstKey(slot + "lock", ""), firstKey("other", ""));
            List<CompletionStage<Outcome>> commits = List.of(
                    pair.b().beginIf(free, put(slot + "lock-b", ""), put(slot + "owner-b", "")),
                    pair.a().beginIf(free, put(slot + "lock-a", ""), put(slot + "owner-a", "")));

            assertThat(commits.stream().map(Stages::await))
                    .containsExactlyInAnyOrder(Outcome.STORED_AT_MAJORITY, Outcome.REJECTED);
            assertThat(keys(pair.a().barrier()))
                    .hasSize(2 * (round + 1))
                    .isEqualTo(keys(pair.b().barrier()));
        }
    }

    private static PinWrite pinWrite(ContractPeer peer, String name) {
        Pin pin =
                Pin.of(CID, PinOptions.builder().name(name).replication(-1, -1).build());
        return new PinWrite(((ConditionalConsensus) peer.records()).read(CID), pin, PinWrite.Intent.OPERATOR);
    }

    @Test
    void aFullMemberDoesNotAcknowledgeALocalWriteThatItsOwnReadsLack() {
        Pair pair = start();
        pair.b().commit(put("old", ""));
        pair.second().setFull(true);
        pair.a().commit(put("does not fit", ""));

        List<CompletionStage<?>> writes = List.of(
                pair.b().records().delete(TABLE, "old"),
                consensusOf(pair.second()).logPin(pinWrite(pair.second(), "pin").pin()));

        assertThat(writes.stream().map(Stages::failureOf)).containsOnly(Optional.of(ErrorCode.UNAVAILABLE));
        assertThat(pair.a().localKeys()).as("they were committed").containsExactly("does not fit");
    }
}
