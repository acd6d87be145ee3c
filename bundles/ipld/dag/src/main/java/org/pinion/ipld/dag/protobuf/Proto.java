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
package org.pinion.ipld.dag.protobuf;

import com.google.protobuf.CodedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;

/** Writes protobuf messages. {@link ProtoMessage} reads them. */
public final class Proto {
    private static final int USUAL_BYTES = 128;
    private static final int MAX_BUFFER_BYTES = 4096;

    /** Writes the fields of a message. */
    @FunctionalInterface
    public interface Fields {
        /** Writes the fields in the order that they have on the wire. */
        void write(CodedOutputStream out) throws IOException;
    }

    private Proto() {}

    /** Returns the bytes of a small message. */
    public static byte[] write(Fields fields) {
        return write(USUAL_BYTES, fields);
    }

    /** Returns the bytes of a message. The expected size only saves copies. */
    public static byte[] write(int expectedBytes, Fields fields) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(expectedBytes);
        try {
            CodedOutputStream out = CodedOutputStream.newInstance(bytes, Math.min(MAX_BUFFER_BYTES, expectedBytes));
            fields.write(out);
            out.flush();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Writes a field of bytes unless it is null. */
    public static void writeIfPresent(CodedOutputStream out, int field, byte @Nullable [] value) throws IOException {
        if (value != null) {
            out.writeByteArray(field, value);
        }
    }

    /** Writes a repeated field of binary addresses. */
    public static void writeAddresses(CodedOutputStream out, int field, List<Multiaddr> addresses) throws IOException {
        for (Multiaddr address : addresses) {
            out.writeByteArray(field, address.bytes());
        }
    }
}
