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
package org.pinion.consensus.raft.snapshot;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.util.function.CheckedSupplier;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot whose file exists only while it is being sent to some peer. The file may include later changes. That is harmless,
 * because the peer applies them again with the entries after the snapshot.
 */
public final class LazySnapshot implements SnapshotInfo {
    private static final Pattern NAME = Pattern.compile("pins-(\\d+)-(\\d+)");

    private final TermIndex last;
    private final CheckedSupplier<FileInfo, IOException> writer;
    private volatile @Nullable FileInfo file;
    private int holders;

    public LazySnapshot(TermIndex last, CheckedSupplier<FileInfo, IOException> writer) {
        this.last = last;
        this.writer = writer;
    }

    /** Writes the file unless another transfer has it, and keeps it until {@link #release}. Blocks. */
    public synchronized void hold() throws IOException {
        if (holders == 0) {
            file = writer.get();
        }
        holders++;
    }

    /** Ends one {@link #hold}. The last one deletes the file. */
    public synchronized void release() throws IOException {
        FileInfo written = file;
        if (--holders == 0 && written != null) {
            file = null;
            Files.deleteIfExists(written.getPath());
        }
    }

    /** Returns the path of a snapshot's file. */
    public static Path file(Path folder, TermIndex last) {
        return folder.resolve("pins-" + last.getTerm() + "-" + last.getIndex());
    }

    /** Lists the files in the state machine's folder, sorted; empty if there is no folder. */
    public static List<Path> filesIn(@Nullable Path folder) throws IOException {
        if (folder == null || !Files.isDirectory(folder)) {
            return List.of();
        }
        try (Stream<Path> files = Files.list(folder)) {
            return files.filter(Files::isRegularFile).sorted().toList();
        }
    }

    /** Parses the term and index from a file's name; returns null if it is not a snapshot. */
    public static @Nullable TermIndex termIndex(Path file) {
        Matcher name = NAME.matcher(file.getFileName().toString());
        return name.matches() ? TermIndex.valueOf(Long.parseLong(name.group(1)), Long.parseLong(name.group(2))) : null;
    }

    @Override
    public TermIndex getTermIndex() {
        return last;
    }

    @Override
    public List<FileInfo> getFiles() {
        FileInfo written = file;
        return written == null ? List.of() : List.of(written);
    }

    @Override
    public String toString() {
        return "pins as of " + last;
    }
}
