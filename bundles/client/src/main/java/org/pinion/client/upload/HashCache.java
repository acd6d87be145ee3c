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

    /** Every file is read again within this time, whatever its times say. */
    static final Duration MAX_AGE = Duration.ofDays(14);

    /** Files that begin otherwise count as empty. */
    private static final int FORMAT = -2;

    private static final Duration MAX_UNUSED = Duration.ofDays(90);
    private static final String SUFFIX = ".hashes";

    private final @Nullable Path file;
    private final TrustedTimes times;
    private final Map<UUID, Root> earlier = new HashMap<>();
    private final Map<UUID, Root> current = new HashMap<>();
    /** The roots of files whose times cannot be trusted. They hold only for the attempt that has read them, and are never saved. */
    private final Map<UUID, Root> ofAttempt = new HashMap<>();

    /** The CID stays encoded, which halves the memory. */
    @SuppressWarnings("ArrayRecordComponent") // never compared
    private record Root(byte[] cid, long cumulativeBytes, long readAtSeconds) {}

    /** {@code scope} has all that the roots depend on beside the files: the cluster that has reported them, and the options. */
    HashCache(@Nullable Path folder, String scope, TrustedTimes times) {
        file = folder == null ? null : folder.resolve(digest(scope) + SUFFIX);
        this.times = times;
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
        FileTime changed = times.changeTime(local.file());
        return changed == null ? null : key(local, String.valueOf(changed.to(TimeUnit.NANOSECONDS)));
    }

    private static UUID key(LocalFile local, String changeTime) {
        return digest(local.path() + "\0" + local.stat().fileKey() + local.bytes() + " "
                + local.stat().lastModifiedTime().to(TimeUnit.NANOSECONDS) + " " + changeTime + " "
                + local.attributes().mode());
    }

    /** Remembers the root of a file that has no {@link #key} until {@link #beginAttempt}, and returns a key for {@link #remove}. */
    synchronized UUID putForAttempt(LocalFile local, DagRoot root) {
        UUID key = key(local, "");
        if (current.size() + ofAttempt.size() < MAX_ENTRIES) {
            ofAttempt.put(key, new Root(root.cid().bytes(), root.cumulativeBytes(), 0));
        }
        return key;
    }

    synchronized @Nullable DagRoot getOfAttempt(LocalFile local) {
        return ofAttempt.isEmpty() ? null : decode(ofAttempt.get(key(local, "")));
    }

    synchronized void beginAttempt() {
        ofAttempt.clear();
    }

    synchronized boolean isEmpty() {
        return earlier.isEmpty() && current.isEmpty();
    }

    synchronized @Nullable DagRoot get(UUID key) {
        return decode(current.computeIfAbsent(key, earlier::remove));
    }

    private static @Nullable DagRoot decode(@Nullable Root root) {

        return root == null ? null : new DagRoot(Cid.ofBytes(root.cid), root.cumulativeBytes, 0);
    }

    synchronized void put(@Nullable UUID key, Cid cid, long cumulativeBytes) {
        if (key != null && current.size() < MAX_ENTRIES) {
            earlier.remove(key);
            current.put(key, new Root(cid.bytes(), cumulativeBytes, times.now().getEpochSecond()));
        }
    }

    synchronized void remove(UUID key) {
        current.remove(key);
        ofAttempt.remove(key);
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
            long now = times.now().getEpochSecond();
            for (int left = in.readInt() == FORMAT ? Math.min(in.readInt(), MAX_ENTRIES) : 0; left > 0; left--) {
                UUID key = new UUID(in.readLong(), in.readLong());
                Root root = new Root(in.readNBytes(in.readUnsignedByte()), in.readLong(), in.readLong());
                long age = now - root.readAtSeconds;
                if (age >= 0 && age < lifetimeSeconds(key)) {
                    earlier.put(key, root);
                }
            }
            if (checksum.getValue() != in.readLong()) {
                earlier.clear();
            }
        } catch (IOException absentOrTruncated) {
            earlier.clear();
        }
    }

    /** From half of {@link #MAX_AGE} to all of it, so that a nightly add does not read all files in the same night. */
    private static long lifetimeSeconds(UUID key) {
        return MAX_AGE.toSeconds() - Math.floorMod(key.getLeastSignificantBits(), MAX_AGE.toSeconds() / 2);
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
            out.writeInt(FORMAT);
            out.writeInt(current.size());
            for (Map.Entry<UUID, Root> entry : current.entrySet()) {
                out.writeLong(entry.getKey().getMostSignificantBits());
                out.writeLong(entry.getKey().getLeastSignificantBits());
                out.writeByte(entry.getValue().cid.length);
                out.write(entry.getValue().cid);
                out.writeLong(entry.getValue().cumulativeBytes);
                out.writeLong(entry.getValue().readAtSeconds);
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
                        .isBefore(times.now())) {
                    Files.deleteIfExists(other);
                }
            }
        }
    }
}
