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
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemCodes;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ClusterProblem;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.ClusterHealth;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.MemberState;

/**
 * Reports when no peer can be chosen for a new pin, whatever the cause, by trying it. It has a lane of its own, because the allocator and
 * the filters may be plugins that hang. Thread-safe.
 */
final class AllocationCheck implements ProblemSource {
    private static final Pin PROBE = Pin.of(
            Cid.v1(Cid.RAW, Multihash.sha256(new byte[0])),
            PinOptions.builder().replication(1, 1).build());

    /** The problems that already say that a peer takes no pins. */
    private static final Set<String> CAUSES = Set.of(
            ProblemCodes.PEER_AWAY,
            ProblemCodes.IPFS_AWAY,
            ProblemCodes.DISK_FULL,
            ProblemCodes.NOT_JOINED,
            ProblemCodes.PRIVACY_DIFFERS,
            "ipfs-full",
            "high-water-reached");

    private final Part<ClusterConfig> config;
    private final MemberSnapshots members;
    private final PinAllocator allocator;
    private final ClusterHealth health;
    private final Lane lane;
    private final LastingProblem problem;
    private volatile List<Problem> problems = List.of();

    /** The other peers' first metrics take a while, so failures are tolerated for longer until one probe has succeeded. */
    private Duration grace = MissingMetrics.GRACE_PERIOD;

    private int failures;

    AllocationCheck(LocalPeer peer, PinAllocator allocator, ClusterHealth health) {
        problem = new LastingProblem(ProblemCodes.ALLOCATION_IMPOSSIBLE, Duration.ZERO, peer.executors());
        config = peer.part(ClusterConfig.class);
        members = MemberSnapshots.of(peer);
        this.allocator = allocator;
        this.health = health;
        lane = peer.executors().lane("cluster.allocation.check", 1);
    }

    /** Called when the peer is operational. */
    void start() {
        lane.schedule(ProblemJob.ROUND, this::check);
    }

    private void check() {
        lane.schedule(ProblemJob.ROUND, this::check);
        Optional<String> failure = probe();
        failures = failure.isPresent() ? failures + 1 : 0;
        problems = problem.look(failure.filter(
                        any -> ProblemJob.ROUND.multipliedBy(failures).compareTo(grace) > 0 && !isExplained())
                .map(reason -> "no peer can be chosen for a new pin, so every write with a replication factor fails: "
                        + reason)
                .orElse(null));
    }

    private Optional<String> probe() {
        try {
            ClusterSettings settings = config.get().settings();
            if (!settings.followerMode()) {
                allocator.preview(PROBE, settings);
                grace = ProblemJob.ROUND;
            }
            return Optional.empty();
        } catch (RuntimeException | LinkageError e) {
            ClusterException failure = ClusterException.of(e);
            // A component is being replaced, or the readiness reports that it is missing.
            return failure.code() == ErrorCode.UNAVAILABLE
                    ? Optional.empty()
                    : Optional.of(String.valueOf(failure.getMessage()));
        }
    }

    private boolean isExplained() {
        Set<PeerId> explained = health.problems().stream()
                .filter(one -> CAUSES.contains(one.code()))
                .map(ClusterProblem::peer)
                .collect(Collectors.toSet());
        List<PeerId> holders = members.snapshot().peers().stream()
                .filter(MemberState::mayHoldContent)
                .map(MemberState::peer)
                .toList();
        return !explained.isEmpty() && explained.containsAll(holders);
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    void close() {
        lane.close();
    }
}
