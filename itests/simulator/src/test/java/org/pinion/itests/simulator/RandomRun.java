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
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.simulator.SimulatedCluster.drain;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.owners.VersionClaims;
import org.pinion.names.common.store.NameStore;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.placement.ReplicaController;

/** One seed: commands of all actors through every write path, mixed with faults, and checked against the {@link OwnerModel}. */
final class RandomRun {
    static final String NAME = "name";

    static final String OPERATOR = "operator";

    /** Stands for whichever owners a restore has brought back. */
    static final String RESTORED = "restored";

    private static final String LIMITED = "carol";
    private static final List<String> USERS = List.of("alice", "bob", LIMITED);
    private static final List<Cid> CIDS = List.of(cid(0), cid(1), cid(2), cid(3));

    /** The only content that gets expiries within a run. */
    private static final Cid SHORT_LIVED = cid(0);

    private static final long QUOTA_BYTES = 2_500;

    /** The sizes at the start. Most clusters are small, because their commands and faults meet more often. */
    private static final List<Integer> PEERS = List.of(3, 3, 3, 3, 3, 3, 2, 4, 4, 5, RandomMembership.MAX_PEERS);

    /** One run in ten has such a pause: beyond the report of a problem, the grace period, or the retention of the trash. */
    private static final List<Duration> LONG_PAUSES =
            Stream.of(4, 4, 4, 4, 4, 4, 4, 11, 11, 61).map(Duration::ofMinutes).toList();

    /** The longest time between two checks. */
    private static final Duration CHECK_INTERVAL = Duration.ofSeconds(10);

    private static final int STEPS = 40;
    private static final Duration MONTH = Duration.ofDays(30);

    private final SimulatedCluster cluster;
    private final Random random;
    private final OwnerModel model;
    private final RandomFaults faults;
    private final RandomMembership membership;
    private final RandomWaits waits;
    private final RandomPolicy policy;
    private final RandomVersions versions;
    private final RandomDisks disks;
    private final RandomRevocations revocations;
    private final ClusterInvariants invariants;
    private final AllocationInvariants allocations;
    private final GoUnpinInvariant goUnpins;
    private final int peers;

    /** The highest replication factor of the run. So many members always remain. */
    private final int maxCopies;

    private final List<String> steps = new ArrayList<>();
    private final Map<OwnerModel.Command, SimulatedProcess> inFlight = new LinkedHashMap<>();
    private final Instant inAMonth;
    private List<Pin> backup = List.of();
    private Cid cid = SHORT_LIVED;

    private RandomRun(SimulatedCluster cluster) {
        this.cluster = cluster;
        random = cluster.loop.random;
        model = new OwnerModel(cluster, CIDS);
        faults = new RandomFaults(cluster, this::log);
        peers = oneOf(PEERS);
        maxCopies = peers < 4 ? 2 : 3;
        membership = new RandomMembership(cluster, model, maxCopies, this::log);
        disks = new RandomDisks(cluster, model, membership, this::log);
        revocations = new RandomRevocations(cluster, membership, this::log);
        invariants = new ClusterInvariants(cluster, CIDS);
        waits = new RandomWaits(cluster, this::log);
        versions = new RandomVersions(cluster, model, membership, CIDS);
        allocations = new AllocationInvariants(cluster, CIDS, membership::isLeaving);
        goUnpins = new GoUnpinInvariant(cluster, model);
        cluster.writeCheck = this::checkWrite;
        policy = new RandomPolicy(cluster, this::log);
        inAMonth = cluster.in(MONTH);
    }

    /** Returns the steps, or fails with them. Even seeds run CRDT and odd ones Raft. */
    static List<String> run(long seed) {
        try (SimulatedCluster cluster =
                new SimulatedCluster(seed % 2 == 0 ? SimulatedCluster.Mode.CRDT : SimulatedCluster.Mode.RAFT, seed)) {
            RandomRun run = new RandomRun(cluster);
            try {
                run.run();
                return run.steps;
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(
                        "seed " + seed + " (" + cluster.mode + "): "
                                + String.valueOf(e.getMessage()).strip().replaceAll("\\s+", " ") + "\n"
                                + String.join("\n", run.steps),
                        e);
            }
        }
    }

    /** Prints the steps of some seeds. */
    public static void main(String[] seeds) {
        Stream.of(seeds).forEach(seed -> run(Long.parseLong(seed)).forEach(System.out::println));
    }

    private void run() {
        cluster.section("maintenance.trash").put("retention", random.nextBoolean() ? "1h" : "0s");
        cluster.section("maintenance.repair").put("grace.period", oneOf(List.of("0s", "1m", "10m")));
        cluster.checksHealth = true;
        cluster.joining = random.nextInt(4) > 0;
        log(peers + " peers that " + (cluster.joining ? "join" : "list each other") + ", "
                + cluster.section("maintenance.repair") + ", " + cluster.section("maintenance.trash"));
        cluster.start(peers);
        cluster.runUntil(Duration.ofMinutes(1), () -> cluster.open().size() == peers && cluster.isConverged());
        cluster.peer(0).operator().call("SetQuota", "user=" + LIMITED, "bytes=" + QUOTA_BYTES);
        model.limit(LIMITED, QUOTA_BYTES);
        // Some runs have few kinds of commands, so that those meet often.
        List<Consumer<SimulatedPeer>> kinds =
                new ArrayList<>(List.of(this::operatorClaims, this::userClaims, this::userEnds));
        Stream.<Consumer<SimulatedPeer>>of(
                        this::operatorUnpins,
                        this::publish,
                        this::replace,
                        this::restore,
                        this::maintain,
                        policy::change,
                        revocations::revoke,
                        this::referenceWrites,
                        faults::inject,
                        faults::inject)
                .filter(kind -> random.nextInt(3) > 0)
                .forEach(kinds::add);
        Stream.<Consumer<SimulatedPeer>>of(membership::change, disks::change)
                .filter(kind -> random.nextInt(3) == 0)
                .forEach(kinds::add);
        if (random.nextInt(6) == 0) {
            // Members that were away meet peers that have joined or were removed meanwhile.
            kinds = List.of(
                    this::operatorClaims,
                    revocations::revoke,
                    membership::change,
                    membership::change,
                    faults::interrupt,
                    disks::change);
        } else if (random.nextInt(6) == 0) {
            // Names meet the other owners of their content.
            kinds = List.of(
                    this::replace, this::replace, this::replace, this::operatorClaims, this::userClaims, oneOf(kinds));
        } else if (random.nextInt(4) == 0) {
            // Versions are written by peers that lack the history, and that are removed or lose their disks afterwards.
            kinds = List.of(
                    this::replace,
                    this::replace,
                    this::writeApart,
                    revocations::revoke,
                    membership::change,
                    faults::interrupt,
                    faults::inject,
                    oneOf(List.<Consumer<SimulatedPeer>>of(
                            disks::change, faults::fillDisk, this::restore, faults::interrupt)));
        }
        faults.beginObserving();
        int longPause = random.nextInt(STEPS * 10);
        for (int step = 0; step < STEPS; step++) {
            SimulatedPeer peer = oneOf(cluster.peers);
            cid = random.nextBoolean() ? cid : oneOf(CIDS);
            if (faults.beginStep(peer)) {
                if (membership.isRemoved(peer)) {
                    membership.writeAsOutsider(peer, cid);
                } else {
                    oneOf(kinds).accept(peer);
                }
            }
            waits.sometimesBegin(peer, cid);
            advance(
                    step == longPause
                            ? oneOf(LONG_PAUSES)
                            : Duration.ofMillis(random.nextInt(oneOf(List.of(2, 40, 1_500, 1_500, 8_000)))));
        }
        faults.heal();
        membership.finish(this::endDrainsAndTrash);
        awaitHealing();
        log("done after " + cluster.loop.events() + " events");
    }

    private void advance(Duration time) {
        Duration left = time;
        for (; left.compareTo(CHECK_INTERVAL) > 0; left = left.minus(CHECK_INTERVAL)) {
            cluster.run(CHECK_INTERVAL);
            check();
        }
        cluster.run(left);
        check();
    }

    private void check() {
        inFlight.forEach((command, process) -> {
            if (!process.isAlive() && !command.isOver()) {
                command.finish(false);
            }
        });
        inFlight.keySet().removeIf(OwnerModel.Command::isOver);
        faults.observe();
        versions.observe();
        allocations.observe();
        goUnpins.observe();
        membership.check();
        model.check();
        invariants.check();
        revocations.check();
    }

    private Optional<String> checkWrite(SimulatedPeer writer, PinWrite write) {
        Optional<String> fault = allocations.fault(writer, write, () -> model.requiredHolders(write));
        if (membership.isLeaving(writer) || cluster.former.contains(writer)) {
            return Optional.empty();
        }
        return membership.isBehind(writer)
                ? fault
                : fault.or(() -> model.brokenPromise(write)).or(() -> goUnpins.fault(write));
    }

    private void awaitHealing() {
        Instant deadline = cluster.in(Duration.ofMinutes(15));
        endDrainsAndTrash();
        while (true) {
            endDrainsAndTrash();
            try {
                assertThat(inFlight).as("commands without a response").isEmpty();
                model.checkHealed(published());
                invariants.checkHealed();
                checkUsersLists();
                membership.checkHealed();
                versions.checkHealed();
                policy.checkHealed();
                revocations.checkHealed();
                return;
            } catch (AssertionError e) {
                if (cluster.now().isAfter(deadline)) {
                    throw e;
                }
            }
        }
    }

    private void endDrainsAndTrash() {
        membership.followRemovalNotices();
        for (SimulatedPeer peer : cluster.open()) {
            if (peer.get(ReplicaController.class).isLeaving(peer.id) && !membership.isLeaving(peer)) {
                var unused = peer.process().call(() -> peer.operator().call("PeerResume", "peer=" + peer.id));
            }
        }
        cluster.open().stream()
                .filter(peer ->
                        !"0s".equals(peer.process().section("maintenance.trash").get("retention")))
                .limit(1)
                .forEach(peer -> peer.process()
                        .call(() -> peer.operator().call("SetPolicy", "key=maintenance.trash.retention", "value=0s")));
        advance(CHECK_INTERVAL);
    }

    private Set<Cid> published() {
        NameStore sites = cluster.members().get(0).process().parts.all(NameStore.class, () -> {}).stream()
                .filter(store -> store.namespace().table().name().equals("names"))
                .findFirst()
                .orElseThrow();
        return CIDS.stream()
                .filter(one -> !VersionClaims.owners(sites, one).isEmpty()
                        || versions.kept().contains(one))
                .collect(Collectors.toSet());
    }

    private void checkUsersLists() {
        SimulatedPeer peer = cluster.members().get(0);
        for (String user : USERS) {
            assertThat(drain(peer.get(PinRequests.class).list(caller(user), null)))
                    .as("the requests of %s", user)
                    .allMatch(request -> !request.refusal().isEmpty()
                            || peer.pin(request.pin().cid()).isPresent());
        }
    }

    private <T> T oneOf(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }

    private void log(String step) {
        steps.add(String.format(Locale.ROOT, "%8.3f %s", cluster.loop.nanos() / 1e9, step));
    }

    private void start(SimulatedPeer peer, String text, OwnerModel.Command command, Runnable call) {
        log(peer + ": " + text);
        command.runsAt(peer);
        membership.commandBegan(peer);
        inFlight.put(command, peer.process());
        peer.process()
                .call(() -> {
                    call.run();
                    return true;
                })
                .whenComplete((done, failure) -> {
                    if (failure != null
                            && failure.getCause() instanceof RuntimeException cause
                            && cause.getClass().getPackageName().equals("java.lang")
                            && peer.isUp()) {
                        cluster.loop.schedule(Duration.ZERO, () -> {
                            throw cause;
                        });
                    }
                    log("    "
                            + (failure == null
                                    ? "ok"
                                    : ClusterException.of(failure).code()) + ": " + text);
                    command.finish(failure == null);
                });
    }

    private static Caller caller(String user) {
        return Caller.user(user, Role.OWN, "");
    }

    private Pin randomPin(boolean mayBeDirect) {
        int copies = oneOf(List.of(1, 1, 2, 2, maxCopies, -1));
        int most = copies > 0 && random.nextInt(4) == 0 ? copies + 1 : copies;
        Instant expiry =
                random.nextBoolean() ? null : cid.equals(SHORT_LIVED) ? cluster.in(Duration.ofSeconds(20)) : inAMonth;
        return Pin.of(
                cid,
                PinOptions.builder()
                        .replication(copies, most)
                        .expireAt(expiry)
                        .mode(mayBeDirect && random.nextInt(6) == 0 ? PinMode.DIRECT : PinMode.RECURSIVE)
                        .build());
    }

    private void claim(
            SimulatedPeer peer, String owner, String verb, Pin pin, OwnerModel.Force force, Consumer<Pin> call) {
        PinOptions terms = pin.options();
        OwnerModel.Promise promise = new OwnerModel.Promise(
                pin.isEverywhere() ? OwnerModel.EVERYWHERE : Math.max(1, terms.replicationMin()),
                pin.maxDepth() != 0,
                Objects.requireNonNullElse(terms.expireAt(), Instant.MAX));
        if (owner.equals(LIMITED)) {
            // The new terms replace restored ones, and may then be refused.
            model.end(List.of(cid), RESTORED::equals, one -> false).finish(false);
        }
        String text = owner + " " + verb + " " + number(cid) + " (" + terms.replicationMin() + " to "
                + terms.replicationMax() + " copies, " + terms.mode() + ", until " + terms.expireAt() + ")";
        start(peer, text, model.claim(owner, List.of(cid), promise, force), () -> call.accept(pin));
    }

    private void operatorClaims(SimulatedPeer peer) {
        if (random.nextInt(10) > 0) {
            claimAs(peer, OPERATOR, peer.operator());
            return;
        }
        Pin renamed = Pin.of(cid, PinOptions.builder().name("renamed").build());
        start(
                peer,
                "operator renames " + number(cid),
                versions.rename(cid),
                () -> await(peer.get(PinMerger.class).edit(renamed, PinMerge.KEEP)));
    }

    private void userClaims(SimulatedPeer peer) {
        String user = oneOf(USERS);
        if (random.nextInt(5) == 0) {
            model.chargeAgain(user, cid);
            claim(
                    peer,
                    user,
                    "requests",
                    randomPin(true),
                    OwnerModel.Force.MERGES,
                    pin -> await(peer.get(PinRequests.class).create(caller(user), pin)));
        } else {
            claimAs(peer, user, peer.as(caller(user)));
        }
    }

    private void claimAs(SimulatedPeer peer, String owner, SimulatedClient client) {
        switch (random.nextInt(7)) {
            case 0 -> claim(peer, owner, "merges", randomPin(false), OwnerModel.Force.MERGES, client::merge);
            case 1 ->
                claim(
                        peer,
                        owner,
                        "lists",
                        Pin.of(cid, PinOptions.NONE),
                        OwnerModel.Force.IF_CURRENT,
                        client::pinFromList);
            case 2 ->
                claim(
                        peer,
                        owner,
                        "adds",
                        randomPin(false),
                        OwnerModel.Force.MERGES,
                        pin -> client.add(new SimulatedUpload(pin, random.nextBoolean())));
            case 3 -> {
                Cid source = CIDS.get(1 + random.nextInt(CIDS.size() - 1));
                Pin update = Pin.of(cid, PinOptions.builder().pinUpdate(source).build());
                Pin weakest = Pin.of(
                        cid,
                        PinOptions.builder()
                                .mode(PinMode.DIRECT)
                                .expireAt(inAMonth)
                                .build());
                claim(
                        peer,
                        owner,
                        "updates " + number(source) + " to",
                        weakest,
                        OwnerModel.Force.MERGES,
                        pin -> client.pin(update));
            }
            default -> claim(peer, owner, "pins", randomPin(true), OwnerModel.Force.REPLACES, client::pin);
        }
    }

    private void userEnds(SimulatedPeer peer) {
        String user = oneOf(USERS);
        Cid target = cid;
        Predicate<String> possibly =
                owner -> owner.equals(user) || owner.equals(RESTORED) || RandomVersions.isVersionOf(owner, user);
        if (random.nextInt(8) == 0) {
            start(
                    peer,
                    "requests rm " + user,
                    model.end(CIDS, possibly, user::equals),
                    () -> peer.operator().call("EndRequests", "user=" + user));
        } else {
            start(
                    peer,
                    user + " unpins " + number(cid),
                    model.end(List.of(cid), possibly, user::equals),
                    () -> peer.as(caller(user)).unpin(target));
        }
    }

    private void operatorUnpins(SimulatedPeer peer) {
        Cid target = cid;
        Predicate<String> ended = owner -> !owner.equals(NAME);
        start(
                peer,
                "operator unpins " + number(cid),
                model.end(List.of(cid), ended, ended),
                () -> peer.operator().unpin(target));
    }

    /** A peer of IPFS Cluster removes a pin, or writes a plain one over it, without a look at its owners. */
    private void referenceWrites(SimulatedPeer peer) {
        if (cluster.mode == SimulatedCluster.Mode.RAFT) {
            return;
        }
        int choice = random.nextInt(3);
        if (choice < 2 && random.nextBoolean()) {
            userClaims(peer);
            advance(Duration.ofMillis(200));
        }
        if (choice > 0 && peer.isUp() && !membership.isRemoved(peer)) {
            Pin plain = Pin.of(
                    cid,
                    randomPin(false).options().toBuilder().replication(-1, -1).build());
            claim(
                    peer,
                    OPERATOR,
                    "pins at a Go peer",
                    plain,
                    OwnerModel.Force.REPLACES,
                    pin -> await(peer.get(Consensus.class).logPin(pin.withTimestamp(peer.now()))));
        }
        if (choice == 1) {
            // The unpin comes before or after the other peers have restored the marks.
            advance(Duration.ofMillis(random.nextInt(3_000)));
        }
        if (choice < 2 && peer.isUp() && !membership.isRemoved(peer)) {
            unpinAtGoPeer(peer, cid);
        }
    }

    private void unpinAtGoPeer(SimulatedPeer peer, Cid gone) {
        boolean isShared = peer.process().consensus.read(gone).all().stream().anyMatch(OwnerMarks::isMarked);
        BooleanSupplier endsRequests = isKnownAsUnpin(peer.pin(gone));
        OwnerModel.Command command = model.end(
                List.of(gone),
                any -> true,
                owner -> endsRequests.getAsBoolean() ? !owner.equals(NAME) : owner.equals(OPERATOR));
        start(peer, "operator unpins at a Go peer " + number(gone), command, () -> {
            SimulatedCrdt crdt = (SimulatedCrdt) peer.process().consensus;
            PinVersions removed = crdt.read(gone);
            crdt.unpinAtGoPeer(gone);
            goUnpins.unpinned(command, removed);
            // The other peers end the requests, or give a version its pin back, within this time.
            cluster.run(Duration.ofSeconds(20));
        });
        if (isShared && model.decidesAlone(command) && random.nextBoolean()) {
            // The next command for this content would otherwise come before any peer misses the pin.
            advance(Duration.ofMillis(random.nextInt(4_000)));
            faults.restartAll();
            advance(Duration.ofMinutes(1));
        }
    }

    /** Whether the peers can tell an unpin from an expiry at once. Otherwise they wait, which {@link GoUnpinInvariant} checks. */
    private BooleanSupplier isKnownAsUnpin(Optional<Pin> removed) {
        Instant now = cluster.now();
        Instant expiry = removed.filter(pin -> !OwnerMarks.isMarked(pin))
                .map(pin -> pin.options().expireAt())
                .orElse(null);
        return () -> expiry == null || (expiry.equals(inAMonth) && faults.areClocksKnownSince(now));
    }

    private void publish(SimulatedPeer peer) {
        Predicate<String> ended = Set.of(NAME, RESTORED)::contains;
        if (random.nextInt(6) == 0) {
            start(
                    peer,
                    "name rm",
                    model.end(CIDS, ended, owner -> false),
                    () -> peer.operator().call("NameRemove", "name=site"));
            return;
        }
        int copies = 1 + random.nextInt(2);
        String[] parameters = {
            "name=site",
            "cid=" + cid,
            "keep=1",
            "replication-min=" + copies,
            "replication-max=" + copies,
            "wait-timeout=10s"
        };
        start(
                peer,
                "publish " + number(cid) + " (" + copies + " copies)",
                model.replace(NAME, cid, new OwnerModel.Promise(copies, true, Instant.MAX), ended),
                () -> peer.operator().lines("NamePublish", parameters));
    }

    private void replace(SimulatedPeer peer) {
        RandomVersions.Step step = versions.replace(peer, cid);
        start(peer, step.text(), step.command(), step.call());
    }

    /** Both sides of a partition write versions and revoke, one side may remove a peer, and then the faults end. */
    private void writeApart(SimulatedPeer lone) {
        faults.cutOff(lone);
        advance(SimulatedCluster.PING.multipliedBy(3));
        for (SimulatedPeer peer : List.of(oneOf(cluster.peers), oneOf(cluster.peers), lone)) {
            cid = oneOf(CIDS);
            if (peer.isUp() && peer.process().hasJoined() && !membership.isRemoved(peer)) {
                replace(peer);
                revocations.revoke(peer);
                advance(Duration.ofSeconds(3));
            }
        }
        if (random.nextInt(3) == 0 && lone.isUp() && !membership.isRemoved(lone)) {
            membership.change(lone);
            advance(Duration.ofSeconds(10));
        }
        faults.heal();
        advance(Duration.ofSeconds(30));
    }

    private void restore(SimulatedPeer peer) {
        List<Pin> saved = backup;
        Cid target = cid;
        switch (random.nextInt(5)) {
            case 2 -> {
                restoring(CIDS).finish(false);
                start(
                        peer,
                        "state import --replace",
                        model.end(CIDS, owner -> !owner.equals(NAME), none -> false),
                        () -> peer.operator().importPins(saved, true));
            }
            case 0 ->
                start(
                        peer,
                        "trash restore " + number(cid),
                        restoring(List.of(cid)),
                        () -> peer.operator().lines("TrashRestore", "pin=" + target));
            case 1 ->
                start(
                        peer,
                        "state import",
                        restoring(saved.stream().map(Pin::cid).toList()),
                        () -> {
                            if (peer.operator().importPins(saved, false).expired() > 0) {
                                throw new ClusterException(ErrorCode.BAD_REQUEST, "some pins were left out");
                            }
                        });
            default -> {
                backup = peer.operator().list();
                log(peer + ": backup of "
                        + backup.stream().map(pin -> number(pin.cid())).toList());
            }
        }
    }

    private OwnerModel.Command restoring(List<Cid> cids) {
        List<String> owners =
                Stream.concat(USERS.stream(), Stream.of(OPERATOR, RESTORED)).toList();
        cids.forEach(one -> model.chargeAgain(LIMITED, one));
        cids.forEach(one -> model.weaken(
                one, owners, new OwnerModel.Promise(1, false, one.equals(SHORT_LIVED) ? cluster.now() : inAMonth)));
        return model.claim(RESTORED, cids, new OwnerModel.Promise(1, false, inAMonth), OwnerModel.Force.IF_CURRENT);
    }

    private void maintain(SimulatedPeer peer) {
        String operation = oneOf(List.of("PeerDrain", "PeerDrain", "PeerResume", "StartRebalance"));
        SimulatedPeer target = oneOf(cluster.peers);
        log(peer + ": " + operation + " " + target);
        peer.process().call(() -> peer.operator().lines(operation, "peer=" + target.id));
    }
}
