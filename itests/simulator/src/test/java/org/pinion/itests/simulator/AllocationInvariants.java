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
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.IntSupplier;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/**
 * Checks each accepted write of allocations. A tracker keeps its copy until others have theirs, and repair corrects bad allocations, so the
 * checks of deletions and of the healed cluster miss a faulty write. A peer of IPFS Cluster would delete its copy at once.
 */
final class AllocationInvariants {
    /** A writer may act on what it learned this long ago, because its survey waits for unreachable peers. */
    private static final Duration STALE = Duration.ofSeconds(15);

    private final SimulatedCluster cluster;
    private final List<Cid> cids;
    private final Predicate<SimulatedPeer> isBeingRemoved;
    private final Map<Copy, History> copies = new HashMap<>();

    /** Since when a process has known that a peer may not hold content. */
    private final Map<Exclusion, Instant> excludedSince = new HashMap<>();

    private record Copy(PeerId holder, Cid cid) {}

    private record Exclusion(SimulatedProcess observer, PeerId peer) {}

    private static final class History {
        boolean wasAllocated;
        boolean pinned;

        /** Whether the copy has failed or was lost, and has not been seen pinned since. */
        boolean failing;

        Instant lastPinned = Instant.MIN;
        Instant lastFailing = Instant.MIN;

        /** The holder's process, pin and reachability, with any of which its report of the copy can change. */
        List<Object> circumstances = List.of();

        Instant lastChange = Instant.MIN;
    }

    AllocationInvariants(SimulatedCluster cluster, List<Cid> cids, Predicate<SimulatedPeer> isBeingRemoved) {
        this.isBeingRemoved = isBeingRemoved;
        this.cluster = cluster;
        this.cids = cids;
        cluster.content.beforeLoss = (peer, cid) -> observe(peer, cid).failing = true;
    }

    /** Notes what writers can know. It runs after every step. */
    void observe() {
        for (SimulatedPeer peer : cluster.peers) {
            cids.forEach(cid -> observe(peer, cid));
            if (peer.isUp()) {
                observeExclusions(peer);
            }
        }
    }

    private History observe(SimulatedPeer peer, Cid cid) {
        Instant now = cluster.now();
        History copy = copies.computeIfAbsent(new Copy(peer.id, cid), none -> new History());
        boolean pinned = peer.node.pins.containsKey(cid);
        if (pinned || copy.pinned) {
            copy.lastPinned = now;
        }
        if (copy.failing || (copy.pinned && !pinned)) {
            copy.lastFailing = now;
            copy.failing = !peer.node.copies.contains(cid) || !pinned || !peer.isUp();
        }
        copy.pinned = pinned;
        List<Object> circumstances = pinned && peer.isUp() && isUndisturbed(peer)
                ? List.of(peer.process(), peer.pin(cid), peer.node.pins.get(cid))
                : List.of();
        if (circumstances.isEmpty() || !circumstances.equals(copy.circumstances)) {
            copy.circumstances = circumstances;
            copy.lastChange = now;
        }
        return copy;
    }

    private boolean isUndisturbed(SimulatedPeer peer) {
        return !peer.diskFull
                && cluster.members().stream()
                        .allMatch(other -> cluster.connected(peer, other) && other.clockOffset.isZero());
    }

    private void observeExclusions(SimulatedPeer observer) {
        MembershipSnapshot snapshot = observer.get(Members.class).snapshot();
        for (SimulatedPeer peer : cluster.peers) {
            Exclusion exclusion = new Exclusion(observer.process(), peer.id);
            if (snapshot.of(peer.id).mayHoldContent()) {
                excludedSince.remove(exclusion);
            } else {
                excludedSince.putIfAbsent(exclusion, cluster.now());
            }
        }
    }

    /** Returns what is wrong with a write that a peer is about to submit. */
    Optional<String> fault(SimulatedPeer writer, PinWrite write, IntSupplier requiredHolders) {
        Pin pin = write.pin();
        if (write.intent() == PinWrite.Intent.REMOVE || pin.isEverywhere()) {
            return Optional.empty();
        }
        if (pin.allocations().isEmpty()
                || Set.copyOf(pin.allocations()).size() < pin.allocations().size()) {
            return Optional.of("allocates no peer, or one twice");
        }
        cluster.peers.forEach(peer -> observe(peer, pin.cid()));
        observeExclusions(writer);
        Optional<String> fault = wrongChoice(writer, write, requiredHolders).or(() -> earlyDrop(writer, write));
        pin.allocations().forEach(peer -> history(peer, pin).wasAllocated = true);
        return fault;
    }

    private History history(PeerId peer, Pin pin) {
        return copies.get(new Copy(peer, pin.cid()));
    }

    private boolean isRecent(Instant time) {
        return time.isAfter(cluster.now().minus(STALE));
    }

    /** A restore and {@code pin update} copy earlier allocations, and a move adds as many peers as it finds. */
    private Optional<String> wrongChoice(SimulatedPeer writer, PinWrite write, IntSupplier requiredHolders) {
        Pin pin = write.pin();
        Pin stored = write.read().stored();
        boolean isMove = write.intent() == PinWrite.Intent.MOVE;
        List<PeerId> chosen = pin.allocations().stream()
                .filter(peer -> stored == null || stored.isRemote(peer))
                .filter(peer -> isMove || (pin.options().pinUpdate() == null && !history(peer, pin).wasAllocated))
                .toList();
        if (!isMove && !chosen.isEmpty() && pin.allocations().size() < requiredHolders.getAsInt()) {
            return Optional.of("allocates fewer peers than the minimum");
        }
        return chosen.stream()
                .filter(peer ->
                        !isRecent(excludedSince.getOrDefault(new Exclusion(writer.process(), peer), Instant.MAX)))
                .findFirst()
                .map(peer -> "adds " + cluster.peer(peer) + ", which may not hold content");
    }

    private Optional<String> earlyDrop(SimulatedPeer writer, PinWrite write) {
        Pin pin = write.pin();
        Pin stored = write.read().stored();
        long complete = pin.allocations().stream()
                .filter(peer -> isRecent(history(peer, pin).lastPinned))
                .count();
        if (stored == null || complete >= pin.options().replicationMin()) {
            return Optional.empty();
        }
        // A reduction keeps only the holders that report a complete copy, and a move all that report no failure.
        boolean isReduction = write.intent() != PinWrite.Intent.MOVE
                && pin.allocations().stream().noneMatch(stored::isRemote);
        return cluster.members().stream()
                .filter(peer -> !stored.isRemote(peer.id) && pin.isRemote(peer.id))
                .filter(peer -> !isBeingRemoved.test(peer)
                        && !excludedSince.containsKey(new Exclusion(writer.process(), peer.id)))
                .filter(peer -> peer.node.pins.get(pin.cid()) == IpfsPinStatus.RECURSIVE
                        && !isRecent(history(peer.id, pin).lastFailing))
                .filter(peer -> !isReduction
                        || (!isRecent(history(peer.id, pin).lastChange)
                                && peer.pin(pin.cid()).equals(Optional.of(stored))))
                .findFirst()
                .map(peer -> "drops the complete copy of " + peer + " while the remaining holders have " + complete);
    }
}
