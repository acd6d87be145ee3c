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

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.RejectedExecutionException;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.FullPeers;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Metric;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.allocator.AllocationRequest;
import org.pinion.spi.allocator.Allocator;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.StatusListener;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.state.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reallocates a pin that does not fit on this peer's disk to the next best peer; the other holders stay. This peer
 * gives a pin away at most {@link #MAX_MOVES} times a day, so that peers that are all nearly full do not pass it
 * around. Fields belong to the lane.
 */
final class Relocator implements StatusListener {
    static final int MAX_MOVES = 2;
    /** Holders that are full at the same time take turns, so that each sees the change of the one before it. */
    static final Duration TURN = Duration.ofSeconds(5);

    static final Duration MOVE_WINDOW = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Duration CALL_TIMEOUT = Duration.ofSeconds(15);
    private static final int MAX_WAITING = 4096;
    private static final int MAX_REMEMBERED = 50_000;
    private static final int MAX_WRITERS = 3;

    private final PeerId self;
    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<RpcClient> rpc;
    private final Part<Consensus> consensus;
    private final Part<PinState> state;
    private final Part<Allocator> allocator;
    private final Part<IpfsConnector> ipfs;
    private final PinAllocator placement;
    private final ConditionalWrites writes;
    private final FullPeers fullPeers;
    private final Lane lane;
    private final Set<Cid> waiting = new HashSet<>();
    private final Map<Cid, Moves> moved = new LinkedHashMap<>();

    /** How often this peer has given a pin away, and when it first did. */
    private record Moves(int count, long sinceNanos) {}

    Relocator(LocalPeer peer, PinAllocator placement, ConditionalWrites writes) {
        self = peer.id();
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        rpc = peer.part(RpcClient.class);
        consensus = peer.part(Consensus.class);
        state = peer.part(PinState.class);
        allocator = peer.part(Allocator.class);
        ipfs = peer.part(IpfsConnector.class);
        this.placement = placement;
        this.writes = writes;
        fullPeers = new FullPeers(peer);
        lane = executors.lane("cluster.relocate", MAX_WAITING);
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        if (status == TrackerStatus.PIN_ERROR && PinErrors.isDiskFull(error)) {
            try {
                lane.execute(() -> plan(cid));
            } catch (RejectedExecutionException full) {
                LOG.debug("relocation of {} is postponed until its next attempt: {}", cid, full.getMessage());
            }
        }
    }

    private void plan(Cid cid) {
        Pin pin = movablePin(cid);
        if (pin != null && waiting.size() < MAX_WAITING && mayMove(cid) && waiting.add(cid)) {
            lane.schedule(TURN.multipliedBy(pin.allocations().indexOf(self)), () -> {
                waiting.remove(cid);
                try {
                    move(cid);
                } catch (RuntimeException e) {
                    LOG.warn(
                            "{} does not fit on this peer and cannot be reallocated yet: {}",
                            cid,
                            ClusterException.of(e).getMessage());
                }
            });
        }
    }

    /**
     * Returns the pin if the allocator chose this peer for it; null if it is allocated everywhere or the user chose
     * this peer.
     */
    private @Nullable Pin movablePin(Cid cid) {
        Pin pin = state.get().get(cid).orElse(null);
        ClusterConfig config = this.config.now();
        boolean movable = pin != null
                && config != null
                && !config.settings().followerMode()
                && !pin.isEverywhere()
                && (pin.type() == PinType.DATA || pin.type() == PinType.SHARD)
                && pin.allocations().contains(self)
                && !pin.options().userAllocations().contains(self);
        return movable ? pin : null;
    }

    private boolean mayMove(Cid cid) {
        long now = executors.nanoTime();
        Iterator<Moves> eldest = moved.values().iterator();
        while (eldest.hasNext() && now - eldest.next().sinceNanos >= MOVE_WINDOW.toNanos()) {
            eldest.remove();
        }
        Moves moves = moved.get(cid);
        return moves == null ? moved.size() < MAX_REMEMBERED : moves.count < MAX_MOVES;
    }

    private void move(Cid cid) {
        Pin pin = movablePin(cid);
        if (pin == null || isHeld(pin)) {
            return;
        }
        PeerId next = nextBest(pin);
        if (next == null) {
            LOG.debug("{} does not fit on this peer, and no other peer has free space", cid);
            return;
        }
        List<PeerId> holders = new ArrayList<>(pin.allocations());
        holders.set(holders.indexOf(self), next);
        CompletionStage<Boolean> written = writes.replace(pin, pin.withAllocations(holders), changed -> {
            write(changed, next);
            return CompletableFuture.completedFuture(null);
        });
        if (!BlockingWaits.awaitWrite(written)) {
            return;
        }
        moved.merge(cid, new Moves(1, executors.nanoTime()), (old, one) -> new Moves(old.count + 1, old.sinceNanos));
        LOG.info("{} does not fit on this peer and was reallocated to {}", cid, next);
    }

    /** A copy that the IPFS node holds stays here, whatever error the tracker reported. */
    private boolean isHeld(Pin pin) {
        IpfsConnector ipfs = this.ipfs.get();
        IpfsPinStatus status = BlockingWaits.await(ipfs.pinStatus(pin), CALL_TIMEOUT);
        return status != IpfsPinStatus.UNPINNED;
    }

    private @Nullable PeerId nextBest(Pin pin) {
        Allocator allocator = this.allocator.get();
        Set<PeerId> not = fullPeers.full();
        not.addAll(pin.allocations());
        Map<PeerId, Map<String, Metric>> candidates =
                placement.candidates(not, config.get().settings());
        if (candidates.isEmpty()) {
            return null;
        }
        List<PeerId> ranked =
                allocator.allocate(new AllocationRequest(pin.cid(), Map.of(), candidates, pin.allocations()));
        return ranked.isEmpty() ? null : ranked.get(0);
    }

    /**
     * A full disk may refuse the write to the pin set too. Other peers are then asked to write it, the new holder
     * first.
     */
    private void write(Pin pin, PeerId next) {
        try {
            BlockingWaits.awaitWrite(consensus.get().logPin(pin));
            return;
        } catch (ClusterException here) {
            LOG.debug("{} cannot be moved by this peer: {}", pin.cid(), here.getMessage());
        }
        List<PeerId> writers = new ArrayList<>(List.of(next));
        consensus.get().peers().stream()
                .filter(peer -> !peer.equals(next) && !peer.equals(self))
                .limit(MAX_WRITERS - 1L)
                .forEach(writers::add);
        ClusterException last = null;
        for (PeerId writer : writers) {
            try {
                BlockingWaits.awaitWrite(rpc.get().call(writer, RpcMethods.CONSENSUS_LOG_PIN, pin, CALL_TIMEOUT));
                return;
            } catch (ClusterException there) {
                last = there;
            }
        }
        if (last != null) {
            throw last;
        }
    }

    void close() {
        lane.close();
    }
}
