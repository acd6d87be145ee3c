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

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.pinion.client.add.UploadListener;
import org.pinion.client.add.UploadOptions;
import org.pinion.client.command.Option;
import org.pinion.spi.config.internal.ByteSize;

/** Shows an upload's progress and retries on standard error, and ends it when the command is interrupted. Thread-safe. */
final class UploadDisplay implements UploadListener {
    static final Option REHASH =
            Option.flag("read every file and every stored copy, even if its size and times have not changed", "rehash");
    static final Option RETRY = Option.duration("2m", "how long to retry a broken upload; 0s means never", "retry-for");

    private static final int MAX_COUNTED = 100_000;

    private final CommandRun call;
    private final boolean shown;
    private final long totalBytes;
    private final AtomicLong sent = new AtomicLong();
    private final AtomicLong skipped = new AtomicLong();
    private final Set<Path> incomplete = ConcurrentHashMap.newKeySet();
    private volatile UploadProgress line;
    private volatile boolean hasUnreadable;

    /** {@code totalBytes} is negative if it is unknown. */
    UploadDisplay(CommandRun call, boolean shown, long totalBytes) {
        this.call = call;
        this.shown = shown;
        this.totalBytes = totalBytes;
        line = newLine();
    }

    private UploadProgress newLine() {
        return new UploadProgress(call.surroundings().progress(), sent::get, totalBytes, System::nanoTime);
    }

    /** The command's options for the upload, with this listener. */
    UploadOptions options() {
        Map<String, String> environment = call.surroundings().environment();
        String caches = environment.getOrDefault("XDG_CACHE_HOME", "");
        Path folder = caches.isEmpty() ? Path.of(environment.getOrDefault("HOME", ""), ".cache") : Path.of(caches);
        return new UploadOptions(
                folder.isAbsolute() ? folder.resolve("pinion-uploads") : null,
                call.flag("rehash"),
                call.duration("retry-for"),
                this);
    }

    @Override
    public void sent(long bytes) {
        sent.addAndGet(bytes);
        tick();
    }

    @Override
    public void skipped(long bytes) {
        skipped.addAndGet(bytes);
        line.skip(bytes);
        tick();
    }

    @Override
    public void incomplete(Path file, String reason) {
        if (incomplete.size() >= MAX_COUNTED || incomplete.add(file)) {
            clear();
            call.surroundings().progress().println(RowPrinter.line(reason));
            call.surroundings().progress().flush();
        }
    }

    @Override
    public void unreadable(Path file, String reason) {
        hasUnreadable = true;
        incomplete(file, reason);
    }

    /** Whether the upload lacks data. A file that has only changed, as a log does every night, does not count. */
    boolean hasUnreadable() {
        return hasUnreadable;
    }

    /** Fails with its own exit code if the upload has left out or cut a live file. */
    void requireWhole() {
        if (!incomplete.isEmpty()) {
            throw call.partial("the content is stored, but " + (incomplete.size() >= MAX_COUNTED ? "at least " : "")
                    + incomplete.size() + (incomplete.size() == 1 ? " entry is" : " entries are")
                    + " missing or cut, as listed above");
        }
    }

    private void tick() {
        call.unlessInterrupted(this);
        if (shown) {
            line.tick();
        }
    }

    @Override
    public void retrying(String reason, Duration delay) {
        clear();
        call.note("warning: " + reason + "; resuming in " + delay.toSeconds() + " s");
        incomplete.clear();
        hasUnreadable = false;
        sent.set(0);
        skipped.set(0);
        line = newLine();
    }

    /** Removes the progress line, so that output can be printed. */
    void clear() {
        line.clear();
    }

    /** Sums up a complete upload that has skipped something. */
    void complete() {
        clear();
        if (shown && skipped.get() > 0) {
            call.note("sent " + ByteSize.format(sent.get()) + ", and skipped " + ByteSize.format(skipped.get())
                    + " that the cluster has");
        }
    }
}
