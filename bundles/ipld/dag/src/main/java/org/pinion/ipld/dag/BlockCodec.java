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
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.ipld.multiformats.Cid;

/**
 * An IPLD codec: converts between the bytes of a block and a value of the {@link DataModel}. A bundle adds a codec to
 * the {@link CodecRegistry} by registering it as an OSGi service of this type.
 *
 * <p>Implementations are pure functions that any thread may call. Blocks come from untrusted peers, so a decoder checks
 * every length before it allocates and limits its recursion.
 *
 * @spec https://ipld.io/docs/codecs/ IPLD codecs
 */
@ConsumerType
public interface BlockCodec {
    /** The multicodec code that CIDs of this codec carry; not negative. */
    long code();

    /** The name in the multicodec table, which {@code dag put --store-codec} takes, such as {@code dag-json}. */
    String name();

    /**
     * Decodes a block, without changing the array.
     *
     * @throws IllegalArgumentException if the block is malformed or exceeds a limit of the codec
     */
    @Nullable
    Object decode(byte[] block);

    /**
     * Encodes a value. Equal values must give equal bytes, because the bytes determine the CID.
     *
     * @throws IllegalArgumentException if the codec cannot represent the value
     */
    byte[] encode(@Nullable Object value);

    /**
     * Returns every link of a block in the order of the encoding, repetitions included. Garbage collection deletes what
     * no link reaches, so the result for a given block must never change. The default decodes the whole block.
     *
     * @throws IllegalArgumentException as {@link #decode(byte[])}
     */
    default List<Cid> links(byte[] block) {
        return DataModel.links(decode(block));
    }
}
