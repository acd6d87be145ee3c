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
package org.pinion.itests.bench;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.SplittableRandom;
import java.util.stream.IntStream;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.PbNode;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/** Small UnixFS files that are derived from their numbers. Each has two blocks: a root, and a raw leaf of random bytes. */
final class NumberedFiles {
    static final int LEAF_BYTES = 64;

    private static final byte[] FILE =
            UnixFsNode.file(LEAF_BYTES, List.of((long) LEAF_BYTES)).encode();

    private NumberedFiles() {}

    static Block leaf(int number) {
        byte[] data = new byte[LEAF_BYTES];
        new SplittableRandom(number).nextBytes(data);
        return new Block(Cid.v1(Cid.RAW, Multihash.sha256(data)), data);
    }

    static Block root(int number) {
        byte[] data = DagPb.encode(new PbNode(List.of(new PbLink(leaf(number).cid(), "", LEAF_BYTES)), FILE));
        return new Block(Cid.v1(Cid.DAG_PB, Multihash.sha256(data)), data);
    }

    /** Block {@code 2n} is the root of file {@code n}, and block {@code 2n + 1} is its leaf. */
    static Block block(int index) {
        return index % 2 == 0 ? root(index / 2) : leaf(index / 2);
    }

    /** The indexes of the blocks of {@code count} files, sorted by the first four bytes of their hashes. */
    static int[] blocksByHash(int first, int count) {
        return IntStream.range(2 * first, 2 * (first + count))
                .mapToLong(index -> {
                    int prefix = ByteBuffer.wrap(block(index).cid().multihash().digest())
                            .getInt();
                    return (long) (prefix ^ Integer.MIN_VALUE) << Integer.SIZE | index;
                })
                .sorted()
                .mapToInt(entry -> (int) entry)
                .toArray();
    }
}
