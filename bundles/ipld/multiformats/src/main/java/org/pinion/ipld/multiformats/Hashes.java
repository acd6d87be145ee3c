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
package org.pinion.ipld.multiformats;

import java.util.Arrays;
import java.util.Collections;
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * Hash functions by their multihash name or code. Names are those of the multicodec table and read in any case.
 * Stateless; any thread.
 */
public final class Hashes {
    private static final long BLAKE3 = 0x1e;
    private static final int MAX_BLAKE3_BYTES = 128;
    /** What Kubo's nodes take beside BLAKE2 of 20 bytes and more. */
    private static final Set<Long> ACCEPTED = Set.of(
            Multihash.IDENTITY,
            Multihash.SHA1,
            Multihash.SHA2_256,
            Multihash.SHA2_512,
            0x14L,
            0x15L,
            0x16L,
            0x17L,
            0x19L,
            0x1aL,
            0x1bL,
            0x1cL,
            0x1dL,
            BLAKE3,
            0x56L);

    private static final Map<String, Function> BY_NAME = new TreeMap<>();
    private static final Map<Long, Function> BY_CODE = new HashMap<>();

    static {
        add("identity", Multihash.IDENTITY, IdentityHasher::new);
        addJdk("md5", 0xd5, "MD5");
        addJdk("sha1", Multihash.SHA1, "SHA-1");
        addJdk("sha2-224", 0x1013, "SHA-224");
        addJdk("sha2-256", Multihash.SHA2_256, "SHA-256");
        addJdk("sha2-384", 0x20, "SHA-384");
        addJdk("sha2-512", Multihash.SHA2_512, "SHA-512");
        addJdk("sha2-512-224", 0x1014, "SHA-512/224");
        addJdk("sha2-512-256", 0x1015, "SHA-512/256");
        addJdk("sha3-224", 0x17, "SHA3-224");
        addJdk("sha3-256", 0x16, "SHA3-256");
        addJdk("sha3-384", 0x15, "SHA3-384");
        addJdk("sha3-512", 0x14, "SHA3-512");
        BY_NAME.put("sha3", byCodeOrThrow(0x14));
        add("dbl-sha2-256", 0x56, () -> new JdkHasher(0x56, JdkHasher.digestOf("SHA-256"), true));
        add("keccak-224", 0x1a, () -> BouncyHasher.keccak(0x1a, 224));
        add("keccak-256", 0x1b, () -> BouncyHasher.keccak(0x1b, 256));
        add("keccak-384", 0x1c, () -> BouncyHasher.keccak(0x1c, 384));
        add("keccak-512", 0x1d, () -> BouncyHasher.keccak(0x1d, 512));
        add("shake-128", 0x18, () -> BouncyHasher.shake(0x18, 128));
        add("shake-256", 0x19, () -> BouncyHasher.shake(0x19, 256));
        add("blake3", BLAKE3, () -> BouncyHasher.blake3(BLAKE3, 256));
        for (int bytes = 1; bytes <= 64; bytes++) {
            int bits = bytes * 8;
            long code = 0xb200L + bytes;
            add("blake2b-" + bits, code, () -> BouncyHasher.blake2b(code, bits));
        }
        for (int bytes = 1; bytes <= 32; bytes++) {
            int bits = bytes * 8;
            long code = 0xb240L + bytes;
            add("blake2s-" + bits, code, () -> BouncyHasher.blake2s(code, bits));
        }
    }

    private Hashes() {}

    private record Function(String name, long code, Supplier<Hasher> hashers) {}

    /**
     * A new hasher.
     *
     * @throws IllegalArgumentException if the name is unknown
     */
    public static Hasher byName(String name) {
        Function function = BY_NAME.get(name.toLowerCase(Locale.ROOT));
        if (function == null) {
            throw new IllegalArgumentException("hash function name not known: \"" + name + "\"");
        }
        return function.hashers().get();
    }

    /**
     * A new hasher.
     *
     * @throws IllegalArgumentException if the code is unknown
     */
    public static Hasher byCode(long code) {
        return byCodeOrThrow(code).hashers().get();
    }

    /** The multihash of {@code data}. */
    public static Multihash sum(long code, byte[] data) {
        if (code == Multihash.SHA2_256) {
            return Multihash.sha256(data);
        }
        Hasher hasher = byCode(code);
        hasher.update(data);
        return hasher.digest();
    }

    /**
     * The multihash of {@code data} with a digest of so many bytes: the first ones of the whole digest, of which BLAKE3 has up
     * to 128.
     *
     * @throws IllegalArgumentException if the code is unknown, or the function does not give as many
     */
    public static Multihash sum(long code, int digestBytes, byte[] data) {
        Multihash whole = sum(code, data);
        if (digestBytes == whole.digestSize()) {
            return whole;
        }
        if (digestBytes < whole.digestSize()) {
            return Multihash.of(code, Arrays.copyOf(whole.digest(), digestBytes));
        }
        if (digestBytes > longest(code)) {
            throw new IllegalArgumentException("requested length was too large for digest");
        }
        Hasher longer = BouncyHasher.blake3(BLAKE3, digestBytes * 8);
        longer.update(data);
        return longer.digest();
    }

    /** Most bytes of a digest that is longer than the function's usual one; 0 = there is none. */
    static int longest(long code) {
        return code == BLAKE3 ? MAX_BLAKE3_BYTES : 0;
    }

    /** Whether IPFS nodes take blocks under this function; they refuse weak ones. */
    public static boolean isAccepted(long code) {
        return ACCEPTED.contains(code) || code >= 0xb214 && code <= 0xb240 || code >= 0xb254 && code <= 0xb260;
    }

    /** The code of a function name, if it is known. */
    public static Optional<Long> code(String name) {
        return Optional.ofNullable(BY_NAME.get(name.toLowerCase(Locale.ROOT))).map(Function::code);
    }

    /** The name of a function code, if it is known. */
    public static Optional<String> name(long code) {
        return Optional.ofNullable(BY_CODE.get(code)).map(Function::name);
    }

    /** All names, in alphabetical order. */
    public static Set<String> names() {
        return Collections.unmodifiableSet(BY_NAME.keySet());
    }

    private static Function byCodeOrThrow(long code) {
        Function function = BY_CODE.get(code);
        if (function == null) {
            throw new IllegalArgumentException("hash function code not known: 0x" + Long.toHexString(code));
        }
        return function;
    }

    private static void addJdk(String name, long code, String algorithm) {
        add(name, code, () -> new JdkHasher(code, JdkHasher.digestOf(algorithm), false));
    }

    private static void add(String name, long code, Supplier<Hasher> hashers) {
        Function function = new Function(name, code, hashers);
        BY_NAME.put(name, function);
        BY_CODE.put(code, function);
    }
}
