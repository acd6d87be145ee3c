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
package org.pinion.spi.config.internal;

import java.util.List;
import java.util.function.UnaryOperator;

/** The setting {@code disks} of the running datastore, whichever name its section has. Any thread. */
public interface DiskConfig {
    /**
     * Changes the items in the running peer and in service.json, or in neither. Other unsaved changes stay unsaved. Blocks until the
     * datastore has applied the change.
     *
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} if the items are refused or the file cannot be written
     */
    void change(UnaryOperator<List<String>> edit);
}
