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

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Tells from the pings whether another member of a CRDT cluster may have removed a peer without this one's knowledge, or may not know of a
 * removal. Under Raft, under {@code trusted_peers: ["*"]} and on a follower there is no such member. Any thread; may block on the disk.
 *
 * @spec bundles/consensus/crdt/README.md "Removed peers"
 */
public interface MemberAgreement {
    /**
     * Whether this peer has had time to learn who the members are, and every other one is online and
     * {@linkplain RemovalState#agreesWith agrees} with it.
     */
    boolean isComplete();

    /** The members that have not been heard to agree since this peer started or was last alone. One of them may know of a forced removal. */
    List<PeerId> unheard();

    /** Those of the {@link #unheard} members that deletions for others wait for: all, or only the online ones while a majority agrees. */
    List<PeerId> awaited();

    /** Whether deletions that this peer's own clients have not asked for may go ahead. */
    boolean allowsDeletion();

    /** As {@link #allowsDeletion()}, but false while the service is absent. */
    static boolean allowsDeletion(@Nullable MemberAgreement service) {
        return service != null && service.allowsDeletion();
    }

    /** Whether this peer has just started, and is about to get records from another one, which may say whose changes to refuse. */
    boolean expectsRecordsFrom(PeerId peer);

    /**
     * Reports that a peer offers changes of the pin set. If it counts as offline, it is awaited until its next ping.
     *
     * @return the digest in its last ping, or {@link RemovalState#PENDING} if there is none yet; empty if it is no member that has a digest
     */
    String offeredBy(PeerId peer);

    /** Announces a new digest of this peer at once. */
    void digestChanged();
}
