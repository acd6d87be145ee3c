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
package org.pinion.ipld.dag;

import java.util.List;
import org.pinion.ipld.multiformats.Cid;

/** The links of a block, whatever its codec. */
public final class DagLinks {
    /** The most levels of blocks, the root included, in a DAG that can be pinned, listed or exported. */
    public static final int MAX_DEPTH = 100_000;

    private DagLinks() {}

    /**
     * Returns the links of a block in the order of the encoding, repetitions included.
     *
     * @param cid the block's address: its codec in the {@link CodecRegistry} says how to read the bytes
     * @param data the block's bytes
     * @throws UnknownCodecException if the registry has no such codec
     * @throws IllegalArgumentException if the bytes are malformed
     */
    public static List<Cid> of(Cid cid, byte[] data) {
        return CodecRegistry.require(cid.codec()).links(data);
    }
}
