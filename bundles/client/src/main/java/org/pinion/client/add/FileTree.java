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
package org.pinion.client.add;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.InputFiles;
import org.pinion.spi.adder.AddSource;

/**
 * Files and folders of this machine as a source: opened one by one, read as they are added. A folder comes before what is
 * in it, entries by name. Links are not followed. A name that is not UTF-8 is refused: as text it could be the same as
 * another one. For one thread.
 */
public final class FileTree implements AddSource, AutoCloseable {
    private record Item(String path, Path file, boolean named) {}

    private final Deque<Item> left = new ArrayDeque<>();
    private final Predicate<String> selects;
    private final boolean pipes;
    private InputStream open = InputStream.nullInputStream();

    /**
     * A source of these files and folders.
     *
     * @param hidden whether names with a dot in front are taken from folders
     * @param pipes whether a pipe or device among {@code files} is read; within folders they are errors always
     * @throws IOException if the name of a path such as {@code ..} cannot be found
     */
    public FileTree(List<Path> files, boolean hidden, boolean pipes) throws IOException {
        this(files, selecting(hidden), pipes);
    }

    /** A source that takes from folders only the entries whose names {@code selects} accepts. */
    public FileTree(List<Path> files, Predicate<String> selects, boolean pipes) throws IOException {
        this.selects = selects;
        this.pipes = pipes;
        for (Path file : files) {
            left.add(new Item(name(file), file, true));
        }
    }

    /** The name under which a path is added: its last part, of the real path where that is {@code .} or {@code ..}. */
    public static String name(Path file) throws IOException {
        Path clean = file.normalize();
        boolean special = clean.toString().isEmpty() || clean.endsWith("..");
        return nameOf(special ? file.toRealPath() : clean);
    }

    private static String nameOf(Path file) throws IOException {
        Path last = file.getFileName();
        String text = String.valueOf(last);
        if (last != null && !isExact(last, text)) {
            throw new IOException(exact(file) + ": the name is not UTF-8; give the file another one");
        }
        return text;
    }

    /** Whether a text stands for a path: bytes that are not UTF-8 become U+FFFD, which also is a letter of its own. */
    private static boolean isExact(Path path, String text) {
        try {
            return text.indexOf('\ufffd') < 0 || Path.of(text).equals(path);
        } catch (InvalidPathException e) {
            return false; // the process's locale has no such letter
        }
    }

    /** The path with the last name's bytes outside ASCII as {@code %E9}. */
    private static String exact(Path file) {
        String bytes = file.toUri().getRawPath().replaceFirst("/$", "").replaceFirst(".*/", "");
        return file.getParent() == null ? bytes : file.getParent() + "/" + bytes;
    }

    /** Accepts all names, or only those without a leading dot. */
    public static Predicate<String> selecting(boolean hidden) {
        return name -> hidden || !name.startsWith(".");
    }

    /** Whether a name has a dot in front. */
    public static boolean isHidden(Path file) {
        return String.valueOf(file.getFileName()).startsWith(".");
    }

    @Override
    public @Nullable Entry next() throws IOException {
        open.close();
        Item item = left.pollFirst();
        return item == null ? null : entry(item);
    }

    private Entry entry(Item item) throws IOException {
        Path file = item.file;
        Optional<String> absolute = Optional.of(file.toAbsolutePath().toString());
        try {
            BasicFileAttributes type = Files.readAttributes(file, BasicFileAttributes.class, LinkOption.NOFOLLOW_LINKS);
            if (type.isSymbolicLink()) {
                Path target = Files.readSymbolicLink(file);
                if (!isExact(target, target.toString())) {
                    throw new IOException(file + ": the link's target is not UTF-8");
                }
                byte[] text = target.toString().getBytes(StandardCharsets.UTF_8);
                return new Entry(item.path, Kind.LINK, new ByteArrayInputStream(text), absolute);
            }
            if (type.isDirectory()) {
                push(item.path, file);
                return new Entry(item.path, Kind.FOLDER, InputStream.nullInputStream(), absolute);
            }
            boolean meant = item.named && pipes;
            if (!meant && !type.isRegularFile()) {
                // opening a pipe would wait for somebody who writes into it
                throw new IOException(file + " is no file, folder or link; leave it out");
            }
            open = InputFiles.open(file);
            return new Entry(item.path, Kind.FILE, open, absolute);
        } catch (NoSuchFileException e) {
            throw new IOException(file + ": no such file or directory", e);
        } catch (AccessDeniedException e) {
            throw new IOException(file + ": permission denied", e);
        }
    }

    private void push(String path, Path folder) throws IOException {
        List<Path> children = new ArrayList<>();
        try (Stream<Path> all = Files.list(folder)) {
            all.filter(child -> selects.test(String.valueOf(child.getFileName())))
                    .forEach(children::add);
        }
        children.sort(Comparator.comparing((Path child) -> String.valueOf(child.getFileName()))
                .reversed());
        for (Path child : children) {
            left.addFirst(new Item(path + "/" + nameOf(child), child, false));
        }
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
