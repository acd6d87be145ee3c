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
package org.pinion.ipld.dag.walk;

import java.util.AbstractList;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;

/**
 * A block that a traversal with a depth limit reaches.
 *
 * @param cid the block
 * @param depth how many levels below the block are wanted; negative = all
 * @param level the distance from the root, which has level 0
 */
public record DagStep(Cid cid, int depth, int level) implements DagTraversal.Link {
    /** The steps to the children of this block, as a view that takes no memory for each link. */
    public List<DagStep> children(List<Cid> links) {
        return new AbstractList<>() {
            @Override
            public DagStep get(int index) {
                return new DagStep(links.get(index), depth < 0 ? depth : depth - 1, level + 1);
            }

            @Override
            public int size() {
                return links.size();
            }
        };
    }
}
