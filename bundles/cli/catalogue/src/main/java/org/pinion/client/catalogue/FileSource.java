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

import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.client.Download;
import org.pinion.client.add.FileSelection;
import org.pinion.client.add.FileTree;
import org.pinion.client.add.UploadListener;
import org.pinion.client.add.UploadOptions;
import org.pinion.spi.adder.AddSource;

/**
 * Files, folders, standard input and URLs as a source: opened one by one, read as they are sent. A folder comes before
 * what is in it, entries by name. For one thread.
 */
final class FileSource implements AddSource, AutoCloseable {
    /** Files of this machine, or with a path what is behind a URL, where {@code -} is standard input. */
    private record Item(String path, String url, @Nullable FileTree tree) {}

    private final Deque<Item> left = new ArrayDeque<>();
    private final CommandRun.Surroundings around;
    private final UploadListener listener;
    private InputStream open = InputStream.nullInputStream();

    /** A source of paths that were checked before. */
    FileSource(
            List<String> paths,
            String inputName,
            FileSelection selection,
            UploadOptions options,
            CommandRun.Surroundings around)
            throws IOException {
        listener = options.listener();
        this.around = around;
        for (String path : paths) {
            if (path.equals("-")) {
                left.add(new Item(inputName, "-", null));
            } else if (Download.isUrl(path)) {
                left.add(new Item(nameOf(path), path, null));
            } else {
                left.add(new Item("", "", new FileTree(List.of(Path.of(path)), selection, options)));
            }
        }
    }

    private static String nameOf(String url) throws IOException {
        try {
            return Download.fileName(url);
        } catch (IllegalArgumentException e) {
            throw new DownloadException("not a URL: " + url, e);
        }
    }

    /** The paths that are neither standard input nor URLs. */
    static List<Path> local(List<String> paths) {
        return paths.stream()
                .filter(path -> !path.equals("-") && !Download.isUrl(path))
                .map(Path::of)
                .toList();
    }

    @Override
    public @Nullable Entry next() throws IOException {
        open.close();
        for (Item item = left.peekFirst(); item != null; item = left.peekFirst()) {
            if (item.tree == null) {
                left.removeFirst();
                return remote(item.path, item.url);
            }
            Entry entry = item.tree.next();
            if (entry != null) {
                open = entry.content();
                return entry;
            }
            left.removeFirst();
        }
        return null;
    }

    private Entry remote(String path, String url) throws IOException {
        boolean piped = url.equals("-");
        InputStream input = around.input();
        open = counted(!piped ? download(url) : input == null ? InputStream.nullInputStream() : input);
        return new Entry(path, Kind.FILE, open, piped ? Optional.empty() : Optional.of(url));
    }

    private InputStream download(String url) throws IOException {
        try {
            return new Checked(Download.open(url, around.environment()), url);
        } catch (IllegalArgumentException e) {
            throw new DownloadException("not a URL: " + url, e);
        } catch (IOException e) {
            throw new DownloadException("download of " + url + " failed: " + e.getMessage(), e);
        }
    }

    /** A download that says what is wrong with it. */
    private static final class Checked extends FilterInputStream {
        private final String url;
        private boolean begun;

        Checked(InputStream in, String url) {
            super(in);
            this.url = url;
        }

        @Override
        public int read(byte[] target, int offset, int length) throws IOException {
            int size;
            try {
                size = super.read(target, offset, length);
            } catch (IOException e) {
                throw new DownloadException("download of " + url + " broke off: " + e.getMessage(), e);
            }
            if (size < 0 && !begun) {
                // what servers send that failed before their first byte; nobody means to pin it
                throw new DownloadException(
                        "download of " + url + " brought nothing: an empty file can be added from this machine only");
            }
            begun = true;
            return size;
        }
    }

    private InputStream counted(InputStream in) {
        return new FilterInputStream(in) {
            @Override
            public int read() throws IOException {
                int one = super.read();
                listener.sent(one < 0 ? 0 : 1);
                return one;
            }

            @Override
            public int read(byte[] target, int offset, int length) throws IOException {
                int size = super.read(target, offset, length);
                listener.sent(Math.max(0, size));
                return size;
            }
        };
    }

    @Override
    public void close() throws IOException {
        open.close();
    }
}
