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

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.adder.AddSource;

/**
 * Files and folders of this machine as a source, in the order of a {@link FileWalk}. They can be read again, so the client sends only the
 * blocks that the cluster lacks, and retries a broken upload. For one thread.
 */
public final class FileTree implements AddSource, AutoCloseable {
    private final List<Path> files;
    private final FileSelection selection;
    private final UploadOptions options;
    private final List<FileWalk> walks = new ArrayList<>();
    private @Nullable FileWalk walk;
    private InputStream open = InputStream.nullInputStream();

    /**
     * A source of these files and folders, whose links are not followed.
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
        this(files, new FileSelection(selects, pipes), UploadOptions.DEFAULT);
    }

    /** A source with every choice. */
    public FileTree(List<Path> files, FileSelection selection, UploadOptions options) throws IOException {
        for (Path file : files) {
            name(file);
        }
        this.files = List.copyOf(files);
        this.selection = selection;
        this.options = options;
    }

    /** The name under which a path is added: its last part, of the real path where that is {@code .} or {@code ..}. */
    public static String name(Path file) throws IOException {
        return FileWalk.name(file);
    }

    /** Accepts all names, or only those without a leading dot. */
    public static Predicate<String> selecting(boolean hidden) {
        return name -> hidden || !name.startsWith(".");
    }

    /** Whether a name has a dot in front. */
    public static boolean isHidden(Path file) {
        return String.valueOf(file.getFileName()).startsWith(".");
    }

    /** The paths that were named. */
    public List<Path> files() {
        return files;
    }

    /** How they are uploaded. */
    public UploadOptions options() {
        return options;
    }

    /** A new walk from the first entry, which does not affect {@link #next} and ends with {@link #close}. */
    public FileWalk walk() {
        FileWalk another = new FileWalk(files, selection, leftOut -> {});
        walks.add(another);
        return another;
    }

    /** A new source of the same files, for another attempt. */
    public FileTree reopen() throws IOException {
        return new FileTree(files, selection, options);
    }

    /** Whether {@link #next} has not been called. */
    public boolean isUnread() {
        return walk == null;
    }

    @Override
    public @Nullable Entry next() throws IOException {
        open.close();
        if (walk == null) {
            walk = walk();
        }
        UploadListener listener = options.listener();
        for (LocalFile file = walk.next(listener); file != null; file = walk.next(listener)) {
            InputStream content = walk.open(file, listener::sent, listener);
            if (content != null) {
                open = content;
                return file.entry(content);
            }
        }
        return null;
    }

    @Override
    public void close() throws IOException {
        for (FileWalk one : walks) {
            one.close();
        }
        open.close();
    }
}
