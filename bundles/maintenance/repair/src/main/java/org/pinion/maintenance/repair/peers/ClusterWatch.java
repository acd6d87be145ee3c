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
package org.pinion.maintenance.repair.peers;

import java.time.Duration;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.spi.Metric;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.query.PeerNames;

/** Follows the members, and takes {@link ClusterSnapshot}s of them. Every peer does, so that a successor knows the past. */
public final class ClusterWatch {
    private static final String PING = "ping";
    /** A peer that has just started gives the others this many ping intervals to be heard. */
    private static final int PINGS_UNTIL_HEARD = 4;

    /** The least grace for an IPFS node that is down beside its live peer, and for counting in the majority. */
    private static final Duration MIN_PATIENCE = Duration.ofMinutes(10);

    /** How long an offline peer that holds nothing counts for the majority at most. */
    private static final Duration MAX_MEMORY = Duration.ofDays(1);

    private final RepairParts parts;
    private final PeerStates states;

    /** The offline members that no longer count for the majority unless they hold pins. */
    private final Set<PeerId> discounted = new HashSet<>();

    private final Map<PeerId, PeerAbsence> absences = new HashMap<>();
    private Map<PeerId, Duration> graceLeft = Map.of();
    private boolean awaitsPings;
    private volatile long distrustEndNanos;

    /** For one lane. */
    public ClusterWatch(RepairParts parts, PeerStates states) {
        this.parts = parts;
        this.states = states;
        distrustEndNanos = parts.executors.nanoTime();
    }

    /**
     * Takes a snapshot.
     *
     * @param holders the peers that have allocations, as far as they are known
     */
    public ClusterSnapshot observe(@Nullable PeerId controller, Set<PeerId> holders, RepairSettings settings) {
        PeerNames source = parts.names.now();
        ClusterConfig config = parts.config.now();
        List<PeerNames.Member> members = source == null ? List.of() : source.live();
        Set<PeerId> live = ClusterSnapshot.select(members, member -> true);
        if (source == null || config == null || !live.contains(parts.self) || parts.store.now() == null) {
            return ClusterSnapshot.EMPTY;
        }
        states.refresh();
        Map<PeerId, Departure> leaving = new HashMap<>(states.local());
        leaving.putAll(states.recorded());
        Set<PeerId> online = ClusterSnapshot.select(members, PeerNames.Member::ipfsUp);
        Set<PeerId> writers = ClusterSnapshot.select(members, PeerNames.Member::writes);
        Set<PeerId> offline =
                filter(Set.copyOf(source.members()), peer -> !live.contains(peer) && !source.isAlive(peer));
        discounted.retainAll(offline);
        Set<PeerId> watched = union(union(holders, writers), offline);
        Map<PeerId, Duration> left = account(watched, live, online, settings, config.settings());
        Set<PeerId> voters = voters(holders, union(writers, offline), live, leaving, settings);
        Set<PeerId> missing = filter(voters, peer -> !live.contains(peer));
        Set<PeerId> overdue = filter(left.keySet(), peer -> Duration.ZERO.equals(left.get(peer)));
        Set<PeerId> unconfirmed = 2 * missing.size() < voters.size()
                ? filter(overdue, peer -> !live.contains(peer) && !isLossConfirmed(peer, voters, live))
                : Set.of();
        unconfirmed.forEach(peer -> left.put(peer, config.settings().monitorPingInterval()));
        graceLeft = Map.copyOf(left);
        awaitsPings = !unconfirmed.isEmpty();
        Set<PeerId> lost = filter(overdue, peer -> !unconfirmed.contains(peer));
        return new ClusterSnapshot(
                controller,
                live,
                online,
                lost,
                filter(
                        online,
                        peer -> absences.containsKey(peer) && absence(peer).isFlapping()),
                Collections.unmodifiableMap(new TreeMap<>(leaving)),
                writers,
                missing,
                voters.size() - missing.size(),
                !config.settings().disableRepinning(),
                settings.replaceAboveMin(),
                suspension(settings));
    }

    /**
     * Whether a majority has been heard since a peer's ping expired. A valid ping alone does not show that: after a partition, the
     * pings of the other side expire one by one.
     */
    private boolean isLossConfirmed(PeerId peer, Set<PeerId> voters, Set<PeerId> live) {
        Monitor monitor = parts.monitor.now();
        if (monitor == null) {
            return false;
        }
        long now = Metric.unixNanos(parts.executors.clock().instant());
        long expired = monitor.latest(PING, peer)
                .map(Metric::expireUnixNanos)
                .filter(expiry -> expiry <= now)
                .orElse(0L);
        Set<PeerId> heard = filter(
                voters,
                voter -> voter.equals(parts.self)
                        || (live.contains(voter)
                                && monitor.latest(PING, voter)
                                        .filter(ping -> ping.receivedUnixNanos() >= expired)
                                        .isPresent()));
        return 2 * heard.size() > voters.size();
    }

    /** Whether the last snapshot lacked only the pings that confirm a loss. */
    public boolean awaitsPings() {
        return awaitsPings;
    }

    /** Updates the absences, and returns what is left of the grace period of each offline peer. */
    private Map<PeerId, Duration> account(
            Set<PeerId> watched,
            Set<PeerId> live,
            Set<PeerId> online,
            RepairSettings settings,
            ClusterSettings cluster) {
        long now = parts.executors.nanoTime();
        absences.keySet().retainAll(watched);
        Map<PeerId, Duration> left = new HashMap<>();
        for (PeerId peer : watched) {
            PeerAbsence absence = absence(peer);
            absence.update(online.contains(peer), now, settings.gracePeriod());
            if (!absence.isOnline()) {
                Duration least = absence.wasSeen()
                        ? Duration.ZERO
                        : cluster.monitorPingInterval().multipliedBy(PINGS_UNTIL_HEARD);
                Duration grace = longer(settings.gracePeriod(), live.contains(peer) ? MIN_PATIENCE : least);
                left.put(peer, longer(Duration.ZERO, grace.minus(absence.downtime())));
            }
        }
        return left;
    }

    private PeerAbsence absence(PeerId peer) {
        return absences.computeIfAbsent(peer, key -> new PeerAbsence(parts.executors.nanoTime()));
    }

    /** The peers that count for the majority: the members of a quorum, or else the writers, online or not, and the holders. */
    private Set<PeerId> voters(
            Set<PeerId> holders,
            Set<PeerId> writers,
            Set<PeerId> live,
            Map<PeerId, Departure> leaving,
            RepairSettings settings) {
        Set<PeerId> remembered = filter(writers, peer -> !leaving.containsKey(peer) && !discounted.contains(peer));
        boolean majority = 2 * filter(remembered, live::contains).size() > remembered.size();
        // Only the majority may forget a peer early; the other side of a partition would forget its way into one.
        Duration memory =
                majority ? longer(settings.gracePeriod(), MIN_PATIENCE) : longer(settings.gracePeriod(), MAX_MEMORY);
        discounted.addAll(filter(
                remembered,
                peer -> !live.contains(peer) && absence(peer).downtime().compareTo(memory) >= 0));
        Consensus listed = parts.quorum.now() == null ? null : parts.consensus.now();
        if (listed != null) {
            return Set.copyOf(listed.peers());
        }
        return filter(union(filter(writers, peer -> !discounted.contains(peer)), holders), peer -> {
            Departure state = leaving.get(peer);
            return live.contains(peer) || state == null || !state.retired();
        });
    }

    /** Peers that the others trust control first, then those with repair on, then those that stay. Any thread. */
    public Comparator<PeerNames.Member> preference() {
        return Comparator.comparing(this::isDistrusted)
                .thenComparing(member -> !member.repairs())
                .thenComparing(member -> states.recorded().containsKey(member.peer()));
    }

    private String suspension(RepairSettings settings) {
        if (states.isPaused()) {
            return "paused; run \"ipfs-cluster-ctl repair resume\"";
        }
        return settings.isWithinHours(parts.executors.clock().instant())
                ? ""
                : "outside the hours " + settings.hours() + " UTC (maintenance.repair.hours)";
    }

    /** Notes that the deputy does not trust this peer, so that it takes itself for the controller and is right. Any thread. */
    public void refusedByDeputy() {
        distrustEndNanos = parts.executors.nanoTime() + MIN_PATIENCE.toNanos();
    }

    /** Notes that the deputy trusts this peer, and therefore leaves the control to it. Any thread. */
    public void acceptedByDeputy() {
        distrustEndNanos = parts.executors.nanoTime();
    }

    /** Whether this peer ranks itself last, because the deputy has refused it. Any thread. */
    public boolean isRefusedByDeputy() {
        return parts.executors.nanoTime() - distrustEndNanos < 0;
    }

    private boolean isDistrusted(PeerNames.Member member) {
        return member.peer().equals(parts.self) && isRefusedByDeputy();
    }

    /** What was left of the grace period of each offline peer at the last snapshot. */
    public Map<PeerId, Duration> graceLeft() {
        return graceLeft;
    }

    private static Duration longer(Duration one, Duration other) {
        return one.compareTo(other) >= 0 ? one : other;
    }

    private static Set<PeerId> filter(Set<PeerId> peers, Predicate<PeerId> wanted) {
        return peers.stream().filter(wanted).collect(Collectors.toUnmodifiableSet());
    }

    private static Set<PeerId> union(Set<PeerId> some, Set<PeerId> others) {
        Set<PeerId> all = new HashSet<>(some);
        all.addAll(others);
        return all;
    }
}
