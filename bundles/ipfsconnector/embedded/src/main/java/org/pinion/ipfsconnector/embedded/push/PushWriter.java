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
package org.pinion.ipfsconnector.embedded.push;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Varint;
import org.pinion.libp2p.api.Stream;
import org.pinion.spi.replication.PushStream;

/**
 * Writes blocks to a stream without waiting, and coalesces small ones. It flushes by the size of the blocks, whether it
 * writes their data or only their CIDs. All writers of a chain therefore flush after the same block, and no holder waits
 * for a block that its predecessor's writer still buffers. Not thread-safe, and not for an event loop, where a write
 * would overtake earlier ones.
 */
final class PushWriter {

    private static final int FLUSH_BYTES = 128 << 10;

    /** Data from this size on is written from the block's own array. */
    private static final int UNCOPIED_BYTES = 32 << 10;

    private final Stream stream;
    private final List<ByteBuffer> buffered = new ArrayList<>();
    private final AtomicLong unsentBytes = new AtomicLong();

    private long position;
    private volatile boolean failed;

    PushWriter(Stream stream) {

        this.stream = stream;
    }

    /** The bytes that a block counts in windows and acknowledgements. */
    static long weight(Block block) {
        return (long) block.data().length + PushStream.BLOCK_OVERHEAD_BYTES;
    }

    /** Writes a block with its data. */
    void block(Block block) {
        byte[] data = block.data();
        PushMessage header = PushMessage.of(PushMessage.Type.BLOCK, block.cid().bytes());
        ByteBuffer head = ByteBuffer.allocate(header.frameBytes() + Varint.size(data.length));
        header.writeTo(head);
        Varint.write(data.length, head);
        buffered.add(head.flip());
        if (data.length < UNCOPIED_BYTES) {
            buffered.add(ByteBuffer.wrap(data));
        } else {
            flush();
            write(ByteBuffer.wrap(data));
        }
        count(block);
    }

    /** Announces a block whose data another holder forwards. */
    void forwarded(Block block) {
        buffered.add(
                PushMessage.of(PushMessage.Type.FORWARDED, block.cid().bytes()).frame());
        count(block);
    }

    void end() {
        buffered.add(PushMessage.of(PushMessage.Type.END).frame());
        flush();
    }

    /** Prepares for a repetition of the blocks that follow the first {@code bytes}. */
    void rewind(long bytes) {
        position = bytes;
    }

    private void count(Block block) {
        long before = position;
        position += weight(block);
        if (position / FLUSH_BYTES != before / FLUSH_BYTES) {
            flush();
        }
    }

    void flush() {
        if (buffered.isEmpty()) {
            return;
        }
        int bytes = 0;
        for (ByteBuffer part : buffered) {
            bytes += part.remaining();
        }
        ByteBuffer all = ByteBuffer.allocate(bytes);
        buffered.forEach(all::put);
        buffered.clear();
        write(all.flip());
    }

    private void write(ByteBuffer data) {
        int bytes = data.remaining();
        unsentBytes.addAndGet(bytes);

        stream.write(data).whenComplete((none, failure) -> {
            unsentBytes.addAndGet(-bytes);

            if (failure != null) {
                failed = true;
            }
        });
    }

    /** The bytes that wait for the stream's flow control. */
    long unsentBytes() {
        return unsentBytes.get();
    }

    boolean hasFailed() {
        return failed;
    }
}
