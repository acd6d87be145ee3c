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
package org.pinion.maintenance.repair.peers;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.spi.ClusterException;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

/**
 * The operator's decisions: which peers are leaving, and whether moves are paused. They are cluster records, cached here
 * because every allocation asks for them. Any thread.
 *
 * <pre>
 * peer-states: PEER_ID = a {@link Departure}
 * repair:      paused  = empty
 * </pre>
 */
public final class PeerStates {
    /** The table of the leaving peers. */
    public static final String TABLE = "peer-states";

    /** The table of the controller's own records. */
    public static final String REPAIR_TABLE = "repair";

    private static final String PAUSED = "paused";
    private static final int MAX_PEERS = 10_000;

    private final RepairParts parts;

    /** Drains that only this peer knows of, because records are unavailable. */
    private final Map<PeerId, Departure> local = new ConcurrentHashMap<>();

    /** Peers whose state has ended with their removal. Under CRDT nothing else tells them from members that are offline. */
    private final Set<PeerId> removed = ConcurrentHashMap.newKeySet();

    private volatile Map<PeerId, Departure> recorded = Map.of();
    private volatile boolean paused;
    private volatile boolean stale = true;

    public PeerStates(RepairParts parts) {
        this.parts = parts;
    }

    /** Makes the next {@link #refresh} read the records. Never blocks. */
    public void invalidate() {
        stale = true;
    }

    /**
     * Reads the records if they have changed. While their component is absent, the last states stay.
     *
     * @throws ClusterException if they cannot be read
     */
    public synchronized void refresh() {
        ClusterRecords records = parts.records.now();
        if (records == null || !stale) {
            return;
        }
        stale = false;
        Map<PeerId, Departure> found = new HashMap<>();
        try (Cursor<ClusterRecord> all = records.scan(TABLE, "")) {
            for (ClusterRecord one = all.next(); one != null && found.size() < MAX_PEERS; one = all.next()) {
                Optional<Departure> state = Departure.decode(one.value());
                parse(one.key()).ifPresent(peer -> state.ifPresent(known -> found.put(peer, known)));
            }
            paused = records.get(REPAIR_TABLE, PAUSED).isPresent();
        } catch (RuntimeException e) {
            stale = true;
            throw e;
        }
        recorded.forEach((peer, state) -> {
            if (state.removal() && !found.containsKey(peer) && removed.size() < MAX_PEERS) {
                removed.add(peer);
            }
        });
        recorded = Map.copyOf(found);
    }

    /** Whether a peer has been removed and has not returned. Never blocks. */
    public boolean wasRemoved(PeerId peer) {
        return removed.contains(peer);
    }

    /** A removed peer that is live has joined again. */
    void noteLive(Set<PeerId> live) {
        removed.removeAll(live);
    }

    private static Optional<PeerId> parse(String key) {
        try {
            return Optional.of(PeerId.parse(key));
        } catch (IllegalArgumentException e) {
            return Optional.empty();
        }
    }

    /** The state of a peer; null if it is active. Never blocks. */
    public @Nullable Departure of(PeerId peer) {
        Departure state = recorded.get(peer);
        return state == null ? local.get(peer) : state;
    }

    /** The states that all peers know. */
    public Map<PeerId, Departure> recorded() {
        return recorded;
    }

    /** The drains that only this peer knows, and therefore runs itself. */
    public Map<PeerId, Departure> local() {
        return Map.copyOf(local);
    }

    public boolean isPaused() {
        return paused;
    }

    /** Why states cannot be recorded now; empty if they can. */
    public Optional<String> unavailable() {
        ClusterRecords records = parts.records.now();
        return records == null ? Optional.of("the consensus component provides none") : records.unavailable();
    }

    /** Records the state of a peer, or with null that it is active. */
    public CompletionStage<Void> write(PeerId peer, @Nullable Departure state) {
        return parts.records.call(records -> state == null
                ? records.delete(TABLE, peer.toString())
                : records.put(TABLE, peer.toString(), state.encode()));
    }

    /** As {@link #write}, and blocks until this peer acts on it. */
    public void set(PeerId peer, @Nullable Departure state) {
        apply(write(peer, state));
    }

    /** Pauses or resumes all moves, and blocks until this peer acts on it. */
    public void setPaused(boolean pause) {
        apply(parts.records.call(records ->
                pause ? records.put(REPAIR_TABLE, PAUSED, new byte[0]) : records.delete(REPAIR_TABLE, PAUSED)));
    }

    private void apply(CompletionStage<Void> write) {
        RepairParts.await(write);
        invalidate();
        refresh();
    }

    /** Begins a drain without a record. */
    public void addLocal(PeerId peer, Departure state) {
        local.put(peer, state);
    }

    /** Ends a drain that {@link #addLocal} began. */
    public void removeLocal(PeerId peer, Departure state) {
        local.remove(peer, state);
    }

    /** A new state that begins now. */
    public Departure begin(boolean retired, boolean removal) {
        return new Departure(retired, parts.executors.clock().millis(), removal);
    }
}
