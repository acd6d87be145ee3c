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
import static org.pinion.itests.testkit.fakes.TrackerFakes.number;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.PinRequest;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.toolkit.internal.PinNames;

/**
 * Runs of {@code add --replace} by the operator and by a user, under the same name. Each run is an owner in the {@link OwnerModel}, and may
 * end only the earlier runs of its own user, so the model notices a kept version that loses its pin, and any harm to another owner.
 * Most runs give no {@code --keep}, and have to honor the last one that was given.
 */
final class RandomVersions {
    private static final String NAME = "nightly";
    private static final String USER = "alice";
    private static final int MAX_KEEP = 4;

    private final SimulatedCluster cluster;
    private final OwnerModel model;
    private final List<Cid> cids;
    private final RandomMembership membership;
    private final Map<String, Name> names = new HashMap<>();
    private final Set<Cid> everVersions = new HashSet<>();
    private int runs;
    private boolean hadWrongClock;

    /** {@code endable} has the versions that it may displace: earlier ones, and those of the runs that began before its end. */
    private record Run(String owner, Cid cid, OwnerModel.Command command, Set<String> endable) {}

    /** The runs of one user, oldest first, and the bounds of the {@code --keep} that is in effect after them. */
    private static final class Name {
        final List<Run> runs = new ArrayList<>();
        int minKeep = 1;
        int maxKeep = 1;

        /** The earlier runs whose versions a run with new content must leave alone. */
        Set<String> spared(Cid next, int keep) {
            Set<Cid> newer = new HashSet<>(Set.of(next));
            Set<String> spared = new HashSet<>();
            for (int i = runs.size() - 1; i >= 0 && i > runs.size() - keep; i--) {
                if (newer.add(runs.get(i).cid)) {
                    spared.add(runs.get(i).owner);
                }
            }
            return spared;
        }
    }

    /** A command that is ready to start. */
    record Step(String text, OwnerModel.Command command, Runnable call) {}

    RandomVersions(SimulatedCluster cluster, OwnerModel model, RandomMembership membership, List<Cid> cids) {
        this.cluster = cluster;
        this.model = model;
        this.membership = membership;
        this.cids = cids;
    }

    static boolean isVersion(String owner) {
        return owner.startsWith(NAME + " of ");
    }

    static boolean isVersionOf(String owner, String user) {
        return owner.startsWith(NAME + " of " + user + " ");
    }

    /** A wrong clock can change the order of versions, and so which choice is the last. It runs after every step. */
    void observe() {
        hadWrongClock |= cluster.peers.stream().anyMatch(peer -> !peer.clockOffset.isZero());
    }

    Step replace(SimulatedPeer peer, Cid cid) {
        Random random = cluster.loop.random;
        String user = random.nextInt(3) == 0 ? USER : RandomRun.OPERATOR;
        Name name = names.computeIfAbsent(user, none -> new Name());
        int copies = 1 + random.nextInt(2);
        int keep = random.nextInt(3) == 0 || name.runs.isEmpty() ? random.nextInt(MAX_KEEP + 1) : 0;
        Run run = begin(user, cid, copies, keep);
        if (peer.clockOffset.compareTo(Duration.ZERO) > 0) {
            model.mayLinger(cid);
        }
        boolean overlaps = name.runs.stream().anyMatch(other -> !other.command.isOver());
        name.runs.add(run);
        Pin pin = Pin.of(
                cid, PinOptions.builder().name(NAME).replication(copies, copies).build());
        SimulatedClient client = user.equals(USER) ? peer.as(Caller.user(USER, Role.OWN, "")) : peer.operator();
        String text =
                run.owner + " is " + number(cid) + " (" + copies + " copies" + (keep > 0 ? ", keep " + keep : "") + ")";
        return new Step(text, run.command, () -> {
            mayTakeOver(client, user, run);
            boolean knowsMembers = !membership.isBehind(peer);
            int losses = membership.losses();
            String hint = String.valueOf(client.replace(pin, keep).hint());
            if (knowsMembers && losses == membership.losses() && !hint.contains("majority")) {
                run.command.reachedMajority();
            }
            if (keep == 0) {
                forgetChoiceIfEnded(user);
            } else if (!overlaps
                    && !hadWrongClock
                    && !run.command.isDoubtful()
                    && name.runs.indexOf(run) == name.runs.size() - 1) {
                name.minKeep = keep;
                name.maxKeep = keep;
            }
        });
    }

    private Run begin(String user, Cid cid, int copies, int keep) {
        Name name = names.get(user);
        if (keep == 0) {
            forgetChoiceIfEnded(user);
        } else {
            name.minKeep = Math.min(name.minKeep, keep);
            name.maxKeep = Math.max(name.maxKeep, keep);
        }
        String owner = NAME + " of " + user + " #" + ++runs;
        Set<String> spared = name.spared(cid, keep == 0 ? name.minKeep : keep);
        Set<String> endable = name.runs.stream().map(Run::owner).collect(Collectors.toCollection(HashSet::new));
        name.runs.stream().filter(run -> !run.command.isOver()).forEach(run -> run.endable.add(owner));
        everVersions.add(cid);
        OwnerModel.Command command = model.replace(
                owner,
                cid,
                new OwnerModel.Promise(copies, true, Instant.MAX),
                other -> other.equals(RandomRun.RESTORED)
                        || (isVersionOf(other, user)
                                && !spared.contains(other)
                                && (hadWrongClock || endable.contains(other))));
        if (keep > 0) {
            command.ifDoubtful(() -> {
                name.maxKeep = MAX_KEEP;
                giveUpVersions(user);
            });
        }
        return new Run(owner, cid, command, endable);
    }

    /** A name whose versions have all been unpinned starts a new history, with one version. */
    private void forgetChoiceIfEnded(String user) {
        if (!model.isBoundTo(owner -> isVersionOf(owner, user))) {
            names.get(user).minKeep = 1;
        }
    }

    private void giveUpVersions(String user) {
        names.get(user).minKeep = 1;
        cids.forEach(cid -> model.release(cid, owner -> isVersionOf(owner, user)));
    }

    /** The pins that are taken over become versions, which may displace others. */
    private void mayTakeOver(SimulatedClient client, String user, Run run) {
        List<Cid> plain = cids.stream().filter(one -> hasPlainPin(client, one)).toList();
        everVersions.addAll(plain);
        model.mayTakeOver(run.command, user, plain);
        if (!plain.isEmpty()) {
            giveUpVersions(user);
        }
    }

    /** Merges, updates and restores give the name to plain pins. */
    private static boolean hasPlainPin(SimulatedClient client, Cid cid) {
        Stream<Pin> own = client.caller().kind() == Caller.Kind.USER
                ? client.peer().get(PinRequests.class).of(client.caller(), cid).stream()
                        .map(PinRequest::pin)
                : client.peer().pin(cid).map(pin -> OwnerMarks.of(pin).operators()).stream();
        return own.anyMatch(pin -> pin.options().name().equals(NAME));
    }

    /** A renamed version becomes a plain pin of its user. */
    OwnerModel.Command rename(Cid cid) {
        if (everVersions.contains(cid)) {
            model.weaken(cid, List.of(USER, RandomRun.OPERATOR), new OwnerModel.Promise(1, true, Instant.MAX));
        }
        return model.end(List.of(cid), RandomVersions::isVersion, none -> false);
    }

    private static List<PinNames.KeptVersion> keptAt(SimulatedPeer peer) {
        return peer.get(PinNames.class).named(NAME);
    }

    /** The content that the names keep, all of which has to be pinned once the faults are over. */
    Set<Cid> kept() {
        return keptAt(cluster.members().get(0)).stream()
                .map(version -> version.pin().cid())
                .collect(Collectors.toSet());
    }

    void checkHealed() {
        List<PinNames.KeptVersion> kept = keptAt(cluster.members().get(0));
        cluster.members()
                .forEach(peer ->
                        assertThat(keptAt(peer)).as("the versions at %s", peer).isEqualTo(kept));
        names.forEach((user, name) -> assertThat(kept)
                .as("the versions of %s", user)
                .filteredOn(version -> version.user().equals(user.equals(USER) ? USER : ""))
                .hasSizeLessThanOrEqualTo(name.maxKeep));
    }
}
