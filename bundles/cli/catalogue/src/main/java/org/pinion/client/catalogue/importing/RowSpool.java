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
package org.pinion.client.catalogue.importing;

import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.SeekableByteChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * A first-in, first-out queue of rows of text in a temporary file, so that millions of pins need no memory. The file is
 * readable only by its owner and is deleted on close. Failures are {@link UncheckedIOException}. For one thread.
 */
final class RowSpool implements AutoCloseable {
    private final SeekableByteChannel file;
    private long readPosition;
    private long size;

    RowSpool() {
        try {
            file = Files.newByteChannel(
                    Files.createTempFile("pinion-import", ".tmp"),
                    StandardOpenOption.READ,
                    StandardOpenOption.WRITE,
                    StandardOpenOption.DELETE_ON_CLOSE);
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    /** The number of rows that were added and not taken. */
    long size() {
        return size;
    }

    void add(List<String> row) {
        List<byte[]> fields = row.stream()
                .map(field -> field.getBytes(StandardCharsets.UTF_8))
                .toList();
        int length =
                fields.stream().mapToInt(field -> Integer.BYTES + field.length).sum();
        ByteBuffer bytes = ByteBuffer.allocate(Integer.BYTES + length).putInt(length);
        fields.forEach(field -> bytes.putInt(field.length).put(field));
        bytes.flip();
        try {
            file.position(file.size());
            while (bytes.hasRemaining()) {
                file.write(bytes);
            }
        } catch (IOException e) {
            throw unusable(e);
        }
        size++;
    }

    /** Takes the oldest row; there must be one. */
    List<String> take() {
        ByteBuffer bytes = read(read(Integer.BYTES).getInt());
        List<String> row = new ArrayList<>();
        while (bytes.hasRemaining()) {
            byte[] field = new byte[bytes.getInt()];
            bytes.get(field);
            row.add(new String(field, StandardCharsets.UTF_8));
        }
        size--;
        return row;
    }

    private ByteBuffer read(int length) {
        ByteBuffer bytes = ByteBuffer.allocate(length);
        try {
            file.position(readPosition);
            while (bytes.hasRemaining()) {
                if (file.read(bytes) < 0) {
                    throw new EOFException("it is truncated");
                }
            }
        } catch (IOException e) {
            throw unusable(e);
        }
        readPosition += length;
        return bytes.flip();
    }

    @Override
    public void close() {
        try {
            file.close();
        } catch (IOException e) {
            throw unusable(e);
        }
    }

    private static UncheckedIOException unusable(IOException e) {
        return new UncheckedIOException(
                "cannot keep the list of pins in " + System.getProperty("java.io.tmpdir") + ": " + e.getMessage(), e);
    }
}
