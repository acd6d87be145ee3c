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
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.api.content.BlockDownloads.Download;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.query.PeerNames;

/**
 * Finds one block. It tries the likely locations, then the members that say that they have the block, then the IPFS
 * network. The next location is tried when all earlier ones have failed, or in parallel when they are slow, so a paused peer
 * costs one second and not a timeout. For one thread.
 */
final class BlockSearch {
    private static final long PATIENCE_NANOS = Duration.ofSeconds(1).toNanos();
    private static final int MAX_NAMED_PEERS = 5;

    private final BlockDownloads downloads;
    private final ContentServices services;
    private final Cid cid;
    private final Duration timeout;
    private final BlockLocation.Node lastResort;
    private final Deque<BlockLocation> candidates = new ArrayDeque<>();
    private final Map<BlockLocation, Download> started = new HashMap<>();

    /** Released whenever a download or a probe ends. */
    private final Semaphore changes = new Semaphore(0);

    /** Empty until the likely locations have been tried. */
    private final Map<PeerId, CompletableFuture<Boolean>> probes = new LinkedHashMap<>();

    private boolean probed;

    /**
     * @param likely the locations to try first, in order
     * @param lastResort how the IPFS node is asked when no member has the block
     */
    BlockSearch(
            BlockDownloads downloads,
            Cid cid,
            Duration timeout,
            List<BlockLocation> likely,
            BlockLocation.Node lastResort) {
        this.lastResort = lastResort;
        this.downloads = downloads;
        this.services = downloads.services();
        this.cid = cid;
        this.timeout = timeout;
        candidates.addAll(likely);
    }

    /**
     * Returns the first download that succeeds.
     *
     * @param first a download of the block that has been started already
     * @throws HttpStatusException 504 if the block is not found in time
     */
    Download run(Download first, RequestDeadline deadline) {
        watch(first);
        // A prefetch from a location that has since been overtaken is not worth waiting for.
        long nextStep = deadline.now() + (first.location().equals(candidates.peek()) ? PATIENCE_NANOS : 0);
        try {
            while (true) {
                // Read before the results, so that a download that ends in between is not taken for a failure.
                boolean idle = started.values().stream().allMatch(Download::isDone);
                boolean answered = probes.values().stream().allMatch(CompletableFuture::isDone);
                for (Download download : started.values()) {
                    if (download.succeeded()) {
                        return download;
                    }
                }
                boolean overdue = deadline.now() - nextStep >= 0;
                if ((idle || overdue) && step(answered || overdue)) {
                    nextStep = deadline.now() + PATIENCE_NANOS;
                } else if (idle && answered) {
                    throw missing();
                } else {
                    changes.tryAcquire(deadline.nextWaitNanos(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (KuboApiException over) {
            throw over.isTimeout() ? missing() : over;
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the content endpoints are stopping", e);
        } finally {
            started.values().forEach(download -> download.cancel(false));
        }
    }

    /** Tries one more location or probes the members, and returns whether there was anything left to do. */
    private boolean step(boolean mayUseNetwork) {
        probes.forEach((peer, probe) -> {
            if (probe.isDone() && !probe.isCompletedExceptionally() && probe.join()) {
                candidates.add(new BlockLocation.Member(peer));
            }
        });
        candidates.removeIf(started::containsKey);
        if (!candidates.isEmpty()) {
            watch(downloads.start(candidates.remove(), cid, timeout));
        } else if (!probed) {
            probeMembers();
        } else if (mayUseNetwork && !started.containsKey(lastResort)) {
            connectToUnansweringMembers();
            watch(downloads.start(lastResort, cid, timeout));
        } else {
            return false;
        }
        return true;
    }

    private void watch(Download download) {
        started.put(download.location(), download);
        notifyAtEnd(download);
    }

    private void notifyAtEnd(CompletableFuture<?> work) {
        work.whenComplete((result, failure) -> changes.release());
    }

    private void probeMembers() {
        probed = true;
        PeerNames names = services.names().now();
        if (names == null) {
            return;
        }
        for (PeerId peer : names.members()) {
            if (!peer.equals(services.self()) && names.isAlive(peer)) {
                CompletableFuture<Boolean> probe = BlockQueries.probe(services.queries(), peer, cid);
                probes.put(peer, probe);
                notifyAtEnd(probe);
            }
        }
    }

    /** Peers of IPFS Cluster and peers that do not trust this one share their blocks only by bitswap. */
    private void connectToUnansweringMembers() {
        probes.forEach((peer, probe) -> {
            if (probe.isCompletedExceptionally()) {
                downloads.memberNodes().connect(peer);
            }
        });
    }

    private HttpStatusException missing() {
        StringBuilder text = new StringBuilder("block " + cid + " is missing: no reachable peer sent it");
        Download network = started.get(lastResort);
        Throwable failure =
                network == null ? null : network.handle((data, e) -> e).getNow(null);
        if (failure == null) {
            text.append(", and the IPFS node did not find it within ").append(GoDuration.format(timeout));
        } else {
            text.append(", and the IPFS node failed (")
                    .append(ClusterException.of(failure).getMessage())
                    .append(')');
        }
        List<String> silent = silentMembers();
        if (!silent.isEmpty()) {
            text.append("; no response from ")
                    .append(String.join(", ", silent.subList(0, Math.min(silent.size(), MAX_NAMED_PEERS))))
                    .append(silent.size() > MAX_NAMED_PEERS ? " and others" : "");
        }
        return new HttpStatusException(504, text + "; check the status of the pin, or start a peer that holds it");
    }

    private List<String> silentMembers() {
        PeerNames names = services.names().now();
        if (names == null) {
            return List.of();
        }
        return names.members().stream()
                .filter(peer -> {
                    CompletableFuture<Boolean> probe = probes.get(peer);
                    return probe == null ? !names.isAlive(peer) : !probe.isDone() || probe.isCompletedExceptionally();
                })
                .map(names::name)
                .toList();
    }
}
