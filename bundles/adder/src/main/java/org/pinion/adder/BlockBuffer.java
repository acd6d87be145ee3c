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

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.pinion.spi.rpc.NodeWithMeta;

/** The first blocks of an add or of a stream, kept so that they can be sent again. For one thread. */
final class BlockBuffer {
    /** As much as one peer's queue holds. All buffers and queues of an add share the arrays. */
    static final long CAPACITY_BYTES = 4 << 20;

    private final List<NodeWithMeta> blocks = new ArrayList<>();
    private long bytes;

    void add(NodeWithMeta block) {
        blocks.add(block);
        bytes += BlockQueue.weight(block);
    }

    /** An empty buffer takes a block of any size. */
    boolean fits(NodeWithMeta block) {
        return blocks.isEmpty() || bytes + block.data().length <= CAPACITY_BYTES;
    }

    List<NodeWithMeta> blocks() {
        return Collections.unmodifiableList(blocks);
    }

    /** Includes an overhead for each block. */
    long bytes() {
        return bytes;
    }

    void clear() {
        blocks.clear();
        bytes = 0;
    }
}
