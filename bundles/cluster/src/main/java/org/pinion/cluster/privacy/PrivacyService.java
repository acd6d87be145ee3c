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
package org.pinion.cluster.privacy;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.heartbeat.MemberSnapshots;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterPolicy;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.internal.StoreDisks;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.ClusterPrivacy;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the privacy marks of this peer, of its disks and of the cluster records in line. Thread-safe: the work runs on one lane. */
public final class PrivacyService implements ClusterPrivacy {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    /** No event tells that a disk with marks has returned. */
    private static final Next INTERVAL = Next.after(Duration.ofSeconds(15));

    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    private static final int MAX_QUEUED = 64;

    private final LocalPeer peer;
    private final Part<LocalPrivacy> local;
    private final Part<ClusterConfig> config;
    private final Part<Datastore> store;
    private final Part<Health> ready;
    private final MemberSnapshots members;
    private final MarkTable table;
    private final Lane lane;
    private final Job job;

    /** What the records required at the last look. */
    private volatile Privacy ofCluster = Privacy.PUBLIC;

    /** Why this peer cannot adopt a mark; empty if it has adopted all. */
    private volatile String refusal = "";

    /** Runs until the peer's parts are closed. */
    public PrivacyService(LocalPeer peer) {
        this.peer = peer;
        local = peer.part(LocalPrivacy.class);
        config = peer.part(ClusterConfig.class);
        store = peer.part(Datastore.class);
        ready = peer.parts().of(Health.class, "(pinion.ready=true)");
        members = MemberSnapshots.of(peer);
        lane = peer.executors().lane("cluster.privacy", MAX_QUEUED);
        peer.parts().untilClosed(lane::closeNow);
        job = peer.job("privacy.marks", JobScope.EVERY_PEER)
                .on(lane)
                .withoutConsensus()
                .needs(local, config)
                .build(run -> {
                    follow();
                    local.get().save();
                    share();
                    return store.now() instanceof StoreDisks ? INTERVAL : Next.IDLE;
                });
        table = new MarkTable(peer.parts(), job::retryNow);
    }

    /** Registers the service and its problems, and starts the job. */
    public void register(Registrations services) {
        services.add(ClusterPrivacy.class, this);
        services.add(ProblemSource.class, new PrivacyCheck(peer, () -> refusal));
        List.of(config, store, ready).forEach(part -> part.listen(job::retryNow));
        job.wake();
    }

    @Override
    public Privacy ofContent() {
        return local.get().ofContent().and(ofCluster);
    }

    private MarkRules rules() {
        return new MarkRules(local.get().configured(), table.isReadable() ? table.read() : PrivacyMarks.NONE);
    }

    private boolean isFollower() {
        return config.get().settings().followerMode();
    }

    /** The snapshot learns of a restriction before the components do, so that the peer accepts no add in between. */
    private void follow() {
        LocalPrivacy own = local.get();
        if (isFollower()) {
            return;
        }
        MarkRules rules = rules();
        if (table.isReadable()) {
            ofCluster = rules.ofCluster(own.marks());
            members.require(ofCluster, own.controlsNode());
        }
        Set<String> onDisks = store.now() instanceof StoreDisks disks ? disks.unadoptedMarks() : Set.of();
        try {
            own.change(marks -> rules.next(marks, onDisks));
            refusal = "";
        } catch (ClusterException e) {
            refusal = String.valueOf(e.getMessage()).replace("\n", "; ");
        }
    }

    /** A peer that is not ready may still be joining, and must then write no record of its own. */
    private void share() {
        if (ready.now() != null && !isFollower() && table.isWritable()) {
            rules().unshared(local.get().marks()).forEach(table::add);
        }
    }

    @Override
    public void catchUp() {
        exclusively(() -> {
            follow();
            return true;
        });
    }

    @Override
    public void protect() {
        exclusively(() -> {
            PrivacyMarks own = local.get().marks();
            rules().unshared(own).forEach(table::add);
            if (!rules().ofCluster(own).isPrivate()) {
                table.add(PrivacyMarks.mark(
                        Privacy.PRIVATE,
                        Long.toHexString(peer.executors().random().nextLong())));
            }
            follow();
            return true;
        });
    }

    @Override
    public Optional<String> release() {
        return exclusively(() -> {
            follow();
            List<String> marks = rules().releasable(local.get().marks());
            long pins = peer.part(PinState.class).get().size();
            marks.forEach(table::release);
            follow();
            if (marks.isEmpty()) {
                return Optional.empty();
            }
            String result = "the content of " + ReportTexts.pins(pins)
                    + (local.get().configured().swarm().isEmpty()
                            ? " is now public"
                            : " is now open to all nodes with the swarm key");
            LOG.warn("an administrator has released the privacy marks, so {}", result);
            AuditLog audit = peer.part(AuditLog.class).now();
            if (audit != null) {
                audit.record(new AuditEntry(
                        Caller.operator("", ""),
                        "local",
                        "cluster",
                        "PrivacyReleased",
                        ClusterPolicy.PRIVATE_ROW,
                        200,
                        result));
            }
            return Optional.of(result);
        });
    }

    private <T> T exclusively(Supplier<T> task) {
        try {
            return Waits.await(
                    CompletableFuture.supplyAsync(task, lane),
                    TIMEOUT,
                    "changing the privacy marks, which may still take effect,");
        } catch (RejectedExecutionException e) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "this peer is stopping, or busy with " + MAX_QUEUED + " changes of its privacy; try again",
                    e);
        }
    }
}
