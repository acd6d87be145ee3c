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
package org.pinion.api.common;

import java.io.ByteArrayOutputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Queue;
import org.jspecify.annotations.Nullable;

/** What a body has written and the socket has not been given yet. Small writes are coalesced, and large arrays are not copied. For one thread. */
final class UnsentBytes extends OutputStream {
    private static final int UNCOPIED_BYTES = 32 << 10;
    private static final int MAX_COALESCED_BYTES = 64 << 10;

    private final Queue<ByteBuffer> buffers = new ArrayDeque<>(2);
    private @Nullable ByteArrayOutputStream coalesced;
    private long size;

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] data, int offset, int length) {
        size += length;
        if (length >= UNCOPIED_BYTES) {
            seal();
            buffers.add(ByteBuffer.wrap(data, offset, length));
        } else if (length > 0) {
            if (coalesced == null) {
                coalesced = new ByteArrayOutputStream(length);
            }
            coalesced.write(data, offset, length);
            if (coalesced.size() >= MAX_COALESCED_BYTES) {
                seal();
            }
        }
    }

    private void seal() {
        if (coalesced != null) {
            buffers.add(ByteBuffer.wrap(coalesced.toByteArray()));
            coalesced = null;
        }
    }

    long size() {
        return size;
    }

    /** Removes the next bytes, at least one, without copying them. */
    ByteBuffer take(int maxBytes) {
        if (buffers.isEmpty()) {
            seal();
        }
        ByteBuffer first = buffers.element();
        int count = Math.min(maxBytes, first.remaining());
        ByteBuffer taken = first.slice(first.position(), count);
        if (!first.position(first.position() + count).hasRemaining()) {
            buffers.remove();
        }
        size -= count;
        return taken;
    }

    /** Moves as many of the next bytes as fit into a buffer, and returns it ready to be read. */
    ByteBuffer moveTo(ByteBuffer target) {
        target.clear();
        while (size > 0 && target.hasRemaining()) {
            target.put(take(target.remaining()));
        }
        return target.flip();
    }

    void clear() {
        buffers.clear();
        coalesced = null;
        size = 0;
    }
}
