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
package org.pinion.client;

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.pinion.client.pin.AwaitedStatus;
import org.pinion.client.pin.PinWaitException;
import org.pinion.client.pin.StatusPolling;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.stored.StorageReport;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;

/** Tells whether pins are stored, which they are when their minimum of complete, fsynced copies is on peers that count. Blocks. */
public final class StorageCalls {
    private static final String ROUTE = "/pins/{hash}/stored";
    private static final Duration MAX_REQUEST = Duration.ofHours(24);
    private static final Duration MIN_REQUEST = Duration.ofMillis(1);

    /** A response that breaks sooner is not resumed, so that a faulty proxy causes no flood of requests. */
    private static final Duration RESUMABLE = Duration.ofMillis(500);

    /** Behind a load balancer, another peer may have acknowledged the pin. */
    private static final Duration ARRIVAL = Duration.ofSeconds(90);

    private final ClusterClient client;

    StorageCalls(ClusterClient client) {
        this.client = client;
    }

    /**
     * The copies of a pin now.
     *
     * @throws ApiException 404 if it is not pinned; 501 from IPFS Cluster
     */
    public StorageReport status(Cid cid) {
        return client.documents().request("GET", ROUTE, cid).last(StorageReport.class);
    }

    /**
     * Returns when a pin is stored. A peer of IPFS Cluster is polled for its statuses instead, and any holder's
     * error then fails the wait.
     *
     * @param timeout zero means no limit; the client's timeout for requests does not end the wait
     * @throws PinWaitException if a peer has failed that the pin needs, or the timeout has passed
     * @throws ApiException if the peer cannot be asked; 404 if the pin has not reached it within 90 seconds or the timeout
     */
    public void await(Cid cid, Duration timeout) {
        await(List.of(cid), timeout);
    }

    /** As {@link #await(Cid, Duration)} for several pins, which share the timeout. */
    public void await(List<Cid> cids, Duration timeout) {
        StatusPolling polling = new StatusPolling(timeout);
        cids.forEach(cid -> awaitOne(cid, polling));
    }

    private void awaitOne(Cid cid, StatusPolling polling) {
        while (true) {
            try {
                if (follow(cid, polling)) {
                    return;
                }
            } catch (ApiException e) {
                boolean notPinned =
                        e.code() == 404 && String.valueOf(e.getMessage()).contains("not part of the pinset");
                if (e.code() == 501 || (e.code() == 404 && !notPinned)) {
                    poll(cid, polling);
                    return;
                }
                if (!notPinned || polling.isOver() || polling.elapsed().compareTo(ARRIVAL) > 0) {
                    throw e;
                }
                polling.pause();
            }
        }
    }

    /** Returns true if the peer has said that the pin is stored, and false if it has to be asked again. */
    private boolean follow(Cid cid, StatusPolling polling) {
        Duration began = polling.elapsed();
        Duration limit =
                Collections.max(List.of(MIN_REQUEST, polling.left(MAX_REQUEST).truncatedTo(ChronoUnit.MILLIS)));
        AtomicReference<@Nullable StorageReport> latest = new AtomicReference<>();
        try {
            client.documents()
                    .request("GET", ROUTE, cid)
                    .with("wait", true)
                    .with("wait-timeout", limit)
                    .await(StorageReport.class, StorageReport::stored, latest::set);
            return true;
        } catch (ApiException e) {
            StorageReport last = latest.get();
            if (last == null || Thread.currentThread().isInterrupted()) {
                throw e;
            }
            if (last.stored()) {
                return true;
            }
            if (last.failed() || polling.left(MAX_REQUEST).compareTo(MIN_REQUEST) <= 0) {
                throw new PinWaitException(cid + " is not stored: " + last.message(), !last.failed());
            }
            if (polling.elapsed().minus(began).compareTo(RESUMABLE) < 0) {
                throw e;
            }
            return false;
        }
    }

    /** Until the peer has the pin with its replication factors, all peers are awaited. The root of sharded content has no status. */
    private void poll(Cid cid, StatusPolling polling) {
        Optional<Pin> pin = Optional.empty();
        polling.settle();
        while (true) {
            pin = pin.or(() -> ApiException.emptyOn(404, () -> client.allocation(cid)));
            Cid awaited = pin.filter(one -> one.type() == PinType.META)
                    .map(Pin::reference)
                    .orElse(cid);
            int minimum = pin.map(one -> one.options().replicationMin()).orElse(0);
            if (polling.hasReached(client.status(awaited, false), new AwaitedStatus(TrackerStatus.PINNED, minimum))) {
                return;
            }
            polling.pause();
        }
    }
}
