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
package org.pinion.cluster.jobs;

import java.time.Duration;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.AgreedClock;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.ConditionalConsensus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.StoreFaults;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;

/** Decides whether this peer may offer shared jobs: it has heard the others, has caught up, and can write. For one thread. */
final class JobEligibility {
    /** A leader election or a short catch-up does not move the jobs. */
    private static final Duration TOLERATED_LAG = Duration.ofSeconds(30);

    private final Executors executors;
    private final Part<Consensus> consensus;
    private final Part<Datastore> store;
    private final Part<ClusterConfig> config;
    private final AgreedClock members;
    private @Nullable Long listeningNanos;
    private @Nullable Long writableNanos;
    private boolean heardOthers;

    JobEligibility(LocalPeer peer) {
        executors = peer.executors();
        consensus = peer.part(Consensus.class);
        store = peer.part(Datastore.class);
        config = peer.part(ClusterConfig.class);
        members = new AgreedClock(peer);
    }

    /** Whether every known writer has pinged since the start, or has had the time in which a ping expires. */
    boolean hasHeardOthers(Set<PeerId> pinging) {
        if (!heardOthers) {
            long now = executors.nanoTime();
            listeningNanos = Objects.requireNonNullElse(listeningNanos, now);
            heardOthers = now - listeningNanos
                            >= 2 * config.get().settings().monitorPingInterval().toNanos()
                    || pinging.containsAll(members.otherWriters());
        }
        return heardOthers;
    }

    /** Under a third-party consensus, the pings do not say this. */
    boolean isFollower() {
        return config.get().settings().followerMode();
    }

    boolean canWrite() {
        Consensus current = consensus.now();
        boolean caughtUp =
                current instanceof ConditionalConsensus conditional ? conditional.isCaughtUp() : current != null;
        boolean broken = store.now() instanceof ProblemSource faults
                && faults.problems().stream().anyMatch(problem -> problem.code().equals(StoreFaults.UNWRITABLE));
        if (caughtUp && !broken) {
            writableNanos = executors.nanoTime();
        }
        return writableNanos != null && executors.nanoTime() - writableNanos < TOLERATED_LAG.toNanos();
    }
}
