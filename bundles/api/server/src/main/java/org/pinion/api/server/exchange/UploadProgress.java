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

import java.util.function.LongConsumer;
import org.eclipse.jetty.util.NanoTime;

/** Tracks how much of a request body its handler has read. One thread at a time writes; any thread reads. */
final class UploadProgress {
    private final long lengthBytes;
    private final LongConsumer atEnd;
    private volatile long readBytes;
    private volatile boolean complete;
    private volatile long completedNanos;

    /** Takes the {@code Content-Length}, or -1 if there is none, and what gets the size of the body at its end. */
    UploadProgress(long lengthBytes, LongConsumer atEnd) {
        this.atEnd = atEnd;
        this.lengthBytes = lengthBytes;
        if (lengthBytes == 0) {
            end();
        }
    }

    /** Reports the result of a read: a number of bytes, or -1 at the end. */
    void advance(int bytes) {
        long total = readBytes + Math.max(0, bytes);
        readBytes = total;
        if (!complete && (bytes < 0 || total == lengthBytes)) {
            end();
        }
    }

    private void end() {
        completedNanos = NanoTime.now();
        complete = true;
        atEnd.accept(readBytes);
    }

    boolean hasLength() {
        return lengthBytes >= 0;
    }

    long readBytes() {
        return readBytes;
    }

    /** Whether the last byte was read at least that many nanoseconds ago. */
    boolean isCompleteFor(long nanos) {
        return complete && NanoTime.since(completedNanos) >= nanos;
    }
}
