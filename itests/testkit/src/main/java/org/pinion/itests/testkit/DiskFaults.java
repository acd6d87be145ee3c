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
import java.io.RandomAccessFile;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Damages files as disks and incomplete copies do, and tells whether a folder has changed. */
public final class DiskFaults {
    private DiskFaults() {}

    /** The files below a folder whose names match a regular expression, sorted by path. Files may be deleted meanwhile. */
    public static List<Path> files(Path folder, String name) throws IOException {
        List<Path> found = new ArrayList<>();
        try (Stream<Path> entries = Files.list(folder)) {
            for (Path entry : entries.toList()) {
                if (Files.isDirectory(entry, LinkOption.NOFOLLOW_LINKS)) {
                    found.addAll(files(entry, name));
                } else if (Files.isRegularFile(entry)
                        && entry.getFileName().toString().matches(name)) {
                    found.add(entry);
                }
            }
        }
        return found.stream().sorted().toList();
    }

    /** The largest of {@link #files}; fails if there is none. */
    public static Path largest(Path folder, String name) throws IOException {
        return files(folder, name).stream()
                .max(Comparator.comparingLong(file -> file.toFile().length()))
                .orElseThrow(() -> new AssertionError("no file " + name + " in " + folder));
    }

    /** Flips the lowest bit of one byte. */
    public static void flipBit(Path file, long offset) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.seek(offset);
            int value = bytes.readUnsignedByte();
            bytes.seek(offset);
            bytes.write(value ^ 1);
        }
    }

    /** Where a file has the first 32 bytes of {@code content}; -1 if it does not. */
    public static int find(Path file, byte[] content) throws IOException {
        return new String(Files.readAllBytes(file), StandardCharsets.ISO_8859_1)
                .indexOf(new String(content, 0, Math.min(32, content.length), StandardCharsets.ISO_8859_1));
    }

    /** Cuts a file to a length in bytes. */
    public static void truncate(Path file, long length) throws IOException {
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "rw")) {
            bytes.setLength(length);
        }
    }

    /** Makes a file {@code missing}, {@code empty} or {@code truncated} to its first half. */
    public static void damage(Path file, String how) throws IOException {
        switch (how) {
            case "missing" -> Files.delete(file);
            case "empty" -> truncate(file, 0);
            case "truncated" -> truncate(file, Files.size(file) / 2);
            default -> throw new IllegalArgumentException(how);
        }
    }

    /** Copies a folder. The copy of an idle open store is what {@code kill -9} leaves. */
    public static Path copy(Path from, Path to) throws IOException {
        try (Stream<Path> files = Files.walk(from)) {
            for (Path file : files.toList()) {
                Files.copy(file, to.resolve(from.relativize(file).toString()));
            }
        }
        return to;
    }

    /** The SHA-256 of every file below a folder, by its relative path. */
    public static Map<String, String> fingerprint(Path folder) throws IOException {
        Map<String, String> sums = new TreeMap<>();
        for (Path file : files(folder, ".*")) {
            try {
                byte[] sum = MessageDigest.getInstance("SHA-256").digest(Files.readAllBytes(file));
                sums.put(folder.relativize(file).toString(), HexFormat.of().formatHex(sum));
            } catch (NoSuchAlgorithmException e) {
                throw new AssertionError(e);
            }
        }
        return sums;
    }
}
