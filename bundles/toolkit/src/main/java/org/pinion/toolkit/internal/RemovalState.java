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

import org.pinion.spi.consensus.internal.TrustRecord;

/**
 * How far the CRDT consensus has carried out the removals of peers. Any thread.
 *
 * @spec bundles/consensus/crdt/README.md "Removed peers"
 */
public interface RemovalState {
    /** The digest of a peer that is starting, or is still undoing the changes of a removed peer. It agrees with no other. */
    String PENDING = "pending";

    /** A text for the removals that this peer has carried out and the pins that it has restored for them, or {@link #PENDING}. Never blocks. */
    String digest();

    /** Whether the peer with a digest has carried out the same removals, and its restored pins have arrived here. May block on the disk. */
    boolean agreesWith(String digest);

    /** The value for a row of {@link TrustRecord#REMOVALS_TABLE}: the changes of the pin set that this peer has accepted so far. */
    String acceptedHistory();

    /** Whether this peer has merged all changes in another peer's {@link #acceptedHistory}. May block on the disk. */
    boolean hasMerged(String history);
}
