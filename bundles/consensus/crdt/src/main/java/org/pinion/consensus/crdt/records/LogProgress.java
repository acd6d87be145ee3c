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
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.ThreadClock;

/** How far this peer has written its own change log, and how far it has read the others to their ends. Thread-safe; never blocks. */
final class LogProgress {
    private static final int MAX_WAITS = 4096;

    private final Map<PeerId, LogPosition> merged = new HashMap<>();
    private final Set<Wait> waits = new LinkedHashSet<>();
    private volatile End end = new End(0, 0, 0);

    /**
     * The end of a log at one moment.
     *
     * @param epoch that of its last change
     * @param nextEpoch that of the changes that its peer writes from now on
     */
    record End(long epoch, long nextEpoch, long sequence) {
        boolean isReachedBy(@Nullable LogPosition reader) {
            return sequence == 0
                    || (reader != null
                            && (reader.epoch() == epoch || reader.epoch() == nextEpoch)
                            && reader.sequence() >= sequence);
        }
    }

    private record Wait(PeerId source, End end, CompletableFuture<Void> done) {}

    End end() {
        return end;
    }

    void written(End now) {
        end = now;
    }

    /** Takes only a position at the end of a log. One before it may have passed the old entry of a record, and not reached the new one. */
    void mergedToEnd(PeerId source, LogPosition position) {
        List<Wait> over;
        synchronized (this) {
            merged.put(source, position);
            over = waits.stream()
                    .filter(wait -> wait.source.equals(source) && wait.end.isReachedBy(position))
                    .toList();
        }
        over.forEach(wait -> wait.done.complete(null));
    }

    /** Completes when another peer's log has been merged up to an end, and fails after the timeout. */
    CompletableFuture<Void> awaitMerged(PeerId source, End wanted, Duration timeout) {
        Wait wait = new Wait(source, wanted, new CompletableFuture<>());
        synchronized (this) {
            if (wanted.isReachedBy(merged.get(source))) {
                return CompletableFuture.completedFuture(null);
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
            if (late != null) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the cluster records were not exchanged within " + timeout.toSeconds() + " s");
            }
            return null;
        });
    }
}
