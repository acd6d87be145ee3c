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

import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The codecs of this process: those that Kubo has, and those that bundles register as {@link BlockCodec} services.
 * Pinning, garbage collection, repair, CAR import and export, the RPC API and the gateway all use this registry. Any
 * thread; never blocks. An added codec may disappear at any time, so look it up for each block.
 */
public final class CodecRegistry {
    /** CBOR without links. */
    public static final long CBOR = 0x51;
    /** A Git blob, tree, commit or tag, with its header and uncompressed. */
    public static final long GIT_RAW = 0x78;
    /** A JSON Web Signature or JSON Web Encryption, stored as dag-cbor. */
    public static final long DAG_JOSE = 0x85;
    /** JSON with links and bytes. */
    public static final long DAG_JSON = 0x0129;
    /** JSON without links. */
    public static final long JSON = 0x0200;

    /** The most frequent come first, because a lookup is a scan. */
    private static final BlockCodec[] BUILT_IN = {
        new RawCodec(),
        new DagPbCodec(),
        new CborCodec(true),
        new JsonCodec(true),
        new CborCodec(false),
        new JsonCodec(false),
        new DagJoseCodec(),
        new GitCodec(),
        new LooseGitCodec()
    };

    private static final List<GuardedCodec> ADDED = new CopyOnWriteArrayList<>();

    private CodecRegistry() {}

    /** Keeps a codec in the registry until it is closed. */
    public interface Registration extends AutoCloseable {
        /** Removes the codec; a second call does nothing. */
        @Override
        void close();
    }

    /** Returns the codec for the code of a CID, if there is one. */
    public static Optional<BlockCodec> find(long code) {
        return Optional.ofNullable(lookUp(code));
    }

    /** Returns the codec with a name such as {@code dag-json}, if there is one. */
    public static Optional<BlockCodec> find(String name) {
        return Stream.concat(Arrays.stream(BUILT_IN), ADDED.stream())
                .filter(codec -> codec.name().equals(name))
                .findFirst();
    }

    /**
     * Returns the codec for the code of a CID.
     *
     * @throws UnknownCodecException if there is none
     */
    public static BlockCodec require(long code) {
        BlockCodec codec = lookUp(code);
        if (codec == null) {
            throw new UnknownCodecException(code);
        }
        return codec;
    }

    /** Whether a codec is part of Pinion, so that it cannot disappear or be replaced. */
    public static boolean isBuiltIn(long code) {
        return builtIn(code) != null;
    }

    /**
     * Adds a codec; bundles register a service instead of calling this. Of several codecs with one code, the earliest
     * registration that is still open is used. Whatever the codec throws reaches callers as an {@link
     * IllegalArgumentException}, and it is given no block above {@link DataModel#MAX_BLOCK_BYTES}.
     *
     * @throws IllegalArgumentException if its code is negative, or its code or name is that of a built-in codec
     */
    public static Registration register(BlockCodec codec) {
        GuardedCodec guarded = new GuardedCodec(codec);
        if (guarded.code() < 0) {
            throw new IllegalArgumentException("codec " + guarded.name() + " has the negative code " + guarded.code());
        }
        for (BlockCodec own : BUILT_IN) {
            if (own.code() == guarded.code() || own.name().equals(guarded.name())) {
                throw new IllegalArgumentException("codec " + guarded.name() + " (0x" + Long.toHexString(guarded.code())
                        + ") would replace the built-in codec " + own.name() + "; give it another code and name");
            }
        }
        ADDED.add(guarded);
        return () -> ADDED.remove(guarded);
    }

    private static @Nullable BlockCodec lookUp(long code) {
        BlockCodec own = builtIn(code);
        if (own != null) {
            return own;
        }
        for (GuardedCodec codec : ADDED) {
            if (codec.code() == code) {
                return codec;
            }
        }
        return null;
    }

    private static @Nullable BlockCodec builtIn(long code) {
        for (BlockCodec codec : BUILT_IN) {
            if (codec.code() == code) {
                return codec;
            }
        }
        return null;
    }
}
