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

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.Membership;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.TrustTables;

/** The joins and removals of a {@link RandomRun}, and the machines that it loses for good. Deaths and restarts are among its faults. */
final class RandomMembership {
    static final int MAX_PEERS = 7;

    /** The table in which removed peers write. */
    private static final String OUTSIDERS = "outsiders";

    /** Within this time a removal has found out that its peer is reachable. */
    private static final Duration PROBE = Duration.ofMillis(200);

    private static final Duration LIMIT = Duration.ofMinutes(15);

    private final SimulatedCluster cluster;
    private final OwnerModel model;
    private final int minMembers;
    private final Consumer<String> log;
    private final Map<CompletableFuture<?>, SimulatedProcess> removals = new LinkedHashMap<>();

    /** The peers whose removal was acknowledged, each with the peer that did. */
    private final Map<SimulatedPeer, SimulatedPeer> removed = new LinkedHashMap<>();

    /** The peers whose disks lack what all members once had. */
    private final Set<SimulatedPeer> behind = new HashSet<>();

    /** The peers that have written since the start of their removal. */
    private final Set<SimulatedPeer> unheard = new HashSet<>();

    /** The processes that ran when the last removal was acknowledged. */
    private final Set<SimulatedProcess> runningAtRemoval = new HashSet<>();

    /** The peers whose removal too few members knew of when it was reported. */
    private final Set<SimulatedPeer> forcedOut = new HashSet<>();

    private int losses;

    /** The peer that is to be removed, until all members know that it was. */
    private SimulatedPeer leaving;

    RandomMembership(SimulatedCluster cluster, OwnerModel model, int minMembers, Consumer<String> log) {
        this.cluster = cluster;
        this.model = model;
        this.minMembers = minMembers;
        this.log = log;
    }

    /** Adds a peer, loses one or removes one. The peer that is removed may be dead, or get the command itself. */
    void change(SimulatedPeer at) {
        Random random = cluster.loop.random;
        List<SimulatedPeer> members = cluster.members();
        if (cluster.peers.size() < MAX_PEERS && random.nextInt(3) == 0) {
            SimulatedPeer added = cluster.addPeer();
            log.accept(added + " joins at " + at);
            added.bootstrap.add(at);
            List<SimulatedPeer> gone = List.copyOf(cluster.former);
            added.trusts = added.trusts.and(id -> gone.stream().noneMatch(peer -> peer.id.equals(id)));
            behind.add(added);
            added.start();
            model.peerIsBehind();
            return;
        }
        if (leaving == null && members.size() > minMembers) {
            leaving = members.get(random.nextBoolean() ? members.size() - 1 : random.nextInt(members.size()));
            if (random.nextInt(3) == 0 && members.size() > 2 && !behind.contains(leaving) && hasOtherSources(leaving)) {
                lose(leaving);
                return;
            }
        }
        if (leaving == null || removed.containsKey(leaving)) {
            return;
        }
        if (cluster.mode == SimulatedCluster.Mode.RAFT || hasOtherSources(leaving)) {
            remove(at, leaving, random.nextInt(3) == 0);
        } else if (cluster.connected(at, leaving)) {
            // The only current member must be reached, because the removal of an unreachable peer gives up what only it
            // has.
            remove(at, leaving, false);
            cluster.run(PROBE);
        }
    }

    private void lose(SimulatedPeer peer) {
        log.accept(peer + " is lost for good");
        PeerImage.withNewStore(peer).restore();
        cluster.lost.add(peer);
        cluster.former.add(peer);
        model.diskReplaced(peer);
    }

    private void remove(SimulatedPeer at, SimulatedPeer peer, boolean force) {
        log.accept(at + ": peers rm " + (force ? "--force " : "") + peer);
        if (!model.isSettled()) {
            unheard.add(peer);
        }
        model.doubt(peer);
        CompletableFuture<PeerRemoval.Progress> removal = at.process()
                .call(() -> force
                        ? at.operator().forceRemoval(peer.id.toString())
                        : at.operator().removePeer(peer.id.toString()));
        removals.put(
                removal.whenComplete((last, failure) -> {
                    log.accept("    "
                            + (failure == null
                                    ? last
                                    : ClusterException.of(failure).getMessage()) + ": peers rm " + peer);
                    if (failure == null) {
                        removed.putIfAbsent(peer, at);
                        if (last.notice().contains("stands")) {
                            forcedOut.add(peer);
                        }
                        runningAtRemoval.clear();
                        cluster.peers.stream()
                                .filter(SimulatedPeer::isUp)
                                .forEach(member -> runningAtRemoval.add(member.process()));
                    }
                }),
                at.process());
    }

    /** Whether a peer's commands must have no effect: each member knows of its removal, or has been off since. */
    boolean isRemoved(SimulatedPeer peer) {
        return cluster.former.contains(peer)
                || (removed.containsKey(peer)
                        && cluster.mode == SimulatedCluster.Mode.CRDT
                        && cluster.members().stream()
                                .allMatch(member -> member == peer
                                        || knowsOfRemoval(member, peer)
                                        || !member.isUp()
                                        || !runningAtRemoval.contains(member.process())));
    }

    /** Whether a peer's drain belongs to its removal. */
    boolean isLeaving(SimulatedPeer peer) {
        return peer == leaving;
    }

    /** Notes a command, which a peer that is being removed may never get across. */
    void commandBegan(SimulatedPeer at) {
        if (at == leaving) {
            unheard.add(at);
            model.doubt(at);
        }
    }

    /** Lets a removed peer write a record and unpin. */
    void writeAsOutsider(SimulatedPeer peer, Cid cid) {
        log.accept(peer + ", which was removed, writes a record and unpins " + TrackerFakes.number(cid));
        unheard.add(peer);
        peer.isOutsider = true;
        if (forcedOut.contains(peer)) {
            // A majority that is unaware of the removal deletes its copies. The pin is restored all the same.
            model.copyDamaged(cid).finish(false);
        }
        var unusedRecord =
                peer.process().call(() -> peer.get(ClusterRecords.class).put(OUTSIDERS, peer.toString(), new byte[0]));
        var unusedUnpin = peer.process().call(() -> peer.pin(cid).map(peer.get(Consensus.class)::logUnpin));
    }

    /** A cluster survives the loss of a disk if another member has its state. A removal is not lost with the disk of its author. */
    boolean mayLoseDiskOf(SimulatedPeer peer) {
        return leaving == null && !cluster.former.contains(peer) && hasOtherSources(peer);
    }

    private boolean hasOtherSources(SimulatedPeer peer) {
        return cluster.members().stream().anyMatch(other -> other != peer && !behind.contains(other));
    }

    /** Whether a peer's disk may lack what all members once had. */
    boolean isBehind(SimulatedPeer peer) {
        return behind.contains(peer);
    }

    /** How often a member has left or has lost its disk. */
    int losses() {
        return losses;
    }

    void diskReplaced(SimulatedPeer peer) {
        losses++;
        behind.add(peer);
    }

    /** Checks that no removal is undone at a peer that knew of it. It runs after every step. */
    void check() {
        if (leaving != null
                && removed.containsKey(leaving)
                && cluster.members().stream().allMatch(peer -> peer == leaving || knowsOfRemoval(peer, leaving))) {
            log.accept("all members know that " + leaving + " was removed");
            cluster.former.add(leaving);
            losses++;
            model.diskReplaced(leaving);
            leaving = null;
        }
        boolean converged = cluster.isConverged();
        if (converged) {
            behind.removeAll(cluster.open());
        }
        removed.forEach((peer, remover) -> {
            for (SimulatedPeer member : cluster.open()) {
                boolean knew =
                        (member == remover && !behind.contains(member)) || (converged && cluster.former.contains(peer));
                if (member != peer && knew) {
                    assertThat(
                                    cluster.mode == SimulatedCluster.Mode.RAFT
                                            ? !member.get(PeerNames.class)
                                                    .members()
                                                    .contains(peer.id)
                                            : !member.get(TrustPolicy.class).isTrusted(peer.id))
                            .as("%s is removed at %s", peer, member)
                            .isTrue();
                    assertThat(member.get(ClusterRecords.class).get(OUTSIDERS, peer.toString()))
                            .as("the record of the removed %s at %s", peer, member)
                            .isEmpty();
                }
            }
        });
    }

    private boolean knowsOfRemoval(SimulatedPeer member, SimulatedPeer peer) {
        return cluster.mode == SimulatedCluster.Mode.RAFT
                ? cluster.removed.contains(peer.id)
                : member.isUp()
                        && new TrustTables(member.process().parts).of(peer.id).equals(Optional.of(false));
    }

    /** After the faults: repeats unfinished joins and removals, and then stops the removed peers or trusts them again. */
    void finish(Runnable wait) {
        for (SimulatedPeer peer : cluster.members()) {
            if (peer.bootstrap.stream().anyMatch(contact -> contact == leaving || cluster.former.contains(contact))
                    && !peer.process().hasJoined()) {
                log.accept(peer + " starts with other bootstrap peers");
                peer.startAtMembers();
            }
        }
        for (Instant end = cluster.in(LIMIT); leaving != null || isRemoving(); wait.run()) {
            assertThat(cluster.now()).as("the removal of %s", leaving).isBefore(end);
            if (leaving != null && !removed.containsKey(leaving) && !isRemoving()) {
                List<SimulatedPeer> others =
                        cluster.open().stream().filter(peer -> peer != leaving).toList();
                if (!others.isEmpty()) {
                    remove(others.get(cluster.loop.random.nextInt(others.size())), leaving, false);
                }
            }
        }
        // A removed peer that still runs must not be listed either.
        for (Instant end = cluster.in(LIMIT); !removed.isEmpty() && !listsAreRight(); wait.run()) {
            assertThat(cluster.now())
                    .as("the member lists without %s", removed.keySet())
                    .isBefore(end);
        }
        wait.run();
        // A peer that has just been readmitted may not know the later removals, and so cannot lift them.
        List<SimulatedPeer> informed = cluster.open();
        for (SimulatedPeer peer : List.copyOf(removed.keySet())) {
            if (cluster.lost.contains(peer) || unheard.contains(peer) || cluster.loop.random.nextBoolean()) {
                peer.kill();
            } else {
                readmit(peer, informed.get(0));
            }
        }
    }

    /** Does what a removal leaves to the operator: it trusts the peers that the secret no longer admits, and replaces and saves the recovery secret. */
    void followRemovalNotices() {
        for (SimulatedPeer member : cluster.open()) {
            if (member == leaving) {
                continue;
            }
            if (member.problems().contains("recovery-secret-unsaved")) {
                log.accept(member + ": secrets recovery");
                var unused = member.process().call(() -> member.operator().call("SecretRecovery"));
            }
            if (cluster.joining && cluster.mode == SimulatedCluster.Mode.CRDT) {
                trustNewPeersAt(member);
            }
        }
        cluster.open().stream()
                .filter(member -> member != leaving && member.problems().contains("recovery-secret-exposed"))
                .findFirst()
                .ifPresent(this::repeatRemovalsAt);
    }

    /** A member that was offline during a removal has kept the recovery secret from being rotated. */
    private void repeatRemovalsAt(SimulatedPeer member) {
        for (SimulatedPeer peer : cluster.peers) {
            if (cluster.former.contains(peer) && knowsOfRemoval(member, peer)) {
                log.accept(member + ": peers rm --force " + peer);
                var unused = member.process().call(() -> member.operator().forceRemoval(peer.id.toString()));
            }
        }
    }

    private void trustNewPeersAt(SimulatedPeer member) {
        TrustTables tables = new TrustTables(member.process().parts);
        if (!tables.peers().containsValue(false)) {
            return;
        }
        for (SimulatedPeer peer : cluster.members()) {
            if (peer != leaving && peer != member && tables.of(peer.id).isEmpty()) {
                log.accept(member + ": peers trust " + peer);
                tables.trust(peer.id);
            }
        }
    }

    private boolean listsAreRight() {
        return cluster.open().stream()
                .flatMap(member -> member.get(PeerNames.class).members().stream())
                .noneMatch(id -> removed.containsKey(cluster.peer(id)));
    }

    private boolean isRemoving() {
        return removals.entrySet().stream()
                .anyMatch(removal ->
                        !removal.getKey().isDone() && removal.getValue().isAlive());
    }

    private void readmit(SimulatedPeer peer, SimulatedPeer member) {
        log.accept(peer + " is readmitted");
        removed.remove(peer);
        cluster.former.remove(peer);
        model.diskReplaced(peer);
        new TrustTables(member.process().parts).liftRemovals(peer.id);
        SimulatedCluster.await(member.get(Membership.class).addPeer(peer.id));
        peer.start();
    }

    void checkHealed() {
        List<PeerId> all = cluster.members().stream().map(peer -> peer.id).toList();
        cluster.members()
                .forEach(peer -> assertThat(peer.get(PeerNames.class).members())
                        .as("the members at %s", peer)
                        .hasSameElementsAs(all));
    }
}
