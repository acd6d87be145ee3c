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
package org.pinion.spi.consensus.internal;

import org.pinion.spi.datastore.WriteBatch;

/** What a consensus component keeps, while the peer is down; found by {@code ServiceLoader}. */
@FunctionalInterface
public interface OfflineConsensus {
    /**
     * Adds to a batch what makes the component forget all it ever agreed on: it starts with the pin set that is there then,
     * and brings it to the others. Files outside the datastore count only as long as a row says so, and that row goes: pin
     * set and agreement change together, or not at all. Rows of {@code META} whose keys start with {@code consensus/} need
     * not be added.
     *
     * @param batch also removes or replaces the pin set; the caller writes it
     */
    void forget(WriteBatch batch);
}
