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
package org.pinion.consensus.raft.transport;

import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/** The types of request between Raft peers. Their numbers are part of the wire format. */
public enum RequestType {
    /** RequestVote, from a candidate. */
    VOTE(1),
    /** AppendEntries, from the leader; a heartbeat if it has no entries. */
    APPEND(2),
    /** InstallSnapshot, with one chunk of a snapshot. */
    SNAPSHOT(3),
    /** The leader asks a follower to start an election, in order to transfer leadership. */
    ELECTION(4),
    /** A follower forwards changes of the pin set to the leader. */
    WRITE(5),
    /** A peer asks the leader to add a member. */
    ADD_PEER(6),
    /** A peer asks the leader to remove a member. */
    REMOVE_PEER(7),
    /** A request for a peer's view of the cluster. */
    STATUS(8),
    /** A follower forwards changes of the pin set with their conditions, and a request ID by which it recognizes their entry. */
    CONDITIONAL_WRITE(9),
    /** A follower forwards a group of commits with their conditions and pins. */
    CONDITIONAL_COMMIT(10),
    /** A member that is full or behind reads a page of records. */
    READ_RECORDS(11),
    /** A follower wraps another request, and gets the leader's commit index with its response. */
    WITH_COMMIT_INDEX(12),
    /** A survivor asks another one for the term and the index of its last entry. */
    LAST_ENTRY(13),
    /** A survivor asks the one with the newest log to go on with the given members. */
    RECOVER(14),
    /** The leader sends its status to a member that it has removed. */
    REMOVED(15);

    private static final RequestType[] ALL = values();

    private final int number;

    RequestType(int number) {
        this.number = number;
    }

    byte number() {
        return (byte) number;
    }

    /** Encodes the content of {@link #WITH_COMMIT_INDEX}. */
    public byte[] prependTo(byte[] content) {
        return ByteBuffer.allocate(1 + content.length)
                .put(number())
                .put(content)
                .array();
    }

    /** Returns null for a type that only a newer version knows. */
    public static @Nullable RequestType of(byte number) {
        return number > 0 && number <= ALL.length ? ALL[number - 1] : null;
    }
}
