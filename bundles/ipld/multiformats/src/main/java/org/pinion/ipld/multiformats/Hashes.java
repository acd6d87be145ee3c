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
import java.util.HashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.UnaryOperator;

/**
 * Hash functions by their multihash name or code. Names are those of the multicodec table and read in any case.
 * Stateless; any thread.
 */
public final class Hashes {
    private static final long BLAKE3 = 0x1e;
    private static final int MAX_BLAKE3_BYTES = 128;

    /** An identity "hash" travels inside every link, and the reference refuses longer ones. */
    public static final int MAX_IDENTITY_BYTES = 128;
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

    private static final Map<String, Function> BY_NAME = new HashMap<>();
    private static final Map<Long, Function> BY_CODE = new HashMap<>();

    static {
        add("identity", Multihash.IDENTITY, Hashes::identity);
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
        add(
                "dbl-sha2-256",
                0x56,
                data -> Multihash.sha256(Multihash.sha256(data).digest()).digest());
        add("keccak-224", 0x1a, data -> BouncyHasher.keccak(224, data));
        add("keccak-256", 0x1b, data -> BouncyHasher.keccak(256, data));
        add("keccak-384", 0x1c, data -> BouncyHasher.keccak(384, data));
        add("keccak-512", 0x1d, data -> BouncyHasher.keccak(512, data));
        add("shake-128", 0x18, data -> BouncyHasher.shake(128, data));
        add("shake-256", 0x19, data -> BouncyHasher.shake(256, data));
        add("blake3", BLAKE3, data -> BouncyHasher.blake3(256, data));
        for (int bytes = 1; bytes <= 64; bytes++) {
            int bits = bytes * 8;
            add("blake2b-" + bits, 0xb200L + bytes, data -> BouncyHasher.blake2b(bits, data));
        }
        for (int bytes = 1; bytes <= 32; bytes++) {
            int bits = bytes * 8;
            add("blake2s-" + bits, 0xb240L + bytes, data -> BouncyHasher.blake2s(bits, data));
        }
    }

    private Hashes() {}

    private record Function(String name, long code, UnaryOperator<byte[]> digest) {}

    /** The multihash of {@code data}. */
    public static Multihash sum(long code, byte[] data) {
        if (code == Multihash.SHA2_256) {
            return Multihash.sha256(data);
        }
        return Multihash.of(code, byCodeOrThrow(code).digest().apply(data));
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
        return Multihash.of(BLAKE3, BouncyHasher.blake3(digestBytes * 8, data));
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

    private static Function byCodeOrThrow(long code) {
        Function function = BY_CODE.get(code);
        if (function == null) {
            throw new IllegalArgumentException("hash function code not known: 0x" + Long.toHexString(code));
        }
        return function;
    }

    private static byte[] identity(byte[] data) {
        if (data.length > MAX_IDENTITY_BYTES) {
            throw new IllegalArgumentException("identity hash of " + data.length + " bytes, limit " + MAX_IDENTITY_BYTES
                    + "; use another hash function");
        }
        return data;
    }

    private static void addJdk(String name, long code, String algorithm) {
        add(name, code, data -> Multihash.jdkDigest(algorithm).digest(data));
    }

    private static void add(String name, long code, UnaryOperator<byte[]> digest) {
        Function function = new Function(name, code, digest);
        BY_NAME.put(name, function);
        BY_CODE.put(code, function);
    }
}
