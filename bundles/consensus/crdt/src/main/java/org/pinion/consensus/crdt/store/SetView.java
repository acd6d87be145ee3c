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
package org.pinion.consensus.crdt.store;

import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.ipld.multiformats.Multihash;

/** A read-only view of the set as merged so far. */
public interface SetView {
    /** Returns the element that gives a key its value, or null if the key has none. */
    @Nullable
    Winner winner(SetKey key);

    /** Returns the live elements of a key, in any order. */
    List<StoredElement> elements(SetKey key);

    /**
     * Returns true if the element of node {@code block} for {@code key} is tombstoned, even if that node has not
     * arrived.
     */
    boolean isTombstoned(SetKey key, Multihash block);

    /** Returns the delta of a merged node. It may be reduced to the elements of {@code key}. */
    Delta delta(SetKey key, Multihash block);

    /**
     * A live element of a key.
     *
     * @param block the node that set it
     * @param priority that node's priority
     * @param lineage what it was derived from; plain if its row has no lineage
     */
    record StoredElement(Multihash block, long priority, Lineage lineage) {
        public long fingerprint() {
            return Lineage.fingerprint(block);
        }

        /** Returns the priority of the put that stated the operator's terms in this element. */
        public long revision() {
            return lineage.statesTerms() ? priority : lineage.revision();
        }
    }

    /**
     * The element that gives a key its value.
     *
     * @param block the node that set it
     * @param priority that node's priority
     * @param index the element's position in {@link SetView#delta}
     */
    record Winner(Multihash block, long priority, int index) {}
}
