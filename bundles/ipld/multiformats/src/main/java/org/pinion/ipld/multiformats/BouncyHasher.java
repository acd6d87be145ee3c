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

import org.bouncycastle.crypto.Digest;
import org.bouncycastle.crypto.digests.Blake2bDigest;
import org.bouncycastle.crypto.digests.Blake2sDigest;
import org.bouncycastle.crypto.digests.Blake3Digest;
import org.bouncycastle.crypto.digests.KeccakDigest;
import org.bouncycastle.crypto.digests.SHAKEDigest;

/**
 * The hash functions that the JDK does not have. Only this class names BouncyCastle's digests: the first class that a program loads
 * from that signed jar costs it a fifth of a second, which commands that use the JDK's functions must not pay.
 */
final class BouncyHasher {
    private BouncyHasher() {}

    static byte[] keccak(int bits, byte[] data) {
        return digest(new KeccakDigest(bits), data);
    }

    static byte[] shake(int bits, byte[] data) {
        return digest(new SHAKEDigest(bits), data);
    }

    static byte[] blake3(int bits, byte[] data) {
        return digest(new Blake3Digest(bits), data);
    }

    static byte[] blake2b(int bits, byte[] data) {
        return digest(new Blake2bDigest(bits), data);
    }

    static byte[] blake2s(int bits, byte[] data) {
        return digest(new Blake2sDigest(bits), data);
    }

    private static byte[] digest(Digest function, byte[] data) {
        byte[] result = new byte[function.getDigestSize()];
        function.update(data, 0, data.length);
        function.doFinal(result, 0);
        return result;
    }
}
