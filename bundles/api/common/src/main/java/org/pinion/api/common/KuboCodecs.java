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
package org.pinion.api.common;

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.BlockCodec;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.CodecRegistry;
import org.pinion.ipld.dag.unixfs.PathResolver;
import org.pinion.ipld.multiformats.Codecs;

/** The {@link CodecRegistry} with failures as {@link KuboApiException}, in Kubo's words where clients may match them. */
public final class KuboCodecs {
    private KuboCodecs() {}

    /** The code of a codec that is given by its name, or as a decimal or hexadecimal number. */
    public static long code(String name) {
        if (name.matches("0x[0-9a-fA-F]{1,15}|[1-9][0-9]{0,17}")) {
            return Long.decode(name);
        }
        return Codecs.code(name)
                .or(() -> CodecRegistry.find(name).map(BlockCodec::code))
                .orElseThrow(() -> new KuboApiException("unknown multicodec: \"" + name + "\""));
    }

    /** A resolver that reports undecodable blocks as {@link #decode} does. */
    public static PathResolver resolver(BlockSource blocks) {
        return new PathResolver(blocks, (cid, block) -> decode(cid.codec(), block));
    }

    /** Decodes a block to a value of the IPLD data model. */
    public static @Nullable Object decode(long code, byte[] block) {
        try {
            return codec(code, "decoder").decode(block);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Encodes a value of the IPLD data model. */
    public static byte[] encode(long code, @Nullable Object value) {
        try {
            return codec(code, "encoder").encode(value);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException(String.valueOf(e.getMessage()), e);
        }
    }

    private static BlockCodec codec(long code, String role) {
        return CodecRegistry.find(code)
                .orElseThrow(() -> new KuboApiException("no " + role + " registered for multicodec code " + code
                        + " (0x" + Long.toHexString(code) + ")"));
    }
}
