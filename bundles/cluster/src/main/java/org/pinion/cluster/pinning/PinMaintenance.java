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
import java.util.Set;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.IntervalTimer;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClockSkew;
import org.pinion.cluster.placement.WorkSharing;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinInfo;
import org.pinion.spi.PinType;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PeriodicRecovery;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.state.PinIndexes;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Periodically unpins expired pins and retries failed ones, one task at a time in its own lane. */
final class PinMaintenance {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration FALLBACK = Duration.ofMinutes(1);
    private static final int MAX_QUEUED = 64;
    /** A peer that pings may still be unable to write, so any peer unpins what expired this many intervals ago. */
    private static final int OVERDUE_INTERVALS = 3;

    private final Part<ClusterConfig> config;
    private final WorkSharing sharing;
    private final Part<PinIndexes> indexes;
    private final Part<PinTracker> tracker;
    private final PinsetService pinset;
    private final ClockSkew clocks;
    private final Lane lane;
    private final IntervalTimer recoverTimer;
    private final IntervalTimer syncTimer;
    private volatile boolean stopped;
    private final AtomicBoolean asked = new AtomicBoolean();
    private boolean started;

    PinMaintenance(LocalPeer peer, PinsetService pinset) {
        config = peer.part(ClusterConfig.class);
        sharing = new WorkSharing(peer);
        indexes = peer.part(PinIndexes.class);
        tracker = peer.part(PinTracker.class);
        this.pinset = pinset;
        clocks = new ClockSkew(peer);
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
        pinset.shards().releaseRetained();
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
        PinIndexes indexes = this.indexes.now();
        if (indexes == null || this.config.get().settings().followerMode()) {
            return;
        }
        Instant now = clocks.cautiousNow();
        try (Cursor<Pin> expired = indexes.expiredBefore(now)) {
            Predicate<Cid> mine = sharing.mine(Set.of());
            Instant overdue = now.minus(syncTimer.interval().multipliedBy(OVERDUE_INTERVALS));
            for (Pin pin = expired.next(); pin != null && !stopped; pin = expired.next()) {
                // Shards and cluster DAGs are unpinned together with their meta pin.
                boolean whole = pin.type() == PinType.DATA || pin.type() == PinType.META;
                if (whole && (pin.isExpired(overdue) || mine.test(pin.cid())) && isStillExpired(pin.cid(), now)) {
                    unpin(pin);
                }
            }
        } catch (RuntimeException e) {
            LOG.warn("cannot check for expired pins: {}", ClusterException.of(e).getMessage());
        }
    }

    /** The pin may have been extended or removed since the cursor was opened. */
    private boolean isStillExpired(Cid cid, Instant now) {
        return pinset.get(cid).filter(pin -> pin.isExpired(now)).isPresent();
    }

    private void unpin(Pin pin) {
        try {
            BlockingWaits.awaitWrite(pinset.remove(pin.cid()));
            LOG.info("unpinned {}: it expired at {}", pin.cid(), pin.options().expireAt());
        } catch (RuntimeException e) {
            LOG.warn(
                    "expired {} cannot be unpinned: {}",
                    pin.cid(),
                    ClusterException.of(e).getMessage());
        }
    }

    void close() {
        stopped = true;
        lane.close();
    }
}
