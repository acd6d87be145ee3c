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

/**
 * Frees space without an operator: first it collects garbage, which includes cached blocks, and only then it unpins as
 * much reclaimable content as is still needed. For one thread at a time; blocks.
 */
final class SpaceRecovery {
    /** The share of the capacity that is freed beyond the need, so that the next write does not start another walk. */
    private static final int MARGIN_PERCENT = 2;

    private static final int MAX_RELEASES = 8;
    /** Waiting writes are checked after this many removed blocks, because the check looks at the disk. */
    private static final int GRANT_INTERVAL = 512;

    private final GcSettings settings;
    private final GcRunner runner;
    private final ReclaimableSources sources;
    private final SpaceRequests requests;
    private final GcStatus status;

    SpaceRecovery(
            GcSettings settings, GcRunner runner, ReclaimableSources sources, SpaceRequests requests, GcStatus status) {
        this.settings = settings;
        this.runner = runner;
        this.sources = sources;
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
            // blocks that were read during the collection survived it, and must not displace the trash
            long cached = store.garbage().cachedBytes() - cachedBefore;
            RepoStat stat = store.stat();
            long excess = stat.repoBytes() - cached - settings.watermarkBytes(stat) + 1;
            // a disk that is unmounted for a moment must not cost the trash
            boolean keepsWatermark =
                    settings.watermarkPercent() > 0 && !store.damage().disks().hasFailedDisk();
            if (excess > 0) {
                store.garbage().rememberIfCollected();
            }
            long needed = Math.max(keepsWatermark ? excess : 0, requests.shortfallOfPins(store));
            long margin = GcSettings.share(stat, MARGIN_PERCENT);
            if (needed <= 0 || releases == MAX_RELEASES) {
                return freed > margin / 2;
            }
            // content that shares its blocks with other pins frees less than its size, so later rounds ask for more
            long asked = (needed + margin) << Math.max(0, releases - 1);
            if (!sources.release(asked)) {
                status.exhausted(stat);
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
