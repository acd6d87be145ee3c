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

import org.pinion.spi.datastore.Datastore;

/** A {@link Datastore} that also implements this can remove the bytes of deleted blocks from its files, which an erasure needs. Any thread. */
public interface PurgeableStore {
    /**
     * Rewrites each file that still has bytes of a block that was deleted before this call, however few. It blocks, and may take long.
     *
     * @throws org.pinion.spi.ClusterException {@code STORAGE} if a file may still have such bytes
     */
    void purgeBlocks();
}
