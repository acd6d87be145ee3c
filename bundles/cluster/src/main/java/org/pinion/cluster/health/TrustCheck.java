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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberProfile;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.text.ReportTexts;

/**
 * Reports members of a CRDT cluster that accept writes which other such members ignore. Followers write nothing, so they
 * need no trust and report nothing.
 *
 * <p>Each peer reports the writers that it does not trust. A peer that announces no role reports nothing itself and may be
 * a follower, so it is only tested for whether it trusts this peer, with a call that needs trust. {@link #check} and the
 * fields belong to the lane.
 */
final class TrustCheck implements ProblemSource {
    private static final Cid PROBED = Cid.v1(Cid.RAW, Multihash.identity(new byte[0]));
    private static final Duration TIMEOUT = Duration.ofSeconds(15);
    private static final int PROBES_PER_ROUND = 8;
    private static final int PINGS_UNTIL_RETRY = 4;
    private static final int PINGS_UNTIL_RECHECK = 40;
    /** With more names the text would be truncated in pings. */
    private static final int MAX_NAMED = 2;

    private final PeerId self;
    private final Executors executors;
    private final Lane lane;
    private final Part<ClusterConfig> config;
    private final Part<NamedCluster> named;
    private final Part<RpcClient> rpc;
    private final MemberSnapshots members;
    private final LastingProblem problem;
    private final Map<PeerId, Probe> probes = new TreeMap<>();
    private volatile List<Problem> problems = List.of();

    private static final class Probe {
        private boolean running;
        private boolean refused;
        private long dueNanos;

        private Probe(long dueNanos) {
            this.dueNanos = dueNanos;
        }
    }

    TrustCheck(LocalPeer peer, Lane lane) {
        self = peer.id();
        executors = peer.executors();
        this.lane = lane;
        config = peer.part(ClusterConfig.class);
        named = peer.part(NamedCluster.class);
        rpc = peer.part(RpcClient.class);
        members = MemberSnapshots.of(peer);
        problem = new LastingProblem(ProblemCodes.TRUST_MISSING, Duration.ZERO, executors);
    }

    /** Compares the trust settings with the live members, and starts the probes that are due. */
    void check() {
        ClusterConfig config = this.config.now();
        ClusterMembership now = members.snapshot();
        NamedCluster named = this.named.now();
        if (config == null
                || !now.knowsTrust()
                || named == null
                || now.othersOnline().isEmpty()
                || config.settings().followerMode()) {
            probes.clear();
            problems = problem.look(null);
            return;
        }
        // With this setting the peers that hold the content are untrusted on purpose.
        boolean intended = config.settings().pinOnly() == ClusterSettings.PinOnly.UNTRUSTED;
        List<PeerId> untrusted = new ArrayList<>();
        Set<PeerId> unannounced = new HashSet<>();
        for (PeerId peer : now.othersOnline()) {
            MemberProfile.Role role = now.lastPing(peer).profile().role();
            if (role == MemberProfile.Role.WRITER && !intended && !now.of(peer).trusted()) {
                untrusted.add(peer);
            } else if (role == MemberProfile.Role.UNKNOWN && isReadyAndConnected(peer, now, named)) {
                unannounced.add(peer);
            }
        }
        probe(unannounced, config.settings().monitorPingInterval());
        List<PeerId> refusing = probes.entrySet().stream()
                .filter(probe -> probe.getValue().refused)
                .map(Map.Entry::getKey)
                .toList();
        problems = problem.look(untrusted.isEmpty() && refusing.isEmpty() ? null : text(untrusted, refusing));
    }

    /** A peer that is still starting refuses everybody, and has only the empty ping that this peer recorded for it. */
    private static boolean isReadyAndConnected(PeerId peer, ClusterMembership now, NamedCluster named) {
        return now.hasPinged(peer) && named.affiliation(peer) == NamedCluster.Affiliation.SAME;
    }

    private void probe(Set<PeerId> peers, Duration pingInterval) {
        long now = executors.nanoTime();
        probes.keySet().retainAll(peers);
        peers.forEach(peer -> probes.computeIfAbsent(peer, key -> new Probe(now)));
        RpcClient rpc = this.rpc.now();
        if (rpc != null) {
            probes.entrySet().stream()
                    .filter(probe -> !probe.getValue().running && now - probe.getValue().dueNanos >= 0)
                    .sorted(Comparator.comparingLong(probe -> probe.getValue().dueNanos - now))
                    .limit(PROBES_PER_ROUND)
                    .forEach(probe -> start(rpc, probe.getKey(), probe.getValue(), pingInterval));
        }
    }

    private void start(RpcClient rpc, PeerId peer, Probe probe, Duration pingInterval) {
        probe.running = true;
        rpc.call(peer, RpcMethods.TRACKER_STATUS, PROBED, TIMEOUT)
                .whenComplete((status, failure) -> lane.executeAlways(() -> {
                    probe.running = false;
                    probe.refused = failure != null && RpcFailures.isUnauthorized(failure);
                    int pings = failure == null ? PINGS_UNTIL_RECHECK : PINGS_UNTIL_RETRY;
                    probe.dueNanos = executors.nanoTime()
                            + pingInterval.multipliedBy(pings).toNanos();
                }));
    }

    private String text(List<PeerId> untrusted, List<PeerId> refusing) {
        List<String> findings = new ArrayList<>();
        if (!untrusted.isEmpty()) {
            findings.add("this peer does not trust " + names(untrusted));
        }
        if (!refusing.isEmpty()) {
            findings.add("this peer (" + self + ") is not trusted by " + names(refusing));
        }
        return String.join(", and ", findings)
                + "; pins made on an untrusted peer arrive late or never. Run \"ipfs-cluster-ctl peers trust PEER\" for each peer that writes,"
                + " or list them in consensus.crdt.trusted_peers on every peer, and set cluster.follower_mode on the others, both in service.json";
    }

    static String names(List<PeerId> peers) {
        return ReportTexts.firstOf(peers, MAX_NAMED);
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }
}
