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
package org.pinion.cluster.health;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.HeartbeatModule;
import org.pinion.cluster.heartbeat.IpfsIdCache;
import org.pinion.cluster.heartbeat.MemberList;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.cluster.host.FakeHost;
import org.pinion.cluster.host.Mismatch;
import org.pinion.cluster.host.RoutedHost;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.Alert;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.placement.ReplicaController;
import org.pinion.spi.state.internal.PinGroups;

class ClusterHealthTest {
    private final Fakes fakes = new Fakes();
    private final Datastore store = new TrackerFakes.Store();
    private final List<Alert> alerts = new ArrayList<>();
    private final ProblemJob watch = new ProblemJob(fakes.peer, () -> {});
    private final ClusterHealth health = watch.history();

    private void ping(PeerId peer, Duration validFor, Problem... problems) {
        TreeMap<String, Problem> said = new TreeMap<>();
        for (Problem problem : problems) {
            said.put(problem.code(), problem);
        }
        long end = Metric.unixNanos(fakes.executors.clock().instant().plus(validFor));
        String value =
                PingValue.of("two", new IpfsId(peer(9), List.of(), ""), said).toJson();
        fakes.monitor.log(new Metric("ping", peer, value, end, true, 0, false, 0));
        fakes.monitor.give("freespace", peer, 1);
    }

    @Test
    void aProblemOfAnotherPeerIsThereSinceItBeganThereAndThenPast() {
        Instant began = Instant.parse("2026-01-02T03:04:05Z");
        ping(peer(2), Duration.ofHours(1), new Problem("disk-full", "0 bytes free", began));
        watch.start();
        assertThat(health.problems())
                .containsExactly(new ClusterProblem(peer(2), "two", "disk-full", "0 bytes free", began, null));
        assertThat(health.past()).isEmpty();

        Instant over = fakes.executors.clock().instant().plus(ProblemJob.ROUND);
        ping(peer(2), Duration.ofHours(1));
        fakes.executors.advance(ProblemJob.ROUND);
        assertThat(health.problems()).isEmpty();
        ClusterProblem past = new ClusterProblem(peer(2), "two", "disk-full", "0 bytes free", began, over);
        assertThat(health.past()).containsExactly(past);
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(health.past()).containsExactly(past);
    }

    @Test
    void historyEndsWithTheLatestThousand() {
        ProblemHistory chronicle = new ProblemHistory();
        ProblemDebouncer episodes = new ProblemDebouncer();
        for (int i = 0; i < 3 * ProblemHistory.MAX_PAST; i++) {
            Map<ProblemDebouncer.ProblemKey, String> there =
                    Map.of(new ProblemDebouncer.ProblemKey(SELF, "p" + i), "text");
            chronicle.update(
                    there,
                    Map.of(),
                    peer -> "",
                    episodes.update(there, Duration.ofMinutes(i).toNanos()),
                    Instant.ofEpochSecond(60L * i));
        }
        assertThat(chronicle.problems()).hasSize(1);
        assertThat(chronicle.past()).hasSizeBetween(ProblemHistory.MAX_PAST, ProblemHistory.MAX_PAST + 1);
        assertThat(chronicle.past().get(0).code()).isEqualTo("p" + (3 * ProblemHistory.MAX_PAST - 2));
    }

    @Test
    @Tag("slow")
    void aPeerThatMayBeAFollowerIsAwayUntilItIsBackOrADayHasGone() {
        MemberList members = startMemberList();
        fakes.problems.setListener(alerts::add);
        ping(peer(2), Duration.ofSeconds(1));
        watch.start();
        fakes.executors.advance(Duration.ofSeconds(10));
        Metric lost = fakes.monitor.latest("ping", peer(2)).orElseThrow();
        members.alert(new Alert(lost, fakes.executors.clock().instant()));
        fakes.executors.advance(ProblemJob.ROUND);
        assertThat(health.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("peer-away");
            assertThat(problem.peer()).isEqualTo(peer(2));
            assertThat(problem.peername()).isEqualTo("two");
            assertThat(problem.text()).startsWith("unreachable since " + problem.since() + "; ");
        });
        assertThat(alerts).as("the monitor makes one of the ping").isEmpty();

        ping(peer(2), Duration.ofSeconds(30));
        fakes.executors.advance(ProblemJob.ROUND);
        assertThat(health.problems()).isEmpty();

        fakes.executors.advance(Duration.ofMinutes(1));
        assertThat(health.problems()).hasSize(1);
        fakes.executors.advance(Duration.ofHours(25));
        assertThat(health.problems()).isEmpty();
    }

    @Test
    @Tag("slow")
    void aMemberStaysAwayAfterARestartAndBeyondADay() {
        Fakes before = new Fakes();
        Pings.underCrdt(before);
        before.services.put(Datastore.class, store);
        Pings.give(before, peer(2), Pings.WRITER);
        new HeartbeatModule(before.peer)
                .members()
                .received(before.monitor.latest("ping", peer(2)).orElseThrow());

        startMemberList();
        watch.start();
        assertThat(health.problems()).as("before its ping is due").isEmpty();
        fakes.executors.advance(Duration.ofHours(26));

        assertThat(health.problems())
                .extracting(problem -> problem.code() + " " + problem.peername())
                .containsExactly("peer-away name");
    }

    @Test
    void aRetiredPeerIsAwayWhilePinsAreAllocatedToIt() {
        List<PinGroups.Group> groups =
                new ArrayList<>(List.of(new PinGroups.Group(new PinGroups.Key(List.of(peer(2)), 1, 1, 0), 1, 0)));
        fakes.services.put(PinGroups.class, stub(PinGroups.class, Map.of("groups", any -> Cursor.of(groups))));
        fakes.services.put(ReplicaController.class, stub(ReplicaController.class, Map.of("isLeaving", any -> true)));
        MemberList members = startMemberList();
        ping(peer(2), Duration.ofSeconds(1));
        fakes.executors.advance(Duration.ofSeconds(10));
        members.alert(new Alert(
                fakes.monitor.latest("ping", peer(2)).orElseThrow(),
                fakes.executors.clock().instant()));
        OfflinePeersCheck check = new OfflinePeersCheck(fakes.peer);
        assertThat(check.current()).containsOnlyKeys(peer(2));

        groups.clear();
        assertThat(check.current()).isEmpty();
    }

    private MemberList startMemberList() {
        Pings.underCrdt(fakes);
        fakes.services.put(Datastore.class, store);
        HeartbeatModule heartbeat = new HeartbeatModule(fakes.peer);
        heartbeat.register(new Registrations(fakes.services.context()));
        return heartbeat.members();
    }

    @Test
    void aLivingPeerWithoutTheMetricThatAllocationNeedsIsNamed() {
        ping(peer(2), Duration.ofHours(1));
        fakes.monitor.give("ping", peer(3), 0);
        watch.start();
        fakes.executors.advance(MissingMetrics.GRACE_PERIOD.dividedBy(2));
        assertThat(health.problems()).isEmpty();
        fakes.executors.advance(MissingMetrics.GRACE_PERIOD);
        assertThat(health.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("metrics-missing");
            assertThat(problem.peer()).isEqualTo(peer(3));
            assertThat(problem.text()).contains("freespace");
        });
    }

    @Test
    void aKnownPeerWithAnotherSecretIsNamedUntilItConnects() {
        Map<PeerId, Mismatch> strangers = new HashMap<>(
                Map.of(peer(9), new Mismatch("secret-differs", "secret differs; compare cluster.secret")));
        fakes.host(new RoutedHost(new FakeHost(), () -> Map.copyOf(strangers)));
        watch.start();
        assertThat(health.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("secret-differs");
            assertThat(problem.peer()).isEqualTo(peer(9));
            assertThat(problem.text()).contains("cluster.secret");
        });
        strangers.clear();
        fakes.executors.advance(ProblemJob.ROUND);
        assertThat(health.problems()).isEmpty();
        assertThat(health.past()).hasSize(1);
    }

    @Test
    void anOfflinePeerPromisesRepinningOnlyWhileThatIsOn() {
        assertThat(new OfflinePeersCheck(fakes.peer).text(Instant.EPOCH))
                .contains("Repinning is off", "stay allocated")
                .doesNotContain("other peers");
        fakes.settings(Fakes.settings(false, false));
        assertThat(new OfflinePeersCheck(fakes.peer).text(Instant.EPOCH)).contains("allocated to other peers");
        fakes.settings(Fakes.settings(true, false));
        assertThat(new OfflinePeersCheck(fakes.peer).text(Instant.EPOCH)).doesNotContain("other peers");
    }

    @Test
    void anIpfsNodeThatDoesNotAnswerIsAProblemWhenItLasts() {
        IpfsNodeCheck away = new IpfsNodeCheck(fakes.peer, new IpfsIdCache(fakes.peer));
        assertThat(away.problems()).isEmpty();
        fakes.executors.advance(IpfsNodeCheck.GRACE_PERIOD);
        assertThat(away.problems()).singleElement().satisfies(problem -> {
            assertThat(problem.code()).isEqualTo("ipfs-away");
            assertThat(problem.text()).contains("no IPFS connector is available");
        });
    }
}
