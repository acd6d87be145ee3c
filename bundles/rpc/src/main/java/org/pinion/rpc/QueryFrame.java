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
package org.pinion.rpc;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.msgpack.core.MessageBufferPacker;
import org.msgpack.core.MessagePack;
import org.msgpack.core.MessagePackException;
import org.msgpack.core.MessagePacker;
import org.msgpack.core.MessageUnpacker;
import org.msgpack.value.ValueType;
import org.pinion.spi.rpc.RpcMethod;

/** One document of a query, encoded as a msgpack map. Local queries are encoded too, so that handlers see the same types. */
final class QueryFrame {
    /** The reference has no such method. */
    static final RpcMethod<QueryFrame, QueryFrame> METHOD =
            new RpcMethod<>("Cluster", "Query", QueryFrame.class, QueryFrame.class, RpcMethod.Access.TRUSTED, true);

    /** A document and its envelope. */
    private static final int MAX_BYTES = (1 << 20) + 1024;

    private static final int MAX_DEPTH = 32;

    /** Most documents are far smaller than the default buffer, and larger byte arrays bypass it. */
    private static final MessagePack.PackerConfig PACKER = new MessagePack.PackerConfig().withBufferSize(512);

    private final byte[] bytes;

    QueryFrame(byte[] bytes) {
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("a query's document has " + bytes.length + " bytes; the limit is 1 MiB");
        }
        this.bytes = bytes;
    }

    /** The encoded document, which must not be changed. */
    byte[] bytes() {
        return bytes;
    }

    /** Encodes a document; entries whose value is null are left out. */
    static QueryFrame of(Map<String, ?> document) {
        try (MessageBufferPacker out = PACKER.newBufferPacker()) {
            write(out, document);
            return new QueryFrame(out.toByteArray());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static void write(MessagePacker out, Object value) throws IOException {
        if (value instanceof Map<?, ?> map) {
            int entries = 0;
            for (Object field : map.values()) {
                entries += field == null ? 0 : 1;
            }
            out.packMapHeader(entries);
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                if (entry.getValue() != null) {
                    write(out.packString(String.valueOf(entry.getKey())), entry.getValue());
                }
            }
        } else if (value instanceof Collection<?> items) {
            out.packArrayHeader(items.size());
            for (Object item : items) {
                write(out, item);
            }
        } else if (value instanceof byte[] data) {
            out.packBinaryHeader(data.length).addPayload(data);
        } else if (value instanceof Boolean flag) {
            out.packBoolean(flag);
        } else if (value instanceof Double || value instanceof Float) {
            out.packDouble(((Number) value).doubleValue());
        } else if (value instanceof Number number) {
            out.packLong(number.longValue());
        } else {
            out.packString(value.toString());
        }
    }

    /**
     * Decodes the document.
     *
     * @throws IllegalArgumentException if it is malformed
     */
    Map<String, Object> document() {
        try (MessageUnpacker in = MessagePack.newDefaultUnpacker(bytes)) {
            return map(in, 0);
        } catch (IOException | MessagePackException e) {
            throw new IllegalArgumentException("a query's document is malformed: " + e, e);
        }
    }

    private Map<String, Object> map(MessageUnpacker in, int depth) throws IOException {
        Map<String, Object> map = new LinkedHashMap<>();
        for (int left = in.unpackMapHeader(); left > 0; left--) {
            map.put(text(in), read(in, depth + 1));
        }
        return map;
    }

    private Object read(MessageUnpacker in, int depth) throws IOException {
        if (depth > MAX_DEPTH) {
            throw new IOException("it is nested deeper than " + MAX_DEPTH + " levels");
        }
        ValueType type = in.getNextFormat().getValueType();
        return switch (type) {
            case MAP -> map(in, depth);
            case ARRAY -> {
                List<Object> items = new ArrayList<>();
                for (int left = in.unpackArrayHeader(); left > 0; left--) {
                    items.add(read(in, depth + 1));
                }
                yield items;
            }
            case BINARY -> payload(in, in.unpackBinaryHeader());
            case STRING -> text(in);
            case BOOLEAN -> Boolean.valueOf(in.unpackBoolean());
            case INTEGER -> Long.valueOf(in.unpackLong());
            case FLOAT -> Double.valueOf(in.unpackDouble());
            default -> throw new IOException("it contains a value of type " + type);
        };
    }

    private String text(MessageUnpacker in) throws IOException {
        return new String(payload(in, in.unpackRawStringHeader()), StandardCharsets.UTF_8);
    }

    private byte[] payload(MessageUnpacker in, int length) throws IOException {
        if (length > bytes.length) {
            throw new IOException("a value is longer than the document");
        }
        return in.readPayload(length);
    }
}
