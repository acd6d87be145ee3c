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
package org.pinion.libp2p.host.noise;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import org.bouncycastle.util.Arrays;
import org.pinion.ipld.dag.protobuf.Proto;
import org.pinion.ipld.dag.protobuf.ProtoMessage;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.ipld.multiformats.PublicKey;

/**
 * What each side tells inside the Noise handshake: its identity key, a signature over its Noise key, its multiplexers.
 *
 * @param identityKey the marshalled public key
 * @param signature over {@code noise-libp2p-static-key:} and the Noise static key
 * @param muxers multiplexer protocol ids in order of preference
 * @spec https://github.com/libp2p/specs/blob/master/noise/README.md "The libp2p Handshake Payload"
 */
@SuppressWarnings("ArrayRecordComponent")
public record NoisePayload(byte[] identityKey, byte[] signature, List<String> muxers) {
    private static final byte[] DOMAIN = "noise-libp2p-static-key:".getBytes(StandardCharsets.US_ASCII);
    private static final int MAX_MUXERS = 32;

    public NoisePayload {
        muxers = List.copyOf(muxers);
    }

    /** Signs our Noise key. */
    public static NoisePayload create(PrivateKey identity, byte[] noiseKey, List<String> muxers) {
        return new NoisePayload(
                identity.publicKey().marshal(), identity.sign(Arrays.concatenate(DOMAIN, noiseKey)), muxers);
    }

    /**
     * Checks the signature.
     *
     * @return the proved identity key
     * @throws GeneralSecurityException if key or signature are bad
     */
    public PublicKey verify(byte[] noiseKey) throws GeneralSecurityException {
        PublicKey key;
        boolean good;
        try {
            key = PublicKey.unmarshal(identityKey);
            good = key.verify(Arrays.concatenate(DOMAIN, noiseKey), signature);
        } catch (IllegalArgumentException e) {
            throw new GeneralSecurityException("unusable identity key: " + e.getMessage(), e);
        }
        if (!good) {
            throw new GeneralSecurityException("the signature of the identity key is bad");
        }
        return key;
    }

    /** The protobuf message. */
    public byte[] encode() {
        return Proto.write(out -> {
            out.writeByteArray(1, identityKey);
            out.writeByteArray(2, signature);
            if (!muxers.isEmpty()) {
                out.writeByteArray(4, Proto.write(extensions -> {
                    for (String muxer : muxers) {
                        extensions.writeString(2, muxer);
                    }
                }));
            }
        });
    }

    /**
     * Reads the protobuf message; unknown fields are skipped.
     *
     * @throws GeneralSecurityException if it is malformed
     */
    public static NoisePayload decode(byte[] message) throws GeneralSecurityException {
        try {
            ProtoMessage fields = ProtoMessage.of(message);
            List<String> muxers = fields.message(4).list(2, name -> new String(name, StandardCharsets.UTF_8));
            return new NoisePayload(
                    fields.bytes(1),
                    fields.bytes(2),
                    muxers.stream().limit(MAX_MUXERS).toList());
        } catch (IOException e) {
            throw new GeneralSecurityException("malformed handshake payload: " + e.getMessage(), e);
        }
    }
}
