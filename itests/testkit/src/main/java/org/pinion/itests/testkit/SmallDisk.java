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
package org.pinion.itests.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * A file system of a few megabytes in memory, to be filled. A process of its own holds it in its mount namespace; everybody
 * else reaches it through that process.
 */
public final class SmallDisk implements AutoCloseable {
    private final Process holder;
    private final Path folder;

    private SmallDisk(Process holder, Path folder) {
        this.holder = holder;
        this.folder = folder;
    }

    /**
     * Mounts a disk; empty, after a line that says so, where this machine does not allow it.
     *
     * @param place an empty folder, which stays empty for everybody else
     */
    public static Optional<SmallDisk> mount(Path place, int mebibytes) {
        String[] command = {
            "unshare",
            "--mount",
            "--map-root-user",
            "sh",
            "-c",
            "mount -t tmpfs -o size=" + mebibytes + "M tmpfs \"$0\" && echo mounted && exec cat",
            place.toString()
        };
        try {
            Process holder =
                    new ProcessBuilder(command).redirectErrorStream(true).start();
            String said = holder.inputReader(StandardCharsets.UTF_8).readLine();
            Path folder = Path.of("/proc/" + holder.pid() + "/root" + place.toAbsolutePath());
            if ("mounted".equals(said) && Files.isWritable(folder)) {
                return Optional.of(new SmallDisk(holder, folder));
            }
            holder.destroy();
            skipped(String.valueOf(said));
        } catch (IOException e) {
            skipped(String.valueOf(e.getMessage()));
        }
        return Optional.empty();
    }

    private static void skipped(String why) {
        System.out.println("skipped what needs a small disk: " + why);
    }

    /** Where it is, for every process of this user. */
    public Path folder() {
        return folder;
    }

    /** Bytes that are free. */
    public long free() {
        return folder.toFile().getUsableSpace();
    }

    /** Takes all free space with one file, and returns that file. */
    public Path fill() throws IOException {
        Path file = folder.resolve("filler");
        try (OutputStream out = Files.newOutputStream(file)) {
            byte[] page = new byte[4096];
            while (true) {
                out.write(page);
            }
        } catch (IOException e) {
            if (free() > 1 << 20) {
                throw e;
            }
            return file;
        }
    }

    @Override
    public void close() {
        try {
            holder.getOutputStream().close();
            holder.waitFor();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
