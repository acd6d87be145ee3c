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
package org.pinion.cluster.placement;

import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Predicate;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.monitor.AlertListener;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reallocates the pins of a peer whose pings have stopped. Each peer of the cluster does this for the pins that it is
 * closest to.
 */
final class Repinner implements AlertListener {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final int MAX_WAITING = 256;

    /** A failed peer raises one alert, so a move that conflicts with another change has to be retried at once. */
    private static final int REPIN_ATTEMPTS = 3;

    private final PeerId self;
    private final Part<ClusterConfig> config;
    private final WorkSharing sharing;
    private final Part<PinState> state;
    private final Part<Monitor> monitor;
    private final Executors executors;
    private final NonBlockingCalls calls;
    private final PinAllocator allocator;
    private final PinMover mover;
    private final Lane lane;
    private final Set<PeerId> waiting = new HashSet<>();
    /** Peers whose pings have stopped, the oldest first; owned by the lane. */
    private final Set<PeerId> failed = new LinkedHashSet<>();

    private volatile boolean stopped;

    Repinner(LocalPeer peer, PinAllocator allocator, PinMover mover) {
        self = peer.id();
        config = peer.part(ClusterConfig.class);
        sharing = new WorkSharing(peer);
        state = peer.part(PinState.class);
        monitor = peer.part(Monitor.class);
        executors = peer.executors();
        calls = new NonBlockingCalls(
                peer, config, state, peer.part(Consensus.class), monitor, peer.part(Allocator.class));
        this.allocator = allocator;
        this.mover = mover;
        lane = executors.lane("cluster.repin", MAX_WAITING);
    }

    @Override
    public void alert(Alert alert) {
        PeerId peer = alert.metric().peer();
        ClusterConfig config = this.config.now();
        boolean gone = alert.metric().name().equals("ping") && !peer.equals(self);
        if (!gone
                || config == null
                || config.settings().followerMode()
                || config.settings().disableRepinning()) {
            return;
        }
        synchronized (waiting) {
            if (!waiting.add(peer)) {
                return;
            }
        }
        try {
            lane.execute(() -> repinFrom(peer));
        } catch (RejectedExecutionException full) {
            dequeue(peer);
            LOG.error("cannot reallocate the pins of {}, too many peers failed at once: {}", peer, full.getMessage());
        }
    }

    private void repinFrom(PeerId peer) {
        dequeue(peer);
        if (failed.add(peer) && failed.size() > MAX_WAITING) {
            failed.remove(failed.iterator().next());
        }
        monitor.get().latest("ping").forEach(ping -> failed.remove(ping.peer()));
        if (!failed.contains(peer)) {
            return; // it returned while other failures were being handled
        }
        LOG.info("{} stopped pinging; reallocating its pins", peer);
        // Part of the work for earlier failures may have been left to this peer.
        LOG.info("reallocated {} pins of {}", move(sharing.mineToRepin(failed)), failed);
    }

    private void dequeue(PeerId peer) {
        synchronized (waiting) {
            waiting.remove(peer);
        }
    }

    private long move(Predicate<Cid> ours) {
        long moved = 0;
        try (Cursor<Pin> pins = state.get().list(null)) {
            for (Pin pin = pins.next(); pin != null && !stopped; pin = pins.next()) {
                PeerId holder = pin.allocations().stream()
                        .filter(failed::contains)
                        .findFirst()
                        .orElse(null);
                if (holder != null && !pin.isEverywhere() && ours.test(pin.cid())) {
                    moved += repinAndWait(pin.cid(), holder) ? 1 : 0;
                }
            }
        }
        return moved;
    }

    private boolean repinAndWait(Cid cid, PeerId peer) {
        try {
            return BlockingWaits.awaitWrite(repin(cid, peer));
        } catch (RuntimeException e) {
            LOG.warn(
                    "{} cannot be moved from {}: {}",
                    cid,
                    peer,
                    ClusterException.of(e).getMessage());
            return false;
        }
    }

    /**
     * Moves a pin away from a failed peer, if it has too few copies without that one.
     *
     * @return whether it was moved
     */
    CompletionStage<Boolean> repin(Cid cid, PeerId failed) {
        return repin(cid, failed, REPIN_ATTEMPTS);
    }

    private CompletionStage<Boolean> repin(Cid cid, PeerId failed, int attempts) {
        return calls.call(() -> {
            Pin pin = state.get().get(cid).orElse(null);
            if (attempts == 0
                    || pin == null
                    || pin.isExpired(executors.clock().instant())
                    || !pin.allocations().contains(failed)) {
                return CompletableFuture.completedFuture(false);
            }
            List<PeerId> targets = allocator
                    .allocate(pin, pin, Set.of(failed), config.get().settings())
                    .pin()
                    .allocations();
            return targets.equals(pin.allocations())
                    ? CompletableFuture.completedFuture(false)
                    : mover.move(pin, targets, MovePlan.UNLESS_FAILED)
                            .thenCompose(step -> step.isPresent()
                                    ? CompletableFuture.completedFuture(true)
                                    : repin(cid, failed, attempts - 1));
        });
    }

    void close() {
        stopped = true;
        lane.close();
    }
}
