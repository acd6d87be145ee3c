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
package org.pinion.consensus.raft.replication;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.Objects;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.function.CheckedRunnable;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Waits;
import org.pinion.consensus.raft.snapshot.LazySnapshot;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Keeps the file of a snapshot for as long as one follower needs it and responds. Confined to the thread of that follower's appender. */
final class SnapshotTransfer {
    /** Ratis repeats a failed transfer at once. */
    private static final Duration PAUSE = Duration.ofMillis(200);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");

    private final CheckedRunnable<IOException> probe;
    private @Nullable LazySnapshot held;
    private boolean isRepeated;

    /** {@code probe} waits for a response of the follower, and throws without one. */
    SnapshotTransfer(CheckedRunnable<IOException> probe) {
        this.probe = probe;
    }

    /** Provides the file for one attempt. It is a copy of the whole state, so none is written for a follower that is gone. */
    void begin(LazySnapshot snapshot) {
        if (isRepeated) {
            Waits.pause(PAUSE);
        }
        isRepeated = true;
        try {
            probe.run();
            if (held == null) {
                snapshot.hold();
                held = snapshot;
            }
        } catch (IOException e) {
            release();
            throw new UncheckedIOException(e);
        }
    }

    /** Releases the file unless it is that of the snapshot which the follower needs now; null stands for none. */
    void keepOnly(@Nullable SnapshotInfo needed) {
        isRepeated &= needed != null;
        if (!Objects.equals(held, needed)) {
            release();
        }
    }

    private void release() {
        LazySnapshot snapshot = held;
        if (snapshot != null) {
            held = null;
            try {
                snapshot.release();
            } catch (IOException e) {
                LOG.warn("the file of a snapshot that was sent stays until the next start: {}", e.toString());
            }
        }
    }
}
