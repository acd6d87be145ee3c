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
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.pinion.common.migration.PackMigration;
import org.pinion.spi.datastore.internal.StoreFolder;

/**
 * The folder {@code packs} of one disk. Segments are in subfolders of a thousand, as {@code 012/12345.seg}. Operators may have mounted or linked it.
 */
final class PackFiles {
    private static final Pattern SEGMENT = Pattern.compile("([1-9]\\d{0,11})\\.seg");
    private static final Pattern SUBFOLDER = Pattern.compile("(\\d{3,9})");
    private static final int SEGMENTS_PER_SUBFOLDER = 1000;

    private final Path disk;
    private final Path folder;

    /** Receives the numbers of files. */
    @FunctionalInterface
    interface Visitor {
        /** Returns whether to go on. */
        boolean visit(long number) throws IOException;
    }

    /** {@code disk} is the folder of the store or of a data disk. */
    PackFiles(Path disk) {
        this.disk = disk;
        folder = disk.resolve("packs");
    }

    Path folder() {
        return folder;
    }

    Path segment(long number) {
        return subfolderOf(number).resolve(number + ".seg");
    }

    Path subfolderOf(long segment) {
        String name = Long.toString(segment / SEGMENTS_PER_SUBFOLDER);
        return folder.resolve("0".repeat(Math.max(0, 3 - name.length())) + name);
    }

    List<Path> subfolders() throws IOException {
        List<Path> subfolders = new ArrayList<>();
        visit(folder, SUBFOLDER, name -> subfolders.add(subfolderOf(name * SEGMENTS_PER_SUBFOLDER)));
        return subfolders;
    }

    static List<Long> segmentsIn(Path subfolder) throws IOException {
        List<Long> numbers = new ArrayList<>();
        visit(subfolder, SEGMENT, numbers::add);
        return numbers;
    }

    /** Returns false if the visitor stopped. */
    boolean visitSegments(Visitor visitor) throws IOException {
        return visit(folder, SUBFOLDER, name -> visit(subfolderOf(name * SEGMENTS_PER_SUBFOLDER), SEGMENT, visitor));
    }

    private static boolean visit(Path folder, Pattern pattern, Visitor visitor) throws IOException {
        if (Files.notExists(folder)) {
            return true;
        }
        try (DirectoryStream<Path> entries = Files.newDirectoryStream(folder)) {
            for (Path entry : entries) {
                Matcher name = pattern.matcher(String.valueOf(entry.getFileName()));
                if (name.matches() && !visitor.visit(Long.parseLong(name.group(1)))) {
                    return false;
                }
            }
            return true;
        } catch (DirectoryIteratorException e) {
            throw new IOException("listing " + folder + " failed: " + e.getMessage(), e);
        }
    }

    boolean isEmpty() throws IOException {
        return Files.notExists(folder) || (PackMigration.files(disk).isEmpty() && visitSegments(number -> false));
    }

    /** Whether the folder exists on another file system than {@code other}. */
    boolean isApartFrom(Path other) throws IOException {
        return Files.exists(folder) && !fileSystemOf(folder).equals(fileSystemOf(other));
    }

    /** A value that is equal for paths on the same file system. */
    static Object fileSystemOf(Path path) throws IOException {
        return isUnix(path) ? Files.getAttribute(path, "unix:dev") : Files.getFileStore(path);
    }

    /** Whether a file may have another name, under which it must stay as it is. */
    static boolean mayBeLinked(Path file) throws IOException {
        return !isUnix(file) || (Files.exists(file) && (int) Files.getAttribute(file, "unix:nlink") > 1);
    }

    private static boolean isUnix(Path path) {
        return path.getFileSystem().supportedFileAttributeViews().contains("unix");
    }

    /**
     * Keeps the present files of a store, whatever it deletes later, as hard links in its copy. Files on another disk get
     * their links in a subfolder there that is named after the copy.
     *
     * @return those subfolders
     */
    static List<Path> preserve(Path store, Collection<Path> dataDisks, Path copy) throws IOException {
        List<Path> elsewhere = new ArrayList<>();
        for (Path disk : Stream.concat(Stream.of(store), dataDisks.stream()).toList()) {
            PackFiles files = new PackFiles(disk);
            if (!Files.isWritable(files.folder) || files.isEmpty()) {
                continue;
            }
            if (disk.equals(store) && !files.isApartFrom(copy)) {
                files.linkInto(new PackFiles(copy).folder);
            } else {
                Path target = StoreFolder.unusedName(files.folder, copy.getFileName() + "-");
                files.linkInto(target);
                elsewhere.add(target);
            }
        }
        return elsewhere;
    }

    private void linkInto(Path target) throws IOException {
        Set<Path> folders = new HashSet<>();
        for (Path file : PackMigration.files(disk)) {
            link(file, target, folders);
        }
        visitSegments(number -> link(segment(number), target.resolve(folder.relativize(subfolderOf(number))), folders));
        for (Path linked : folders) {
            StoreFolder.sync(linked);
        }
    }

    private static boolean link(Path file, Path target, Set<Path> folders) throws IOException {
        if (folders.add(target)) {
            StoreFolder.create(target);
        }
        Files.createLink(target.resolve(String.valueOf(file.getFileName())), file);
        return true;
    }
}
