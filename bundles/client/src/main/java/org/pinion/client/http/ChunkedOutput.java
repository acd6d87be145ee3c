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
package org.pinion.client.http;

import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;

/** Chunked transfer coding; small pieces are collected, and a chunk with its head and its end is one write. */
public final class ChunkedOutput {
    /** What a socket takes in one call. */
    private static final int BUFFER_BYTES = 128 << 10;
    /** Five digits and a line break. */
    private static final int HEAD_BYTES = 7;

    private static final int END_BYTES = 2;

    /** What {@link #keepAlive} has to send, however full the last chunk was. */
    private static final int KEPT_BYTES = 4096;

    private final OutputStream out;
    private final boolean framed;
    private final byte[] buffer = new byte[BUFFER_BYTES];
    /** Where the next byte of the chunk goes. */
    private int at = HEAD_BYTES;

    /** The first byte that has not been sent. Another thread touches these fields only while {@link #isReading}. */
    private int from = HEAD_BYTES;

    private boolean isReading;
    private volatile boolean hasSent;

    /** @param framed false for a receiver in this process, which gets the bare bytes, and the end as a close */
    ChunkedOutput(OutputStream out, boolean framed) {
        this.framed = framed;
        this.out = out;
    }

    public void text(String text) throws IOException {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        bytes(bytes, bytes.length);
    }

    public void bytes(byte[] source, int length) throws IOException {
        for (int done = 0; done < length; ) {
            makeRoom();
            int size = Math.min(length - done, room());
            System.arraycopy(source, done, buffer, at, size);
            at += size;
            done += size;
        }
    }

    /** Takes what one read gives; false at the end of the content. To be called after {@link #makeRoom}. */
    boolean read(InputStream content) throws IOException {
        int size;
        setReading(true);
        try {
            size = content.read(buffer, at, room());
        } finally {
            setReading(false);
        }
        at += Math.max(0, size);
        return size >= 0;
    }

    private synchronized void setReading(boolean now) {
        isReading = now;
    }

    /**
     * Sends one of the collected bytes if the writer waits for its source, and nothing was sent since the last call. Peers and proxies close
     * a connection on which a body stalls, and HTTP has no empty chunk. Any thread.
     */
    synchronized void keepAlive() throws IOException {
        if (framed && isReading && !hasSent && from < at) {
            out.write(new byte[] {'1', '\r', '\n', buffer[from++], '\r', '\n'});
            out.flush();
        }
        hasSent = false;
    }

    /** Sends most of what was collected if nothing more fits. */
    void makeRoom() throws IOException {
        if (room() == 0) {
            byte[] kept = Arrays.copyOfRange(buffer, Math.max(from, at - KEPT_BYTES), at);
            at -= kept.length;
            flush();
            System.arraycopy(kept, 0, buffer, at, kept.length);
            at += kept.length;
        }
    }

    private int room() {
        return buffer.length - END_BYTES - at;
    }

    void end() throws IOException {
        flush();
        if (framed) {
            out.write("0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            out.flush();
        } else {
            out.close();
        }
    }

    /** Sends what was collected. */
    public void flush() throws IOException {
        if (!framed) {
            out.write(buffer, from, at - from);
        } else if (at > from) {
            byte[] head = (Integer.toHexString(at - from) + "\r\n").getBytes(StandardCharsets.US_ASCII);
            int start = from - head.length;
            System.arraycopy(head, 0, buffer, start, head.length);
            buffer[at] = '\r';
            buffer[at + 1] = '\n';
            out.write(buffer, start, at + END_BYTES - start);
            out.flush();
            hasSent = true;
        }
        from = HEAD_BYTES;
        at = HEAD_BYTES;
    }
}
