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
package org.pinion.datastore.rocksdb;

import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/**
 * A pack that is being written: blocks one after the other, and nothing else. Not through a channel, which an interrupted
 * caller would close for all. One thread appends; any thread may seal it afterwards.
 */
final class OpenPack {
    private final long number;
    private final RandomAccessFile file;
    private final LongConsumer grown;
    private long length;
    private boolean sealed;
    private @Nullable IOException lost;

    /** {@code grown} hears of the bytes of each block. */
    OpenPack(long number, Path path, LongConsumer grown) throws IOException {
        this.number = number;
        this.grown = grown;
        file = new RandomAccessFile(Files.createFile(path).toFile(), "rw");
    }

    long number() {
        return number;
    }

    long length() {
        return length;
    }

    boolean isFull() {
        return length >= Tuning.BLOB_FILE_BYTES;
    }

    Place append(byte[] block, int checksum) throws IOException {
        Place place = new Place(number, length, block.length, checksum);
        // a write that failed may have left a part
        file.seek(length);
        file.write(block);
        length += block.length;
        grown.accept(block.length);
        return place;
    }

    /** Puts it on the disk and closes it, once; {@link #requireSealed} tells how that went. */
    synchronized void seal() {
        if (sealed) {
            return;
        }
        sealed = true;
        try (file) {
            file.setLength(length);
            file.getFD().sync();
        } catch (IOException e) {
            lost = e;
        }
    }

    /** Seals it, or waits for who does. A failure stays: the system tells of lost pages only once. */
    synchronized void requireSealed() throws IOException {
        seal();
        if (lost != null) {
            throw new IOException(
                    "pack " + number + " did not reach the disk (" + lost.getMessage()
                            + "); check the disk and restart the peer",
                    lost);
        }
    }
}
