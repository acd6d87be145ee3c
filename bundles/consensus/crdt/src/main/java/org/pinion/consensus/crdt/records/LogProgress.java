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
package org.pinion.consensus.crdt.records;

import java.time.Duration;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.internal.ThreadClock;

/** How far this peer has written its own change log, and how far it has read the others to their ends. Thread-safe; never blocks. */
final class LogProgress {
    private static final int MAX_WAITS = 4096;

    private final Map<PeerId, LogPosition> merged = new HashMap<>();
    private final Set<Wait> waits = new LinkedHashSet<>();
    private final Map<PeerId, ClusterException> stalls = new ConcurrentHashMap<>();
    private volatile End end = End.NONE;
    private volatile @Nullable Echo echo;
    private int rewinds;

    /**
     * The end of a log at one moment.
     *
     * @param epoch that of its last change
     * @param nextEpoch that of the changes that its peer writes from now on
     */
    record End(long epoch, long nextEpoch, long sequence) {
        static final End NONE = new End(0, 0, 0);

        /** Whether a dot belongs to a change that this log's peer has written later. */
        boolean precedes(LogPosition dot) {
            return (dot.epoch() == epoch || dot.epoch() == nextEpoch) && dot.sequence() > sequence;
        }

        boolean isReachedBy(@Nullable LogPosition reader) {
            return sequence == 0
                    || (reader != null
                            && (reader.epoch() == epoch || reader.epoch() == nextEpoch)
                            && reader.sequence() >= sequence);
        }
    }

    private record Wait(PeerId source, End end, CompletableFuture<Void> done) {}

    /** The last entries of this log, all of which one run of another peer has sent. */
    private record Echo(PeerId source, long sourceEpoch, End before, End after) {}

    End end() {
        return end;
    }

    /** The end up to which a reader may lack entries. It does not need those back that it has sent in its present epoch. */
    End endFor(PeerId reader, long readerEpoch) {
        End now = end;
        Echo last = echo;
        return last != null && last.after.equals(now) && last.source.equals(reader) && last.sourceEpoch == readerEpoch
                ? last.before
                : now;
    }

    /** All entries since an earlier end are copies of those in a page of another peer. For the lane. */
    void copied(PeerId source, long sourceEpoch, End before) {
        Echo last = echo;
        boolean goesOn = last != null
                && last.after.equals(before)
                && last.source.equals(source)
                && last.sourceEpoch == sourceEpoch;
        echo = new Echo(source, sourceEpoch, last != null && goesOn ? last.before : before, end);
    }

    void written(End now) {
        end = now;
    }

    /** Only a page at the end of a log counts. One before it may have passed the old entry of a record, and not reached the new one. */
    void merged(PeerId source, RecordProtocol.Page page) {
        stalls.remove(source);
        if (!page.isLast()) {
            return;
        }
        List<Wait> over;
        synchronized (this) {
            merged.put(source, page.position());
            over = waits.stream()
                    .filter(wait -> wait.source.equals(source) && wait.end.isReachedBy(page.position()))
                    .toList();
        }
        over.forEach(wait -> wait.done.complete(null));
    }

    /** The disk has refused a page of a source. Waits for its log fail at once until a page is merged. */
    void stalled(PeerId source, ClusterException reason) {
        List<Wait> over;
        synchronized (this) {
            stalls.put(source, reason);
            over = waits.stream().filter(wait -> wait.source.equals(source)).toList();
        }
        over.forEach(wait -> wait.done.completeExceptionally(reason));
    }

    Set<PeerId> stalledSources() {
        return Collections.unmodifiableSet(stalls.keySet());
    }

    /** The positions in all other logs have been reset. */
    synchronized void rewound() {
        merged.clear();
        rewinds++;
    }

    /** How often that has happened. A stream that is older than the last time has to begin again. */
    synchronized int rewinds() {
        return rewinds;
    }

    /** Whether this peer has reached the end of a log at some time since it opened its own, or last reset its positions. */
    synchronized boolean hasReachedEnd(PeerId source) {
        return merged.containsKey(source);
    }

    synchronized boolean anyReachedEnd(Predicate<PeerId> sources) {
        return merged.keySet().stream().anyMatch(sources);
    }

    synchronized boolean hasMerged(PeerId source, End wanted) {
        return wanted.isReachedBy(merged.get(source));
    }

    /** Completes when another peer's log has been merged up to an end, and fails after the timeout. */
    CompletableFuture<Void> awaitMerged(PeerId source, End wanted, Duration timeout) {
        Wait wait = new Wait(source, wanted, new CompletableFuture<>());
        synchronized (this) {
            if (hasMerged(source, wanted)) {
                return CompletableFuture.completedFuture(null);
            }
            ClusterException stall = stalls.get(source);
            if (stall != null) {
                return CompletableFuture.failedFuture(stall);
            }
            if (waits.size() >= MAX_WAITS) {
                return CompletableFuture.failedFuture(
                        new ClusterException(ErrorCode.UNAVAILABLE, MAX_WAITS + " requests wait for cluster records"));
            }
            waits.add(wait);
        }
        return ThreadClock.current().orTimeout(wait.done, timeout).handle((done, late) -> {
            synchronized (this) {
                waits.remove(wait);
            }
            if (late instanceof ClusterException stall) {
                throw stall;
            }
            if (late != null) {
                throw late(timeout);
            }
            return null;
        });
    }

    static ClusterException late(Duration timeout) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE, "the cluster records were not exchanged within " + timeout.toSeconds() + " s");
    }
}
