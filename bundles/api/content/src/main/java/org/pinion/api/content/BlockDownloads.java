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
package org.pinion.api.content;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Reservations;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.exec.Reservation;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.ipfsconnector.IpfsBlocks;

/** Runs the block downloads of all requests, and bounds their number and their memory. Thread-safe. */
final class BlockDownloads implements AutoCloseable {
    /** The state of a request that waits for a block. It keeps none of the blocks on its path. */
    private static final int LOOKUP_BYTES = 32 << 10;

    private static final int MAX_RUNNING = 48;

    /** A paused peer blocks its downloads until they time out, and must leave threads for the other peers. */
    private static final int MAX_RUNNING_PER_LOCATION = 8;

    private static final int MAX_WAITING = 1024;

    /** Readers share this many prefetched blocks, but each gets at least one. */
    private static final int SHARED_PREFETCHES = 32;

    private static final int MAX_PREFETCHES = 8;

    private final ContentServices services;
    private final Workers workers;
    private final MemberNodes memberNodes;
    private final AtomicInteger readers = new AtomicInteger();

    /** For each location, its unfinished downloads in order; the first ones are running. Guarded by itself. */
    private final Map<BlockLocation, List<Job>> jobs = new HashMap<>();

    /** The member that sent a block last. Requests ask it first, because the files of a directory are read one by one. */
    private volatile @Nullable BlockLocation recentMember;

    BlockDownloads(ContentServices services) {
        this.services = services;
        this.memberNodes = new MemberNodes(services);
        this.workers = services.executors().workers("api.content.blocks", MAX_RUNNING, MAX_WAITING);
    }

    /** The download of one block from one location; it fails if the block is not there. */
    static final class Download extends CompletableFuture<byte[]> {
        private final BlockLocation location;

        private Download(BlockLocation location) {
            this.location = location;
        }

        BlockLocation location() {
            return location;
        }

        boolean succeeded() {
            return isDone() && !isCompletedExceptionally();
        }
    }

    private record Job(Download download, Supplier<byte @Nullable []> read) {}

    ContentServices services() {
        return services;
    }

    /**
     * Admits a lookup on a thread of an API. It does not wait for the budget, because that would occupy the thread too.
     *
     * @throws ClusterException {@code UNAVAILABLE} if the budget has no room for it
     */
    Reservation reserveLookup(Caller caller) {
        return Reservations.await(
                services.executors().memory().reserve(MemoryUse.LOOKUP, caller.user(), LOOKUP_BYTES, Duration.ZERO));
    }

    /** Counts a reader among those that share the prefetches; it must call {@link #leave}. */
    void enter() {
        readers.incrementAndGet();
    }

    MemberNodes memberNodes() {
        return memberNodes;
    }

    void leave() {
        readers.decrementAndGet();
    }

    /** Bitswap needs no thread for a block, so it can have more under way. */
    int maxPrefetches(boolean byBitswap) {
        return Math.max(
                1,
                Math.min(
                        byBitswap ? SHARED_PREFETCHES : MAX_PREFETCHES,
                        SHARED_PREFETCHES / Math.max(1, readers.get())));
    }

    @Nullable
    BlockLocation recentMember() {
        return recentMember;
    }

    /** Notes the location that delivered a block first. */
    void delivered(BlockLocation location) {
        if (location instanceof BlockLocation.Member) {
            recentMember = location;
        }
    }

    /** Starts a download without blocking. */
    Download start(BlockLocation location, Cid cid, Duration timeout) {
        Download download = new Download(location);
        if (location instanceof BlockLocation.Member member) {
            submit(new Job(download, () -> BlockQueries.download(services.queries(), member.peer(), cid, timeout)));
        } else if (location == BlockLocation.Node.STORAGE) {
            submit(new Job(download, () -> services.readStored(cid)));
        } else if (location != BlockLocation.Node.NETWORK) {
            follow(
                    download,
                    services.retrieval()
                            .call(node -> location == BlockLocation.Node.MEMBER_NODES
                                    ? node.fetchFromMembers(cid)
                                    : node.fetchFromNetwork(cid))
                            .toCompletableFuture());
        } else if (services.blockstore().now() != null) {
            fetchFromNetwork(download, cid);
        } else {
            // Each search in Kubo occupies one of the connector's threads, which status checks need too.
            submit(new Job(download, () -> {
                fetchFromNetwork(download, cid);
                return download.exceptionally(failure -> null).join();
            }));
        }
        return download;
    }

    /** The number of waiting jobs is bounded by the readers and their prefetches, because cancelled ones are dropped. */
    private void submit(Job job) {
        synchronized (jobs) {
            List<Job> queue = jobs.computeIfAbsent(job.download().location(), any -> new ArrayList<>());
            if (queue.size() >= MAX_RUNNING_PER_LOCATION) {
                queue.subList(MAX_RUNNING_PER_LOCATION, queue.size())
                        .removeIf(waiting -> waiting.download().isDone());
                queue.add(job);
                return;
            }
            queue.add(job);
        }
        run(job);
    }

    private void run(Job job) {
        Download download = job.download();
        workers.<byte[]>call(
                        "too many blocks are being read",
                        () -> download.isDone() ? null : job.read().get())
                .whenComplete((data, failure) -> {
                    if (data != null) {
                        download.complete(data);
                    } else {
                        download.completeExceptionally(
                                failure == null
                                        ? new ClusterException(ErrorCode.NOT_FOUND, "not stored there")
                                        : failure);
                    }
                    finished(job).ifPresent(this::run);
                });
    }

    /** Returns the waiting job that takes the place of this one. */
    private Optional<Job> finished(Job job) {
        BlockLocation location = job.download().location();
        synchronized (jobs) {
            List<Job> queue = Objects.requireNonNull(jobs.get(location));
            queue.remove(job);
            if (queue.isEmpty()) {
                jobs.remove(location);
            }
            return queue.stream().skip(MAX_RUNNING_PER_LOCATION - 1).findFirst();
        }
    }

    private void fetchFromNetwork(Download download, Cid cid) {
        IpfsBlocks network = services.network().now();
        if (network == null) {
            download.completeExceptionally(new ClusterException(ErrorCode.UNAVAILABLE, "it is not running"));
            return;
        }
        follow(download, network.getBlock(cid));
    }

    private static void follow(Download download, CompletableFuture<byte[]> fetch) {
        fetch.whenComplete((data, failure) -> {
            if (failure == null) {
                download.complete(data);
            } else {
                download.completeExceptionally(failure);
            }
        });
        download.whenComplete((data, failure) -> fetch.cancel(false));
    }

    @Override
    public void close() {
        workers.close();
    }
}
