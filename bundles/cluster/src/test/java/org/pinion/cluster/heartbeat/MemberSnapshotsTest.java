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
package org.pinion.cluster.heartbeat;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.SELF;
import static org.pinion.cluster.common.Fakes.peer;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Peerstore;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustSource;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.privacy.Privacy;

class MemberSnapshotsTest {
    private static final PeerId B = peer(2);

    private final Fakes fakes = new Fakes();
    private final MemberSnapshots members = MemberSnapshots.of(fakes.peer);
    private TrustInForce trust = new TrustInForce(false, Set.of(SELF, B));
    private Set<String> protocols = Set.of();
    private int lookups;

    @BeforeEach
    void provideServices() {
        Pings.underCrdt(fakes);
        Pings.give(fakes, B, Pings.WRITER);
        fakes.services.put(TrustPolicy.class, stub(TrustSource.class, Map.of("inForce", none -> trust)));
        Peerstore peers = stub(Peerstore.class, Map.of("info", peer -> Optional.empty(), "protocols", peer -> {
            lookups++;
            return protocols;
        }));
        fakes.host(stub(Host.class, Map.of("peerstore", none -> peers)));
    }

    @Test
    void theSnapshotIsReusedUntilAnInputChanges() {
        ClusterMembership first = members.snapshot();
        assertThat(members.snapshot()).isSameAs(first);
        assertThat(lookups).isOne();

        fakes.executors.advance(Duration.ofSeconds(15));
        Pings.give(fakes, B, Pings.WRITER);
        assertThat(members.snapshot()).isSameAs(first);

        trust = new TrustInForce(false, Set.of(SELF));
        assertThat(members.snapshot().of(B).trusted()).isFalse();
        assertThat(first.of(B).trusted()).isTrue();
    }

    @Test
    void aPeerIsOfflineAsSoonAsItsPingExpires() {
        Pings.give(fakes, B, Pings.WRITER, Duration.ofMillis(1));
        assertThat(members.snapshot().of(B).online()).isTrue();
        fakes.executors.advance(Duration.ofMillis(2));
        assertThat(members.snapshot().of(B).online()).isFalse();
    }

    @Test
    void privacyAppliesAtOnceAndFollowsTheAnnouncedProtocols() {
        assertThat(members.snapshot().of(B).mayHoldContent()).isTrue();
        fakes.services.put(
                ClusterConfig.class,
                stub(
                        ClusterConfig.class,
                        Map.of("privacy", none -> Privacy.PRIVATE, "settings", none -> Fakes.settings(false, true))));
        assertThat(members.snapshot().of(B).mayHoldContent()).isFalse();

        protocols = Set.of(MemberSnapshots.PRIVATE_PROTOCOL);
        assertThat(members.refreshed(Set.of()).of(B).mayHoldContent()).isTrue();
        protocols = Set.of();
        fakes.executors.advance(MemberSnapshots.MAX_AGE);
        assertThat(members.snapshot().of(B).mayHoldContent()).isFalse();
    }

    @Test
    void aPeerOfIpfsClusterGetsNoContentOnceTheHistoryIsCompacted() {
        PeerId go = peer(3);
        trust = new TrustInForce(false, Set.of(SELF, B, go));
        Pings.give(fakes, go, new MemberProfile("", MemberProfile.Role.UNKNOWN, false));
        assertThat(members.snapshot().of(go).counts()).isTrue();

        fakes.services.put(
                NamedCluster.class,
                stub(
                        NamedCluster.class,
                        Map.of(
                                "name", none -> "ours",
                                "affiliation", peer -> NamedCluster.Affiliation.SAME,
                                "isHistoryPruned", none -> true)));
        ClusterMembership compacted = members.refreshed(Set.of());

        assertThat(compacted.allocationRefusal(go, ClusterSettings.PinOnly.ALL)).contains("compacted history");
        assertThat(compacted.of(go).counts()).isFalse();
        assertThat(List.of(SELF, B)).allMatch(peer -> compacted.of(peer).counts());
    }

    @Test
    void aPlainTrustPolicyIsAskedForEverySnapshot() {
        fakes.services.put(TrustPolicy.class, fakes.consensus);
        assertThat(members.snapshot().trustsEverybody()).isTrue();
        fakes.consensus.distrust(B);
        assertThat(members.snapshot().of(B).trusted()).isFalse();
    }

    @Test
    void aListenerHearsOfPingsUntilItIsCancelled() {
        MemberList list = new MemberList(fakes.peer);
        Pings.give(fakes, SELF, Pings.WRITER);
        Metric ping = fakes.monitor.latest("ping", SELF).orElseThrow();
        AtomicInteger calls = new AtomicInteger();
        var unused = members.snapshot();
        Cancellable listening = members.listen(calls::incrementAndGet);

        list.received(ping);
        listening.cancel();
        list.received(ping);

        assertThat(calls).hasValue(1);
    }
}
