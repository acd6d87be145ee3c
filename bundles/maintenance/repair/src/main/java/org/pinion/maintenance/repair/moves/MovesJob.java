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
package org.pinion.maintenance.repair.moves;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.common.RepairSettings;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.MoveSource;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.job.Next;

/** The moves in flight, and the limits on them. Owned by the controller's lane. */
public final class MovesJob {
    /** Allocation must see free space change during a long repair. */
    private static final Duration VIEW_LIFETIME = Duration.ofSeconds(1);

    /** A target whose tracker keeps a move queued for this long is busy with other pins, which go first. */
    private static final Duration BUSY_AFTER = Duration.ofSeconds(1);

    /** A round costs more than fetching a small pin, so this many of them share one place in the limit of a target. */
    private static final int SMALL_PINS_PER_MOVE = 8;

    final RepairParts parts;
    private final Lane lane;
    final Supplier<RepairSettings> settings;
    final Supplier<ClusterSnapshot> cluster;
    final TargetFailures failures;
    final MoveRounds rounds;
    public final TargetChooser targets;
    private final Runnable admitted;
    private final Consumer<MoveResult> ended;
    private final Map<Cid, PinMove> moves = new LinkedHashMap<>();
    private final Set<PinMove> waiting = new LinkedHashSet<>();
    private final List<MoveResult> results = new ArrayList<>();
    private @Nullable PlacementView view;
    private long viewNanos;
    private boolean admitting;
    private boolean fetchEnded;

    /** The last exception of a move, unless a move has advanced since. A target that fails to fetch is none. */
    public @Nullable ClusterException error;

    /** Both listeners are called in the lane: {@code admitted} when a move gets its targets, {@code ended} in a task of its own. */
    public MovesJob(
            RepairParts parts,
            Lane lane,
            Supplier<RepairSettings> settings,
            Supplier<ClusterSnapshot> cluster,
            Runnable admitted,
            Consumer<MoveResult> ended) {
        this.admitted = admitted;
        this.parts = parts;
        this.lane = lane;
        this.settings = settings;
        this.cluster = cluster;
        this.ended = ended;
        failures = new TargetFailures(parts.executors::nanoTime);
        targets = new TargetChooser(this, parts);
        rounds = new MoveRounds(parts, lane, this::resume, this::admit);
    }

    /** Older moves come first, so that the copies that have arrived make room for new ones in the same round. */
    private Next resume() {
        return List.copyOf(moves.values()).stream().map(PinMove::resumeIfDue).reduce(Next.IDLE, Next::orSooner);
    }

    /** A recent view of the allocation. */
    public PlacementView view() {
        long now = parts.executors.nanoTime();
        if (view == null || now - viewNanos >= VIEW_LIFETIME.toNanos()) {
            view = parts.placement.get().view();
            viewNanos = now;
        }
        return view;
    }

    /** Whether another move may start. */
    public boolean hasCapacity() {
        return moves.size() < settings.get().maxMoves();
    }

    /**
     * Whether another move may start or be prepared. Each fetching move may have a successor that is surveyed ahead, so that the first
     * write of that one shares a commit with the last write of this one.
     */
    public boolean canPrepare() {
        int limit = settings.get().maxMoves();
        return moves.size() < limit || moves.size() < limit + Math.min(limit, fetching());
    }

    private long fetching() {
        return moves.values().stream().filter(move -> !move.fetches().isEmpty()).count();
    }

    /** Whether another move of a pin without an online copy may start. Such moves leave half of a target's limit to others. */
    public boolean hasCapacityWithoutSource() {
        long running = moves.values().stream()
                .filter(move -> move.need == PinNeed.NO_COPY)
                .count();
        return running < Math.max(1, settings.get().maxMovesPerPeer() / 2);
    }

    /** Starts what a pin needs, unless it is being moved. */
    public void start(Cid cid, PinNeed need) {
        if (!moves.containsKey(cid)) {
            start(new PinMove(this, cid, need, null));
        }
    }

    /** Starts a move that a source has proposed, and reports its end to the source. */
    public void start(Move move, MoveSource source) {
        if (!view().candidates().contains(move.target())) {
            // The source may have seen the target's metrics since this view was taken.
            view = null;
        }
        if (moves.containsKey(move.cid())) {
            source.finished(move, false);
        } else {
            start(new PinMove(this, move.cid(), null, new PinMove.Proposal(move, source)));
        }
    }

    private void start(PinMove move) {
        moves.put(move.cid, move);
        move.begin();
        rounds.wake();
    }

    /** The peers that may not be given another copy before one of theirs has arrived. */
    Set<PeerId> busyPeers() {
        long now = parts.executors.nanoTime();
        int limit = settings.get().maxMovesPerPeer() * SMALL_PINS_PER_MOVE;
        Map<PeerId, Integer> counts = new HashMap<>();
        Set<PeerId> busy = new HashSet<>();
        for (PinMove move : moves.values()) {
            for (PinMove.Fetch fetch : move.fetches()) {
                if (counts.merge(fetch.peer, move.isSmall() ? 1 : SMALL_PINS_PER_MOVE, Integer::sum) >= limit
                        || (fetch.state == CopyState.QUEUED && now - fetch.sinceNanos > BUSY_AFTER.toNanos())) {
                    busy.add(fetch.peer);
                }
            }
        }
        return busy;
    }

    /** Queues a move until the limits allow its new copies. */
    void await(PinMove move) {
        waiting.add(move);
        admit();
    }

    /** Notes that a target has room for another copy. */
    void fetchEnded() {
        fetchEnded = true;
    }

    void stopWaiting(PinMove move) {
        waiting.remove(move);
    }

    /** Lets waiting moves go on, in their order. A copy beyond the byte limit runs alone, and nothing overtakes it. */
    private void admit() {
        if (waiting.isEmpty() || admitting) {
            return;
        }
        admitting = true;
        try {
            Set<PeerId> busy = busyPeers();
            long places = settings.get().maxMoves() - fetching();
            boolean retarget = fetchEnded;
            fetchEnded = false;
            for (PinMove move : List.copyOf(waiting)) {
                if (places <= 0 && move.fetches().isEmpty()) {
                    continue;
                }
                if (retarget) {
                    move.retarget(busy);
                }
                if (!waiting.contains(move) || !Collections.disjoint(move.wantedPeers(), busy)) {
                    continue;
                }
                long inFlight = bytesInFlight();
                if (inFlight > 0 && move.wantedBytes() > settings.get().maxBytesInFlight() - inFlight) {
                    return;
                }
                waiting.remove(move);
                move.admitted();
                admitted.run();
                places--;
                busy = busyPeers();
            }
        } finally {
            admitting = false;
        }
    }

    void ended(PinMove move, MoveResult result) {
        moves.remove(move.cid);
        waiting.remove(move);
        results.add(result);
        if (results.size() == 1) {
            lane.executeAlways(this::reportResults);
        }
    }

    private void reportResults() {
        List<MoveResult> batch = List.copyOf(results);
        results.clear();
        batch.forEach(ended);
        if (!waiting.isEmpty()) {
            rounds.wake();
        }
    }

    /** Ends the moves that wait for a limit, because more urgent ones may have come up. */
    public void cancelWaiting() {
        view = null;
        List.copyOf(waiting).forEach(move -> move.end(false));
    }

    /** Stops following all moves; another controller finds them in the pin set. */
    public void cancelAll() {
        List.copyOf(moves.values()).forEach(move -> move.end(false));
    }

    /** The pins that a target is fetching or about to fetch, as a new set. */
    public Set<Cid> pins() {
        return moves.values().stream()
                .filter(move -> !move.fetches().isEmpty() || waiting.contains(move))
                .map(move -> move.cid)
                .collect(Collectors.toUnmodifiableSet());
    }

    /** Whether a pin is being moved. */
    public boolean contains(Cid cid) {
        return moves.containsKey(cid);
    }

    /** The moves in flight, without those that are only prepared. */
    public int size() {
        return (int) Math.max(fetching(), Math.min(moves.size(), settings.get().maxMoves()));
    }

    /** The bytes of the copies that are being fetched, as far as their sizes are known. */
    public long bytesInFlight() {
        long sum = 0;
        for (PinMove move : moves.values()) {
            sum += move.bytesInFlight();
        }
        return sum;
    }
}
