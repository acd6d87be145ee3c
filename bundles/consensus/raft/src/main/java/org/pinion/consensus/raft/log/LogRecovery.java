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
package org.pinion.consensus.raft.log;

import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.ratis.server.protocol.TermIndex;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Checks the log before the engine opens it, and truncates a write that a power loss interrupted. The engine would refuse such a
 * log, and would silently truncate or delete one that lacks acknowledged entries. Nothing is changed unless all checks pass.
 */
final class LogRecovery {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Pattern SEGMENT = Pattern.compile("log_(?:inprogress_(\\d+)|(\\d+)-(\\d+))");

    private LogRecovery() {}

    /** A segment file. {@code last} is -1 for the open segment, to which entries are appended. */
    private record Segment(Path file, long first, long last) {
        boolean isOpen() {
            return last < 0;
        }
    }

    /** Returns true if a data folder holds entries or a list of members. */
    static boolean hasLog(Path folder) throws IOException {
        return !segments(folder).isEmpty() || Files.exists(RatisFiles.membersFile(folder));
    }

    /**
     * Prepares the log of a data folder for the engine.
     *
     * @throws IOException if entries that were acknowledged are damaged or missing
     */
    static void run(Path folder, PinStorage storage) throws IOException {
        checkMembers(folder);
        TermIndex applied = storage.applied();
        long installed = storage.installed();
        // An entry is applied only after its fsync, unless it came in a snapshot.
        long acknowledged = applied == null || applied.getIndex() <= Math.max(installed, 0) ? -1 : applied.getIndex();
        List<Segment> segments = segments(folder);
        long next = 0;
        for (Segment segment : segments) {
            if (!segment.isOpen()) {
                checkClosed(segment);
                next = segment.last() + 1;
            }
        }
        Segment newest = segments.isEmpty() ? null : segments.get(segments.size() - 1);
        if (newest != null && newest.isOpen()) {
            recoverOpen(newest, acknowledged);
        } else if (installed >= 0 && next <= acknowledged) {
            throw new IOException(
                    "the log in " + folder + " lacks the acknowledged entries " + next + " to " + acknowledged);
        }
    }

    /** The engine would ignore an unreadable list, and might fall back to the founders. */
    private static void checkMembers(Path folder) throws IOException {
        Path file = RatisFiles.membersFile(folder);
        try {
            if (!Files.exists(file) || !RatisFiles.membersIn(folder).isEmpty()) {
                return;
            }
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException("the list of members in " + file + " cannot be read: " + e.getMessage());
        }
        throw new IOException("the list of members in " + file + " is empty");
    }

    private static void checkClosed(Segment segment) throws IOException {
        SegmentScanner.Scan scan = SegmentScanner.scan(Files.readAllBytes(segment.file()));
        if (segment.first() + scan.entries() <= segment.last()) {
            throw damaged(segment, scan);
        }
    }

    private static void recoverOpen(Segment segment, long acknowledged) throws IOException {
        SegmentScanner.Scan scan = SegmentScanner.scan(Files.readAllBytes(segment.file()));
        long next = segment.first() + scan.entries();
        if (scan.tail() == SegmentScanner.Tail.DAMAGED || next <= acknowledged) {
            throw damaged(segment, scan);
        }
        if (scan.tail() == SegmentScanner.Tail.TORN) {
            LOG.warn(
                    "truncated {} at byte {}: the write of entry {} was interrupted", segment.file(), scan.end(), next);
            try (FileChannel channel = FileChannel.open(segment.file(), StandardOpenOption.WRITE)) {
                channel.truncate(scan.end());
            }
        }
        // After a process crash, entries may be only in the page cache, but Ratis treats all that it reads as durable.
        DurableFiles.sync(segment.file());
    }

    private static IOException damaged(Segment segment, SegmentScanner.Scan scan) {
        return new IOException(
                "entry " + (segment.first() + scan.entries()) + " at byte " + scan.end() + " of " + segment.file()
                        + (scan.tail() == SegmentScanner.Tail.CLEAN ? " is missing" : " does not match its checksum"));
    }

    /** Returns the segments, oldest first. */
    private static List<Segment> segments(Path folder) throws IOException {
        List<Segment> segments = new ArrayList<>();
        for (Path file : list(RatisFiles.logDirectory(folder), "log_*")) {
            Matcher name = SEGMENT.matcher(file.getFileName().toString());
            if (name.matches()) {
                segments.add(
                        name.group(1) != null
                                ? new Segment(file, Long.parseLong(name.group(1)), -1)
                                : new Segment(file, Long.parseLong(name.group(2)), Long.parseLong(name.group(3))));
            }
        }
        segments.sort(Comparator.comparingLong(Segment::first));
        return segments;
    }

    /** The paths in a directory that match a glob; none if it does not exist. */
    static List<Path> list(Path directory, String glob) throws IOException {
        List<Path> found = new ArrayList<>();
        if (Files.isDirectory(directory)) {
            try (DirectoryStream<Path> paths = Files.newDirectoryStream(directory, glob)) {
                paths.forEach(found::add);
            }
        }
        return found;
    }
}
