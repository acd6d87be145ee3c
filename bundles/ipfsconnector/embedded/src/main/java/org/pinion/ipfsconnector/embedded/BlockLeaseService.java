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
import org.pinion.ipfsconnector.embedded.gc.LeaseRelease;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.BlockLeaseProtocol;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retain;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retained;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Answers {@link BlockLeaseProtocol}, and ends leases when they expire or an operator asks. Thread-safe. */
final class BlockLeaseService implements AutoCloseable {
    private static final Duration EXPIRY_INTERVAL = Duration.ofMinutes(1);

    private final CurrentRepo repos;
    private final Guards guards;
    private final Part<Members> members;
    private final Job expiry;

    BlockLeaseService(CurrentRepo repos, Guards guards, Parts parts, Executors executors) {
        this.repos = repos;
        this.guards = guards;
        members = parts.of(Members.class);
        expiry =
                Job.define("ipfs.leases", JobScope.EVERY_PEER, parts, executors).build(this::expire);
        expiry.wakeAfter(EXPIRY_INTERVAL);
        LeaseRelease release = new LeaseRelease(parts);
        Queries queries = new Queries(parts);
        queries.answer(
                LeaseRelease.QUERY, (caller, request) -> release.run(repos.get().blocks(), request));
        queries.answer(BlockLeaseProtocol.RETAIN, this::retain);
        queries.answer(BlockLeaseProtocol.END, (caller, request) -> {
            NodeRepo repo = repos.get();
            repo.blocks().leases().end(request, repo.health().subtrees());
            return Query.EMPTY;
        });
    }

    private Retained retain(PeerId caller, Retain request) {
        boolean allowed = members.get().snapshot().of(caller).mayHoldContent();
        Denylist denylist = guards.denylist();
        // A denylist has to see every block.
        Retain permitted =
                denylist.isEmpty() ? request : new Retain(request.lease(), request.blocks(), request.verify(), false);
        NodeRepo repo = repos.get();
        return repo.blocks()
                .leases()
                .retain(
                        permitted,
                        cid -> !allowed || denylist.blocks(cid),
                        repo.health().subtrees());
    }

    private Next expire(JobRun run) {
        NodeRepo repo = repos.now();
        if (repo != null) {
            repo.blocks().leases().expire();
            try {
                repo.blocks().pendingPins().saveAges();
            } catch (ClusterException refused) {
                // The runner's backoff would delay the expiry, which a full disk needs most.
                run.partlyFailed(refused);
            }
        }
        return Next.after(EXPIRY_INTERVAL);
    }

    @Override
    public void close() {
        expiry.close();
    }
}
