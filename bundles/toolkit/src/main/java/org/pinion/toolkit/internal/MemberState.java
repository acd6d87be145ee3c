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
package org.pinion.toolkit.internal;

import org.pinion.ipld.multiformats.PeerId;

/**
 * One peer in a {@link MembershipSnapshot}.
 *
 * @param name its last known {@code peername}, or its ID as text
 * @param trusted whether this peer accepts its writes and calls
 * @param online whether it is this peer, or its latest ping is valid
 * @param contentRefusal why it may not hold content, as words that follow its name, such as "was removed"; empty if it may
 */
public record MemberState(PeerId peer, String name, Role role, boolean trusted, boolean online, String contentRefusal) {
    /** What a peer is to this cluster. */
    public enum Role {
        /** It changes the pin set, and is missed while it is offline. */
        MEMBER,
        /** It is trusted only by {@code "*"} and announces no role, so it may be a member or a follower. */
        UNDECLARED,
        /** It only reads the pin set, because it says so or is not trusted. */
        FOLLOWER,
        /** It was removed and has not returned. */
        REMOVED,
        /** It belongs to another cluster, or is not in the Raft configuration. */
        FOREIGN
    }

    /** Whether it shares the pin set, as a member or a follower. */
    public boolean isInCluster() {
        return role != Role.REMOVED && role != Role.FOREIGN;
    }

    /** Whether it is a member, or cannot be told from one. */
    public boolean isMember() {
        return role == Role.MEMBER || role == Role.UNDECLARED;
    }

    /** Whether it may change the pin set, and this peer accepts those changes. */
    public boolean writes() {
        return trusted && isMember();
    }

    /** Whether it may be allocated pins and be sent their blocks. */
    public boolean mayHoldContent() {
        return contentRefusal.isEmpty();
    }

    /** Whether its copy counts towards the minimum of every pin that it holds. */
    public boolean counts() {
        return mayHoldContent() && isMember();
    }
}
