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
package org.pinion.adder;

import java.util.Collection;
import java.util.Optional;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.access.Caller;
import org.pinion.toolkit.guard.ReadGuard;

/**
 * The user of one add who may not read all content. What they upload may link only to blocks that they send or may read, because
 * its claim will let them read all of it. Blocks.
 *
 * @param isPlain whether the peer builds the DAG from the bytes of files, so that it has no other links
 */
record RestrictedUploader(Caller caller, ReadGuard reads, SentBlocks sent, boolean isPlain) {
    /** Notes a block that has arrived. One with a link that is still unchecked does not count before its root does. */
    void received(Block block) {
        if (isPlain
                || DagLinks.of(block.cid(), block.data()).stream()
                        .allMatch(link -> sent.isSentBy(caller.user(), link))) {
            sent.add(caller.user(), block.cid());
        }
    }

    /** Notes a root whose links have all been checked. */
    void completed(Cid root) {
        sent.add(caller.user(), root);
    }

    /** One of the blocks that the user may not link to, whether or not the cluster has it. */
    Optional<Cid> anyUnreadable(Collection<Cid> blocks) {
        return reads.unreadable(caller, blocks).stream().findFirst();
    }
}
