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
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClusterMembership;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.JobAssignment;
import org.pinion.toolkit.internal.ManagedJob;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** The job that announces this peer's offers in its pings, and tells each shared job which peers would run it. Any thread. */
final class JobAssigner {
    /** Pings expire and conditions change without a notification. */
    private static final Duration INTERVAL = Duration.ofSeconds(5);

    /** Bounds the work in a large cluster, where pings arrive all the time. */
    private static final int REST_FACTOR = 100;

    private static final Duration LONGEST_REST = Duration.ofMillis(500);

    private final PeerId self;
    private final Part<PeerNames> names;
    private final MemberSnapshots members;
    private final JobEligibility eligibility;
    private final Consumer<List<String>> announce;
    private final Job job;
    private final List<ManagedJob> jobs;
    private volatile boolean operational;

    JobAssigner(LocalPeer peer, Consumer<List<String>> announce) {
        self = peer.id();
        names = peer.part(PeerNames.class);
        members = MemberSnapshots.of(peer);
        eligibility = new JobEligibility(peer);
        this.announce = announce;
        job = Job.define("jobs.assignment", JobScope.EVERY_PEER, peer.parts(), peer.executors())
                .needs(names, peer.part(ClusterConfig.class), peer.part(Monitor.class), peer.part(TrustPolicy.class))
                .paced(REST_FACTOR, LONGEST_REST)
                .build(this::assign);
        jobs = peer.parts().all(ManagedJob.class, this::wake);
    }

    /** All jobs of this peer. */
    List<ManagedJob> jobs() {
        return jobs;
    }

    void peerReady() {
        operational = true;
        wake();
    }

    void wake() {
        if (operational) {
            job.wake();
        }
    }

    private Next assign(JobRun run) {
        Map<PeerId, List<String>> offers = new HashMap<>();
        Set<PeerId> pinging = new HashSet<>();
        ClusterMembership now = members.snapshot();
        for (PeerId peer : now.othersOnline()) {
            if (now.hasPinged(peer)) {
                pinging.add(peer);
                offers.put(peer, now.lastPing(peer).profile().jobs());
            }
        }
        List<PeerNames.Member> writers =
                names.get().live().stream().filter(PeerNames.Member::writes).toList();
        boolean heard = eligibility.hasHeardOthers(pinging);
        boolean writable = eligibility.canWrite();
        boolean isWriter = !eligibility.isFollower()
                && writers.stream().anyMatch(member -> member.peer().equals(self));
        List<String> own = new ArrayList<>();
        offers.put(self, own);
        for (ManagedJob other : jobs) {
            try {
                other.sharing().ifPresent(sharing -> {
                    other.listen(this::wake);
                    if (sharing.offered() && heard && isWriter && (writable || !sharing.needsConsensus())) {
                        own.add(other.name() + (sharing.failing() || !writable ? JobElection.FAILING : ""));
                    }
                    other.assign(new JobAssignment(self, JobElection.rank(other.name(), sharing, writers, offers)));
                });
            } catch (RuntimeException e) {
                run.partlyFailed(new IllegalStateException("cannot assign " + other.name() + ": " + e, e));
            }
        }
        announce.accept(own.stream().sorted().toList());
        run.progress(
                !heard
                        ? "waits to hear the other peers"
                        : !writable ? "waits until this peer has caught up and can write" : "");
        return Next.after(heard && writable ? INTERVAL : Duration.ofSeconds(1));
    }

    /** Ends the shared jobs on this peer, whose pings stop too. */
    void close() {
        job.close();
        jobs.forEach(other -> other.assign(new JobAssignment(self, List.of())));
    }
}
