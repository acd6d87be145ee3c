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
package org.pinion.ipfsconnector.embedded.pinstore;

import java.nio.ByteBuffer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * An entry of a block list.
 *
 * @param cid the block, as a CIDv1
 * @param bytes its size; negative if it is not recorded, which only the list of a pin permits
 * @param isSubtree whether the blocks below it are in a list of their own
 */
public record ListedBlock(Cid cid, int bytes, boolean isSubtree) {
    // An entry without a size is a bare CIDv1, whose first byte is 1.
    private static final byte SIZED = 2;
    private static final byte SUBTREE = 3;

    static ListedBlock read(ByteBuffer in) {
        byte kind = in.get(in.position());
        if (kind != SIZED && kind != SUBTREE) {
            return new ListedBlock(Cid.read(in), -1, false);
        }
        int bytes = in.position(in.position() + 1).getInt();
        return new ListedBlock(Cid.read(in), bytes, kind == SUBTREE);
    }

    int encodedBytes() {
        return cid.size() + (bytes < 0 ? 0 : 1 + Integer.BYTES);
    }

    void writeTo(ByteBuffer out) {
        if (bytes >= 0) {
            out.put(isSubtree ? SUBTREE : SIZED).putInt(bytes);
        }
        cid.writeTo(out);
    }

    /** Whether the CID contains the block, which is therefore not stored. */
    public boolean isInline() {
        return cid.multihash().code() == Multihash.IDENTITY;
    }
}
