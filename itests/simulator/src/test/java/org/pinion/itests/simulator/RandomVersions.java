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

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.PinRequest;
import org.pinion.spi.access.PinRequests;
import org.pinion.spi.access.Role;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.toolkit.internal.PinNames;

/**
 * Runs of {@code add --replace} by the operator and by a user, under the same name. Each run is an owner in the {@link OwnerModel}, and may
 * end only the earlier runs of its own user, so the model notices a kept version that loses its pin, and any harm to another owner.
 */
final class RandomVersions {
    private static final String NAME = "nightly";
    private static final String USER = "alice";

    private final SimulatedCluster cluster;
    private final OwnerModel model;
    private final List<Cid> cids;
    private final int keep;
    private final Map<String, Run> lastRuns = new HashMap<>();
    private final Set<Cid> everVersions = new HashSet<>();
    private int runs;

    private record Run(String owner, Cid cid) {}

    /** A command that is ready to start. */
    record Step(String text, OwnerModel.Command command, Runnable call) {}

    RandomVersions(SimulatedCluster cluster, OwnerModel model, List<Cid> cids) {
        this.cluster = cluster;
        this.model = model;
        this.cids = cids;
        keep = 1 + cluster.loop.random.nextInt(2);
    }

    static boolean isVersion(String owner) {
        return owner.startsWith(NAME + " of ");
    }

    static boolean isVersionOf(String owner, String user) {
        return owner.startsWith(NAME + " of " + user + " ");
    }

    Step replace(SimulatedPeer peer, Cid cid) {
        String user = cluster.loop.random.nextBoolean() ? USER : RandomRun.OPERATOR;
        int copies = 1 + cluster.loop.random.nextInt(2);
        String owner = NAME + " of " + user + " #" + ++runs;
        Run last = lastRuns.put(user, new Run(owner, cid));
        String spared = keep > 1 && last != null && !last.cid.equals(cid) ? last.owner : "";
        everVersions.add(cid);
        OwnerModel.Command command = model.replace(
                owner,
                cid,
                new OwnerModel.Promise(copies, true, Instant.MAX),
                other -> other.equals(RandomRun.RESTORED) || (isVersionOf(other, user) && !other.equals(spared)));
        Pin pin = Pin.of(
                cid, PinOptions.builder().name(NAME).replication(copies, copies).build());
        SimulatedClient client = user.equals(USER) ? peer.as(Caller.user(USER, Role.OWN, "")) : peer.operator();
        return new Step(owner + " is " + number(cid) + " (" + copies + " copies, keep " + keep + ")", command, () -> {
            List<Cid> plain =
                    cids.stream().filter(one -> hasPlainPin(client, one)).toList();
            everVersions.addAll(plain);
            model.mayTakeOver(command, user, plain);
            client.replace(pin, keep);
        });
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
        assertThat(kept.stream()
                        .collect(Collectors.groupingBy(PinNames.KeptVersion::user))
                        .values())
                .as("the versions of each user")
                .allMatch(versions -> versions.size() <= keep);
    }
}
