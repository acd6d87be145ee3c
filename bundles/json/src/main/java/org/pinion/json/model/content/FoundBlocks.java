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
        List<Holder> peers)
        implements Document {
    /** Whether a peer has an intact copy of a block, and the block's links if so. */
    public record Result(boolean present, List<Cid> links) {}

    /** How many of the blocks a peer has. */
    public record Holder(PeerId peer, int blocks) {}
}
