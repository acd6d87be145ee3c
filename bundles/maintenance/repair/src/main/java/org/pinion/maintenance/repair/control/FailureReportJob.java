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

import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.moves.PinNeed;
import org.pinion.spi.placement.CopyState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** Reports to the controlling peer which copies this peer cannot store, so that the controller need not poll. Any thread. */
final class FailureReportJob {
    private static final Query<FailedCopies, Query.Empty> QUERY =
            new Query<>("repair.failures", FailedCopies.class, Query.Empty.class, Duration.ofSeconds(10));
    private static final int MAX_BATCH = 4096;
    private static final Duration DELAY = Duration.ofMillis(200);

    private final RepairParts parts;
    private final RepairJobs controller;
    private final Job job;
    private final Map<Cid, CopyState> unsent = new ConcurrentHashMap<>();

    private record FailedCopies(Map<Cid, CopyState> copies) {}

    /** Passes the reports of other peers to the controller from now on. */
    FailureReportJob(RepairParts parts, RepairJobs controller) {
        this.parts = parts;
        this.controller = controller;
        job = parts.job("repair.failure-reports", JobScope.EVERY_PEER)
                .needs(parts.state)
                .debounce(DELAY)
                .build(run -> send());
        parts.queries.answer(QUERY, (caller, report) -> {
            controller.failedAt(caller, report.copies);
            return Query.EMPTY;
        });
    }

    /** Never blocks. A report that is dropped is made again at the pin's next failure. */
    void failed(Cid cid, CopyState state) {
        if ((state == CopyState.NO_SPACE || state == CopyState.KEEPS_FAILING) && unsent.size() < MAX_BATCH) {
            unsent.put(cid, state);
            job.wake();
        }
    }

    private Next send() {
        Map<Cid, CopyState> copies = new HashMap<>();
        for (Cid cid : List.copyOf(unsent.keySet())) {
            CopyState state = unsent.remove(cid);
            if (state != null
                    && parts.currentPin(cid).filter(PinNeed::isMovable).isPresent()) {
                copies.put(cid, state);
            }
        }
        if (!copies.isEmpty()) {
            controller
                    .controllingPeer()
                    .map(peer -> parts.queries.ask(peer, QUERY, new FailedCopies(copies)))
                    .filter(outcome -> outcome.kind() == PeerOutcome.Kind.FAILED)
                    .ifPresent(PeerOutcome::orThrow);
        }
        return Next.IDLE;
    }
}
