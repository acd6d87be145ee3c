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
package org.pinion.cluster.pinning;

import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.AgreedClock;
import org.pinion.cluster.owners.OwnerSources;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.text.ReportTexts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The jobs that expire pins, and owners of every kind. They act only on the agreed time. Any thread. */
final class ExpiryJobs {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration OWNER_INTERVAL = Duration.ofSeconds(1);

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<PinIndexes> indexes;
    private final AgreedClock clock;
    private final OwnerSources sources;
    private final OwnerReconciler reconciler;
    private final Job owners;
    private final Job pins;
    private volatile boolean hasOwners;

    /** Only the steps of {@link #pins} use it. */
    private @Nullable Takeover takeover;

    /** The pins that were left to other peers, and when this one removes them itself. */
    private record Takeover(Instant expiredBefore, long dueNanos) {}

    ExpiryJobs(LocalPeer peer, OwnerSources sources, OwnerReconciler reconciler) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        indexes = peer.part(PinIndexes.class);
        clock = new AgreedClock(peer);
        this.sources = sources;
        this.reconciler = reconciler;
        owners = peer.job("owners.expiry", JobScope.ONE_PEER_PER_KEY)
                .needs(config)
                .build(this::endOwners);
        pins = peer.job("pins.expiry", JobScope.ONE_PEER_PER_KEY)
                .needs(config, indexes)
                .build(run -> expirePins(run)
                        .orSooner(Next.after(config.get().settings().stateSyncInterval())));
    }

    void peerReady() {
        owners.wake();
        pins.wake();
    }

    /** Starts the timer for owners, which a cluster with only the operator's pins does not need. */
    void expectOwners() {
        if (!hasOwners) {
            hasOwners = true;
            owners.wake();
        }
    }

    private Next endOwners(JobRun run) {
        if (!hasOwners) {
            return Next.IDLE;
        }
        reconciler.agreedTime().filter(now -> reconciler.mayRemove()).ifPresent(now -> {
            for (OwnerSource source : sources.all()) {
                try {
                    source.expire(now, cid -> run.isMine(cid.bytes()));
                    source.expire(now.minus(JobRun.TAKEOVER), any -> true);
                } catch (RuntimeException e) {
                    run.partlyFailed(e);
                }
            }
        });
        return Next.after(OWNER_INTERVAL);
    }

    private Next expirePins(JobRun run) {
        Optional<Instant> now = reconciler.agreedTime();
        if (now.isPresent()) {
            if (reconciler.mayRemove()) {
                return removePins(run, now.get());
            }
            run.progress("waits for members that this peer has not heard");
            return Next.after(JobRun.TAKEOVER);
        }
        run.progress("no agreed time at the last run");
        if (reconciler.isActive()
                && clock.now().isEmpty()
                && !expired(executors.clock().instant()).take(1).isEmpty()) {
            LOG.warn(
                    "expired pins stay until this peer can compare its clock with one of {}; run \"peers retire\" for those that are gone for good",
                    clock.otherWriters());
        }
        return Next.IDLE;
    }

    private Cursor<Pin> expired(Instant now) {
        return indexes.get().expiredBefore(now).filter(pin -> !ShardedPins.isPart(pin));
    }

    /** The takeover counts from when a pin was found, not from its expiry; otherwise peers that look together would all remove it. */
    private Next removePins(JobRun run, Instant now) {
        Takeover planned = takeover;
        Instant overdue =
                planned != null && executors.nanoTime() - planned.dueNanos >= 0 ? planned.expiredBefore : null;
        long left = 0;
        try (Cursor<Pin> expired = expired(now)) {
            for (Pin pin = expired.next(); pin != null && !run.isStopping(); pin = expired.next()) {
                if ((overdue != null && pin.isExpired(overdue))
                        || run.isMine(pin.cid().bytes())) {
                    remove(run, pin.cid());
                } else {
                    left++;
                }
            }
        }
        run.progress(left == 0 ? "" : ReportTexts.pins(left) + " left to other peers");
        if (left == 0) {
            takeover = null;
            return Next.IDLE;
        }
        if (planned == null || overdue != null) {
            takeover = new Takeover(now, executors.nanoTime() + JobRun.TAKEOVER.toNanos());
        }
        return Next.after(JobRun.TAKEOVER);
    }

    private void remove(JobRun run, Cid cid) {
        try {
            BlockingWaits.awaitWrite(reconciler.adjust(cid));
        } catch (ClusterException e) {
            run.partlyFailed(
                    new ClusterException(e.code(), "expired " + cid + " cannot be unpinned: " + e.getMessage(), e));
        }
    }
}
