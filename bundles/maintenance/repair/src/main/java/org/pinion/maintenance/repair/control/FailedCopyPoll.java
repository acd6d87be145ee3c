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
package org.pinion.maintenance.repair.control;

import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.PinInfo;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.CopyState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Asks the holders, one after another, which of their copies have failed. This covers peers that do not report failures by
 * themselves, and reports that were lost. Owned by the controller's lane.
 */
final class FailedCopyPoll {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.repair");
    private static final int PAGE = WorkQueue.MAX_QUEUED / 2;

    /** Receives what the poll finds, in the lane. */
    interface Listener {
        /** Some copies of a peer have failed. */
        void failed(PeerId peer, Map<Cid, CopyState> copies);

        /** A peer does not trust this one. */
        void refused(PeerId peer);
    }

    private final RepairParts parts;
    private final Lane lane;
    private final Workers workers;
    private final Listener listener;

    /** The peers that are still to be asked, each with the number of its failures that have been read. */
    private final Map<PeerId, Long> due = new LinkedHashMap<>();

    private boolean running;

    FailedCopyPoll(RepairParts parts, Lane lane, Workers workers, Listener listener) {
        this.parts = parts;
        this.lane = lane;
        this.workers = workers;
        this.listener = listener;
    }

    void request(Collection<PeerId> peers) {
        peers.forEach(peer -> due.putIfAbsent(peer, 0L));
    }

    void clear() {
        due.clear();
    }

    /** Asks the next peer. A further page of one peer waits until the controller is {@code idle}. */
    void advance(boolean idle) {
        Optional<Map.Entry<PeerId, Long>> next = running
                ? Optional.empty()
                : due.entrySet().stream()
                        .filter(entry -> idle || entry.getValue() == 0)
                        .findFirst();
        if (next.isEmpty()) {
            return;
        }
        PeerId peer = next.get().getKey();
        long skip = next.get().getValue();
        due.remove(peer);
        running = true;
        workers.call("too many polls", () -> page(peer, skip))
                .whenComplete((page, failure) -> lane.executeAlways(() -> {
                    running = false;
                    if (failure == null && page.size() == PAGE) {
                        due.put(peer, skip + PAGE);
                    } else if (failure != null && ClusterException.of(failure).code() == ErrorCode.FORBIDDEN) {
                        listener.refused(peer);
                    } else if (failure != null) {
                        LOG.debug("{} did not list its failed pins: {}", peer, failure.toString());
                    }
                    listener.failed(peer, failure == null ? page : Map.of());
                }));
    }

    private Map<Cid, CopyState> page(PeerId peer, long skip) {
        Map<Cid, CopyState> page = new LinkedHashMap<>();
        long seen = 0;
        try (Cursor<PinInfo> rows = parts.mover.get().failedCopies(peer)) {
            for (PinInfo row = rows.next(); row != null; row = page.size() < PAGE ? rows.next() : null) {
                PeerPinStatus status = row.status();
                CopyState state = CopyState.of(status.status(), status.error(), status.attemptCount());
                if (state.isFailed() && !row.allocations().isEmpty() && seen++ >= skip) {
                    page.put(row.cid(), state);
                }
            }
        }
        return page;
    }
}
