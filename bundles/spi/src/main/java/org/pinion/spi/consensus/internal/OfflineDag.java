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

import java.io.IOException;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Datastore;

/** The DAG that a crdt peer keeps, while the peer is down; found by {@code ServiceLoader}. */
public interface OfflineDag {
    /** Its heads. */
    Summary summary(Datastore store);

    /** Writes all nodes that are here as a graph in the DOT language. */
    void draw(Datastore store, Appendable out) throws IOException;

    /**
     * Marks the DAG as one that may lack nodes, or takes the mark back.
     *
     * @param dirty whether the next start looks for missing nodes and fetches them
     */
    void mark(Datastore store, boolean dirty);

    /**
     * What the DAG is like.
     *
     * @param heads the nodes that no other links to, sorted by their bytes
     * @param maxHeight the greatest height of a head, unsigned; 0 = there is none
     * @param dirty whether nodes are missing, or may be
     */
    record Summary(List<Cid> heads, long maxHeight, boolean dirty) {
        /** Copies the list. */
        public Summary {
            heads = List.copyOf(heads);
        }
    }
}
