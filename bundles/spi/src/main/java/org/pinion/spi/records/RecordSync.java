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

import org.pinion.ipld.multiformats.PeerId;

/** The exchange of cluster records, under a consensus that is ready before it has met another peer. Any thread; never blocks. */
public interface RecordSync {
    /** Whether this peer has stored, since its records opened, all records of a trusted peer that has itself joined. */
    boolean hasReceived();

    /** Whether the connected peers that this one trusts refuse it, because they do not trust it. */
    boolean isRefused();

    /** Whether an identified peer offers to exchange records, as every Pinion peer does that is no follower. */
    boolean isOfferedBy(PeerId peer);

    /** Begins the exchange with the peers that have just become trusted without a record. */
    void trustChanged();
}
