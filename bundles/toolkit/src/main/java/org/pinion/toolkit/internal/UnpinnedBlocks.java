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

/** Provided by the embedded node: what keeps the blocks of content that it has not pinned. Any thread; blocks on the disk. */
public interface UnpinnedBlocks {
    /**
     * For each root whose content would outlast a garbage collection, a clause that says why and what to do. Blocks below the root
     * that other pins share do not count.
     */
    Map<Cid, String> keepers(List<Cid> roots);

    /** Notes an erasure: the next collection that an operator asks for leaves the bytes of removed blocks in no file of the datastore. */
    void purgeAtNextCollection();
}
