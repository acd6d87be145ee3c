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
package org.pinion.client.upload;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pinion.client.add.FileWalk;
import org.pinion.client.add.LocalFile;
import org.pinion.client.add.UploadListener;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;

/** Forgets the cached files of which the cluster lacks a block. It runs before the add, which would time out meanwhile. For one thread. */
final class CachedFileCheck {
    private final HashCache cache;
    private final Function<List<Cid>, FoundBlocks> lookUp;
    private final UploadListener listener;

    /** A stack, so that the walk goes deep first and stays small. */
    private final Deque<Wanted> pending = new ArrayDeque<>();

    private record Wanted(Cid cid, CachedFile file) {}

    private static final class CachedFile {
        final UUID key;
        final long bytes;
        long openBlocks = 1;
        boolean isIncomplete;

        CachedFile(UUID key, long bytes) {
            this.key = key;
            this.bytes = bytes;
        }
    }

    CachedFileCheck(HashCache cache, Function<List<Cid>, FoundBlocks> lookUp, UploadListener listener) {
        this.cache = cache;
        this.lookUp = lookUp;
        this.listener = listener;
    }

    void run(FileWalk walk) throws IOException {
        for (LocalFile file = walk.next(); file != null; file = walk.next()) {
            UUID key = cache.key(file);
            DagRoot root = key == null ? null : cache.get(key);
            if (key != null && root != null) {
                pending.push(new Wanted(root.cid(), new CachedFile(key, file.bytes())));
            }
            while (pending.size() >= BlockLookup.MAX_BLOCKS) {
                checkBatch();
            }
        }
        while (!pending.isEmpty()) {
            checkBatch();
        }
    }

    private void checkBatch() {
        List<FoundBlocks.Result> results = lookUp.apply(pending.stream()
                        .limit(BlockLookup.MAX_BLOCKS)
                        .map(Wanted::cid)
                        .toList())
                .blocks();
        List<Wanted> answered =
                Stream.generate(pending::pop).limit(results.size()).toList();
        for (int i = 0; i < results.size(); i++) {
            CachedFile file = answered.get(i).file;
            if (!results.get(i).present()) {
                file.isIncomplete = true;
                cache.remove(file.key);
            } else if (!file.isIncomplete) {
                results.get(i).links().forEach(link -> pending.push(new Wanted(link, file)));
                file.openBlocks += results.get(i).links().size() - 1;
                listener.skipped(file.openBlocks == 0 ? file.bytes : 0);
            }
        }
    }
}
