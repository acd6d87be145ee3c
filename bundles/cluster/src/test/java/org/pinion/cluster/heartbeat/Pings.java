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

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;

/** Pings of other peers, as the monitor of a fake peer holds them. */
public final class Pings {
    public static final MemberProfile WRITER = new MemberProfile("crdt:ours", MemberProfile.Role.WRITER, true);
    public static final MemberProfile FOLLOWER = new MemberProfile("crdt:ours", MemberProfile.Role.FOLLOWER, false);

    private Pings() {}

    /** Gives a peer a ping that stays valid for a day. */
    public static void give(Fakes fakes, PeerId peer, MemberProfile profile) {
        give(fakes, peer, profile, Duration.ofDays(1));
    }

    public static void give(Fakes fakes, PeerId peer, MemberProfile profile, Duration validFor) {
        long end = Metric.unixNanos(fakes.executors.clock().instant().plus(validFor));
        String value = PingValue.of("name", new IpfsId(null, List.of(), ""), new TreeMap<>())
                .withProfile(profile)
                .toJson();
        fakes.monitor.log(new Metric("ping", peer, value, end, true, 0, false, 0));
    }

    /** Puts the fake peer into the CRDT cluster "ours"; the result is what the consensus protocol shows of others. */
    public static Map<PeerId, NamedCluster.Affiliation> underCrdt(Fakes fakes) {
        Map<PeerId, NamedCluster.Affiliation> shown = new HashMap<>();
        fakes.services.put(NamedCluster.class, new NamedCluster() {
            @Override
            public String name() {
                return "ours";
            }

            @Override
            public Affiliation affiliation(PeerId peer) {
                return shown.getOrDefault(peer, Affiliation.UNKNOWN);
            }
        });
        return shown;
    }

    /** Puts the fake peer into a Raft cluster with these other members. */
    public static void underRaft(Fakes fakes, PeerId... others) {
        fakes.services.put(Quorum.class, CompletableFuture::new);
        fakes.consensus.peers.addAll(List.of(others));
    }
}
