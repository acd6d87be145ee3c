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
package org.pinion.client.catalogue.importing;

import java.io.ByteArrayInputStream;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.BulkResult;
import org.pinion.client.ClusterClient;
import org.pinion.client.ListCalls;
import org.pinion.client.ListResult;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.owner.OwnerMarks;

/**
 * The requests that an import sends to the cluster. They are repeated with backoff while the peer is busy or unreachable.
 * Once it has stayed unreachable or has refused the credentials, further requests fail at once. Failures are {@link
 * ApiException}. Any thread.
 */
final class TargetCluster {
    private static final int MAX_ATTEMPTS = 5;

    private final ClusterClient client;
    private final ImportContext context;
    private final PeerId contacted;
    private final AtomicLong uploadedBytes = new AtomicLong();
    private volatile @Nullable ApiException outage;

    /**
     * Where the blocks of an existing pin are needed.
     *
     * @param placement options under which an add sends blocks to the pin's holders
     * @param onlyContacted whether the contacted peer is the only holder that lacks them
     */
    record Holders(PinOptions placement, boolean onlyContacted) {}

    /** Contacts the peer, and fails if it does not respond. */
    TargetCluster(ClusterClient client, ImportContext context) {
        this.client = client;
        this.context = context;
        this.contacted = client.id().id();
    }

    long uploadedBytes() {
        return uploadedBytes.get();
    }

    /** The pin of a CID; null if the pin set has none. */
    @Nullable
    Pin find(Cid cid) {
        return ApiException.emptyOn(404, () -> retrying(() -> client.allocation(cid)))
                .orElse(null);
    }

    /** {@code wanted} are the options of the import, which may accept one copy. */
    Arrival arrival(Cid cid, PinOptions wanted) {
        GlobalPinInfo info = retrying(() -> client.status(cid, false));
        Arrival arrival = Arrival.of(info, () -> {
            Pin pin = find(cid);
            return pin == null ? 1 : pin.options().replicationMin();
        });
        boolean mayLackCopy = arrival.state() == Arrival.State.ARRIVED
                && wanted.replicationMin() != 1
                && info.peers().values().stream().anyMatch(peer -> peer.status() == TrackerStatus.CLUSTER_ERROR);
        return mayLackCopy ? unlessStored(cid).orElse(arrival) : arrival;
    }

    /** The statuses do not tell members from followers. A peer of IPFS Cluster has no other verdict. */
    private Optional<Arrival> unlessStored(Cid cid) {
        return ApiException.emptyOn(501, () -> retrying(() -> client.storage().status(cid)))
                .filter(report -> !report.stored())
                .map(report -> new Arrival(
                        report.failed() ? Arrival.State.FAILED : Arrival.State.QUEUED, Set.of(), report.message()));
    }

    /** Retries a pin now, if the caller's role may ask for that. */
    void recover(Cid cid) {
        try {
            retrying(() -> client.recover(cid, false));
        } catch (ApiException e) {
            if (e.code() != 403) {
                throw e;
            }
        }
    }

    Holders holders(Pin pin, Arrival arrival) {
        PinOptions placement = PinOptions.builder()
                .replication(pin.options().replicationMin(), pin.options().replicationMax())
                .metadata(OwnerMarks.strip(pin).options().metadata())
                .userAllocations(pin.allocations())
                .build();
        return new Holders(placement, arrival.lacking().equals(Set.of(contacted)));
    }

    void pin(Cid cid, PinOptions options) {
        try {
            retrying(() -> client.pin("/ipfs/" + cid, options));
        } catch (ApiException e) {
            if (e.code() != 414 && e.code() != 431) {
                throw e;
            }
            retrying(() -> pinWithBody(Pin.of(cid, options)));
        }
    }

    /** A pin that others own ends with them, so the caller pins it too, with the options that it has. */
    void retain(Pin existing) {
        if (OwnerMarks.isMarked(existing)) {
            retrying(() -> merge(existing.cid(), existing.options().mode() == PinMode.DIRECT ? PinMode.DIRECT : null));
        }
    }

    private Cid merge(Cid cid, @Nullable PinMode mode) {
        InputStream list = new ByteArrayInputStream((cid + "\n").getBytes(StandardCharsets.US_ASCII));
        client.lists()
                .pin(new ListCalls.Request(list, "", false, Runnable::run), PinOptions.NONE, mode)
                .forEach(result -> {
                    if (result instanceof ListResult.Failure failure) {
                        throw failure.error();
                    }
                });
        return cid;
    }

    /** Many origins or much metadata do not fit into a request line. */
    private BulkResult pinWithBody(Pin pin) {
        try (Cursor<BulkResult> results = client.pinAll(Cursor.of(List.of(pin)), Runnable::run)) {
            BulkResult result = results.next();
            if (result == null) {
                throw new ApiException(500, "the peer did not confirm the pin");
            }
            if (result.error() != null) {
                throw result.error();
            }
            return result;
        }
    }

    /** Adds a CAR archive and pins its root. Returns the peers that stored it. The stream is read once, so the caller is {@link #retrying}. */
    List<PeerId> add(InputStream car, PinOptions options) throws IOException {
        return upload(car, carParams(options, false, false));
    }

    /** As {@link #add}, without changing the pin set. Fails with 403 unless the caller is an administrator. */
    List<PeerId> store(InputStream car, PinOptions placement, boolean onlyContacted) throws IOException {
        return upload(car, carParams(placement, onlyContacted, true));
    }

    private static AddParams carParams(PinOptions options, boolean local, boolean noPin) {
        AddParams usual = AddParams.DEFAULT;
        return new AddParams(
                options,
                "car",
                usual.layout(),
                usual.chunker(),
                usual.rawLeaves(),
                usual.cidVersion(),
                usual.hash(),
                usual.wrap(),
                usual.hidden(),
                usual.progress(),
                usual.shard(),
                local,
                usual.noCopy(),
                noPin,
                usual.inlineLimitBytes());
    }

    private List<PeerId> upload(InputStream car, AddParams params) throws IOException {
        InputStream counted = new FilterInputStream(car) {
            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int size = super.read(target, offset, length);
                uploadedBytes.addAndGet(Math.max(0, size));
                return size;
            }
        };
        Deque<AddSource.Entry> entries = new ArrayDeque<>(
                List.of(new AddSource.Entry("import.car", AddSource.Kind.FILE, counted, Optional.empty())));
        List<PeerId> holders = new ArrayList<>();
        // The response to a CAR is a single line, so the calling thread can send everything before it reads.
        client.add(entries::poll, params, Runnable::run, added -> holders.addAll(added.allocations()));
        return holders;
    }

    /** A request that can be repeated as a whole. */
    interface Attempt<T, E extends Exception> {
        T run() throws E;
    }

    <T, E extends Exception> T retrying(Attempt<T, E> request) throws E {
        for (int attempt = 1; ; attempt++) {
            ApiException lasting = outage;
            if (lasting != null) {
                throw lasting;
            }
            try {
                return request.run();
            } catch (ApiException e) {
                boolean temporary = e.code() == 0 || e.code() == 429 || (e.code() >= 502 && e.code() <= 504);
                if (!temporary || attempt == MAX_ATTEMPTS) {
                    // A 403 concerns one request: its options, its size or the role that it needs.
                    if (e.code() == 401 || (temporary && !responds())) {
                        outage = e;
                    }
                    throw e;
                }
            }
            context.pause(SourceRequests.BACKOFF.after(attempt));
        }
    }

    private boolean responds() {
        try {
            return !client.version().isEmpty();
        } catch (ApiException unreachable) {
            return false;
        }
    }
}
