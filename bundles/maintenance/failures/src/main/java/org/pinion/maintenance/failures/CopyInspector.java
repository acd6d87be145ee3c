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
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.DocumentField;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.exec.internal.ThreadClock;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.pinion.toolkit.query.Query;

/**
 * Reports what this peer has of some pins. It asks the IPFS node, so it also finds a copy that is retained although the
 * pin is allocated elsewhere. Thread-safe; blocks.
 */
final class CopyInspector {
    static final Query<Depths, Reports> QUERY =
            new Query<>("failures.inspect", Depths.class, Reports.class, Duration.ofSeconds(10));

    private static final Duration NODE_TIMEOUT = Duration.ofSeconds(6);

    private final MaintenanceParts services;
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

    /** The pins to inspect, each with its depth. */
    record Depths(Map<Cid, Integer> depths) {}

    record Reports(Map<Cid, Report> entries) {}

    /** What a peer has of a pin, and for a failing pin its first failure in milliseconds since 1970 and its last error. */
    record Report(
            Copy copy,
            @DocumentField(optional = true) @Nullable Long since,
            @DocumentField(optional = true) @Nullable String error) {
        static Report of(Copy copy) {
            return new Report(copy, null, null);
        }
    }

    CopyInspector(MaintenanceParts services, FailureRecords records) {
        this.services = services;
        this.records = records;
    }

    Reports inspect(Map<Cid, Integer> depths) {
        if (depths.size() > FailureSurvey.BATCH) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "the request must name at most " + FailureSurvey.BATCH + " pins");
        }
        Map<Pin, CompletableFuture<IpfsPinStatus>> statuses = new LinkedHashMap<>();
        depths.forEach((cid, depth) -> {
            Pin pin = new Pin(cid, PinType.DATA, List.of(), depth, null, null, PinOptions.NONE);
            CompletionStage<IpfsPinStatus> status =
                    services.of(IpfsConnector.class).call(node -> node.pinStatus(pin));
            statuses.put(pin, ThreadClock.current().orTimeout(status.toCompletableFuture(), NODE_TIMEOUT));
        });
        Map<Cid, Report> reports = new LinkedHashMap<>();
        statuses.forEach((pin, status) -> {
            Copy copy = copy(pin, status);
            reports.put(
                    pin.cid(),
                    records.get(pin.cid())
                            .map(failure -> new Report(copy, failure.since().toEpochMilli(), failure.error()))
                            .orElse(Report.of(copy)));
        });
        return new Reports(reports);
    }

    private Copy copy(Pin pin, CompletableFuture<IpfsPinStatus> pending) {
        try {
            IpfsPinStatus status = ThreadClock.current().join(pending);
            if (status.isPinned(pin.maxDepth())) {
                return Copy.COMPLETE;
            }
            if (status == IpfsPinStatus.ERROR || status == IpfsPinStatus.BUG) {
                return Copy.UNKNOWN;
            }
            boolean damaged = services.of(IpfsConnector.class).get() instanceof IpfsScrub node
                    && node.pinnedDepth(pin).isPresent();
            return damaged ? Copy.DAMAGED : Copy.NONE;
        } catch (ClusterException | CompletionException unavailable) {
            return Copy.UNKNOWN;
        }
    }
}
