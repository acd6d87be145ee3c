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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The pins that this peer has queued or is fetching, and the query {@code sizes.fetching}. Any thread.
 */
final class IncomingPins {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");
    private static final Query<Query.Empty, Fetches> FETCHING =
            new Query<>("sizes.fetching", Query.Empty.class, Fetches.class, Duration.ofSeconds(3));
    private static final Duration ROOT_TIMEOUT = Duration.ofSeconds(1);
    private static final int MAX_PINS = 16_384;
    private static final int MAX_REPORTED = 1024;

    private final MaintenanceParts parts;
    private final SizeStore store;
    private final Part<IpfsConnector> connector;
    private final Part<IpfsBlocks> blocks;
    private final Set<Cid> pins = ConcurrentHashMap.newKeySet();

    /** What the root blocks of the running pins claim, so that each is read once. */
    private final Map<Cid, Long> claims = new ConcurrentHashMap<>();

    private record Fetches(List<Fetch> pins) {}

    /** The bytes of a running pin that have arrived, and their total or 0. */
    private record Fetch(Cid cid, long bytes, long total) {}

    IncomingPins(MaintenanceParts parts, SizeStore store) {
        this.parts = parts;
        this.store = store;
        connector = parts.of(IpfsConnector.class);
        blocks = parts.of(IpfsBlocks.class);
        // Another tracker does not report the end of its predecessor's operations.
        parts.of(PinTracker.class).listen(pins::clear);
        parts.queries.answer(FETCHING, (caller, request) -> running());
    }

    /** Never blocks. */
    void statusChanged(Cid cid, TrackerStatus status) {
        if (status != TrackerStatus.PIN_QUEUED && status != TrackerStatus.PINNING) {
            pins.remove(cid);
        } else if (pins.size() < MAX_PINS) {
            pins.add(cid);
        }
    }

    boolean contains(Cid cid) {
        return pins.contains(cid);
    }

    /** The bytes that have yet to arrive, of the pins whose size is known. Blocks on the disk. */
    long missingBytes() {
        Map<Cid, Long> fetched = fetchedBytes();
        claims.keySet().retainAll(fetched.keySet());
        long missing = 0;
        for (Cid cid : pins) {
            SizeRow size = store.get(cid);
            if (size != null
                    && parts.state
                            .get()
                            .get(cid)
                            .filter(pin -> !pin.isRemote(parts.self))
                            .isPresent()) {
                missing = Bytes.sum(missing, Math.max(0, size.bytes() - fetched.getOrDefault(cid, 0L)));
            }
        }
        return missing;
    }

    private Map<Cid, Long> fetchedBytes() {
        return connector.now() instanceof PinMeter meter ? meter.fetchedBytes() : Map.of();
    }

    private Fetches running() {
        List<Fetch> running = new ArrayList<>();
        fetchedBytes().entrySet().stream().limit(MAX_REPORTED).forEach(entry -> {
            long bytes = entry.getValue();
            long total = total(entry.getKey(), bytes);
            // A claim that the fetch has passed was wrong.
            running.add(new Fetch(entry.getKey(), bytes, total < bytes ? 0 : total));
        });
        return new Fetches(running);
    }

    private long total(Cid cid, long fetched) {
        Pin pin = parts.state.get().get(cid).orElse(null);
        if (pin == null) {
            return 0;
        }
        SizeRow known = SizeRow.best(pin, null, store.get(cid));
        if (known != null) {
            return known.bytes();
        }
        Long claim = claims.get(cid);
        if (claim == null && fetched > 0) {
            // The root is the first block of a pin, so reading it fetches nothing.
            try {
                claim = Measurements.claimedBytes(
                        pin, Waits.awaitOrCancel(blocks.get().getBlock(cid), ROOT_TIMEOUT, "reading the block " + cid));
                claims.put(cid, claim);
            } catch (ClusterException | IllegalArgumentException e) {
                LOG.debug("the root block of {} could not be read: {}", cid, e.getMessage());
            }
        }
        return claim == null ? 0 : claim;
    }

    /** Asks a peer, which may be this one, and blocks. */
    Map<Cid, FetchProgress> fetching(PeerId peer) {
        Map<Cid, FetchProgress> progress = new HashMap<>();
        for (Fetch pin : parts.queries
                .ask(peer, FETCHING, Query.EMPTY)
                .response()
                .map(Fetches::pins)
                .orElse(List.of())) {
            progress.put(pin.cid(), new FetchProgress(Bytes.clamp(pin.bytes()), Bytes.clamp(pin.total())));
        }
        return progress;
    }
}
