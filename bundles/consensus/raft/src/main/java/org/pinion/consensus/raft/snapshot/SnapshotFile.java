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

import java.io.BufferedInputStream;
import java.io.BufferedOutputStream;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.DigestOutputStream;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.apache.ratis.io.MD5Hash;
import org.apache.ratis.server.protocol.TermIndex;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.util.MD5FileUtil;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Cursors;
import org.pinion.common.migration.RaftSnapshots;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.common.PinsetFile;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.raft.storage.PinRemovals;
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.storage.RecordStorage;
import org.pinion.consensus.raft.transport.RaftFrame;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.state.internal.PinCodec;

/**
 * Writes, verifies and installs snapshot files, which carry the pin set and the records to a peer that needs entries that were purged
 * from the log. Pins are sorted by CID and streamed; {@link PinsetFile} defines the format.
 */
public final class SnapshotFile {
    private static final int BUFFER_BYTES = 1 << 16;
    private static final int MAX_BATCH = 2000;

    private SnapshotFile() {}

    /** Receives changes that have been applied to the pin set. */
    @FunctionalInterface
    public interface Listener {
        void changed(List<PinChange> changes);
    }

    /** Writes all pins and records to a new file, of which a failure leaves nothing. */
    public static FileInfo write(PinStorage storage, Path file) throws IOException {
        MessageDigest md5 = MD5FileUtil.newMD5();
        Files.createDirectories(file.getParent());
        try (OutputStream out =
                new BufferedOutputStream(new DigestOutputStream(Files.newOutputStream(file), md5), BUFFER_BYTES)) {
            PinsetFile.write(storage.store(), storage.codec(), out);
        } catch (IOException | RuntimeException e) {
            Files.deleteIfExists(file);
            throw e;
        }
        return new FileInfo(file.toAbsolutePath(), MD5Hash.newInstance(md5.digest()));
    }

    /**
     * Reads a file to its end. A zeroed page would otherwise pass for the end marker, and every pin after it would be removed.
     *
     * @param eachRecord gets the records in the file
     * @throws IOException if the file is incomplete or damaged
     */
    public static void check(Path file, PinCodec codec, Consumer<RecordChange> eachRecord) throws IOException {
        try (DataInputStream in = open(file)) {
            boolean hasRecords = readHead(in, file);
            Cid before = null;
            for (byte[] bytes = read(in); bytes != null; bytes = read(in)) {
                Cid cid = codec.decode(bytes).cid();
                if (before != null && before.compareTo(cid) >= 0) {
                    throw new IOException(file + " is damaged: " + cid + " is out of order");
                }
                before = cid;
            }
            if (hasRecords) {
                checkRecords(in, file, eachRecord);
            }
            if (hasRecords ? !RaftSnapshots.endsAfterRecords(in) : in.read() >= 0) {
                throw new IOException(file + " is damaged: it has data after its end marker");
            }
        } catch (EOFException | IllegalArgumentException e) {
            // Without a cause, because the operator sees the innermost message.
            throw new IOException(file + " is incomplete or damaged: " + e);
        }
    }

    private static void checkRecords(DataInputStream in, Path file, Consumer<RecordChange> eachRecord)
            throws IOException {
        byte[] before = {};
        for (byte[] bytes = read(in); bytes != null; bytes = read(in)) {
            RecordChange record = RecordChange.decode(ByteBuffer.wrap(bytes));
            eachRecord.accept(record);
            byte[] name = record.name();
            if (Arrays.compareUnsigned(before, name) >= 0) {
                throw new IOException(file + " is damaged: a record is out of order");
            }
            before = name;
        }
    }

    private static DataInputStream open(Path file) throws IOException {
        return new DataInputStream(new BufferedInputStream(Files.newInputStream(file), BUFFER_BYTES));
    }

    /** Returns whether records follow the pins. */
    private static boolean readHead(DataInputStream in, Path file) throws IOException {
        String head = new String(in.readNBytes(PinsetFile.HEAD.length()), StandardCharsets.US_ASCII);
        if (!head.equals(PinsetFile.HEAD) && !head.equals(PinsetFile.HEAD_WITH_RECORDS)) {
            throw new IOException(file + " is not a pin set in a format that this version knows");
        }
        return head.equals(PinsetFile.HEAD_WITH_RECORDS);
    }

    /** The rest of a checked file; the caller closes the stream. */
    private static Cursor<RecordChange> records(DataInputStream in) {
        return Cursors.generate(
                () -> {
                    try {
                        byte[] bytes = read(in);
                        return bytes == null ? null : RecordChange.decode(ByteBuffer.wrap(bytes));
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                () -> {});
    }

    /**
     * Makes the pin set and the records equal to the file's by writing only the differences. After each batch every pin is in its old
     * or its new state, so the installation can be interrupted and repeated.
     *
     * @param last the last log entry that the snapshot includes
     */
    public static void apply(RecordStorage records, Path file, TermIndex last, PinRemovals removals, Listener listener)
            throws IOException {
        PinStorage storage = removals.storage();
        Batches batches = new Batches(storage, removals, listener);
        records.setHalfInstalled(true);
        try (DataInputStream in = open(file);
                Cursor<Pin> here = storage.pins().list(null)) {
            boolean hasRecords = readHead(in, file);
            Pin old = here.next();
            for (byte[] bytes = read(in); bytes != null; bytes = read(in)) {
                Pin pin = storage.codec().decode(bytes);
                while (old != null && old.cid().compareTo(pin.cid()) < 0) {
                    batches.remove(old);
                    old = here.next();
                }
                if (old != null && old.cid().equals(pin.cid())) {
                    if (!old.equals(pin)) {
                        batches.put(pin, bytes);
                    }
                    old = here.next();
                } else {
                    batches.put(pin, bytes);
                }
            }
            for (; old != null; old = here.next()) {
                batches.remove(old);
            }
            records.install(
                    hasRecords ? records(in) : Cursor.empty(),
                    batch -> storage.store().write(batch, Durability.LATER));
        }
        batches.end(last);
        records.setHalfInstalled(false);
    }

    private static byte @Nullable [] read(DataInputStream in) throws IOException {
        int length = in.readInt();
        if (length < 0 || length > RaftFrame.MAX_BYTES) {
            throw new IOException("an item of " + length + " bytes, the limit is " + RaftFrame.MAX_BYTES);
        }
        return length == 0 ? null : in.readNBytes(length);
    }

    /** Writes changes in batches of bounded size. */
    private static final class Batches {
        private final PinStorage storage;
        private final PinRemovals removals;
        private final Listener listener;
        private int staged;
        private WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        private List<PinChange> changes = new ArrayList<>();

        Batches(PinStorage storage, PinRemovals removals, Listener listener) {
            this.removals = removals;
            this.storage = storage;
            this.listener = listener;
        }

        void put(Pin pin, byte[] bytes) {
            storage.writer().put(batch, pin, bytes);
            changes.add(new PinChange(pin, true));
            added();
        }

        void remove(Pin pin) {
            removals.stage(batch, pin, changes);
            added();
        }

        private void added() {
            if (++staged % MAX_BATCH == 0) {
                write(Durability.LATER);
            }
        }

        void end(TermIndex last) {
            PinStorage.applied(batch, last);
            PinStorage.installed(batch, last.getIndex());
            write(Durability.SYNC);
        }

        private void write(Durability durability) {
            try {
                storage.store().write(batch, durability);
            } catch (RuntimeException e) {
                storage.writer().discarded();
                throw e;
            }
            storage.writer().written();
            listener.changed(changes);
            batch = new WriteBatch(Purpose.RECORDS);
            changes = new ArrayList<>();
        }
    }
}
