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
import org.pinion.ipld.multiformats.PeerId;

/** Who the peers of the cluster are at one moment, as derived from the records, the settings and the pings. Immutable. */
public interface MembershipSnapshot {
    /** All known peers, including this one, sorted by ID. */
    List<MemberState> peers();

    /** The state of any peer. One that is not known is offline. */
    MemberState of(PeerId peer);

    /** Whether every peer is trusted, so that distrust has no effect. */
    boolean trustsEverybody();
}
