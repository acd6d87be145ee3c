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

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.List;

/** A protobuf message without a schema: fields are read and written by their numbers. Immutable. */
final class Protobuf {
    static final Protobuf EMPTY = new Protobuf(UnknownFieldSet.getDefaultInstance());

    private final UnknownFieldSet fields;

    private Protobuf(UnknownFieldSet fields) {
        this.fields = fields;
    }

    static Protobuf parse(byte[] bytes) {
        try {
            return new Protobuf(UnknownFieldSet.parseFrom(bytes));
        } catch (IOException malformed) {
            throw new UncheckedIOException(malformed);
        }
    }

    Protobuf with(int field, long value) {
        return with(field, UnknownFieldSet.Field.newBuilder().addVarint(value));
    }

    Protobuf with(int field, byte[] value) {
        return with(field, UnknownFieldSet.Field.newBuilder().addLengthDelimited(ByteString.copyFrom(value)));
    }

    Protobuf with(int field, Protobuf value) {
        return with(field, value.toBytes());
    }

    Protobuf withAll(int field, Collection<Protobuf> values) {
        UnknownFieldSet.Field.Builder repeated = UnknownFieldSet.Field.newBuilder();
        values.forEach(value -> repeated.addLengthDelimited(value.fields.toByteString()));
        return with(field, repeated);
    }

    private Protobuf with(int field, UnknownFieldSet.Field.Builder value) {
        return new Protobuf(fields.toBuilder().mergeField(field, value.build()).build());
    }

    /** The value of a varint field; 0 if it is absent. */
    long number(int field) {
        return fields.getField(field).getVarintList().stream().findFirst().orElse(0L);
    }

    /** The value of a bytes field; empty if it is absent. */
    byte[] bytes(int field) {
        return fields.getField(field).getLengthDelimitedList().stream()
                .findFirst()
                .orElse(ByteString.EMPTY)
                .toByteArray();
    }

    Protobuf message(int field) {
        return parse(bytes(field));
    }

    List<Protobuf> messages(int field) {
        return fields.getField(field).getLengthDelimitedList().stream()
                .map(value -> parse(value.toByteArray()))
                .toList();
    }

    byte[] toBytes() {
        return fields.toByteArray();
    }
}
