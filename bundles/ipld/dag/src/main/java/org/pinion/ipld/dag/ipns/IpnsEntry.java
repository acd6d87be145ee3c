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
package org.pinion.ipld.dag.ipns;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import org.pinion.ipld.dag.protobuf.Proto;

/**
 * The unverified protobuf of an IPNS record. An absent field is empty or zero, and unknown fields are skipped.
 *
 * <pre>
 * legacy:  1 value, 2 signature, 3 validity type, 4 validity, 5 sequence, 6 TTL
 * current: 7 public key, 8 signature, 9 data
 * </pre>
 */
final class IpnsEntry {
    private static final int VARINT = WireFormat.WIRETYPE_VARINT;
    private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    byte[] value = {};
    byte[] signatureV1 = {};
    long validityType;
    byte[] validity = {};
    long sequence;
    long ttlNanos;
    byte[] publicKey = {};
    byte[] signatureV2 = {};
    byte[] data = {};

    /** Throws {@link IllegalArgumentException} if the bytes are not a protobuf. */
    static IpnsEntry parse(byte[] bytes) {
        IpnsEntry entry = new IpnsEntry();
        CodedInputStream in = CodedInputStream.newInstance(bytes);
        try {
            for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
                entry.readField(tag, in);
            }
        } catch (IOException e) {
            throw new IllegalArgumentException("the protobuf is malformed: " + e.getMessage(), e);
        }
        return entry;
    }

    /** Writes the legacy fields only if there is a legacy signature. */
    byte[] serialize() {
        return Proto.write(out -> {
            if (signatureV1.length > 0) {
                out.writeByteArray(1, value);
                out.writeByteArray(2, signatureV1);
                out.writeUInt64(3, validityType);
                out.writeByteArray(4, validity);
                out.writeUInt64(5, sequence);
                out.writeUInt64(6, ttlNanos);
            }
            if (publicKey.length > 0) {
                out.writeByteArray(7, publicKey);
            }
            out.writeByteArray(8, signatureV2);
            out.writeByteArray(9, data);
        });
    }

    private void readField(int tag, CodedInputStream in) throws IOException {
        switch (tag) {
            case 1 << 3 | BYTES -> value = in.readByteArray();
            case 2 << 3 | BYTES -> signatureV1 = in.readByteArray();
            case 3 << 3 | VARINT -> validityType = in.readUInt64();
            case 4 << 3 | BYTES -> validity = in.readByteArray();
            case 5 << 3 | VARINT -> sequence = in.readUInt64();
            case 6 << 3 | VARINT -> ttlNanos = in.readUInt64();
            case 7 << 3 | BYTES -> publicKey = in.readByteArray();
            case 8 << 3 | BYTES -> signatureV2 = in.readByteArray();
            case 9 << 3 | BYTES -> data = in.readByteArray();
            default -> {
                int wireType = WireFormat.getTagWireType(tag);
                if (wireType == WireFormat.WIRETYPE_START_GROUP || wireType == WireFormat.WIRETYPE_END_GROUP) {
                    throw new IOException("groups are not supported");
                }
                in.skipField(tag);
            }
        }
    }
}
