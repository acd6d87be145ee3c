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

import java.io.EOFException;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.pinion.spi.datastore.StoreFolder;

/** The folder of packs, which is made with the first of them. Any thread. */
final class PackFiles {
    private static final Pattern NAME = Pattern.compile("([1-9]\\d{0,17})\\.pack");

    private final Path folder;
    private final AtomicLong lastNumber = new AtomicLong();
    private final AtomicLong bytes = new AtomicLong();
    private int scans;

    PackFiles(Path folder) throws IOException {
        this.folder = folder;
        sizes().forEach((pack, size) -> {
            lastNumber.accumulateAndGet(pack, Math::max);
            bytes.addAndGet(size);
        });
    }

    Path path(long pack) {
        return folder.resolve(pack + ".pack");
    }

    /** Of all packs together. */
    long bytes() {
        return bytes.get();
    }

    /** Bytes of each pack, by its number. */
    Map<Long, Long> sizes() throws IOException {
        Map<Long, Long> sizes = new HashMap<>();
        if (Files.notExists(folder)) {
            return sizes;
        }
        try (DirectoryStream<Path> files = Files.newDirectoryStream(folder)) {
            for (Path file : files) {
                Matcher name = NAME.matcher(file.getFileName().toString());
                if (name.matches()) {
                    sizes.put(Long.valueOf(name.group(1)), Files.size(file));
                }
            }
        }
        return sizes;
    }

    OpenPack create() throws IOException {
        StoreFolder.create(folder);
        long number = lastNumber.incrementAndGet();
        return new OpenPack(number, path(number), bytes::addAndGet);
    }

    /** Puts on the disk which packs there are. */
    void syncNames() throws IOException {
        StoreFolder.sync(folder);
    }

    /** The highest number that a pack has had. */
    long lastNumber() {
        return lastNumber.get();
    }

    /** Keeps new packs from taking the numbers of packs that are deleted or missing. */
    void skipNumbersUpTo(long number) {
        lastNumber.accumulateAndGet(number, Math::max);
    }

    /**
     * Keeps the present packs, whatever the store deletes later, as hard links in {@code packs} of another folder; or, if
     * that is on another file system, in a subfolder of their own with the name of that folder.
     */
    void linkInto(Path other) throws IOException {
        Set<Long> packs = sizes().keySet();
        if (packs.isEmpty()) {
            return;
        }
        boolean sameDisk = Files.getAttribute(folder, "unix:dev").equals(Files.getAttribute(other, "unix:dev"));
        Path target = sameDisk ? other.resolve("packs") : StoreFolder.unusedName(folder, other.getFileName() + "-");
        StoreFolder.create(target);
        for (long pack : packs) {
            Files.createLink(target.resolve(pack + ".pack"), path(pack));
        }
        StoreFolder.sync(target);
    }

    /** The block at a place; fails if it is not what was written. */
    byte[] read(Place place) throws IOException {
        byte[] block = readUnchecked(place);
        if (Place.checksumOf(block) != place.checksum()) {
            throw damaged(place, "do not match their checksum");
        }
        return block;
    }

    byte[] readUnchecked(Place place) throws IOException {
        try (RandomAccessFile file = new RandomAccessFile(path(place.pack()).toFile(), "r")) {
            byte[] block = new byte[place.length()];
            file.seek(place.offset());
            file.readFully(block);
            return block;
        } catch (EOFException cut) {
            throw damaged(place, "are past its end");
        } catch (FileNotFoundException unopened) {
            throw Files.notExists(path(place.pack())) ? damaged(place, "are gone with the file") : unopened;
        }
    }

    private DamagedPackException damaged(Place place, String how) {
        return new DamagedPackException(
                path(place.pack()) + " is damaged, " + place.length() + " bytes at " + place.offset() + " " + how);
    }

    /** A pack does not have the bytes that were written to it. */
    static final class DamagedPackException extends IOException {
        private static final long serialVersionUID = 1L;

        DamagedPackException(String message) {
            super(message);
        }
    }

    /** No pack is removed until {@link #endScan}: a scan sees rows that are gone meanwhile. */
    synchronized void beginScan() {
        scans++;
    }

    synchronized void endScan() {
        scans--;
    }

    /** Removes packs that no row on the disk names; false while a scan runs, which leaves them to the next compaction. */
    synchronized boolean remove(Collection<Long> packs) throws IOException {
        if (scans > 0) {
            return false;
        }
        for (long pack : packs) {
            long size = path(pack).toFile().length();
            Files.deleteIfExists(path(pack));
            bytes.addAndGet(-size);
        }
        return true;
    }
}
