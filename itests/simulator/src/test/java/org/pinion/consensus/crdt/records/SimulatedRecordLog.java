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

import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Supplier;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.toolkit.internal.MemberAgreement;

/** Opens the real {@link RecordLog} to the simulator, which carries its pages without streams. */
public final class SimulatedRecordLog {
    private final RecordLog log;
    private final RecordFeed feed;

    public SimulatedRecordLog(
            Datastore store,
            RecordFeed feed,
            PeerId self,
            TrustPolicy policy,
            Supplier<MemberAgreement> agreement,
            BooleanSupplier joined) {
        log = new RecordLog(store, new RecordTrust(self, policy, agreement, joined), feed.counters());
        this.feed = feed;
    }

    public void write(List<RecordChange> changes, long nowMillis) {
        feed.changed(log.write(changes, nowMillis));
    }

    /** Does what a peer does every few seconds, and returns whether there were provisional changes. */
    public boolean settle() {
        boolean any = log.hasProvisional();
        log.settle(feed::changed);
        return any;
    }

    /** Whether the log of another peer has changes that this one has not read. */
    public boolean isBehind(PeerId id, SimulatedRecordLog source) {
        return source.log.hasChangesAfter(log.positionIn(id));
    }

    /** Merges the next page of another peer's log. If the disk refuses it, this merges its withdrawals and throws. */
    public void mergePage(PeerId id, SimulatedRecordLog source) {
        RecordProtocol.Page page = RecordProtocol.Page.decode(
                source.log.pageAfter(log.positionIn(id)).encode(RecordProtocol.ID_WITH_ORIGINS));
        try {
            feed.changed(log.merge(id, page));
        } catch (ClusterException diskFull) {
            feed.changed(log.mergeUrgent(id, page));
            throw diskFull;
        }
    }

    /** A real peer responds to the first request of a stream even if it has no changes. */
    public void greet(PeerId id, SimulatedRecordLog source) {
        if (!isBehind(id, source)) {
            log.progress().mergedToEnd(id, log.positionIn(id));
        }
    }

    /** Starts the real majority writes and read barriers. {@code beforeUse} throws while the peer may not use them. */
    public Quorum serve(PeerId self, Parts parts, Runnable beforeUse) {
        RecordMajority majority = new RecordMajority(
                self,
                parts,
                () -> {
                    beforeUse.run();
                    return log.progress();
                },
                peer -> false);
        majority.serve();
        return new Quorum(
                majority::catchUp,
                majority::replicate,
                majority::acknowledge,
                () -> 1 + majority.otherVoters().size());
    }

    /** The methods of {@link RecordMajority}. */
    public record Quorum(
            Supplier<CompletionStage<Void>> catchUp,
            Supplier<CompletionStage<Void>> replicate,
            Function<RecordCommit.Durability, CompletionStage<RecordCommit.Outcome>> acknowledge,
            Supplier<Integer> voters) {}
}
