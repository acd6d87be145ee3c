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
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** Provided by the trash: which peers still have content that is no longer pinned. Any thread; blocks while it asks all members. */
public interface RetainedContent {
    /** Looks CIDs up in the trash of every member. */
    Copies find(List<Cid> cids);

    /**
     * What the members have.
     *
     * @param holders the peers with a complete copy, for each CID that has one
     * @param isComplete whether every member has responded. If not, a CID without holders may still have a copy
     */
    record Copies(Map<Cid, List<PeerId>> holders, boolean isComplete) {
        /** Copies the map. */
        public Copies {
            holders = Map.copyOf(holders);
        }
    }
}
