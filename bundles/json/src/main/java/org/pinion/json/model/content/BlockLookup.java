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
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Document;
import org.pinion.json.document.DocumentField;

/**
 * Asks which blocks of an upload the cluster has.
 *
 * @param upload a random ID under which the blocks that are found are protected from garbage collection; empty for a sample
 * @param peers the peers to ask; empty for all
 * @param blocks an empty list ends the protection
 * @param verify whether the peers read their copies, which finds unknown damage, instead of answering from their indexes; null for false
 * @param subtrees whether a block may be reported as complete, with all blocks below it, instead of with its links; null for false
 */
public record BlockLookup(
        String upload,
        List<PeerId> peers,
        List<Cid> blocks,
        @DocumentField(optional = true) @Nullable Boolean verify,
        @DocumentField(optional = true) @Nullable Boolean subtrees)
        implements Document {
    /** The most blocks of one lookup. */
    public static final int MAX_BLOCKS = 512;

    /** A lookup that the peers answer from their indexes. */
    public BlockLookup(String upload, List<PeerId> peers, List<Cid> blocks) {
        this(upload, peers, blocks, null, null);
    }
}
