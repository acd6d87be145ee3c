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
package org.pinion.spi.consensus;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;

/**
 * How the members of a cluster with a leader stand. Entries of the log are numbered from 0; -1 stands for none.
 *
 * @param term how many elections there were, as the peer that answers knows
 * @param leader who leads; null = nobody known
 * @param members all of them, sorted by id
 */
public record QuorumState(long term, @Nullable PeerId leader, List<Member> members) {
    /** What to tell an operator whose cluster has or is about to get its second member. */
    public static final String TWO_MEMBERS =
            "Two Raft members tolerate no failure: while either is down, the other accepts no writes. A third member ends that.";

    /** Copies the list. */
    public QuorumState {
        members = List.copyOf(members);
    }

    /**
     * One member.
     *
     * @param peer its id
     * @param last its last entry
     * @param applied the last entry that is in its pin set
     * @param snapshot up to where its log may be cut off
     * @param lag how many entries its pin set lacks of what was agreed on
     * @param error why it did not answer; empty = it did
     */
    public record Member(PeerId peer, long last, long applied, long snapshot, long lag, String error) {}
}
