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
package org.pinion.maintenance.repair.moves;

import java.util.Set;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/**
 * How a move ended.
 *
 * @param cid the pin
 * @param reason as in status and metrics
 * @param settled whether the pin is where it should be; otherwise it has to be looked at again
 * @param bytes the size of one copy; 0 if it is unknown
 * @param copied how many complete copies the move has made
 * @param dropped the peers that the move has taken out of the allocations
 * @param underReplicated whether they were dropped although the pin has fewer complete copies than its minimum
 */
public record MoveResult(
        Cid cid, String reason, boolean settled, long bytes, int copied, Set<PeerId> dropped, boolean underReplicated) {
    /** Whether anything was achieved. */
    public boolean progressed() {
        return copied > 0 || !dropped.isEmpty();
    }
}
