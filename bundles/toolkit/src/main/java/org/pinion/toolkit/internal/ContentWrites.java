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
import java.util.Optional;
import java.util.function.Supplier;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Begins the write of content that the adder has held back. Any thread that may block.
 *
 * @spec bundles/cluster/pin-owners.md "A write"
 */
public interface ContentWrites {
    /**
     * Stores a complete DAG through {@link CopyStore}, and returns as soon as the minimum of holders has fsynced it.
     *
     * @param blocks within the limits of {@link CopyStore}
     * @return empty if too few peers have issued a receipt; the caller then streams the blocks, which also yields the holders' errors
     */
    Optional<Write> store(Cid root, List<Block> blocks, Placement placement);

    /**
     * Where content goes.
     *
     * @param allocations the peers that will hold the pin
     * @param targets those of them that are sent the blocks
     * @param minimum how many copies the write waits for, unless there are fewer targets
     * @param ranking all peers that could take the place of a target, best first; it may block
     */
    record Placement(List<PeerId> allocations, List<PeerId> targets, int minimum, Supplier<List<PeerId>> ranking) {
        /** Copies the lists. */
        public Placement {
            allocations = List.copyOf(allocations);
            targets = List.copyOf(targets);
        }
    }

    /** Content that has its minimum of copies. Either {@link #end} or {@link #awaitCommit} must be called, once. */
    interface Write {
        /** The peers for its pin, with the replacements of those that have failed. */
        List<PeerId> allocations();

        /** The allocated peers that have stored it, or that are beyond the minimum and still storing it. */
        List<PeerId> holders();

        /** Ends the write, because its pin is written or never will be. */
        void end();

        /** Keeps the receipts for a few seconds, in which {@link org.pinion.spi.content.ContentCommitter} finds them by the root. */
        void awaitCommit();
    }
}
