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
package org.pinion.client.upload;

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import java.time.InstantSource;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import java.util.zip.CRC32;
import java.util.zip.CheckedInputStream;
import java.util.zip.CheckedOutputStream;
import org.jspecify.annotations.Nullable;
import org.pinion.client.add.LocalFile;
import org.pinion.ipld.dag.DagRoot;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;

/**
 * Remembers the DAG roots of the files of one upload for the next. A key covers a file's path, inode, size and both of its times, so a
 * changed file has a new one. A cache that cannot be read or written is empty. Thread-safe.
 */
final class HashCache {
    static final int MAX_ENTRIES = (int) Math.min(1 << 22, Runtime.getRuntime().maxMemory() / 800);

    /** A file may change again within the resolution of its times, which is 2 s on FAT. */
    private static final Duration SETTLING = Duration.ofSeconds(2);

    private static final Duration MAX_UNUSED = Duration.ofDays(90);
    private static final String SUFFIX = ".hashes";

    private final @Nullable Path file;
    private final InstantSource clock;
    private final Map<UUID, Root> earlier = new HashMap<>();
    private final Map<UUID, Root> current = new HashMap<>();

    /** The CID stays encoded, which halves the memory. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Root(byte[] cid, long cumulativeBytes) {}

    /** {@code scope} has all that the roots depend on beside the files: the cluster that has reported them, and the options. */
    HashCache(@Nullable Path folder, String scope, InstantSource clock) {
        file = folder == null ? null : folder.resolve(digest(scope) + SUFFIX);
        this.clock = clock;
    }

    private static UUID digest(String text) {
        ByteBuffer hash = ByteBuffer.wrap(
                Multihash.sha256(text.getBytes(StandardCharsets.UTF_8)).digest());
        return new UUID(hash.getLong(), hash.getLong());
    }

    /** The key of a file, to be taken before it is read; null if it is not to be cached. */
    @Nullable
    UUID key(LocalFile local) {
        if (file == null || !local.stat().isRegularFile()) {
            return null;
        }
        try {
            // Programs can set the modification time back, but not the time of the inode's last change.
            FileTime modified = local.stat().lastModifiedTime();
            FileTime changed =
                    local.file().getFileSystem().supportedFileAttributeViews().contains("unix")
                            ? (FileTime) Files.getAttribute(local.file(), "unix:ctime")
                            : modified;
            return changed.toInstant().plus(SETTLING).isAfter(clock.instant())
                    ? null
                    : digest(local.path() + "\0" + local.stat().fileKey() + local.bytes() + " "
                            + modified.to(TimeUnit.NANOSECONDS) + " " + changed.to(TimeUnit.NANOSECONDS) + " "
                            + local.attributes().mode());
        } catch (IOException reportedWhenRead) {
            return null;
        }
    }

    synchronized boolean isEmpty() {
        return earlier.isEmpty() && current.isEmpty();
    }

    synchronized @Nullable DagRoot get(UUID key) {
        Root root = current.computeIfAbsent(key, earlier::remove);
        return root == null ? null : new DagRoot(Cid.ofBytes(root.cid), root.cumulativeBytes, 0);
    }

    synchronized void put(@Nullable UUID key, Cid cid, long cumulativeBytes) {
        if (key != null && current.size() < MAX_ENTRIES) {
            earlier.remove(key);
            current.put(key, new Root(cid.bytes(), cumulativeBytes));
        }
    }

    synchronized void remove(UUID key) {
        current.remove(key);
    }

    /** Some roots of the last upload. */
    synchronized List<Cid> sample(int count) {
        return earlier.values().stream()
                .limit(count)
                .map(root -> Cid.ofBytes(root.cid))
                .toList();
    }

    synchronized void load() {
        if (file == null) {
            return;
        }
        CRC32 checksum = new CRC32();
        try (DataInputStream in = new DataInputStream(
                new CheckedInputStream(new BufferedInputStream(Files.newInputStream(file)), checksum))) {
            for (int left = Math.min(in.readInt(), MAX_ENTRIES); left > 0; left--) {
                earlier.put(
                        new UUID(in.readLong(), in.readLong()),
                        new Root(in.readNBytes(in.readUnsignedByte()), in.readLong()));
            }
            if (checksum.getValue() != in.readLong()) {
                earlier.clear();
            }
        } catch (IOException absentOrTruncated) {
            earlier.clear();
        }
    }

    /** Replaces the cache with the entries that were used or added, and returns whether it could. */
    synchronized boolean save() {
        if (file == null || current.isEmpty()) {
            return false;
        }
        try {
            Path folder = Files.createDirectories(Objects.requireNonNull(file.getParent()));
            Path temporary = Files.createTempFile(folder, "new-", SUFFIX);
            try {
                write(temporary);
                Files.move(temporary, file, StandardCopyOption.ATOMIC_MOVE);
            } finally {
                Files.deleteIfExists(temporary);
            }
            removeUnused(folder);
            return true;
        } catch (IOException | DirectoryIteratorException costsOnlyTime) {
            return false;
        }
    }

    private void write(Path target) throws IOException {
        CRC32 checksum = new CRC32();
        try (DataOutputStream out = new DataOutputStream(
                new CheckedOutputStream(new BufferedOutputStream(Files.newOutputStream(target)), checksum))) {
            out.writeInt(current.size());
            for (Map.Entry<UUID, Root> entry : current.entrySet()) {
                out.writeLong(entry.getKey().getMostSignificantBits());
                out.writeLong(entry.getKey().getLeastSignificantBits());
                out.writeByte(entry.getValue().cid.length);
                out.write(entry.getValue().cid);
                out.writeLong(entry.getValue().cumulativeBytes);
            }
            out.writeLong(checksum.getValue());
        }
    }

    private void removeUnused(Path folder) throws IOException {
        try (DirectoryStream<Path> caches = Files.newDirectoryStream(folder, "*" + SUFFIX)) {
            for (Path other : caches) {
                if (Files.getLastModifiedTime(other)
                        .toInstant()
                        .plus(MAX_UNUSED)
                        .isBefore(clock.instant())) {
                    Files.deleteIfExists(other);
                }
            }
        }
    }
}
