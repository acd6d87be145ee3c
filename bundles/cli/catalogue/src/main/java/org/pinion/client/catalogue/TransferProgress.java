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
package org.pinion.client.catalogue;

import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** Counts the bytes of a download, and shows its progress on standard error. Thread-safe. */
final class TransferProgress implements AutoCloseable {
    private static final int BUFFER_BYTES = 128 << 10;

    private final AtomicLong received = new AtomicLong();
    private final AtomicLong resumed = new AtomicLong();
    private final PrintStream screen;
    private final @Nullable UploadProgress display;
    private volatile boolean closed;

    /** @param total the bytes in all, which may be an estimate; negative if unknown */
    TransferProgress(CommandRun call, boolean shown, long total) {
        screen = call.surroundings().progress();
        display = shown ? new UploadProgress(screen, received::get, total, System::nanoTime) : null;
    }

    /** Copies a stream to its end, or until this is closed. */
    void copy(InputStream in, OutputStream out) throws IOException {
        byte[] buffer = new byte[BUFFER_BYTES];
        for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
            out.write(buffer, 0, count);
            addReceived(count);
        }
    }

    /** Counts bytes that have arrived; fails once this is closed, which stops the other files of a failed download. */
    void addReceived(long bytes) throws InterruptedIOException {
        if (closed || Thread.currentThread().isInterrupted()) {
            throw new InterruptedIOException("the download was interrupted");
        }
        received.addAndGet(bytes);
        if (display != null) {
            display.tick();
        }
    }

    /** Counts bytes that an earlier run has saved. They do not add to the rate. */
    void addResumed(long bytes) {
        resumed.addAndGet(bytes);
        if (display != null) {
            display.skip(bytes);
        }
    }

    long totalBytes() {
        return received.get() + resumed.get();
    }

    long resumedBytes() {
        return resumed.get();
    }

    void warn(String line) {
        clear();
        screen.println(line);
        screen.flush();
    }

    private void clear() {
        if (display != null) {
            display.clear();
        }
    }

    @Override
    public void close() {
        closed = true;
        clear();
    }
}
