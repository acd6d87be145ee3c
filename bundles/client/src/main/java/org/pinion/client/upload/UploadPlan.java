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
import java.io.InputStream;
import java.nio.file.Path;
import java.time.InstantSource;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.client.add.FileTree;
import org.pinion.client.add.FileWalk;
import org.pinion.client.add.LocalFile;
import org.pinion.client.add.UploadListener;
import org.pinion.client.http.ChunkedOutput;
import org.pinion.client.http.StreamedBody;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.dag.unixfs.ImportOptions;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.ClusterException;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddParams;

/**
 * Makes the bodies for the attempts of one upload. New content is streamed and hashed by the peer, whose output fills the cache; the client
 * hashes only when a sample shows that the cluster has a part of it, or that it repeats itself. For the caller's thread.
 */
public final class UploadPlan implements AutoCloseable {
    private static final int MAX_UNCONFIRMED = 50_000;

    private final FileTree files;
    private final AddParams params;
    private final List<Cid> sample;
    private final int leaves;
    private final HashCache cache;

    /** The keys of the streamed files whose CIDs the peer has yet to report, by path. */
    private final Map<String, UUID> unconfirmed = new ConcurrentHashMap<>();

    private OmittedFolders omitted = new OmittedFolders();

    private UploadPlan(FileTree files, AddParams params, List<Cid> sample, HashCache cache) {
        this.files = files;
        this.params = params;
        leaves = sample.size();
        this.sample = Stream.concat(sample.stream(), cache.sample(ContentSample.MAX_LEAVES).stream())
                .toList();
        this.cache = cache;
    }

    /**
     * Samples the files; returns null if they are to be streamed once.
     *
     * @param cluster identifies the peers, so that the CIDs which one cluster has reported are not used with another
     */
    public static @Nullable UploadPlan of(FileTree files, AddParams params, String cluster) throws IOException {
        Set<String> names = new HashSet<>();
        for (Path file : files.files()) {
            names.add(FileTree.name(file));
        }
        // The peer's output could not be told apart for two files of one name.
        if (names.size() < files.files().size()
                || !files.isUnread()
                || !UploadParams.sendsPlainFiles(params)
                || params.shard()
                || params.noCopy()
                || params.progress()) {
            return null;
        }
        ImportOptions options;
        try {
            options = UploadParams.importOptions(params);
        } catch (ClusterException leftToThePeer) {
            return null;
        }
        List<Cid> sample = ContentSample.of(files.walk(), options, params.attributes());
        if (sample.isEmpty()) {
            return null;
        }
        List<Path> paths = files.files().stream()
                .map(file -> file.toAbsolutePath().normalize())
                .toList();
        HashCache cache = new HashCache(
                files.options().hashCache(),
                cluster + paths + options + params.attributes(),
                new TrustedTimes(InstantSource.system()));
        if (!files.options().rehash()) {
            cache.load();
        }
        return new UploadPlan(files, params, sample, cache);
    }

    /** Blocks of the files and of their last upload. */
    public List<Cid> sample() {
        return sample;
    }

    /** Whether the cluster has a part of the files as they are now, and not merely their last upload. */
    public boolean isPartlyPresent(FoundBlocks ofSample) {
        return ofSample.blocks().stream().limit(leaves).anyMatch(FoundBlocks.Result::present);
    }

    /** Whether so little is new that reading it twice costs less than offering all the rest block by block. */
    private boolean isMostlyPresent(FoundBlocks ofSample) {
        return 4
                        * ofSample.blocks().stream()
                                .limit(leaves)
                                .filter(FoundBlocks.Result::present)
                                .count()
                >= 3L * leaves;
    }

    /** Whether the sample has the same leaf twice, as that of a sparse file does. */
    public boolean hasEqualLeaves() {
        return sample.stream().limit(leaves).distinct().count() < leaves;
    }

    /** A body with all content. */
    public StreamedBody streamed(UploadListener listener) {
        unconfirmed.clear();
        FileWalk walk = files.walk();
        return new MultipartBody() {
            @Override
            void writeParts(ChunkedOutput out) throws IOException {
                for (LocalFile file = local(() -> walk.next(listener));
                        file != null;
                        file = local(() -> walk.next(listener))) {
                    writeFile(file, out);
                }
            }

            private void writeFile(LocalFile file, ChunkedOutput out) throws IOException {
                UUID key = cache.key(file);
                ReadOutcome outcome = new ReadOutcome(listener);
                try (InputStream content = local(() -> walk.open(file, listener::sent, outcome))) {
                    if (content != null) {
                        beginPart(file.entry(content), out);
                        copy(content, out);
                    }
                }
                if (key != null && outcome.isWhole() && unconfirmed.size() < MAX_UNCONFIRMED) {
                    unconfirmed.put(file.path(), key);
                }
            }
        };
    }

    /** Looks the known files and folders up, and returns a body without the blocks that the cluster has. */
    public StreamedBody incremental(
            Function<List<Cid>, FoundBlocks> lookUp, FoundBlocks ofSample, UploadListener listener) throws IOException {
        unconfirmed.clear();
        cache.beginAttempt();
        // The holders verify every block of a rehash, so they report no folder as complete.
        boolean hashesUncached = !files.options().rehash() && isMostlyPresent(ofSample);
        omitted = cache.isEmpty() && !hashesUncached
                ? new OmittedFolders()
                : new CachedFileCheck(cache, lookUp, listener).run(files.walk(), params, hashesUncached);
        return new IncrementalBody(files.walk(), params, cache, lookUp, ofSample.repeatableLeaves(), listener)
                .without(omitted);
    }

    /** Adds the lines of the entries that the last {@link #incremental} body leaves out to the peer's output. */
    public AddOutput withOmittedLines(AddOutput output) {
        return omitted.restoringLines(output);
    }

    /** Takes a line of the peer's output. That of a published name has no size, and is not about a path. */
    public void added(AddOutput.Added line) {
        Cid cid = line.cid();
        if (cid != null && line.size() > 0) {
            cache.put(unconfirmed.remove(line.name()), cid, line.size());
        }
    }

    /** Saves the cache. */
    @Override
    public void close() {
        cache.save();
    }
}
