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
package org.pinion.itests.simulator;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.records.SimulatedRecordLog;
import org.pinion.consensus.crdt.replica.PinOperation;
import org.pinion.consensus.crdt.replica.RemoteChanges;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.ReplicaStorage;
import org.pinion.consensus.crdt.replica.WithheldUnpinsCheck;
import org.pinion.consensus.crdt.support.Removals;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordListener;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;
import org.pinion.spi.records.RecordSync;
import org.pinion.state.PinStateComponent;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.RemovalState;

/** The real replica of the Merkle-CRDT, whose nodes travel through a {@link ReplicationLog}, and the real log of records. */
final class SimulatedCrdt extends SimulatedConsensus implements NamedCluster, RecordSync, RemovalState, ProblemSource {
    private static final Duration RECORD_MAINTENANCE = Duration.ofSeconds(5);

    private final Replica replica;
    private final RemoteChanges remote;
    private final WithheldUnpinsCheck withheld;
    private final TrustedPeers trusted;
    private final SimulatedRecordLog records;
    private final RecordExchange exchange;

    private final Map<SetKey, PinOperation> group = new LinkedHashMap<>();

    private TrustInForce configured;

    private boolean postponed;
    private boolean isClosed;

    SimulatedCrdt(SimulatedProcess process, PinStateComponent state) {
        super(process, state, SimulatedCluster.Mode.CRDT);
        trusted = new TrustedPeers(peer.id, new TrustInForce(false, Set.of()));
        trusted.loadInvited(store());
        Supplier<MemberAgreement> agreement = process.parts.of(MemberAgreement.class)::now;
        records = new SimulatedRecordLog(
                store(),
                recordFeed,
                peer.id,
                this,
                parts,
                process.executors,
                () -> isRunning && process.hasJoined(),
                cluster::replicate);
        exchange = cluster.recordExchange;
        exchange.opened(peer, records);

        replica = new Replica(new ReplicaStorage(store(), state, state, codec));
        while (replica.hasPinsToAdopt()) {
            announce(replica.adopt());
        }
        remote = new RemoteChanges(
                replica,
                new RemoteChanges.Context(
                        process.executors.lane("consensus.crdt", 1024),
                        () -> !isClosed,
                        this,
                        agreement,
                        feed::synced,
                        this::announce));
        withheld = new WithheldUnpinsCheck(agreement, process.executors);
        process.schedule(RECORD_MAINTENANCE, this::maintainRecords);
    }

    @Override
    void close() {
        isClosed = true;
        super.close();
    }

    private void maintainRecords() {
        if (isClosed) {
            return;
        }
        if (isRunning) {
            records.logBaseRecords();
        }
        if (records.settle() || postponed) {
            postponed = false;
            cluster.replicate();
        }
        process.schedule(RECORD_MAINTENANCE, this::maintainRecords);
    }

    /** Whether this peer fetches the nodes that another one announces. */
    boolean admits(SimulatedPeer source) {
        boolean admitted = remote.admits(source.id);
        postponed |= !admitted;
        return admitted;
    }

    @Override
    public String digest() {
        return remote.digest();
    }

    @Override
    public boolean agreesWith(String digest) {
        return remote.agreesWith(digest);
    }

    @Override
    public boolean hasMerged(String history) {
        return remote.hasMerged(history);
    }

    @Override
    public String acceptedHistory() {
        return Removals.encodeHeads(replica.heads().lastWritten());
    }

    @Override
    public List<Problem> problems() {
        return Stream.concat(withheld.problems(replica).stream(), records.problems().stream())
                .toList();
    }

    @Override
    CompletionStage<Void> log(Cid cid, Pin pin) {
        announce(replica.commit(List.of(
                new PinOperation(SetKey.of(cid), pin == null ? null : codec.encode(pin), new CompletableFuture<>()))));
        return CompletableFuture.completedFuture(null);
    }

    @Override
    CompletionStage<Boolean> log(PinWrite write) {
        PinOperation operation = PinOperation.of(write, codec);
        if (group.containsKey(operation.key())) {
            commitGroup();
        }
        group.put(operation.key(), operation);
        if (cluster.commitTime.isZero()) {
            commitGroup();
        } else if (group.size() == 1) {
            process.schedule(cluster.commitTime, this::commitGroup);
        }
        return operation.done().thenApply(done -> operation.isAccepted());
    }

    private void commitGroup() {
        List<PinOperation> operations = List.copyOf(group.values());
        group.clear();
        announce(replica.commit(operations));
        operations.forEach(operation -> operation.done().complete(null));
    }

    @Override
    public PinVersions read(Cid cid) {
        return replica.versions(cid);
    }

    /** A real peer may not have heard of the nodes that it lacks either. */
    @Override
    public boolean isCaughtUp() {
        return true;
    }

    private void announce(Replica.Written written) {
        for (Cid cid : written.nodes()) {
            DagNode node = DagNode.parse(
                    cid.multihash(), store().get(Space.DAG, cid.multihash().bytes()));
            cluster.pinLog.append(peer, (other, source) -> ((SimulatedCrdt) other).merge(node, source));
        }
        feed.synced(written.changes());
    }

    /** Merges the unpin of a Go peer that has this peer's state. No replica records it as its own. */
    void unpinAtGoPeer(Cid cid) {
        List<Delta.Element> tombstones = replica.set().tombstones(SetKey.of(cid));
        if (tombstones.isEmpty()) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "not found");
        }

        DagNode node = DagNode.create(
                replica.heads().cids(),
                new Delta(List.of(), tombstones, replica.heads().maxHeight() + 1));
        announce(new Replica.Written(
                List.of(node.cid()), replica.merge(node, true).changes()));
    }

    private void merge(DagNode node, SimulatedPeer source) {
        feed.synced(remote.merge(node, source.id));
        feed.synced(replica.remoteRemovals().retract(!peer.follower));
        if (replica.operations().size() > 0) {
            announce(replica.flushLog());
        }
    }

    @Override
    CompletionStage<RecordCommit.Outcome> log(RecordCommit commit) {
        return records.commit(commit, peer.now().toEpochMilli());
    }

    @Override
    CompletionStage<RecordReader> barrier(RecordReader local) {
        return records.barrier(local);
    }

    @Override
    public boolean isBehind() {
        return records.isBehind();
    }

    @Override
    protected void checkReadable(String table) {
        records.checkComplete(table);
    }

    @Override
    List<RecordListener> recordListeners() {
        RecordListener trust = (table, key) -> {
            if (TrustRecord.dependsOn(table)) {
                trusted.loadInvited(store());
            }
            if (table.equals(TrustRecord.REMOVALS_TABLE)) {
                remote.removalsChanged();
            }
        };
        return Stream.concat(Stream.of(trust), super.recordListeners().stream()).toList();
    }

    @Override
    public Optional<String> unavailable() {
        return super.unavailable()
                .or(() -> !gate.defersWrites() && isRefused()
                        ? Optional.of("this peer is not trusted")
                        : Optional.empty());
    }

    @Override
    public boolean hasReceived() {
        return records.hasReceived();
    }

    @Override
    public boolean isRefused() {
        return exchange.isRefused(peer);
    }

    @Override
    public boolean isOfferedBy(PeerId other) {
        return !cluster.peer(other).follower;
    }

    @Override
    public void trustChanged() {
        cluster.replicate();
    }

    @Override
    public TrustInForce inForce() {
        if (!configured().equals(configured)) {
            configured = configured();
            trusted.configure(configured);
        }
        return trusted.inForce();
    }

    @Override
    public void trust(PeerId other) {
        trusted.trust(other);
    }

    @Override
    public void distrust(PeerId other) {
        trusted.distrust(other);
    }

    @Override
    public List<PeerId> peers() {
        return Stream.concat(
                        Stream.of(peer.id),
                        process.all(Monitor.class).stream()
                                .flatMap(monitor -> monitor.latest("ping").stream())
                                .map(Metric::peer))
                .distinct()
                .sorted()
                .toList();
    }

    @Override
    public CompletionStage<Void> addPeer(PeerId added) {
        return CompletableFuture.completedFuture(null);
    }

    @Override
    public CompletionStage<Void> removePeer(PeerId removed) {
        return CompletableFuture.failedFuture(
                new ClusterException(ErrorCode.INTERNAL, "crdt consensus component cannot remove peers"));
    }

    @Override
    public String name() {
        return "simulated";
    }

    @Override
    public Affiliation affiliation(PeerId other) {
        return Affiliation.SAME;
    }

    @Override
    public CompletionStage<Void> catchUp() {
        return quorumCall(RecordQuorum::catchUp, records::catchUp);
    }

    @Override
    public CompletionStage<Void> replicate() {
        return quorumCall(RecordQuorum::replicate, records::replicate);
    }

    @Override
    public int voters() {
        return records.voters();
    }

    @Override
    public boolean checksConditions() {
        return voters() == 1;
    }
}
