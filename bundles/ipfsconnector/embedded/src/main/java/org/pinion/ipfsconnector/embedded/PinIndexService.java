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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CancellationException;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.pinstore.PinIndexer;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodePinIndex;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** The node's {@link NodePinIndex}, and the job that keeps the index complete. The job runs only while it has work. Thread-safe. */
final class PinIndexService implements NodePinIndex, AutoCloseable {
    private static final int PACING = 2;

    private final CurrentRepo repos;
    private final Job job;
    private volatile @Nullable PinIndexer indexer;

    PinIndexService(CurrentRepo repos, Parts parts, Executors executors) {
        this.repos = repos;
        job = Job.define("ipfs.index", JobScope.EVERY_PEER, parts, executors)
                .paced(PACING, Duration.ofMinutes(1))
                .build(this::step);
    }

    /** Maintains the index of a repository that was just opened, instead of the former one. */
    void maintain(NodeRepo repo) {
        PinIndexer opened = new PinIndexer(repo.blocks(), repo.pins(), repo.health());
        indexer = opened;
        opened.onWork(job::wake);
    }

    private Next step(JobRun run) {
        PinIndexer current = repos.now() == null ? null : indexer;
        if (current == null) {
            return Next.IDLE;
        }
        Next next = current.step(() -> {
            if (run.isStopping()) {
                throw new CancellationException("the IPFS node is closing");
            }
        });
        run.progress(current.progress());
        return next;
    }

    @Override
    public Optional<NodePinIndex.Totals> totals() {
        return repos.get().health().totals();
    }

    @Override
    public IpfsPinStatus listedAs(Cid root) {
        NodeRepo repo = repos.get();
        return repo.blocks().damage().hasPin(root) ? IpfsPinStatus.UNPINNED : repo.recordedStatus(root);
    }

    @Override
    public void close() {
        job.close();
    }
}
