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
package org.pinion.consensus.crdt.offline;

import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.spi.consensus.internal.OfflineConsensus;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

/** Deletes the DAG and the set of a stopped peer. At the next start, the remaining pins are added to a new DAG. */
public final class OfflineCrdt implements OfflineConsensus {
    /** For {@code ServiceLoader}. */
    public OfflineCrdt() {}

    @Override
    public void forget(WriteBatch batch) {
        batch.deleteRange(Space.ELEMENTS, CrdtRows.NOTHING, CrdtRows.END)
                .deleteRange(Space.DAG, CrdtRows.NOTHING, CrdtRows.END);
    }
}
