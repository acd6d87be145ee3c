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
package org.pinion.ipfsconnector.embedded.blockstore;

import org.pinion.ipld.multiformats.Cid;

/** Tells from the index whether all blocks below a node are stored. Thread-safe; methods block on disk I/O. */
public interface CompleteSubtrees {
    /** The cumulative size of a dag-pb node whose subtree is listed and complete; otherwise 0. The caller must hold the node. */
    long declaredBytesIfComplete(Cid root);

    /** Whether a block is the root of a listed subtree that lacks a block, or has one that is known to be damaged. */
    boolean isIncomplete(Cid root);
}
