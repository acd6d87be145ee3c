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
package org.pinion.spi.records;

import java.util.concurrent.CompletionStage;

/**
 * Writes several {@link ClusterRecords} atomically, and reads them consistently. CRDT and Raft provide it. Any thread; nothing blocks, and
 * completions must not block.
 *
 * @spec bundles/state/cluster-records.md "Commits"
 */
public interface RecordCommits {
    /**
     * Applies a commit. No peer ever shows a part of it.
     *
     * @return fails with {@code NOT_SUPPORTED} if this peer cannot write or check the conditions, and with {@code STORAGE} if
     *     its disk is full; nothing was written then. After {@code UNAVAILABLE}, which comes within about 20 s if the required majority does
     *     not respond, the whole commit may still take effect.
     */
    CompletionStage<RecordCommit.Outcome> commit(RecordCommit commit);

    /**
     * A read barrier. Its reader shows every commit that a majority had acknowledged before this call, and what this peer commits afterwards.
     * If this peer cannot catch up, because it is full or far behind, the reader fetches the keys that it is asked for from the other members.
     * Use it for one request, and for everything on which that request depends, including its credential.
     *
     * @return fails with {@code UNAVAILABLE} within about 20 s if no majority responds. Concurrent callers share their requests.
     */
    CompletionStage<RecordReader> barrier();

    /** Whether this peer knows that its own records lack changes of other members. It must then release no content on their evidence. */
    boolean isBehind();
}
