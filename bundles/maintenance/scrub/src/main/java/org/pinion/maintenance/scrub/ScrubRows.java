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
package org.pinion.maintenance.scrub;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInput;
import java.io.DataInputStream;
import java.io.DataOutput;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.KeySearch;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The scrub's rows in {@code META}, under {@code maintenance/scrub/}. A row that is lost or unreadable only makes the scrub
 * repeat work. Thread-safe; methods block on the disk.
 *
 * <pre>
 * c = the operator's requests     p = progress of the pass     w = position inside the current pin
 * v CID = when the pin was last verified      d CID BLOCK = unrepaired damage      q CID = to be verified again
 * s CID = the pin and the start of the walk that has entered this sub-DAG in the current pass
 * </pre>
 */
final class ScrubRows {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");
    private static final byte[] PREFIX = "maintenance/scrub/".getBytes(StandardCharsets.UTF_8);
    private static final int MAX_TEXT_CHARS = 500;
    private static final long NO_TIME = -1;

    private final Part<Datastore> store;

    /** A damaged block of a pin that was held in that depth, and why it is not repaired yet. */
    record Damage(Cid root, int depth, Cid block, Instant since, String reason) {}

    /** What the operator has asked for: a pass that has not begun yet, or a pause until some time. */
    record Requests(boolean start, Instant pausedUntil) {
        static final Requests NONE = new Requests(false, Instant.EPOCH);
    }

    private interface Encoder {
        void write(DataOutput out) throws IOException;
    }

    private interface Decoder<T> {
        T read(DataInput in) throws IOException;
    }

    ScrubRows(Part<Datastore> store) {
        this.store = store;
    }

    Requests requests() {
        return get(key('c'), in -> new Requests(in.readBoolean(), Instant.ofEpochMilli(in.readLong())))
                .orElse(Requests.NONE);
    }

    void putRequests(Requests requests) {
        WriteBatch batch = put(batch(), key('c'), out -> {
            out.writeBoolean(requests.start());
            out.writeLong(requests.pausedUntil().toEpochMilli());
        });
        store.get().write(batch, Durability.SYNC);
    }

    ScrubProgress progress() {
        return get(key('p'), ScrubProgress::read).orElseGet(ScrubProgress::new);
    }

    Optional<ResumableWalk> walk() {
        return get(key('w'), ResumableWalk::read);
    }

    void checkpoint(ScrubProgress progress, @Nullable ResumableWalk walk) {
        WriteBatch batch = put(batch(), key('p'), progress::write);
        write(walk == null ? batch.delete(Space.META, key('w')) : put(batch, key('w'), walk::write));
    }

    Optional<Instant> verified(Cid root) {
        return get(key('v', root), in -> Instant.ofEpochMilli(in.readLong()));
    }

    void putVerified(Cid root, Instant when) {
        write(put(batch(), key('v', root), out -> out.writeLong(when.toEpochMilli())));
    }

    /** Records that a walk is about to verify all blocks below a node. */
    void putEntered(Cid node, ResumableWalk walk) {
        write(put(batch(), key('s', node), out -> {
            writeCid(out, walk.root().cid());
            out.writeLong(walk.started().toEpochMilli());
        }));
    }

    /** Whether a walk that began no earlier than {@code since} has entered a node, and has found its whole pin intact. */
    boolean isVerifiedBelow(Cid node, Instant since) {
        return get(key('s', node), in -> {
                    Cid root = readCid(in);
                    long startedMillis = in.readLong();
                    return root != null
                            && startedMillis >= since.toEpochMilli()
                            && verified(root).equals(Optional.of(Instant.ofEpochMilli(startedMillis)));
                })
                .orElse(false);
    }

    void deleteEntered() {
        write(new WriteBatch().deleteRange(Space.META, key('s'), key('t')));
    }

    /** Deletes the verification times of the CIDs that match. */
    void deleteVerified(Predicate<Cid> obsolete) {
        try {
            scan(key('v'), key('v')).forEach(row -> {
                if (obsolete.test(Cid.read(suffix(row.key())))) {
                    write(batch().delete(Space.META, row.key()));
                }
            });
        } catch (CorruptDataException corrupt) {
            LOG.debug("obsolete verification times stay: {}", corrupt.getMessage());
        }
    }

    boolean hasDamage(Cid root, Cid block) {
        return get(key('d', root, block), DataInput::readInt).isPresent();
    }

    void putDamage(Damage damage) {
        write(put(batch(), key('d', damage.root(), damage.block()), out -> {
            out.writeInt(damage.depth());
            out.writeLong(damage.since().toEpochMilli());
            writeText(out, damage.reason());
        }));
    }

    /** Deletes the row of a damaged block, and with {@code verifyAgain} queues its pin. */
    void deleteDamage(Cid root, Cid block, boolean verifyAgain) {
        WriteBatch batch = batch().delete(Space.META, key('d', root, block));
        write(verifyAgain ? batch.put(Space.META, key('q', root), new byte[0]) : batch);
    }

    /** All damage that follows {@code after}, or from the start if that is null. */
    Cursor<Damage> damage(@Nullable Damage after) {
        byte[] from = after == null ? key('d') : KeySearch.successor(key('d', after.root(), after.block()));
        return scan(key('d'), from).map(ScrubRows::damageOf);
    }

    /** The number of damaged blocks of one pin, or of all if it is null. */
    long countDamage(@Nullable Cid root) {
        byte[] prefix = root == null ? key('d') : key('d', root);
        long count = 0;
        try (Cursor<Datastore.Row> rows = scan(prefix, prefix)) {
            while (rows.next() != null) {
                count++;
            }
        }
        return count;
    }

    private static Damage damageOf(Datastore.Row row) {
        ByteBuffer key = suffix(row.key());
        Cid root = Cid.read(key);
        Cid block = Cid.read(key);
        return decode(
                row.value(),
                in -> new Damage(root, in.readInt(), block, Instant.ofEpochMilli(in.readLong()), in.readUTF()));
    }

    /** Removes and returns a pin that is queued to be verified again; null if there is none. */
    @Nullable
    Cid takeQueued() {
        try (Cursor<Datastore.Row> rows = scan(key('q'), key('q'))) {
            Datastore.Row row = rows.next();
            if (row == null) {
                return null;
            }
            write(batch().delete(Space.META, row.key()));
            return Cid.read(suffix(row.key()));
        }
    }

    private Cursor<Datastore.Row> scan(byte[] prefix, byte[] from) {
        // Only a CID can follow a prefix, and none begins with this byte.
        byte[] to = Arrays.copyOf(prefix, prefix.length + 1);
        to[prefix.length] = (byte) 0xff;
        return store.get().scan(Space.META, from, to);
    }

    private <T> Optional<T> get(byte[] key, Decoder<T> decoder) {
        try {
            return Optional.ofNullable(store.get().get(Space.META, key)).map(value -> decode(value, decoder));
        } catch (CorruptDataException | IllegalArgumentException unreadable) {
            LOG.warn("ignoring an unreadable row of the scrub: {}", unreadable.getMessage());
            return Optional.empty();
        }
    }

    private static <T> T decode(byte[] value, Decoder<T> decoder) {
        try {
            return decoder.read(new DataInputStream(new ByteArrayInputStream(value)));
        } catch (IOException truncated) {
            throw new IllegalArgumentException("a row of the scrub is malformed", truncated);
        }
    }

    private static WriteBatch put(WriteBatch batch, byte[] key, Encoder encoder) {
        ByteArrayOutputStream value = new ByteArrayOutputStream();
        try {
            encoder.write(new DataOutputStream(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return batch.put(Space.META, key, value.toByteArray());
    }

    private static WriteBatch batch() {
        return new WriteBatch(Purpose.RECORDS);
    }

    private void write(WriteBatch batch) {
        store.get().write(batch, Durability.LATER);
    }

    private static byte[] key(char kind, Cid... cids) {
        ByteArrayOutputStream key = new ByteArrayOutputStream();
        key.writeBytes(PREFIX);
        key.write(kind);
        for (Cid cid : cids) {
            key.writeBytes(cid.bytes());
        }
        return key.toByteArray();
    }

    private static ByteBuffer suffix(byte[] key) {
        return ByteBuffer.wrap(key).position(PREFIX.length + 1);
    }

    static void writeTime(DataOutput out, @Nullable Instant time) throws IOException {
        out.writeLong(time == null ? NO_TIME : time.toEpochMilli());
    }

    static @Nullable Instant readTime(DataInput in) throws IOException {
        long millis = in.readLong();
        return millis == NO_TIME ? null : Instant.ofEpochMilli(millis);
    }

    static void writeCid(DataOutput out, @Nullable Cid cid) throws IOException {
        byte[] bytes = cid == null ? new byte[0] : cid.bytes();
        out.writeInt(bytes.length);
        out.write(bytes);
    }

    static @Nullable Cid readCid(DataInput in) throws IOException {
        byte[] bytes = new byte[in.readInt()];
        in.readFully(bytes);
        return bytes.length == 0 ? null : Cid.ofBytes(bytes);
    }

    static void writeText(DataOutput out, String text) throws IOException {
        out.writeUTF(text.substring(0, Math.min(text.length(), MAX_TEXT_CHARS)));
    }
}
