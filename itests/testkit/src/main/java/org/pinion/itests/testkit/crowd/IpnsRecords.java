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
package org.pinion.itests.testkit.crowd;

import java.io.ByteArrayOutputStream;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

/** Makes signed IPNS records of version 2, as <a href="https://specs.ipfs.tech/ipns/ipns-record/">specified</a>. */
final class IpnsRecords {
    private static final int SIGNATURE_V2 = 8;
    private static final int DATA = 9;
    private static final int CBOR_BYTES = 0x40;
    private static final int CBOR_TEXT = 0x60;
    private static final int CBOR_MAP = 0xa0;
    private static final int CBOR_ONE_BYTE_LENGTH = 24;

    private IpnsRecords() {}

    /** The DHT key of a name. */
    static byte[] key(PrivateKey name) {
        return concat("/ipns/", PeerId.of(name).bytes());
    }

    /** A record that is valid for an hour; the sequence number is at most 23. */
    static byte[] signed(PrivateKey signer, Cid value, int sequence) {
        ByteArrayOutputStream cbor = new ByteArrayOutputStream();
        cbor.write(CBOR_MAP + 5);
        write(cbor, CBOR_TEXT, "TTL");
        cbor.write(0);
        write(cbor, CBOR_TEXT, "Value");
        write(cbor, CBOR_BYTES, "/ipfs/" + value);
        write(cbor, CBOR_TEXT, "Sequence");
        cbor.write(sequence);
        write(cbor, CBOR_TEXT, "Validity");
        write(cbor, CBOR_BYTES, Instant.now().plus(Duration.ofHours(1)).toString());
        write(cbor, CBOR_TEXT, "ValidityType");
        cbor.write(0);
        byte[] data = cbor.toByteArray();
        return Protobuf.EMPTY
                .with(SIGNATURE_V2, signer.sign(concat("ipns-signature:", data)))
                .with(DATA, data)
                .toBytes();
    }

    private static void write(ByteArrayOutputStream cbor, int type, String text) {
        if (text.length() < CBOR_ONE_BYTE_LENGTH) {
            cbor.write(type + text.length());
        } else {
            cbor.write(type + CBOR_ONE_BYTE_LENGTH);
            cbor.write(text.length());
        }
        cbor.writeBytes(text.getBytes(StandardCharsets.US_ASCII));
    }

    private static byte[] concat(String prefix, byte[] rest) {
        return ByteBuffer.allocate(prefix.length() + rest.length)
                .put(prefix.getBytes(StandardCharsets.US_ASCII))
                .put(rest)
                .array();
    }
}
