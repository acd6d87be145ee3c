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
package org.pinion.libp2p.host.quic;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.handler.codec.quic.QuicTokenHandler;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import javax.crypto.Mac;
import org.pinion.common.Hmac;

/**
 * Has new peers prove that their address is theirs while many are coming, because the sender of a UDP packet may be a lie:
 * they get a token, and have to come again with it. Nothing is remembered for that. Thread-safe.
 *
 * <pre>
 * | nanoseconds (8) | HMAC-SHA256 of time, address, id (32) | id of the connection (up to 20) |
 * </pre>
 *
 * @spec https://www.rfc-editor.org/rfc/rfc9000 "Address Validation Using Retry Packets"
 */
final class AddressTokens implements QuicTokenHandler {
    private static final String ALGORITHM = "HmacSHA256";
    private static final int MAC_BYTES = 32;
    private static final int HEAD_BYTES = Long.BYTES + MAC_BYTES;
    private static final int MAX_ID_BYTES = 20;
    private static final long LIFE_NANOS = 10_000_000_000L;

    private final byte[] key = new byte[MAC_BYTES];
    private final BooleanSupplier busy;
    private final LongSupplier nanos;

    /** Asks for proofs while {@code busy} says so. */
    AddressTokens(SecureRandom random, BooleanSupplier busy, LongSupplier nanos) {
        random.nextBytes(key);
        this.busy = busy;
        this.nanos = nanos;
    }

    @Override
    public boolean writeToken(ByteBuf out, ByteBuf id, InetSocketAddress address) {
        if (!busy.getAsBoolean()) {
            return false;
        }
        byte[] bytes = ByteBufUtil.getBytes(id);
        long now = nanos.getAsLong();
        out.writeLong(now).writeBytes(mac(now, address, bytes)).writeBytes(bytes);
        return true;
    }

    /** Where the id begins in a good token, else -1. */
    @Override
    public int validateToken(ByteBuf token, InetSocketAddress address) {
        int length = token.readableBytes();
        if (length < HEAD_BYTES || length > maxTokenLength()) {
            return -1;
        }
        int start = token.readerIndex();
        long time = token.getLong(start);
        byte[] mac = ByteBufUtil.getBytes(token, start + Long.BYTES, MAC_BYTES);
        byte[] id = ByteBufUtil.getBytes(token, start + HEAD_BYTES, length - HEAD_BYTES);
        long age = nanos.getAsLong() - time;
        return age >= 0 && age <= LIFE_NANOS && MessageDigest.isEqual(mac, mac(time, address, id)) ? HEAD_BYTES : -1;
    }

    @Override
    public int maxTokenLength() {
        return HEAD_BYTES + MAX_ID_BYTES;
    }

    private byte[] mac(long time, InetSocketAddress address, byte[] id) {
        Mac mac = Hmac.withKey(ALGORITHM, key);
        mac.update(ByteBuffer.allocate(Long.BYTES + Integer.BYTES)
                .putLong(time)
                .putInt(address.getPort())
                .flip());
        mac.update(address.getAddress().getAddress());
        return mac.doFinal(id);
    }
}
