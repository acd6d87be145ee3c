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
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.repair.common.RepairParts;
import org.pinion.maintenance.repair.peers.ClusterWatch;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.PinInfo;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.CopyState;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/**
 * Asks the holders, one after another, which of their copies have failed. This covers peers that do not report failures by
 * themselves, and reports that were lost. It runs while this peer controls. Any thread.
 */
final class FailurePollJob {
    private static final int PAGE = WorkQueue.MAX_QUEUED / 2;
    private static final Next NEXT_PAGE = Next.after(Duration.ofSeconds(1));

    private static final Next RETRY_AFTER_REFUSAL = Next.after(Duration.ofSeconds(10));

    private final RepairParts parts;
    private final RepairJobs controller;
    private final ClusterWatch watch;
    private final Job job;
    private final AtomicBoolean requested = new AtomicBoolean();

    /** The peers that are still to be asked, each with the number of its failures that have been read. */
    private final Map<PeerId, Long> due = new LinkedHashMap<>();

    private long nextRoundNanos;

    FailurePollJob(RepairParts parts, RepairJobs controller, ClusterWatch watch) {
        this.parts = parts;
        this.controller = controller;
        this.watch = watch;
        job = parts.job("repair.failure-polls", JobScope.EVERY_PEER).build(this::poll);
    }

    /** Begins a round now, and further ones until the controller loses control or has to count the pins again. */
    void restart() {
        requested.set(true);
        job.wake();
    }

    private Next poll(JobRun run) {
        if (watch.isRefusedByDeputy()) {
            askDeputyAgain(run);
        }
        Next next = pollHolders(run);
        return watch.isRefusedByDeputy() ? next.orSooner(RETRY_AFTER_REFUSAL) : next;
    }

    /** A refusal may only mean that the deputy had not admitted this peer yet. Once it has, each would leave the control to the other. */
    private void askDeputyAgain(JobRun run) {
        controller.deputy().ifPresent(deputy -> {
            try {
                page(deputy, 0);
                watch.acceptedByDeputy();
                controller.reconsider();
            } catch (ClusterException e) {
                run.progress(parts.name(deputy) + " does not accept this peer: " + e.getMessage());
            }
        });
    }

    private Next pollHolders(JobRun run) {
        ControllerStatus status = controller.status();
        if (!status.cluster().isControlledBy(parts.self) || status.scanning()) {
            due.clear();
            return Next.IDLE;
        }
        long now = parts.executors.nanoTime();
        if (requested.getAndSet(false) || now - nextRoundNanos >= 0) {
            // Trackers notice lost pins and retry at this interval. Without jitter, every poll could coincide with a
            // retry.
            long interval = parts.config.get().settings().pinRecoverInterval().toNanos();
            nextRoundNanos = now + interval + parts.executors.random().nextLong(1 + interval / 2);
            run.progress("");
            controller.deputy().ifPresent(deputy -> due.putIfAbsent(deputy, 0L));
            status.holders().stream()
                    .filter(status.cluster().online()::contains)
                    .sorted()
                    .forEach(holder -> due.putIfAbsent(holder, 0L));
        }
        new LinkedHashMap<>(due).forEach((peer, skip) -> {
            if (!run.isStopping() && (skip == 0 || controller.isIdle())) {
                ask(run, peer, skip);
            }
        });
        return due.isEmpty() ? Next.after(Duration.ofNanos(nextRoundNanos - now)) : NEXT_PAGE;
    }

    private void ask(JobRun run, PeerId peer, long skip) {
        due.remove(peer);
        try {
            Map<Cid, CopyState> page = page(peer, skip);
            controller.failedAt(peer, page);
            if (page.size() == PAGE) {
                due.put(peer, skip + PAGE);
            }
        } catch (ClusterException e) {
            if (e.code() == ErrorCode.FORBIDDEN && controller.deputy().equals(Optional.of(peer))) {
                watch.refusedByDeputy();
                controller.reconsider();
            }
            // The fault is that peer's, and the next round asks again.
            run.progress(parts.name(peer) + " did not list its failed pins: " + e.getMessage());
        }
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
