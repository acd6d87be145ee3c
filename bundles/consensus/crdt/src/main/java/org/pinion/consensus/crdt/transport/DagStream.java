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
package org.pinion.consensus.crdt.transport;

import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.Collection;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.HeadsMessage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Varint;

/**
 * The protocol that streams DAG nodes. A peer that is far behind lists the nodes that it wants and those that it has, and
 * receives the wanted nodes and their ancestors, each after a node that links to it. Only Pinion peers support it. With
 * other peers, and when a stream ends early, nodes are fetched one by one through the block exchange.
 *
 * <pre>
 * request  = varint(n) wanted, varint(n) here     each n bytes: a message as on the topic, or nothing
 * response = (varint(n) node)*                    until the end of the stream
 * </pre>
 *
 * The sender need not be trusted: a node is identified by its hash and merged only if it is wanted.
 */
public final class DagStream {
    public static final String PROTOCOL = "/pinion/crdt-dag/1.0.0";
    /** The maximum size of a block in the block exchange. */
    static final int MAX_NODE_BYTES = 2 << 20;

    /** The maximum number of CIDs in each list of a request. */
    public static final int MAX_NAMED = HeadsMessage.MAX_HEADS;

    private static final int MAX_REQUEST_BYTES = 64 * MAX_NAMED;
    private static final int MAX_VARINT_BYTES = 4;

    private DagStream() {}

    /**
     * A request for a stream.
     *
     * @param wanted the nodes at which the traversal starts
     * @param here the nodes that the requester has; the traversal stops at them
     */
    public record Request(List<Cid> wanted, List<Cid> here) {
        public Request {
            wanted = List.copyOf(wanted);
            here = List.copyOf(here);
        }
    }

    static void write(OutputStream out, Request request) throws IOException {
        writeNames(out, request.wanted());
        writeNames(out, request.here());
    }

    private static void writeNames(OutputStream out, Collection<Cid> names) throws IOException {
        writeFrame(out, HeadsMessage.encode(names));
    }

    /** Reads a request; throws IOException if it is malformed. */
    static Request readRequest(InputStream in) throws IOException {
        return new Request(readNames(in), readNames(in));
    }

    private static List<Cid> readNames(InputStream in) throws IOException {
        byte[] names = readFrame(in, MAX_REQUEST_BYTES);
        if (names == null) {
            throw new EOFException("the request ends early");
        }
        try {
            return names.length == 0 ? List.of() : HeadsMessage.decode(names);
        } catch (IllegalArgumentException e) {
            throw new IOException("bad request: " + e.getMessage(), e);
        }
    }

    static void writeFrame(OutputStream out, byte[] bytes) throws IOException {
        out.write(Varint.encode(bytes.length));
        out.write(bytes);
    }

    /** Reads the next frame, or returns null at the end of the stream. The length is checked before allocating. */
    static byte @Nullable [] readFrame(InputStream in, int maxBytes) throws IOException {
        int length = 0;
        for (int i = 0; i < MAX_VARINT_BYTES; i++) {
            int next = in.read();
            if (next < 0 && i == 0) {
                return null;
            }
            if (next < 0) {
                throw new EOFException("the stream ends inside a length");
            }
            length |= (next & 0x7f) << 7 * i;
            if (next < 0x80) {
                return readBytes(in, length, maxBytes);
            }
        }
        throw new IOException("a length takes more than " + MAX_VARINT_BYTES + " bytes");
    }

    private static byte[] readBytes(InputStream in, int length, int maxBytes) throws IOException {
        if (length > maxBytes) {
            throw new IOException("a frame of " + length + " bytes, the limit is " + maxBytes);
        }
        byte[] bytes = new byte[length];
        if (in.readNBytes(bytes, 0, length) < length) {
            throw new EOFException("the stream ends inside a frame of " + length + " bytes");
        }
        return bytes;
    }
}
