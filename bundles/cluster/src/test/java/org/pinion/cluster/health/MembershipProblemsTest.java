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

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.cluster.heartbeat.PingValue;
import org.pinion.cluster.heartbeat.Pings;
import org.pinion.cluster.pinning.PinsetService;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.IpfsId;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.internal.NamedCluster.Affiliation;
import org.pinion.spi.rpc.RpcException;

/** Peers of another cluster, missing trust and duplicated identities. */
class MembershipProblemsTest {
    private final Fakes fakes = new Fakes();
    private final PinsetService pinset = fakes.pinset();
    private final ProblemJob watch = new ProblemJob(fakes.peer, () -> {});

    @Test
    void peersOfAnotherClusterAreNamedAndGetNoAllocations() {
        Map<PeerId, Affiliation> shown = Pings.underCrdt(fakes);
        join(SELF, Pings.WRITER);
        join(peer(2), new MemberProfile("crdt:ours2", MemberProfile.Role.WRITER, true));
        join(peer(3), MemberProfile.UNKNOWN);
        shown.put(peer(3), Affiliation.OTHER);
        join(peer(4), new MemberProfile("raft", MemberProfile.Role.WRITER, true));
        join(peer(5), MemberProfile.UNKNOWN);
        join(peer(6), Pings.WRITER);
        watch.start();
        assertThat(allocations()).containsExactlyInAnyOrder(SELF, peer(5), peer(6));
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("cluster-differs: this peer has cluster_name \"ours\"")
                .contains(
                        peer(2) + " has cluster_name \"ours2\"",
                        peer(3) + " has another cluster_name",
                        peer(4) + " has consensus raft");
        assertThat(new PeerDirectory(fakes.peer).problems(peer(2)))
                .singleElement()
                .asString()
                .startsWith("cluster-differs: ");

        IntStream.rangeClosed(2, 4).forEach(i -> shown.put(peer(i), Affiliation.SAME));
        assertThat(allocations()).hasSize(6);
        assertThat(problems()).isEmpty();
    }

    @Test
    void underRaftOnlyMembersGetAllocations() {
        Pings.underRaft(fakes, peer(2));
        IntStream.rangeClosed(1, 3)
                .forEach(i -> join(peer(i), new MemberProfile("raft", MemberProfile.Role.WRITER, true)));
        assertThat(allocations()).containsExactlyInAnyOrder(SELF, peer(2));
    }

    @Test
    void aPeerNameCannotPassForAClusterName() {
        String ping = PingValue.of("\"cluster\":\"x\"", new IpfsId(null, List.of(), ""), new TreeMap<>())
                .withProfile(Pings.WRITER)
                .toJson();
        assertThat(PingValue.parse(ping).profile()).isEqualTo(Pings.WRITER);
        assertThat(PingValue.parse(ping).namesCluster("crdt:ours")).isTrue();
        assertThat(PingValue.parse(ping).namesCluster("crdt:our")).isFalse();
    }

    @Test
    void anUntrustedWriterIsNamedButNoFollower() {
        Pings.underCrdt(fakes);
        join(peer(2), Pings.FOLLOWER);
        join(peer(3), MemberProfile.UNKNOWN);
        join(peer(4), Pings.WRITER);
        fakes.consensus.distrusted.addAll(List.of(peer(2), peer(3), peer(4), Fakes.STRANGER));
        watch.start();
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("trust-missing: this peer does not trust " + peer(4) + ";")
                .contains("trusted_peers", "follower_mode");

        fakes.settings(Fakes.settings(true, true));
        assertThat(problems()).as("on a follower").isEmpty();
        fakes.settings(Fakes.settings(false, true, ClusterSettings.PinOnly.UNTRUSTED));
        assertThat(problems()).as("where untrusted peers hold the content").isEmpty();
        fakes.settings(Fakes.settings(false, true));
        fakes.consensus.trust(peer(4));
        assertThat(problems()).isEmpty();
    }

    @Test
    void aPeerOfTheReferenceThatDoesNotTrustThisOneIsNamedUntilItDoes() {
        Pings.underCrdt(fakes).put(peer(2), Affiliation.SAME);
        join(peer(2), MemberProfile.UNKNOWN);
        fakes.rpc.answers.put(peer(2), method -> {
            throw new RpcException(RpcException.Kind.AUTHORIZATION, "no");
        });
        watch.start();
        assertThat(problems()).singleElement().asString().contains("is not trusted by " + peer(2));

        fakes.rpc.answers.put(peer(2), method -> Fakes.info(peer(2), 1, TrackerStatus.UNPINNED));
        fakes.executors.advance(Duration.ofMinutes(5));
        assertThat(problems()).isEmpty();
        assertThat(fakes.rpc.calls).hasSize(2);
    }

    @Test
    void aFollowerIsNamedWhileEveryPeerIsTrusted() {
        Pings.underCrdt(fakes);
        join(peer(2), Pings.FOLLOWER);
        join(peer(3), Pings.WRITER);
        watch.start();
        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("followers-trusted: ")
                .contains(peer(2).toString())
                .doesNotContain(peer(3).toString());

        fakes.consensus.distrusted.add(Fakes.STRANGER);
        assertThat(problems()).as("a list may name a follower on purpose").isEmpty();
    }

    @Test
    void trustedMembersThatEnforceNoRolesAreNamedOnceTheClusterHasUsers() {
        Pings.underCrdt(fakes);
        Map<PeerId, MemberProfile> members = Map.of(
                peer(2), MemberProfile.UNKNOWN,
                peer(3), Pings.WRITER,
                peer(4), Pings.WRITER.withAuthentication(true),
                peer(5), MemberProfile.UNKNOWN);
        fakes.consensus.distrusted.add(peer(5));
        members.forEach(this::join);
        watch.start();
        assertThat(problems()).isEmpty();

        fakes.services.put(ApiAuthentication.class, new InUse());
        assertThat(problems()).as("before the next ping").isEmpty();
        for (int i = 0; i < 60; i++) {
            members.forEach(this::join);
            fakes.executors.advance(Duration.ofSeconds(1));
        }

        assertThat(problems())
                .singleElement()
                .asString()
                .startsWith("roles-not-enforced: ")
                .contains(peer(2).toString(), peer(3).toString())
                .doesNotContain("more");
    }

    private static final class InUse implements ApiAuthentication {
        @Override
        public void require() {}

        @Override
        public CompletionStage<Void> whenInUse() {
            return CompletableFuture.completedFuture(null);
        }

        @Override
        public boolean isInUse() {
            return true;
        }

        @Override
        public boolean isRequired() {
            return true;
        }

        @Override
        public void refresh() {}

        @Override
        public String internalToken() {
            return "";
        }
    }

    @Test
    void processesDifferByInstanceIdOrElseByAddressesThatNeitherHasAllOf() {
        assertThat(process("a", "one").differsFrom(process("b", "one"))).isTrue();
        assertThat(process("a", "one").differsFrom(process("a", "two"))).isFalse();
        assertThat(process("", "loopback", "one").differsFrom(process("", "loopback", "two")))
                .isTrue();
        assertThat(process("", "loopback", "one").differsFrom(process("a", "one")))
                .isFalse();
    }

    private static ProcessFingerprint process(String instance, String... addresses) {
        return new ProcessFingerprint(
                instance,
                Arrays.stream(addresses).map(StandardCharsets.UTF_8::encode).collect(Collectors.toSet()));
    }

    private void join(PeerId peer, MemberProfile profile) {
        Pings.give(fakes, peer, profile);
        fakes.monitor.give("freespace", peer, 1);
    }

    private List<PeerId> allocations() {
        return Fakes.now(pinset.allocateBlocks(Fakes.pin(1, 1, 9)));
    }

    private List<String> problems() {
        fakes.executors.advance(ProblemJob.ROUND);
        return watch.history().problems().stream()
                .map(problem -> problem.code() + ": " + problem.text())
                .toList();
    }
}
