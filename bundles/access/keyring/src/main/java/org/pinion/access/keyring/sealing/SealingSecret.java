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
package org.pinion.access.keyring.sealing;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.Collection;
import java.util.HexFormat;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.pinion.common.RandomBytes;
import org.pinion.ipld.multiformats.Multihash;

/** One key for AES-256-GCM. A secret from a rotation has 192 random bits, and ends with a marker and its generation. So every peer
 * knows which secrets must not wrap it, however it got the secret and whatever records it has. Immutable. */
final class SealingSecret {
    static final int ID_BYTES = 8;

    private static final int BYTES = 32;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BYTES = 16;
    private static final byte[] MARKER = "rotate".getBytes(StandardCharsets.US_ASCII);
    private static final int MARKER_AT = BYTES - Short.BYTES - MARKER.length;

    private final byte[] bytes;
    private final String id;

    private SealingSecret(byte[] bytes) {
        this.bytes = bytes.clone();
        id = HexFormat.of().formatHex(Multihash.sha256(bytes).digest(), 0, ID_BYTES);
    }

    static SealingSecret generate() {
        return new SealingSecret(RandomBytes.of(BYTES));
    }

    /** A new secret of the next generation. */
    SealingSecret successor() {
        return new SealingSecret(ByteBuffer.wrap(RandomBytes.of(BYTES))
                .put(MARKER_AT, MARKER)
                .putShort(BYTES - Short.BYTES, (short) (generation() + 1))
                .array());
    }

    /** The number of rotations before this secret. */
    int generation() {
        return Arrays.equals(bytes, MARKER_AT, MARKER_AT + MARKER.length, MARKER, 0, MARKER.length)
                ? Short.toUnsignedInt(ByteBuffer.wrap(bytes).getShort(BYTES - Short.BYTES))
                : 0;
    }

    /** Empty unless there are 32 bytes. */
    static Optional<SealingSecret> of(byte[] bytes) {
        return bytes.length == BYTES ? Optional.of(new SealingSecret(bytes)) : Optional.empty();
    }

    /** Empty unless the text is 64 hexadecimal digits. */
    static Optional<SealingSecret> parse(String text) {
        return text.matches("[0-9a-fA-F]{64}") ? of(HexFormat.of().parseHex(text)) : Optional.empty();
    }

    static Set<String> ids(Collection<SealingSecret> secrets) {
        return secrets.stream().map(SealingSecret::id).collect(Collectors.toCollection(TreeSet::new));
    }

    String id() {
        return id;
    }

    byte[] bytes() {
        return bytes.clone();
    }

    String hex() {
        return HexFormat.of().formatHex(bytes);
    }

    /** Returns a random nonce, the ciphertext and the tag. */
    byte[] encrypt(byte[] plaintext, byte[] context) {
        try {
            byte[] nonce = RandomBytes.of(NONCE_BYTES);
            byte[] encrypted = cipher(Cipher.ENCRYPT_MODE, nonce, context).doFinal(plaintext);
            return ByteBuffer.allocate(nonce.length + encrypted.length)
                    .put(nonce)
                    .put(encrypted)
                    .array();
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this JDK has no AES-GCM", e);
        }
    }

    /** Empty if the value is damaged, or has another secret or context. */
    Optional<byte[]> decrypt(byte[] sealed, byte[] context) {
        if (sealed.length < NONCE_BYTES + TAG_BYTES) {
            return Optional.empty();
        }
        try {
            return Optional.of(cipher(Cipher.DECRYPT_MODE, Arrays.copyOf(sealed, NONCE_BYTES), context)
                    .doFinal(sealed, NONCE_BYTES, sealed.length - NONCE_BYTES));
        } catch (GeneralSecurityException e) {
            return Optional.empty();
        }
    }

    private Cipher cipher(int mode, byte[] nonce, byte[] context) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(mode, new SecretKeySpec(bytes, "AES"), new GCMParameterSpec(TAG_BYTES * Byte.SIZE, nonce));
        cipher.updateAAD(context);
        return cipher;
    }
}
