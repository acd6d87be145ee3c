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
package org.pinion.toolkit.table;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.common.Waits;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordQuorum;
import org.pinion.spi.records.RecordReader;

/**
 * Writes rows of several tables atomically, and reads them consistently, through {@link RecordCommits}. Any thread.
 *
 * <pre>{@code
 * RecordReader reader = commits.barrier();
 * Note note = drafts.through(reader).get(key).orElseThrow();
 * commits.begin().delete(drafts, key).put(notes, key, note).commit(RecordCommit.Durability.MAJORITY);
 * }</pre>
 */
public final class Commits {
    private static final Duration BRIEF_WAIT = Duration.ofSeconds(10);

    private final Part<RecordCommits> service;
    private final Part<RecordQuorum> quorum;

    /** Works until the parts are closed. */
    public Commits(Parts parts) {
        service = parts.of(RecordCommits.class);
        quorum = parts.of(RecordQuorum.class);
    }

    /** An empty commit. */
    public Commit begin() {
        return new Commit(service);
    }

    /** Blocks for a {@linkplain RecordCommits#barrier read barrier}, for up to 30 s. Pass its reader to {@link TableRows#through}. */
    public RecordReader barrier() {
        return beginBarrier().get();
    }

    /** Begins a {@link #barrier} without blocking, so that other work can overlap it. The supplier blocks for its reader. */
    public Supplier<RecordReader> beginBarrier() {
        CompletionStage<RecordReader> passed = service.call(RecordCommits::barrier);
        return () -> Waits.await(passed, TableRows.TIMEOUT, "reading from a majority");
    }

    /** Blocks for up to 30 s until this peer itself has what a majority has acknowledged, and fails if it does not. */
    public void catchUp() {
        Waits.await(quorum.call(RecordQuorum::catchUp), TableRows.TIMEOUT, "catching up with a majority");
    }

    /**
     * Blocks for up to 10 s until this peer has what a majority has acknowledged. It is for work that can go on without a majority, so it
     * never fails, and does not wait for members that are offline.
     *
     * @return why this peer may lack records; empty if it has caught up
     */
    public Optional<ClusterException> catchUpIfPossible() {
        try {
            if (service.now() instanceof RecordQuorum current) {
                Waits.await(current.catchUp(), BRIEF_WAIT, "catching up with a majority");
            }
        } catch (ClusterException e) {
            return Optional.of(e);
        }
        return isBehind()
                ? Optional.of(new ClusterException(
                        ErrorCode.UNAVAILABLE, "this peer lacks recent records; try again, or use another peer"))
                : Optional.empty();
    }

    /** As {@link RecordCommits#isBehind}, and true while that service is absent. Never blocks. */
    public boolean isBehind() {
        RecordCommits current = service.now();
        return current == null || current.isBehind();
    }
}
