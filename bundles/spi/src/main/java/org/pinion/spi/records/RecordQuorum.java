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
 * Gives the {@link ClusterRecords} read-after-write consistency among the peers. A writer calls {@link #replicate} before it acknowledges, and
 * a reader calls {@link #catchUp} before it reads. Under CRDT, this holds while the members stay the same and keep their disks.
 *
 * <p>The stages fail with {@code UNAVAILABLE} within about 20 s if no majority responds. Concurrent callers share their requests. Any thread;
 * nothing blocks, and completions must not block.
 */
public interface RecordQuorum {
    /** A read barrier. It completes when this peer has every change that a majority had stored before the call. */
    CompletionStage<Void> catchUp();

    /** Completes when a majority has durably stored the changes that this peer had before the call. */
    CompletionStage<Void> replicate();

    /** The number of members of which a majority is needed, including this peer. Peers of IPFS Cluster do not count once they are identified. */
    int voters();

    /** Whether a commit may have {@linkplain RecordCommit#conditions conditions}: under Raft, and under CRDT with one member. */
    boolean checksConditions();

    /** Whether a commit may have {@linkplain RecordCommit#pins pins}, as it may under Raft. */
    default boolean commitsPins() {
        return false;
    }
}
