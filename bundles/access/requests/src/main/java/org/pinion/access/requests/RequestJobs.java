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
package org.pinion.access.requests;

import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.DormantListener;
import org.pinion.toolkit.job.internal.KeyQueue;

/**
 * The jobs that index requests, complete interrupted writes and check changed requests. They have no timer while the cluster has no
 * requests. The listeners never block.
 */
final class RequestJobs implements StatusListener {

    /** A change is left alone this long, because the peer that made it is normally about to complete it. */
    private static final Duration SETTLE = Duration.ofSeconds(2);

    private static final Duration CHECKPOINT_INTERVAL = Duration.ofMinutes(1);
    private static final int MAX_DUE = 50_000;

    private final RequestServices services;
    private final RequestRecords records;
    private final RequestIndexer indexer;
    private final SharedPins pins;

    private final Part<PinOwners> owners;
    private final RequestSizeJobs sizes;
    private final KeyQueue<Cid> due;
    private final Job indexing;
    private final Job checking;
    private final Job recovery;

    private final DormantListener<StatusListener> statuses;
    private final Consumer<Cid> onOwnersChanged = this::ownersChanged;

    /** Defines the jobs, which end with the parts of the services. */
    RequestJobs(RequestServices services, RequestChanges changes) {
        this.services = services;
        records = services.records();
        indexer = services.indexer();
        pins = services.pins();
        Parts parts = services.parts();
        owners = parts.of(PinOwners.class);
        sizes = new RequestSizeJobs(services, changes);
        due = new KeyQueue<>(services.executors(), MAX_DUE);
        checking = services.job("requests.changes", JobScope.EVERY_PEER).build(this::checkDue);
        recovery = services.job("requests.recovery", JobScope.EVERY_PEER)
                .build(new InterruptedWriteJob(services, onOwnersChanged));

        Part<?>[] sources = {parts.of(Datastore.class), records.storage(), parts.of(PinCodec.class)};
        for (Part<?> source : sources) {
            source.listen(indexer::missedChanges);
        }
        indexing = Job.define("requests.index", JobScope.EVERY_PEER, parts, services.executors())
                .needs(sources)
                .needs(parts.of(PinChanges.class))
                // Under load, changes then share a write. Whoever reads the index applies the pending ones first.
                .paced(19, Duration.ofMillis(50))
                .backoff(new Backoff(Duration.ofSeconds(1), Duration.ofSeconds(5)))
                .build(this::index);
        statuses = new DormantListener<>(parts, StatusListener.class, this, indexer::hasRequests);
        changes.onInterruptedWrite(recovery::wake);
    }

    /** Indexes the requests, and follows their changes. */
    void start() {
        // A concurrent write or a restore can leave a request beside its end.
        records.listen(this::requestChanged, indexer::orderLost, onOwnersChanged);
        indexer.onMissedChanges(indexing::wake);
        indexing.wake();
    }

    private void requestChanged(String key) {
        indexer.changed(key);
        statuses.update();
        indexing.wake();
        if (!services.ownWrites().includes(key)) {
            ownersChanged(Request.cidOf(key));
        }
    }

    private void ownersChanged(Cid cid) {
        checkLater(cid);
        PinOwners cluster = owners.now();
        // If this queue is full, the ledger finds the change in the log.
        if (cluster != null) {
            var unused = cluster.changed(cid);
        }
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        if (status == TrackerStatus.PINNED) {
            checkLater(cid);
        }
    }

    private void checkLater(Cid cid) {
        if (due.add(cid, SETTLE)) {
            checking.wake();
        }
    }

    private Next index(JobRun run) {
        if (indexer.compareIfNeeded(run::isStopping)) {
            // The jobs for sizes find the pins that were completed during the comparison.
            statuses.update();
            recovery.wake();
        }
        indexer.applyAndCheckpoint();
        if (!indexer.hasRequests()) {
            return Next.IDLE;
        }
        sizes.wake();
        // The changes of other tables would otherwise push the stored place out of the log.
        return services.rows().isEmpty() ? Next.IDLE : Next.after(CHECKPOINT_INTERVAL);
    }

    private Next checkDue(JobRun run) {

        if (records.isWritable()) {
            due.process(run, this::check);
        }
        // A timer for each key would cost a thread switch for each pin.
        return due.size() == 0 ? Next.IDLE : Next.after(RequestServices.INTERVAL.dividedBy(2));
    }

    private Next check(Cid cid) {
        if (pins.isLocked(cid)) {
            // The running write may not know of the change that this check is for.
            return Next.after(SETTLE);
        }
        List<Request> requests = records.tidy(cid);
        if (indexer.isCompared()) {
            sizes.check(requests);
        }
        return Next.IDLE;
    }
}
