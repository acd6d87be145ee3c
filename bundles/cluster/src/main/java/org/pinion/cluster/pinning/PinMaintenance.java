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
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.cluster.common.IntervalTimer;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.PinInfo;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PeriodicRecovery;
import org.pinion.spi.pintracker.PinTracker;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically unpins expired pins and retries failed ones, one task at a time in its own lane. */
final class PinMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration FALLBACK = Duration.ofMinutes(1);
    private static final int MAX_QUEUED = 64;
    /** A peer that pings may still be unable to write, so any peer unpins what expired this many intervals ago. */
    private static final int OVERDUE_INTERVALS = 3;

    private final Part<PinTracker> tracker;
    private final PinExpiry expiry;
    private final ShardedPins shards;
    private final Lane lane;
    private final IntervalTimer recoverTimer;
    private final IntervalTimer syncTimer;
    private volatile boolean stopped;
    private final AtomicBoolean asked = new AtomicBoolean();
    private boolean started;

    PinMaintenance(LocalPeer peer, PinExpiry expiry, ShardedPins shards) {
        tracker = peer.part(PinTracker.class);
        this.expiry = expiry;
        this.shards = shards;
        lane = peer.executors().lane("cluster.upkeep", MAX_QUEUED);
        recoverTimer = new IntervalTimer(peer, lane, ClusterSettings::pinRecoverInterval, FALLBACK);
        syncTimer = new IntervalTimer(peer, lane, ClusterSettings::stateSyncInterval, FALLBACK);
    }

    /**
     * Called when the peer is ready: retries failed pins at once, and looks for expired pins after the first interval.
     */
    void start() {
        lane.execute(() -> {
            started = true;
            recoverPeriodically();
            syncTimer.schedule(this::syncPeriodically);
        });
    }

    /** Applies changed intervals at once, without waiting for the old ones to elapse. */
    void settingsChanged() {
        if (!asked.compareAndSet(false, true)) {
            return; // the lane may be busy for a long time, and one queued check is enough
        }
        lane.execute(() -> {
            asked.set(false);
            if (!started) {
                return;
            }
            if (recoverTimer.isOutdated()) {
                recoverTimer.schedule(this::recoverPeriodically);
            }
            if (syncTimer.isOutdated()) {
                syncTimer.schedule(this::syncPeriodically);
            }
        });
    }

    /** Retries failed pins now, in addition to the periodic retries. */
    void recoverSoon() {
        lane.execute(() -> {
            if (started) {
                recover();
            }
        });
    }

    private void recoverPeriodically() {
        recover();
        recoverTimer.schedule(this::recoverPeriodically);
    }

    private void syncPeriodically() {
        unpinExpired();
        shards.releaseRetained();
        syncTimer.schedule(this::syncPeriodically);
    }

    private void recover() {
        long count = 0;
        try (Cursor<PinInfo> recovered = retryable(tracker.get())) {
            while (!stopped && recovered.next() != null) {
                count++;
            }
        } catch (RuntimeException e) {
            LOG.warn("cannot retry failed pins: {}", ClusterException.of(e).getMessage());
        }
        if (count > 0) {
            LOG.info("retrying {} pins", count);
        }
    }

    private static Cursor<PinInfo> retryable(PinTracker tracker) {
        return tracker instanceof PeriodicRecovery periodic ? periodic.recoverRetryable() : tracker.recoverAll();
    }

    /** Unpins the expired pins that this peer is responsible for, and those that the responsible peer has left. */
    void unpinExpired() {
        try {
            expiry.removePins(syncTimer.interval().multipliedBy(OVERDUE_INTERVALS), () -> stopped);
        } catch (RuntimeException e) {
            LOG.warn("cannot check for expired pins: {}", ClusterException.of(e).getMessage());
        }
    }

    void close() {
        stopped = true;
        lane.close();
    }
}
