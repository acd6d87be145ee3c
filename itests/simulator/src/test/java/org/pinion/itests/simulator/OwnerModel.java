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

import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/**
 * What the commands so far oblige the cluster to keep. It knows only which commands began and which were acknowledged, and shares no
 * code with the product. An owner <em>must</em> have its content from an acknowledged claim until a command begins that could end it,
 * and <em>may</em> have it from the start of a claim until an end that was acknowledged with no concurrent command.
 */
final class OwnerModel {
    /** The copies of a pin that is allocated to every peer. */
    static final int EVERYWHERE = Integer.MAX_VALUE;

    private final SimulatedCluster cluster;
    private final Map<Cid, Subject> subjects = new TreeMap<>();
    private final Map<String, Long> quotas = new TreeMap<>();
    private final List<Command> unsettled = new ArrayList<>();

    /** The least that an owner has asked for. */
    record Promise(int copies, boolean recursive, Instant until) {
        Promise weakest(Promise other) {
            return new Promise(
                    Math.min(copies, other.copies),
                    recursive && other.recursive,
                    until.isBefore(other.until) ? until : other.until);
        }
    }

    private static final class Subject {
        /** The terms of the owners that may exist. */
        final Map<String, Promise> may = new TreeMap<>();

        final Set<String> must = new TreeSet<>();

        /**
         * The owners for which the cluster has had a copy, since when nobody else provides the content. Each has the number of copies of the
         * terms that all members know.
         */
        final Map<String, Integer> stored = new TreeMap<>();

        /** Whether no claim has begun since all members were without the pin, and without a possible owner. */
        boolean unpinned;

        /** The owners with a quota that have ever claimed the content. A restored pin may be theirs alone. */
        final Set<String> limited = new TreeSet<>();

        /** Whether a name may have the content as a version. */
        boolean named;
        /** Whether the pin may list a version whose record was lost with its peer. A missing record never removes a pin. */
        boolean mayLackRecord;

        Command latest;
    }

    /** A command, from its start until all peers know its effect. */
    static final class Command {
        private final List<Cid> cids;
        private SimulatedPeer peer;
        private String claimant = "";
        private Predicate<String> ends = owner -> false;
        private Runnable onSuccess = () -> {};
        private Runnable ifDoubtful = () -> {};
        private Runnable ifAlone = () -> {};
        private final List<Command> rivals = new ArrayList<>();
        private boolean alone = true;
        private boolean succeeded;
        private boolean over;
        private boolean doubtful;

        /** Whether a majority has acknowledged it, and no member has been lost since. */
        private boolean isFinal;

        private boolean hasOutlivedPeer;

        private Command(List<Cid> cids) {
            this.cids = cids;
        }

        /** Notes the peer that executes it. */
        void runsAt(SimulatedPeer executing) {
            peer = executing;
        }

        void finish(boolean success) {
            over = true;
            succeeded = success && !doubtful;
            if (succeeded) {
                onSuccess.run();
            }
        }

        /** Notes that a majority has acknowledged it, so that it survives the removal of its peer. */
        void reachedMajority() {
            isFinal = true;
        }

        /** Adds an action for the case that it is lost with its peer. */
        void ifDoubtful(Runnable action) {
            Runnable earlier = ifDoubtful;
            ifDoubtful = () -> {
                earlier.run();
                action.run();
            };
        }

        boolean isDoubtful() {
            return doubtful;
        }

        boolean isOver() {
            return over;
        }
    }

    OwnerModel(SimulatedCluster cluster, List<Cid> cids) {
        this.cluster = cluster;
        cids.forEach(cid -> subjects.put(cid, new Subject()));
        cluster.content.onDeletion = this::checkDeletion;
    }

    /** Gives an owner a quota in bytes. Its claims bind the cluster for as long as all that it may have fits. */
    void limit(String owner, long bytes) {
        quotas.put(owner, bytes);
    }

    /** Charges an owner's quota for a request that may exist beside another for the same content. */
    void chargeAgain(String owner, Cid cid) {
        quotas.computeIfPresent(owner, (any, bytes) -> bytes - cluster.content.size(cid));
    }

    private boolean mayBeRefused(Subject subject, String owner) {
        return owner.equals(RandomRun.RESTORED)
                ? subject.limited.stream().anyMatch(this::mayExceedQuota)
                : mayExceedQuota(owner);
    }

    private boolean mayExceedQuota(String owner) {
        return quotas.containsKey(owner)
                && subjects.keySet().stream()
                                .filter(cid -> subjects.get(cid).may.containsKey(owner))
                                .mapToLong(cluster.content::size)
                                .sum()
                        > quotas.get(owner);
    }

    private Command begin(List<Cid> cids) {
        Command command = new Command(cids);
        for (Command other : unsettled) {
            if (!Collections.disjoint(cids, other.cids)) {
                command.alone = false;
                other.alone = false;
                if (!other.over) {
                    command.rivals.add(other);
                    other.rivals.add(command);
                }
            }
        }
        unsettled.add(command);
        cids.forEach(cid -> subjects.get(cid).latest = command);
        return command;
    }

    /** How far the acknowledgement of a claim binds the cluster. */
    enum Force {
        /** It replaces the owner's terms. */
        REPLACES,
        /** It keeps what it does not name of the owner's terms. */
        MERGES,
        /** It may find nothing to write in the peer's own state, so it binds only if that is current. */
        IF_CURRENT
    }

    Command claim(String owner, List<Cid> cids, Promise promise, Force force) {
        Command command = begin(cids);
        command.claimant = owner;
        for (Cid cid : cids) {
            subjects.get(cid).unpinned = false;
            subjects.get(cid).may.merge(owner, promise, Promise::weakest);
            cluster.content.withdrawn.remove(cid);
            if (quotas.containsKey(owner)) {
                subjects.get(cid).limited.add(owner);
            }
        }
        command.onSuccess = () -> {
            if ((force != Force.IF_CURRENT || command.alone)
                    && command.rivals.stream().noneMatch(rival -> rival.ends.test(owner))) {
                cids.forEach(cid -> subjects.get(cid).must.add(owner));
            }
        };
        if (force == Force.REPLACES) {
            command.ifAlone = () -> cids.forEach(cid -> subjects.get(cid).may.put(owner, promise));
        }
        return command;
    }

    /** A command that may end some owners, and certainly ends others if it succeeds. */
    Command end(List<Cid> cids, Predicate<String> possibly, Predicate<String> certainly) {
        Command command = begin(cids);
        command.ends = possibly;
        cids.forEach(cid -> release(cid, possibly));
        command.ifAlone =
                () -> cids.forEach(cid -> subjects.get(cid).may.keySet().removeIf(certainly));
        return command;
    }

    /** A claim that ends the owner's claims on all other content. Of concurrent ones any can win. */
    Command replace(String owner, Cid cid, Promise promise, Predicate<String> possibly) {
        boolean contested = unsettled.stream().anyMatch(other -> other.ends.test(owner));
        Command command = end(List.copyOf(subjects.keySet()), possibly, none -> false);
        command.claimant = owner;
        command.ifDoubtful = () -> subjects.get(cid).mayLackRecord = true;
        subjects.get(cid).named = true;
        subjects.get(cid).unpinned = false;
        cluster.content.withdrawn.remove(cid);
        command.onSuccess = () -> {
            if (!contested && command.rivals.stream().noneMatch(rival -> rival.ends.test(owner))) {
                subjects.get(cid).may.put(owner, promise);
                subjects.get(cid).must.add(owner);
            }
        };
        return command;
    }

    /** The attempt of a peer whose clock is ahead keeps its pin for that much longer, if the peer cannot end it. */
    void mayLinger(Cid cid) {
        subjects.get(cid).mayLackRecord = true;
    }

    /** A running command may turn an owner's claims on some content into versions, which ends them. */
    void mayTakeOver(Command command, String owner, List<Cid> cids) {
        if (!cids.isEmpty()) {
            command.ends = command.ends.or(owner::equals);
        }
        for (Cid cid : cids) {
            release(cid, owner::equals);
            subjects.get(cid).named = true;
            command.ifDoubtful(() -> subjects.get(cid).mayLackRecord = true);
        }
    }

    void release(Cid cid, Predicate<String> owners) {
        subjects.get(cid).must.removeIf(owners);
        subjects.get(cid).stored.keySet().removeIf(owners);
    }

    /** A restore can bring back any owner with any terms that it once had. */
    void weaken(Cid cid, List<String> owners, Promise promise) {
        owners.forEach(owner -> subjects.get(cid).may.merge(owner, promise, Promise::weakest));
    }

    /** Whether one of these owners must have its content. */
    boolean isBoundTo(Predicate<String> owners) {
        return subjects.values().stream()
                .flatMap(subject -> subject.must.stream())
                .anyMatch(owners);
    }

    /**
     * Under CRDT, the commands of a peer that not all members know of are lost with its disk or its membership. Those that a majority has
     * acknowledged survive the loss of one member.
     */
    void doubt(SimulatedPeer peer) {
        if (cluster.mode == SimulatedCluster.Mode.RAFT) {
            return;
        }
        for (Command command : unsettled) {
            command.isFinal &= command.peer == peer;
            if (command.isFinal) {
                command.hasOutlivedPeer = true;
            } else if (command.peer == peer || command.hasOutlivedPeer) {
                command.doubtful = true;
                command.ifDoubtful.run();
                command.succeeded = false;
                command.cids.forEach(cid -> release(cid, command.claimant::equals));
            }
        }
    }

    /**
     * A peer has lost its disk, or has one from earlier. Other peers may count on copies that are gone.
     */
    void diskReplaced(SimulatedPeer peer) {
        doubt(peer);
        peerIsBehind();
        subjects.forEach((cid, subject) -> {
            subject.stored.replaceAll((owner, copies) -> 1);
            // A holder that is no longer allocated may just have been told of the lost copy.
            if (cluster.content.holders(cid).stream()
                    .map(cluster::peer)
                    .allMatch(holder -> holder == peer || isSurplus(holder, cid, peer))) {
                subject.stored.clear();
            }
        });
    }

    private static boolean isSurplus(SimulatedPeer holder, Cid cid, SimulatedPeer successor) {
        return holder.isUp()
                && holder.pin(cid)
                        .filter(pin -> pin.isRemote(holder.id) && !pin.isRemote(successor.id))
                        .isPresent();
    }

    /** Until a new or restored peer has caught up, its commands are concurrent with all earlier ones. */
    void peerIsBehind() {
        end(List.copyOf(subjects.keySet()), none -> false, none -> false).finish(false);
    }

    /** A copy is gone without a deletion. Until the returned command is over, other peers may still count on it. */
    Command copyDamaged(Cid cid) {
        subjects.get(cid).stored.clear();
        return end(List.of(cid), none -> false, none -> false);
    }

    /** Whether all members know the effect of all commands. */
    boolean isSettled() {
        return unsettled.isEmpty();
    }

    /** Checks safety. It runs after every step. */
    void check() {
        subjects.forEach((cid, subject) -> release(cid, owner -> mayBeRefused(subject, owner)));
        boolean quiet = unsettled.stream().allMatch(Command::isOver) && cluster.isConverged();
        if (quiet) {
            unsettled.stream()
                    .filter(command -> command.succeeded && command.alone)
                    .forEach(command -> command.ifAlone.run());
            unsettled.clear();
        }
        subjects.forEach((cid, subject) -> {
            checkLastCopy(cid);
            if (quiet) {
                checkPinset(cid, subject);
            }
        });
    }

    private void checkPinset(Cid cid, Subject subject) {
        if (subject.must.isEmpty()) {
            boolean absent = running().allMatch(peer -> peer.pin(cid).isEmpty());
            demand(absent || !subject.unpinned, cid, "is pinned again after its unpin");
            subject.unpinned |= absent && running().findAny().isPresent() && subject.may.isEmpty() && !subject.named;
            return;
        }
        running().forEach(peer -> demand(peer.pin(cid).isPresent(), cid, "is not in the pin set of " + peer));
        if (running().anyMatch(peer -> !peer.pin(cid).orElseThrow().isRemote(peer.id) && isPinned(peer, cid))
                && subject.must.stream().anyMatch(owner -> subject.may.get(owner).recursive)) {
            subject.must.forEach(owner -> subject.stored.put(owner, subject.may.get(owner).copies));
            cluster.content.withdrawn.add(cid);
        }
    }

    private Stream<SimulatedPeer> running() {
        return cluster.members().stream().filter(SimulatedPeer::isUp);
    }

    private static boolean isPinned(SimulatedPeer peer, Cid cid) {
        return peer.node.pins.get(cid) == IpfsPinStatus.RECURSIVE;
    }

    /** The holders that a write needs. Each owner is stored by its own minimum, whatever the others ask for. */
    int requiredHolders(PinWrite write) {
        int minimum = write.pin().options().replicationMin();
        Subject subject = subjects.get(write.pin().cid());
        return write.intent() == PinWrite.Intent.OWNER && (subject.may.size() > 1 || subject.named)
                ? subject.may.values().stream().mapToInt(Promise::copies).reduce(minimum, Math::min)
                : minimum;
    }

    /** Returns the promise that a write breaks, of those that all members know. A move only copies the terms that it finds. */
    Optional<String> brokenPromise(PinWrite write) {
        Pin pin = write.pin();
        if (write.intent() == PinWrite.Intent.MOVE || write.intent() == PinWrite.Intent.REMOVE) {
            return Optional.empty();
        }
        Subject subject = subjects.get(pin.cid());
        int copies = pin.isEverywhere() ? EVERYWHERE : pin.options().replicationMin();
        return subject.stored.keySet().stream()
                .filter(owner -> {
                    Promise promise = subject.may.get(owner);
                    return !mayBeRefused(subject, owner)
                            && promise.until.isAfter(cluster.now())
                            && (copies < Math.min(subject.stored.get(owner), promise.copies)
                                    || (promise.recursive && pin.maxDepth() == 0)
                                    || pin.isExpired(promise.until));
                })
                .findFirst()
                .map(owner -> "misses the terms of " + owner + ", " + subject.may.get(owner));
    }

    /** Whether a command is the latest for its content and has met no other, and no name may need that content. */
    boolean decidesAlone(Command command) {
        return command.alone
                && command.cids.stream()
                        .map(subjects::get)
                        .allMatch(subject -> subject.latest == command && !subject.named);
    }

    /** No deletion may leave fewer copies than an owner has asked for. */
    private void checkDeletion(Cid cid) {
        checkLastCopy(cid);
        Subject subject = subjects.get(cid);
        List<Integer> holders = cluster.content.holders(cid);
        subject.stored.forEach((owner, known) -> demand(
                holders.size() >= Math.min(known, subject.may.get(owner).copies),
                cid,
                "has lost a copy that " + owner + " needs, and is left on the peers " + holders));
    }

    private void checkLastCopy(Cid cid) {
        Subject subject = subjects.get(cid);
        release(
                cid,
                owner -> mayBeRefused(subject, owner)
                        || !subject.may.get(owner).until.isAfter(cluster.now()));
        subject.stored.keySet().removeIf(owner -> !subject.may.get(owner).recursive);
        demand(subject.stored.isEmpty() || !cluster.content.holders(cid).isEmpty(), cid, "has lost its last copy");
        if (subject.stored.isEmpty()) {
            cluster.content.withdrawn.remove(cid);
        }
    }

    /** Checks, once all faults are over, that all terms are met and that nothing without an owner remains. */
    void checkHealed(Set<Cid> published) {
        subjects.forEach((cid, subject) -> {
            Pin pin = cluster.members().get(0).pin(cid).orElse(null);
            demand(
                    running().allMatch(peer -> Objects.equals(peer.pin(cid).orElse(null), pin)),
                    cid,
                    "differs between the peers");
            if (pin == null) {
                demand(subject.must.isEmpty() && !published.contains(cid), cid, "is not in the pin set");
                return;
            }
            demand(
                    published.contains(cid)
                            || subject.mayLackRecord
                            || subject.may.keySet().stream()
                                    .anyMatch(
                                            owner -> !owner.equals(RandomRun.NAME) && !RandomVersions.isVersion(owner)),
                    cid,
                    "has no owner, but is pinned: " + pin);
            demand(!pin.isExpired(cluster.now()), cid, "has expired, but is pinned");
            for (String owner : subject.must) {
                Promise promise = subject.may.get(owner);
                long copies = running()
                        .filter(peer -> promise.recursive ? isPinned(peer, cid) : peer.node.pins.containsKey(cid))
                        .count();
                demand(
                        copies >= Math.min(promise.copies, cluster.members().size()) && !pin.isExpired(promise.until),
                        cid,
                        "has " + copies + " copies and misses the terms of " + owner + ", " + promise + ": " + pin);
            }
        });
    }

    private void demand(boolean condition, Cid cid, String fault) {
        if (!condition) {
            throw new AssertionError(
                    "content " + TrackerFakes.number(cid) + " of " + subjects.get(cid).must + " " + fault);
        }
    }
}
