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

import java.time.InstantSource;
import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TablePolicy;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.TableView;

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
    /**
     * A peer whose row is unreadable stays active, so that none of its copies is dropped. The rows use the reserve, because a full peer must
     * be able to start its own drain.
     */
    private static final Table<Departure> DEPARTURES = Table.of(
                    "peer-states", RowCodec.text(Departure::encode, PeerStates::decode))
            .withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true))
            .skipUnreadable();

    private static final Table<String> NOTES =
            Table.of("repair", RowCodec.TEXT).withPolicy(new TablePolicy(TablePolicy.Restore.SKIP, true));

    private static final String PAUSED = "paused";
    private static final String DRAIN = "drain/";
    private static final int MAX_PEERS = 10_000;

    private final InstantSource clock;
    private final TableRows<Departure> departures;
    private final TableView<Departure> departureView;
    private final TableRows<String> notes;
    private final TableView<String> noteView;

    /** Drains that only this peer knows of, because records are unavailable. */
    private final Map<PeerId, Departure> local = new ConcurrentHashMap<>();

    private volatile Map<PeerId, Departure> recorded = Map.of();

    public PeerStates(Parts parts, Executors executors) {
        clock = executors.clock();
        departures = DEPARTURES.open(parts);
        departureView = departures.view(executors, MAX_PEERS);
        notes = NOTES.open(parts);
        noteView = notes.view(executors, MAX_PEERS);
    }

    private static Departure decode(String key, String text) {
        // This makes a row unreadable if its key is no peer ID.
        PeerId.parse(key);
        return Departure.decode(text);
    }

    /** Follows the records, and calls a listener, which must not block, after each change. */
    public void start(Runnable changed) {
        departureView.start(keys -> {
            indexDepartures();
            changed.run();
        });
        noteView.start(keys -> changed.run());
    }

    /**
     * Reads the records if they have changed. While their component is absent, the last states stay.
     *
     * @throws ClusterException if they cannot be read
     */
    public void refresh() {
        departureView.refresh();
        noteView.refresh();
    }

    private void indexDepartures() {
        Map<PeerId, Departure> found = new HashMap<>();
        departureView.rows().forEach((key, state) -> found.put(PeerId.parse(key), state));
        recorded = Collections.unmodifiableMap(found);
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
        return noteView.rows().containsKey(PAUSED);
    }

    /** Why states cannot be recorded now; empty if they can. */
    public Optional<String> unavailable() {
        return departures.unwritable();
    }

    /** Ends the state of a peer without waiting for the write. */
    public void forget(PeerId peer) {
        departures.deleteAsync(peer.toString());
    }

    /** Records the state of a peer, or with null that it is active, and blocks until this peer acts on it. */
    public void set(PeerId peer, @Nullable Departure state) {
        if (state == null) {
            departures.delete(peer.toString());
        } else {
            departures.put(peer.toString(), state);
        }
    }

    /** Pauses or resumes all moves, and blocks until this peer acts on it. */
    public void setPaused(boolean pause) {
        if (pause) {
            notes.put(PAUSED, "");
        } else {
            notes.delete(PAUSED);
        }
    }

    /** The stored totals of a peer's drain; empty if there are none. */
    public String drainTotals(PeerId peer) {
        return noteView.rows().getOrDefault(DRAIN + peer, "");
    }

    /** Stores the totals, or with null deletes them. They only serve the display, so the write is neither awaited nor repeated. */
    public void setDrainTotals(PeerId peer, @Nullable String totals) {
        if (unavailable().isPresent()) {
            return;
        }
        if (totals == null) {
            notes.deleteAsync(DRAIN + peer);
        } else {
            notes.putAsync(DRAIN + peer, totals);
        }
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
        return new Departure(retired, clock.millis(), removal);
    }
}
