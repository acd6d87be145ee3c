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
package org.pinion.api.server.exchange;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import org.eclipse.jetty.util.BufferUtil;
import org.eclipse.jetty.util.IO;
import org.jspecify.annotations.Nullable;

/**
 * Bytes of a response that must not be sent yet: up to 64 KiB in memory, the older ones in a temporary file. All appends come
 * before the first read. Any thread.
 */
public final class ResponseSpool implements AutoCloseable {
    private static final int MEMORY_BYTES = 64 << 10;

    private final long maxBytes;
    private final ByteArrayOutputStream tail = new ByteArrayOutputStream();
    private @Nullable FileChannel file;
    private long fileBytes;
    private long readBytes;
    private boolean closed;

    public ResponseSpool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Takes all remaining bytes of the buffer, or fails and takes none. */
    public synchronized void append(ByteBuffer data) throws IOException {
        if (closed) {
            throw new IOException("the request has ended");
        }
        if (fileBytes + tail.size() + data.remaining() > maxBytes) {
            throw new IOException("it is larger than " + maxBytes + " bytes");
        }
        if (tail.size() > 0 && tail.size() + data.remaining() > MEMORY_BYTES) {
            spill();
        }
        BufferUtil.writeTo(data, tail);
    }

    private void spill() throws IOException {
        FileChannel channel = file;
        if (channel == null) {
            Path path = Files.createTempFile("pinion-response", ".spool");
            channel = FileChannel.open(
                    path, StandardOpenOption.READ, StandardOpenOption.WRITE, StandardOpenOption.DELETE_ON_CLOSE);
            file = channel;
        }
        ByteBuffer bytes = ByteBuffer.wrap(tail.toByteArray());
        while (bytes.hasRemaining()) {
            channel.write(bytes, fileBytes + bytes.position());
        }
        fileBytes += bytes.limit();
        tail.reset();
    }

    /** The next bytes in the order of their appends, or null after the last. */
    public synchronized @Nullable ByteBuffer read() throws IOException {
        FileChannel channel = file;
        if (channel != null && readBytes < fileBytes) {
            ByteBuffer bytes = ByteBuffer.allocate((int) Math.min(MEMORY_BYTES, fileBytes - readBytes));
            if (channel.read(bytes, readBytes) <= 0) {
                throw new IOException(
                        "the temporary file of a response ends after " + readBytes + " of " + fileBytes + " bytes");
            }
            readBytes += bytes.position();
            return bytes.flip();
        }
        ByteBuffer rest = tail.size() == 0 ? null : ByteBuffer.wrap(tail.toByteArray());
        tail.reset();
        return rest;
    }

    @Override
    public synchronized void close() {
        closed = true;
        IO.close(file);
    }
}
