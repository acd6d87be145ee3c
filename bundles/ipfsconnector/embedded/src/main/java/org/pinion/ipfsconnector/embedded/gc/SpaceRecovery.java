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
package org.pinion.ipfsconnector.embedded.gc;

import org.pinion.ipfsconnector.embedded.blockstore.Blockstore;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.spi.RepoStat;
import org.pinion.spi.capacity.ReclaimableContent;
import org.pinion.spi.part.Part;

/**
 * Frees space without an operator: it collects garbage, which includes cached blocks. Only if the repair of a live pin
 * still lacks space after that, it unpins as much of the trash as is needed. For one thread at a time; blocks.
 */
final class SpaceRecovery {
    /** The share of the capacity that is freed beyond the need, so that the next write does not start another walk. */
    private static final int MARGIN_PERCENT = 2;

    private static final int MAX_RELEASES = 8;
    /** Waiting writes are checked after this many removed blocks, because the check looks at the disk. */
    private static final int GRANT_INTERVAL = 512;

    private final GcSettings settings;
    private final GcRunner runner;
    private final Part<ReclaimableContent> trash;
    private final SpaceRequests requests;
    private final GcStatus status;

    SpaceRecovery(
            GcSettings settings,
            GcRunner runner,
            Part<ReclaimableContent> trash,
            SpaceRequests requests,
            GcStatus status) {
        this.settings = settings;
        this.runner = runner;
        this.trash = trash;
        this.requests = requests;
        this.status = status;
    }

    /** Returns whether it freed enough space to be worth its cost. */
    boolean run(NodeRepo repo, GcTrigger trigger) {
        if (trigger == GcTrigger.RESUMED) {
            // A part of a collection does not show that the trash has to go.
            return collect(repo, trigger).obstacle() == null;
        }

        Blockstore store = repo.blocks();
        long freed = 0;
        for (int releases = 0; ; releases++) {
            long cachedBefore = store.garbage().cachedBytes();
            GarbageCollector done = collect(repo, trigger);
            freed += done.removedBytes();
            if (done.obstacle() != null) {
                // unpinning would free nothing
                return false;
            }
            // blocks that were read during the collection survived it, and the next one removes them
            long cached = store.garbage().cachedBytes() - cachedBefore;
            RepoStat stat = store.stat();
            boolean staysAbove = stat.repoBytes() - cached >= settings.watermarkBytes(stat);
            if (staysAbove) {
                store.garbage().rememberIfCollected();
            }
            long needed = requests.shortfallOfRepairs(store);
            long margin = GcSettings.share(stat, MARGIN_PERCENT);
            // content that shares its blocks with other pins frees less than its size, so later rounds ask for more
            long asked = (needed + margin) << Math.max(0, releases - 1);
            ReclaimableContent content = trash.now();
            if (needed <= 0 || releases == MAX_RELEASES || content == null || !content.release(asked)) {
                // a failed disk is a problem of its own
                if (staysAbove && !store.damage().disks().hasFailedDisk()) {
                    status.exhausted(stat, content);
                }
                return freed > margin / 2;
            }
            status.released(asked);
        }
    }

    private GarbageCollector collect(NodeRepo repo, GcTrigger trigger) {
        try (GcRunner.Run run = runner.start(repo, trigger)) {
            for (long results = 0; run.next() != null; results++) {
                if (results % GRANT_INTERVAL == 0) {
                    requests.grant(repo.blocks());
                }
            }
            requests.grant(repo.blocks());
            return run.collector();
        }
    }
}
