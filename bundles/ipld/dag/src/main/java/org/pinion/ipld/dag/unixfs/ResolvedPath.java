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
package org.pinion.ipld.dag.unixfs;

import java.util.List;
import org.pinion.ipld.multiformats.Cid;

/**
 * Where a path leads.
 *
 * @param blocks the root and the target of each link that the names selected, without the inner shards of directories
 * @param remainder the names that select a value inside the last block; empty if the path ends at a link
 */
public record ResolvedPath(List<Cid> blocks, List<String> remainder) {
    /** Copies the lists; {@code blocks} must not be empty. */
    public ResolvedPath {
        if (blocks.isEmpty()) {
            throw new IllegalArgumentException("a resolved path has at least its root");
        }
        blocks = List.copyOf(blocks);
        remainder = List.copyOf(remainder);
    }

    /** The block at which, or inside which, the path ends. */
    public Cid target() {
        return blocks.get(blocks.size() - 1);
    }
}
