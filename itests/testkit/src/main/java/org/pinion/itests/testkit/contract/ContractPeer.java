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
package org.pinion.itests.testkit.contract;

import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.records.ClusterRecords;

/** A running member, for the contracts that need two. */
public interface ContractPeer {
    /** Its ID. */
    PeerId id();

    /** The component under test, which also implements the other contracts that a test uses. */
    ClusterRecords records();

    /** Makes its datastore refuse, or accept again, every batch that may not use the reserve. */
    void setFull(boolean full);
}
