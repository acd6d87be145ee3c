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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.replica.PinOperation;
import org.pinion.consensus.crdt.replica.Replica;
import org.pinion.consensus.crdt.replica.ReplicaStorage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.NamedCluster;
import org.pinion.spi.consensus.PinVersions;
import org.pinion.spi.consensus.PinWrite;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.monitor.Monitor;
import org.pinion.state.PinStateComponent;

/** The real replica of the Merkle-CRDT, whose nodes travel through a {@link ReplicationLog}. */
final class SimulatedCrdt extends SimulatedConsensus implements NamedCluster {
    private final Replica replica;
    private final Map<SetKey, PinOperation> group = new LinkedHashMap<>();

    SimulatedCrdt(SimulatedProcess process, PinStateComponent state) {
        super(process, state);
        replica = new Replica(new ReplicaStorage(store(), state, state, codec));
        while (replica.hasPinsToAdopt()) {
            announce(replica.adopt());
        }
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
            cluster.pinLog.append(peer, other -> ((SimulatedCrdt) other).merge(node));
        }
        feed.synced(written.changes());
    }

    /** Merges the unpin of a Go peer that has this peer's state. No replica records it as its own. */
    void unpinAtGoPeer(Cid cid) {
        List<Delta.Element> tombstones = replica.set().tombstones(SetKey.of(cid));
        if (!tombstones.isEmpty()) {
            DagNode node = DagNode.create(
                    replica.heads().cids(),
                    new Delta(List.of(), tombstones, replica.heads().maxHeight() + 1));
            announce(new Replica.Written(
                    List.of(node.cid()), replica.merge(node, true).changes()));
        }
    }

    private void merge(DagNode node) {
        feed.synced(replica.merge(node, true).changes());
        feed.synced(replica.remoteRemovals().retract(!peer.follower));
        if (replica.operations().size() > 0) {
            announce(replica.flushLog());
        }
    }

    @Override
    CompletionStage<Void> log(RecordChange change) {
        RecordRows.Stored old = RecordRows.find(store(), change.name());
        RecordChange stamped = change.at(Math.max(
                peer.now().toEpochMilli(), old == null ? 1 : old.change().clock() + 1));
        apply(stamped);
        cluster.recordLog.append(peer, other -> {
            RecordRows.Stored known = RecordRows.find(other.store(), change.name());
            if (known == null || stamped.supersedes(known.change())) {
                other.apply(stamped);
            }
        });
        return CompletableFuture.completedFuture(null);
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
}
