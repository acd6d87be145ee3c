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

import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordFeed;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordReader;
import org.pinion.toolkit.internal.MemberAgreement;

/** The real {@link RecordLog} and {@link RecordCoordinator} for the simulator, which carries their pages without streams. */
public final class SimulatedRecordLog {
    private final PeerId self;
    private final RecordLog log;
    private final RecordFeed feed;
    private final Runnable send;
    private final RecordCoordinator coordinator;

    /** The sources whose streams have delivered their first page, which a real peer sends even if it has no changes. */
    private final Set<PeerId> greeted = new HashSet<>();

    private int rewinds;

    /** {@code send} has new pages delivered. */
    public SimulatedRecordLog(
            Datastore store,
            RecordFeed feed,
            PeerId self,
            TrustPolicy policy,
            Parts parts,
            Executors executors,
            BooleanSupplier joined,
            Runnable send) {
        this.self = self;
        this.feed = feed;
        this.send = send;
        log = new RecordLog(
                store, new RecordTrust(self, policy, parts.of(MemberAgreement.class)::now, joined), feed.counters());
        LogAccess access = new LogAccess() {
            @Override
            public RecordLog now() {
                return log;
            }

            @Override
            public RecordLog joined() {
                if (!joined.getAsBoolean()) {
                    throw new ClusterException(
                            ErrorCode.UNAVAILABLE, "this peer has not joined its cluster yet; try again");
                }
                return log;
            }

            @Override
            public void change(Function<RecordLog, List<RecordChange>> task) {
                changed(task.apply(log));
                send.run();
            }

            @Override
            public void sendNow(PeerId reader, LogProgress.End end) {
                // The simulator holds no page back.
            }

            @Override
            public CompletableFuture<Boolean> acknowledged(PeerId reader, LogProgress.End end) {
                // Without streams, every acknowledgement is the response to a query.
                return CompletableFuture.completedFuture(false);
            }
        };
        coordinator = new RecordCoordinator(access, new Voters(self, parts, peer -> ""), parts, executors);
        coordinator.peerConnected();
    }

    private void changed(List<RecordChange> changes) {
        coordinator.logChanged();
        feed.changed(changes);
    }

    public CompletionStage<RecordCommit.Outcome> commit(RecordCommit commit, long nowMillis) {
        List<LogEntry> entries = log.write(List.of(commit), nowMillis).get(0);
        changed(LogEntry.changes(entries));
        send.run();
        return coordinator.majority().acknowledge(entries, commit.durability());
    }

    /** Does what a peer does every few seconds, and returns whether there were provisional changes. */
    public boolean settle() {
        boolean any = log.hasProvisional();
        log.settle(feed::changed);
        coordinator.logChanged();
        return any;
    }

    /** Logs the next of the records that were taken over from Raft. */
    public void logBaseRecords() {
        if (!log.isCompleteFor(LogPosition.START)) {
            try {
                log.logBaseRecords();
                send.run();
            } catch (ClusterException diskFull) {
                // The next call tries again.
            }
        }
    }

    /** Whether the log of another peer has changes that this one has not read. */
    public boolean isBehind(SimulatedRecordLog source) {
        return source.log.hasPageFor(self, log.positionIn(source.self));
    }

    /** Whether another peer would send a page now. */
    public boolean expectsPage(SimulatedRecordLog source) {
        if (rewinds != log.progress().rewinds()) {
            rewinds = log.progress().rewinds();
            greeted.clear();
        }
        return source.log.isCompleteFor(log.positionIn(source.self))
                && (isBehind(source) || !greeted.contains(source.self));
    }

    /** Merges the next page of another peer's log. If the disk refuses it, this merges the withdrawals of all further pages and throws. */
    public void mergePage(SimulatedRecordLog source) {
        RecordProtocol.Page page = source.pageFor(self, log.positionIn(source.self));
        try {
            changed(log.merge(source.self, page));
            greeted.add(source.self);
        } catch (ClusterException diskFull) {
            changed(log.mergeUrgent(source.self, page));
            while (!page.isLast()) {
                page = source.pageFor(self, page.position());
                changed(log.mergeUrgent(source.self, page));
            }
            throw diskFull;
        }
    }

    private RecordProtocol.Page pageFor(PeerId reader, LogPosition position) {
        return RecordProtocol.Page.decode(log.pageFor(reader, position).encode());
    }

    /** The stream from a peer has ended, so the next one begins with a page. */
    public void disconnected(PeerId source) {
        greeted.remove(source);
    }

    public boolean hasReceived() {
        return log.hasReceived();
    }

    /** Whether this peer still has to check its records against those of another. */
    public boolean isResynchronizingWith(PeerId source) {
        return log.storage().catchUp().resyncSources().contains(source);
    }

    public CompletionStage<Void> catchUp() {
        return coordinator.majority().catchUp();
    }

    public CompletionStage<Void> replicate() {
        return coordinator.majority().replicate();
    }

    public CompletionStage<RecordReader> barrier(RecordReader local) {
        return coordinator.barrier(local);
    }

    public boolean isBehind() {
        return coordinator.isBehind();
    }

    public void checkComplete(String table) {
        coordinator.checkComplete(table, log.storage().store());
    }

    public int voters() {
        return coordinator.voters().count();
    }

    public List<Problem> problems() {
        return coordinator.problems();
    }
}
