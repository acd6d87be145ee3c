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
package org.pinion.json.model.content;

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/** The response to a {@link BlockLookup}. */
public record FoundBlocks(
        @DocumentField("The results for the first blocks of the request, in its order; ask again for the rest")
        List<Result> blocks,

        @DocumentField("The peers that have any of them, in descending order of their number")
        List<Holder> peers,

        @DocumentField(
                value = "How many of a file's most recently used leaves an incremental upload may repeat by reference",
                optional = true)
        int repeatableLeaves)
        implements Document {
    /** The response of a peer that takes no references to leaves of the same upload. */
    public FoundBlocks(List<Result> blocks, List<Holder> peers) {
        this(blocks, peers, 0);
    }
    /** Whether a peer has a copy of a block that is not known to be damaged, and the block's links if so. */
    public record Result(
            boolean present,
            List<Cid> links,

            @DocumentField(
                    value = "Whether a peer has and protects all blocks below it; its links may then be omitted",
                    optional = true)
            boolean complete) {
        /** A result that says nothing about the blocks below. */
        public Result(boolean present, List<Cid> links) {
            this(present, links, false);
        }
    }

    /** How many of the blocks a peer has. */
    public record Holder(PeerId peer, int blocks) {}
}
