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
package org.pinion.spi.ipfsnode;

import java.util.function.Consumer;
import org.pinion.spi.datastore.Datastore;

/** Verifies the blocks and pins of the embedded node while its peer is stopped; found by {@code ServiceLoader}. */
public interface OfflineBlockCheck {
    /**
     * Compares every block with its hash and checks that every pin has all its blocks. Continues after damage.
     *
     * @param markForRepair whether damage is recorded, so that the node repairs it after its next start; if false,
     *     nothing is written
     * @param findings receives a line for each damaged block and pin, then one of advice; nothing if all is intact
     */
    void check(Datastore store, boolean markForRepair, Consumer<String> findings);
}
