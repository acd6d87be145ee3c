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
package org.pinion.spi.datastore.internal;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Optional;
import java.util.zip.CRC32C;

/**
 * A small file beside a store that records how far the store has been fsynced. Engines take a truncated file for a write
 * that a crash interrupted and silently open an earlier state; comparing with the mark tells the two apart.
 *
 * <p>The mark is written after each fsync of the store, but fsynced itself only when it is opened and closed. It is
 * therefore never ahead of an intact store, exact after a process crash, and possibly behind after a power loss. Any thread.
 *
 * <pre>
 * sequence (8 bytes) | oldest log (8 bytes) | CRC-32C of both (4 bytes)      big-endian
 * </pre>
 */
public final class SyncMark implements AutoCloseable {
    /** The name of the file in the store's folder. */
    public static final String FILE = "SYNCED";

    private static final int BYTES = 2 * Long.BYTES + Integer.BYTES;

    private final RandomAccessFile file;
    private Position position;

    /**
     * How far a store has come. Neither number ever decreases.
     *
     * @param sequence the engine's number of the last durable write
     * @param oldestLog the number of the oldest write-ahead log that the engine needs; 0 if it has none
     */
    public record Position(long sequence, long oldestLog) {}

    private SyncMark(RandomAccessFile file, Position position) {
        this.file = file;
        this.position = position;
    }

    /** The mark in a store's folder; empty if there is none, or it is damaged. */
    public static Optional<Position> read(Path folder) throws IOException {
        Path path = folder.resolve(FILE);
        if (!Files.isRegularFile(path) || Files.size(path) != BYTES) {
            return Optional.empty();
        }
        byte[] bytes = new byte[BYTES];
        try (RandomAccessFile in = new RandomAccessFile(path.toFile(), "r")) {
            in.readFully(bytes);
        }
        ByteBuffer fields = ByteBuffer.wrap(bytes);
        Position position = new Position(fields.getLong(), fields.getLong());
        return Arrays.equals(bytes, encode(position)) ? Optional.of(position) : Optional.empty();
    }

    /** Replaces the mark in a store's folder, durably. */
    public static SyncMark open(Path folder, Position position) throws IOException {
        RandomAccessFile file = new RandomAccessFile(folder.resolve(FILE).toFile(), "rw");
        try {
            file.write(encode(position));
            file.setLength(BYTES);
            DurableFiles.sync(file, folder.resolve(FILE));
            StoreFolder.sync(folder);
            return new SyncMark(file, position);
        } catch (IOException e) {
            file.close();
            throw e;
        }
    }

    /** Records numbers that are durable in the store; smaller ones than before change nothing. */
    public synchronized void advance(long sequence, long oldestLog) throws IOException {
        if (sequence > position.sequence() || oldestLog > position.oldestLog()) {
            position = new Position(Math.max(sequence, position.sequence()), Math.max(oldestLog, position.oldestLog()));
            file.seek(0);
            file.write(encode(position));
        }
    }

    private static byte[] encode(Position position) {
        ByteBuffer out = ByteBuffer.allocate(BYTES).putLong(position.sequence()).putLong(position.oldestLog());
        CRC32C sum = new CRC32C();
        sum.update(out.array(), 0, out.position());
        return out.putInt((int) sum.getValue()).array();
    }

    @Override
    public synchronized void close() throws IOException {
        try (file) {
            file.getFD().sync();
        }
    }
}
