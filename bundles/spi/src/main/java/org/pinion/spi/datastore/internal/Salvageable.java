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
package org.pinion.spi.datastore.internal;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.pinion.spi.datastore.DatastoreFactory;

/** Implemented by a {@link DatastoreFactory} that can make a damaged store usable again. */
public interface Salvageable {
    /** The command that calls {@link #salvage}, for messages. */
    String COMMAND = "ipfs-cluster-service salvage";

    /**
     * Makes a closed store open again with the rows that can still be read. Deletes no data, and changes nothing in an
     * intact store. Blocks, possibly for as long as copying the store takes.
     *
     * @param folder as for {@link DatastoreFactory#open}
     * @param settings the section's keys
     * @param progress receives a line for people now and then, on the calling thread
     * @return one line for people about each loss and each step; empty if the store is intact
     * @throws org.pinion.spi.ClusterException with code {@code STORAGE} if the store is in use or the disk is too full
     */
    List<String> salvage(Path folder, Map<String, Object> settings, Consumer<String> progress);
}
