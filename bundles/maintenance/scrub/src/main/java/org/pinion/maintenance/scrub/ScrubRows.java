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
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.datastore.Column;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.CorruptDataException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The scrub's rows. One that is lost or unreadable only makes the scrub repeat work. Thread-safe; methods block on the disk. */
final class ScrubRows {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");
    private static final SingleRow<byte[]> REQUESTS = SingleRow.source(
            Space.META,
            "maintenance/scrub/c",
            ColumnCodec.BYTES.describedAs("u8 start, u64 paused until"),
            "the operator's requests to the scrub");

    private static final SingleRow<byte[]> PROGRESS = SingleRow.derived(
            Space.META,
            "maintenance/scrub/p",
            ColumnCodec.BYTES.describedAs("as in ScrubProgress"),
            "the position and counts of the scrub's pass");

    private static final SingleRow<byte[]> WALK = SingleRow.derived(
            Space.META,
            "maintenance/scrub/w",
            ColumnCodec.BYTES.describedAs("as in ResumableWalk"),
            "the scrub's position inside the current pin");

    private static final Column<Cid, byte[]> VERIFIED = Column.derived(
            Space.META,
            "maintenance/scrub/v",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("u64 milliseconds since 1970"),
            "when a pin was last verified");

    private static final Column<Cid, byte[]> ENTERED = Column.derived(
            Space.META,
            "maintenance/scrub/s",
            ColumnCodec.CID,
            ColumnCodec.BYTES.describedAs("u32 length, the pin, u64 start of its walk"),
            "the subtrees that the current pass has entered");

    private static final Column<Map.Entry<Cid, Cid>, byte[]> DAMAGE = Column.derived(
            Space.META,
            "maintenance/scrub/d",
            ColumnCodec.pair(ColumnCodec.CID, ColumnCodec.CID),
            ColumnCodec.BYTES.describedAs("i32 depth, u64 since, the reason"),
            "a pin and its block whose damage is not repaired");

    private static final Column<Cid, byte[]> QUEUED = Column.derived(
            Space.META, "maintenance/scrub/q", ColumnCodec.CID, ColumnCodec.EMPTY, "pins to verify again");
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
        return get(REQUESTS.key(), in -> new Requests(in.readBoolean(), Instant.ofEpochMilli(in.readLong())))
                .orElse(Requests.NONE);
    }

    void putRequests(Requests requests) {
        WriteBatch batch = put(batch(), REQUESTS.key(), out -> {
            out.writeBoolean(requests.start());
            out.writeLong(requests.pausedUntil().toEpochMilli());
        });
        store.get().write(batch, Durability.SYNC);
    }

    ScrubProgress progress() {
        return get(PROGRESS.key(), ScrubProgress::read).orElseGet(ScrubProgress::new);
    }

    Optional<ResumableWalk> walk() {
        return get(WALK.key(), ResumableWalk::read);
    }

    void checkpoint(ScrubProgress progress, @Nullable ResumableWalk walk) {
        WriteBatch batch = put(batch(), PROGRESS.key(), progress::write);
        write(walk == null ? batch.delete(WALK) : put(batch, WALK.key(), walk::write));
    }

    Optional<Instant> verified(Cid root) {
        return get(VERIFIED.key(root), in -> Instant.ofEpochMilli(in.readLong()));
    }

    void putVerified(Cid root, Instant when) {
        write(put(batch(), VERIFIED.key(root), out -> out.writeLong(when.toEpochMilli())));
    }

    /** Records that a walk is about to verify all blocks below a node. */
    void putEntered(Cid node, ResumableWalk walk) {
        write(put(batch(), ENTERED.key(node), out -> {
            writeCid(out, walk.root().cid());
            out.writeLong(walk.started().toEpochMilli());
        }));
    }

    /** Whether a walk that began no earlier than {@code since} has entered a node, and has found its whole pin intact. */
    boolean isVerifiedBelow(Cid node, Instant since) {
        return get(ENTERED.key(node), in -> {
                    Cid root = readCid(in);
                    long startedMillis = in.readLong();
                    return root != null
                            && startedMillis >= since.toEpochMilli()
                            && verified(root).equals(Optional.of(Instant.ofEpochMilli(startedMillis)));
                })
                .orElse(false);
    }

    void deleteEntered() {
        write(new WriteBatch().deleteAll(ENTERED));
    }

    /** Deletes the verification times of the CIDs that match. */
    void deleteVerified(Predicate<Cid> obsolete) {
        try {
            VERIFIED.keysAfter(store.get(), null)
                    .filter(obsolete)
                    .forEach(root -> write(batch().delete(VERIFIED, root)));
        } catch (CorruptDataException corrupt) {
            LOG.debug("obsolete verification times stay: {}", corrupt.getMessage());
        }
    }

    boolean hasDamage(Cid root, Cid block) {
        return get(DAMAGE.key(Map.entry(root, block)), DataInput::readInt).isPresent();
    }

    void putDamage(Damage damage) {
        write(put(batch(), DAMAGE.key(Map.entry(damage.root(), damage.block())), out -> {
            out.writeInt(damage.depth());
            out.writeLong(damage.since().toEpochMilli());
            writeText(out, damage.reason());
        }));
    }

    /** Deletes the row of a damaged block, and with {@code verifyAgain} queues its pin. */
    void deleteDamage(Cid root, Cid block, boolean verifyAgain) {
        WriteBatch batch = batch().delete(DAMAGE, Map.entry(root, block));
        write(verifyAgain ? batch.mark(QUEUED, root) : batch);
    }

    /** All damage that follows {@code after}, or from the start if that is null. */
    Cursor<Damage> damage(@Nullable Damage after) {
        return DAMAGE.scanAfter(store.get(), after == null ? null : Map.entry(after.root(), after.block()))
                .map(ScrubRows::damageOf);
    }

    /** The number of damaged blocks of one pin, or of all if it is null. */
    long countDamage(@Nullable Cid root) {
        Column<?, ?> counted = root == null ? DAMAGE : DAMAGE.within(root.bytes(), ColumnCodec.CID);
        LongAdder count = new LongAdder();
        counted.rows(store.get()).forEach(row -> count.increment());
        return count.sum();
    }

    private static Damage damageOf(Column.Entry<Map.Entry<Cid, Cid>, byte[]> row) {
        Cid root = row.key().getKey();
        Cid block = row.key().getValue();
        return decode(
                row.value(),
                in -> new Damage(root, in.readInt(), block, Instant.ofEpochMilli(in.readLong()), in.readUTF()));
    }

    /** Removes and returns a pin that is queued to be verified again; null if there is none. */
    @Nullable
    Cid takeQueued() {
        List<Cid> first = QUEUED.keysAfter(store.get(), null).take(1);
        first.forEach(root -> write(batch().delete(QUEUED, root)));
        return first.isEmpty() ? null : first.get(0);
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
