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
package org.pinion.names.common.switching;

import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** Keeps empty content, which a missing mount or a failed command produces, from replacing other content. Pure. */
public final class EmptyContent {
    /** The dag-pb nodes of UnixFS without a mode or a time. */
    private static final byte[] FILE = HexFormat.of().parseHex("0a0408021800");

    private static final byte[] FOLDER = HexFormat.of().parseHex("0a020801");

    private EmptyContent() {}

    /** Whether a CID is that of an empty file, as it is added with the default hash function. */
    public static boolean isEmptyFile(Cid cid) {
        return isHashOf(cid, new byte[0]) || isHashOf(cid, FILE);
    }

    /** As {@link #isEmptyFile}, for a file or a folder. */
    public static boolean isEmpty(Cid cid) {
        return isEmptyFile(cid) || isHashOf(cid, FOLDER);
    }

    private static boolean isHashOf(Cid cid, byte[] block) {
        Multihash hash = cid.multihash();
        return hash.code() == Multihash.IDENTITY
                ? Arrays.equals(hash.digest(), block)
                : hash.equals(Multihash.sha256(block));
    }

    /**
     * Refuses empty content with {@code BAD_REQUEST} unless the name is new or has that content already.
     *
     * @param present the content of the name, newest first
     * @param option the option that allows it
     */
    public static void requireNothingReplaced(String name, Cid empty, List<Cid> present, String option) {
        if (!present.isEmpty() && !present.get(0).equals(empty)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    name + " was not changed: the new content is empty, and would replace " + present.get(0)
                            + "; check its source, or pass " + option);
        }
    }
}
