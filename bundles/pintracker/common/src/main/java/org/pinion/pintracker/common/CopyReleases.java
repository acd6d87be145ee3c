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
package org.pinion.pintracker.common;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.pintracker.common.queue.OperationTable;
import org.pinion.pintracker.common.queue.TrackerOperation;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.pintracker.internal.UnpinnedCopies;
import org.pinion.toolkit.internal.TrashAnchor;

/** Carries out {@link UnpinnedCopies#release}: queues the unpins and reports when they have ended. Owned by the tracker's lane. */
final class CopyReleases {
    private static final int MAX_WAITING = 64;

    private final OperationTable operations;
    private final TrackRows rows;
    private final Predicate<Cid> unpin;
    private final List<Release> waiting = new ArrayList<>();

    /** The unpins of one call. */
    private static final class Release {
        final Deque<Cid> open = new ArrayDeque<>();
        final CompletableFuture<Integer> done;

        /** A root and its anchor are one copy. */
        final Set<Cid> unpinned = new HashSet<>();

        @Nullable
        String error;

        Release(CompletableFuture<Integer> done) {
            this.done = done;
        }
    }

    /** {@code unpin} queues the unpin of a CID if it is due, and returns whether the CID is to be unpinned. */
    CopyReleases(OperationTable operations, TrackRows rows, Predicate<Cid> unpin) {
        this.operations = operations;
        this.rows = rows;
        this.unpin = unpin;
    }

    void start(List<Cid> cids, CompletableFuture<Integer> done) {
        try {
            Release release = new Release(done);
            cids.stream().filter(unpin).forEach(release.open::add);
            if (waiting.size() >= MAX_WAITING) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        MAX_WAITING + " releases already wait for the IPFS node; try again later");
            }
            waiting.add(release);
        } catch (RuntimeException e) {
            done.completeExceptionally(e);
        }
    }

    /** Completes the calls whose unpins have all ended. */
    void check() {
        if (!waiting.isEmpty()) {
            waiting.removeIf(this::completes);
        }
    }

    private boolean completes(Release release) {
        try {
            for (Cid cid = release.open.peek(); cid != null && !release.done.isDone(); cid = release.open.peek()) {
                TrackerOperation operation = operations.get(cid);
                if (operation != null && operation.kind() != TrackerOperation.Kind.PIN) {
                    return false;
                }
                release.open.remove();
                count(release, cid);
            }
        } catch (ClusterException e) {
            release.error = e.getMessage();
        }
        if (release.error == null) {
            release.done.complete(release.unpinned.size());
        } else {
            release.done.completeExceptionally(new ClusterException(ErrorCode.INTERNAL, release.error));
        }
        return true;
    }

    private void count(Release release, Cid cid) {
        TrackRow row = rows.get(cid);
        if (row == null) {
            release.unpinned.add(TrashAnchor.rootOf(cid).orElse(cid));
        } else if (row.phase() == TrackRow.Phase.UNPIN_ERROR) {
            release.error = "cannot unpin " + cid + ": " + row.error();
        }
    }

    /** Fails the calls that still wait. */
    void close() {
        waiting.forEach(release -> release.done.completeExceptionally(new ClusterException(
                ErrorCode.UNAVAILABLE, "the pin tracker is stopping; its successor does the unpins")));
        waiting.clear();
    }
}
