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
package org.pinion.libp2p.host.pnet;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import java.security.MessageDigest;
import java.util.Arrays;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.host.multistream.Tokens;

/**
 * The first bytes that each side of a connection sends without waiting: the multistream header, which in a private network
 * is encrypted and follows the nonce. No method consumes bytes.
 */
final class Greeting {
    private static final byte[] HEADER = Tokens.encode(Tokens.HEADER);

    /** The length without a network key. */
    static final int PLAIN_BYTES = HEADER.length;

    /** The length with a network key. */
    static final int ENCRYPTED_BYTES = PnetCipher.NONCE_BYTES + PLAIN_BYTES;

    private Greeting() {}

    static boolean isPlain(ByteBuf in) {
        return in.readableBytes() >= PLAIN_BYTES
                && Arrays.equals(ByteBufUtil.getBytes(in, in.readerIndex(), PLAIN_BYTES), HEADER);
    }

    /** Requires {@link #ENCRYPTED_BYTES} readable bytes. */
    static boolean isEncryptedWith(ByteBuf in, NetworkSecret key) {
        byte[] nonce = ByteBufUtil.getBytes(in, in.readerIndex(), PnetCipher.NONCE_BYTES);
        byte[] header = ByteBufUtil.getBytes(in, in.readerIndex() + nonce.length, PLAIN_BYTES);
        new PnetCipher(key, nonce).apply(header, 0, header, 0, header.length);
        return MessageDigest.isEqual(header, HEADER);
    }
}
