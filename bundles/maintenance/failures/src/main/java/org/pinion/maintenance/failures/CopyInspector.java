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
package org.pinion.maintenance.failures;

import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.IpfsScrub;
import org.pinion.spi.query.QueryHandler;

/**
 * Reports what this peer has of some pins. It asks the IPFS node, so it also finds a copy that is retained although the
 * pin is allocated elsewhere. Thread-safe; blocks.
 *
 * <p>The request is {@code {depths: {CID: depth}}}, and the response {@code {CID: {copy, since, error}}}.
 */
final class CopyInspector implements QueryHandler {
    static final String NAME = "failures.inspect";

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(6);

    private final FailureServices services;
    private final FailureRecords records;

    /** What a peer has of a pin. The names are sent to other peers. */
    enum Copy {
        COMPLETE,
        /** The node has pinned the CID, but blocks of it are damaged or missing. */
        DAMAGED,
        NONE,
        /** The peer or its node could not be asked. */
        UNKNOWN
    }

    CopyInspector(FailureServices services, FailureRecords records) {
        this.services = services;
        this.records = records;
    }

    @Override
    public String name() {
        return NAME;
    }

    @Override
    public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
        if (!(request.get("depths") instanceof Map<?, ?> depths) || depths.size() > FailureSurvey.BATCH) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "the request must name at most " + FailureSurvey.BATCH + " pins");
        }
        Map<Pin, CompletableFuture<IpfsPinStatus>> statuses = new LinkedHashMap<>();
        depths.forEach((cid, depth) -> {
            Pin pin = new Pin(
                    Cid.parse(cid.toString()),
                    PinType.DATA,
                    List.of(),
                    ((Number) depth).intValue(),
                    null,
                    null,
                    PinOptions.NONE);
            statuses.put(
                    pin,
                    services.ipfs()
                            .call(node -> node.pinStatus(pin))
                            .toCompletableFuture()
                            .orTimeout(NODE_TIMEOUT.toSeconds(), TimeUnit.SECONDS));
        });
        Map<String, Object> response = new LinkedHashMap<>();
        statuses.forEach((pin, status) -> {
            Map<String, Object> found = new LinkedHashMap<>();
            found.put("copy", copy(pin, status).name());
            records.get(pin.cid()).ifPresent(failure -> {
                found.put("since", failure.since().toEpochMilli());
                found.put("error", failure.error());
            });
            response.put(pin.cid().toString(), found);
        });
        return Cursor.of(List.of(response));
    }

    private Copy copy(Pin pin, CompletableFuture<IpfsPinStatus> pending) {
        try {
            IpfsPinStatus status = pending.join();
            if (status.isPinned(pin.maxDepth())) {
                return Copy.COMPLETE;
            }
            if (status == IpfsPinStatus.ERROR || status == IpfsPinStatus.BUG) {
                return Copy.UNKNOWN;
            }
            boolean damaged = services.ipfs().get() instanceof IpfsScrub node
                    && node.pinnedDepth(pin).isPresent();
            return damaged ? Copy.DAMAGED : Copy.NONE;
        } catch (ClusterException | CompletionException unavailable) {
            return Copy.UNKNOWN;
        }
    }
}
