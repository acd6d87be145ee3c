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
package org.pinion.itests.simulator;

import org.junit.jupiter.api.AutoClose;
import org.pinion.itests.testkit.contract.DatastoreRowsContract;
import org.pinion.spi.datastore.Datastore;

class SimulatedDiskTest extends DatastoreRowsContract {
    @AutoClose
    private final SimulatedCluster cluster = new SimulatedCluster(SimulatedCluster.Mode.RAFT, 1);

    /** The process is not started, so nothing else writes. */
    private final Datastore disk = new SimulatedProcess(cluster.addPeer()).store;

    @Override
    protected Datastore rowStore() {
        return disk;
    }
}
