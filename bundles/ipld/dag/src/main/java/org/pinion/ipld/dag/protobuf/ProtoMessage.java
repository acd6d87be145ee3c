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

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.WireFormat;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;

/**
 * A protobuf message whose fields, numbered from 1 to 10, are read on demand. Of a field that is not repeated the last
 * value counts. Fields that nobody asks for, or that have another wire type, take no memory, which is why protobuf's
 * {@code UnknownFieldSet} is not used for what strangers send. Malformed bytes are an {@link IOException}. For one thread.
 */
public final class ProtoMessage {
    private static final int TAGS = 11 << 3;
    private static final int BYTES = WireFormat.WIRETYPE_LENGTH_DELIMITED;

    private final byte[] array;
    private final int start;
    private final int end;
    private final @Nullable Limit limit;

    /** For each tag, where its last value begins in the array, or 0 if it is absent. */
    private final int[] positions = new int[TAGS];

    /** Makes a value of a part of a message. */
    @FunctionalInterface
    public interface Decoder<S, T> {
        /** Returns the value, or null to leave the part out. */
        @Nullable
        T decode(S part) throws IOException;
    }

    /** Counts the elements of a message and of all that are nested in it. */
    private static final class Limit {
        private final int max;
        private int elements;

        Limit(int max) {
            this.max = max;
        }
    }

    private ProtoMessage(byte[] array, int start, int length, @Nullable Limit limit) throws IOException {
        this.array = array;
        this.start = start;
        this.end = start + length;
        this.limit = limit;
        CodedInputStream in = from(start);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            int type = WireFormat.getTagWireType(tag);
            if (limit != null && (type == WireFormat.WIRETYPE_START_GROUP || type == WireFormat.WIRETYPE_END_GROUP)) {
                throw new IOException("groups are not used here");
            }
            if (tag > 0 && tag < TAGS) {
                positions[tag] = start + in.getTotalBytesRead();
            }
            in.skipField(tag);
        }
    }

    /** Opens a message that is so small that the number of its elements needs no bound. The array must not change. */
    public static ProtoMessage of(byte[] message) throws IOException {
        return new ProtoMessage(message, 0, message.length, null);
    }

    /**
     * Opens a large message, in which groups are refused. The array must not change.
     *
     * @param maxElements bounds what is read from all repeated fields together, those of nested messages included, since an
     *     element of two bytes takes much more memory
     */
    public static ProtoMessage bounded(byte[] message, int maxElements) throws IOException {
        return new ProtoMessage(message, 0, message.length, new Limit(maxElements));
    }

    /** Whether a field of bytes, text or a message is present. */
    public boolean has(int field) {
        return positions[field << 3 | BYTES] != 0;
    }

    /** Whether a varint field is present. */
    public boolean hasNumber(int field) {
        return positions[field << 3] != 0;
    }

    /** Returns a varint field, or {@code absent}. */
    public long number(int field, long absent) throws IOException {
        return hasNumber(field) ? from(positions[field << 3]).readRawVarint64() : absent;
    }

    /** Returns a boolean field, which is false if it is absent. */
    public boolean flag(int field) throws IOException {
        return number(field, 0) != 0;
    }

    /** Returns a fixed64 field, which is 0 if it is absent. */
    public long fixed64(int field) throws IOException {
        int position = positions[field << 3 | WireFormat.WIRETYPE_FIXED64];
        return position == 0 ? 0 : from(position).readFixed64();
    }

    /** Returns a field of bytes, which is empty if it is absent. */
    public byte[] bytes(int field) throws IOException {
        return has(field) ? value(field).readByteArray() : new byte[0];
    }

    /** Returns a field of bytes, or null if it is absent. */
    public byte @Nullable [] bytesOrNull(int field) throws IOException {
        return has(field) ? bytes(field) : null;
    }

    /** Returns a field of text, which is empty if it is absent. Invalid UTF-8 is refused. */
    public String text(int field) throws IOException {
        return has(field) ? value(field).readStringRequireUtf8() : "";
    }

    /** Returns a field of text, or null if it is absent. Invalid UTF-8 is replaced. */
    public @Nullable String lenientText(int field) throws IOException {
        return has(field) ? value(field).readString() : null;
    }

    /** Decodes a nested message, or returns null if it is absent. */
    public <T> @Nullable T message(int field, Decoder<ProtoMessage, T> decoder) throws IOException {
        return has(field) ? decoder.decode(message(field)) : null;
    }

    /** Returns a nested message, which has no fields if it is absent. */
    public ProtoMessage message(int field) throws IOException {
        return has(field) ? nested(value(field), positions[field << 3 | BYTES]) : new ProtoMessage(array, 0, 0, limit);
    }

    /** Decodes a repeated field of messages. */
    public <T> List<T> messages(int field, Decoder<ProtoMessage, T> decoder) throws IOException {
        return repeated(field, in -> decoder.decode(nested(in, start)));
    }

    /** Decodes a repeated field of bytes. */
    public <T> List<T> list(int field, Decoder<byte[], T> decoder) throws IOException {
        return repeated(field, in -> decoder.decode(in.readByteArray()));
    }

    /** Returns the first {@code max} of those addresses in a repeated field that {@link #address} understands. */
    public List<Multiaddr> addresses(int field, int max) throws IOException {
        return list(field, ProtoMessage::address).stream().limit(max).toList();
    }

    /** Returns a binary address, or null if it is malformed or of an unknown protocol, since a peer's others may do. */
    public static @Nullable Multiaddr address(byte[] bytes) {
        try {
            return bytes.length == 0 ? null : Multiaddr.ofBytes(bytes);
        } catch (IllegalArgumentException unreadable) {
            return null;
        }
    }

    private <T> List<T> repeated(int field, Decoder<CodedInputStream, T> decoder) throws IOException {
        List<T> values = new ArrayList<>();
        CodedInputStream in = from(has(field) ? start : end);
        for (int tag = in.readTag(); tag != 0; tag = in.readTag()) {
            if (tag != (field << 3 | BYTES)) {
                in.skipField(tag);
                continue;
            }
            if (limit != null && ++limit.elements > limit.max) {
                throw new IOException("more than " + limit.max + " elements");
            }
            T value = decoder.decode(in);
            if (value != null) {
                values.add(value);
            }
        }
        return values;
    }

    /** Takes the next message from a stream that began at {@code origin} in the array, without a copy. */
    private ProtoMessage nested(CodedInputStream in, int origin) throws IOException {
        int length = in.readRawVarint32();
        in.skipRawBytes(length);
        return new ProtoMessage(array, origin + in.getTotalBytesRead() - length, length, limit);
    }

    private CodedInputStream value(int field) {
        return from(positions[field << 3 | BYTES]);
    }

    private CodedInputStream from(int position) {
        return CodedInputStream.newInstance(array, position, end - position);
    }
}
