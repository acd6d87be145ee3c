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
package org.pinion.ipfsconnector.embedded.pinning;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;

/** Decides what becomes of the blocks that a {@link PinWalk} fetches. Called on the walk's thread. */
interface WalkSink {
    /** Takes blocks that have arrived. {@code write} stores them. */
    void accept(List<Block> blocks, Runnable write);

    /** A block that is not stored and need not be fetched; otherwise null. */
    default byte @Nullable [] atHand(Cid cid) {
        return null;
    }

    /** A block that the walk has passed and that is not in the store; null if it should have been. */
    default byte @Nullable [] fetchAgain(Cid cid) {
        return null;
    }

    /** Those of a block's links that the walk has to follow. Every call for a block must return the same. */
    default List<Cid> follow(Block block, List<Cid> links) {
        return links;
    }
}
