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
package org.pinion.ipfsconnector.embedded.blockstore;

import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The empty UnixFS directory. Every Kubo node holds this block from its first start, so clients use it without adding it.
 * Here it can be read without being stored, and is stored like any other block once a pin or an add needs it.
 */
public final class EmptyDirectory {
    /** A dag-pb node without links whose data is the UnixFS type Directory. */
    private static final byte[] BLOCK = {0x0a, 0x02, 0x08, 0x01};

    private static final Multihash HASH = Multihash.sha256(BLOCK);

    private EmptyDirectory() {}

    public static boolean is(Cid cid) {
        return cid.multihash().equals(HASH);
    }

    static byte[] block() {
        return BLOCK.clone();
    }
}
