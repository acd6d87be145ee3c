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
package org.pinion.access.requests;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HexFormat;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.state.internal.PinCodec;

/**
 * One version of a user's request. Its terms never change: new terms make a new version, and the old one ends.
 *
 * @param version when this version was made, in nanoseconds since 1970; unique for its CID
 * @param created when the first version was made, in the same unit; unique for its user
 * @param pin the CID and the user's options, with the defaults filled in
 * @param size the bytes of one copy, {@link #UNKNOWN} or {@link #UNCHECKED}
 * @param refusal why it was refused after it had been accepted; empty if it was not
 * @param isBlind whether its user has named content that they could not read, so that it does not let them read it
 */
record Request(
        String user, long version, long created, Kind kind, Pin pin, long size, String refusal, boolean isBlind) {
    /** No complete copy is known. */
    static final long UNKNOWN = -1;

    /** As {@link #UNKNOWN}, and the size has to be checked against the quota once it is known. */
    static final long UNCHECKED = -2;

    /** Leaves room for the record of its end. */
    private static final int MAX_BYTES = 60_000;

    private static final int FORMAT = 1;

    /** Added to the kind of an encoded request. */
    private static final int BLIND = 0x80;

    Request(String user, long version, long created, Kind kind, Pin pin, long size, String refusal) {
        this(user, version, created, kind, pin, size, refusal, false);
    }

    /** How a request was made. The order is stored. */
    enum Kind {
        /** By a pin or an add; a user has one for each CID. */
        PIN,
        /** By the pinning service, which makes one for each call. */
        SERVICE,
        /** It was replaced, and invisibly keeps its blocks until the CID in {@code pinUpdate} is complete. */
        REPLACED,
        /** It stands for a version of one of the user's names in lists and statuses, and is never stored. */
        VERSION
    }

    Cid cid() {
        return pin.cid();
    }

    String id() {
        return HexFormat.of().toHexDigits(created);
    }

    OwnerId ownerId() {
        return new OwnerId(OwnerMarks.REQUEST, HexFormat.of().toHexDigits(version));
    }

    Instant createdAt() {
        return Instant.EPOCH.plusNanos(created);
    }

    /** The key of its record, which sorts by the bytes of the CID. */
    String key() {
        return keyOf(cid(), user, version);
    }

    static String keyOf(Cid cid, String user, long version) {
        return prefix(cid, user) + HexFormat.of().toHexDigits(version);
    }

    /**
     * The same for the requests that count as one against a quota. A user has one pin of a CID, but concurrent changes at several peers leave a
     * request each, whose terms all hold.
     */
    String countedAs() {
        return kind == Kind.PIN ? prefix(cid(), user) : key();
    }

    /** What the keys of all requests for a CID begin with. */
    static String prefix(Cid cid) {
        return HexFormat.of().formatHex(cid.bytes()) + "/";
    }

    /** What the keys of a user's requests for a CID begin with. */
    static String prefix(Cid cid, String user) {
        return prefix(cid) + user + "/";
    }

    /** The CID that a key begins with. */
    static Cid cidOf(String key) {
        return Cid.ofBytes(HexFormat.of().parseHex(key, 0, key.indexOf('/')));
    }

    /** The version that a key ends with. */
    static long versionOf(String key) {
        return HexFormat.fromHexDigitsToLong(key.substring(key.lastIndexOf('/') + 1));
    }

    /** Whether it keeps its CID pinned. */
    boolean holdsPin() {
        return refusal.isEmpty();
    }

    boolean isVisible() {
        return kind != Kind.REPLACED;
    }

    boolean isUnfinished() {
        return size < 0 && holdsPin();
    }

    Request withSize(long bytes) {
        return new Request(user, version, created, kind, pin, bytes, refusal, isBlind);
    }

    Request withVersion(long other) {
        return new Request(user, other, created, kind, pin, size, refusal, isBlind);
    }

    Request withOptions(PinOptions options) {
        return new Request(user, version, created, kind, Pin.of(cid(), options), size, refusal, isBlind);
    }

    /** The next version for another user, with a size that no quota checks any more. */
    Request givenTo(String other, long next) {
        return new Request(other, next, created, kind, pin, Math.max(UNKNOWN, size), refusal, isBlind);
    }

    Request withoutExpiry() {
        return withOptions(pin.options().toBuilder().expireAt(null).build());
    }

    /** Whether it takes the place of an ended request for the same CID, which then needs no restore. It may have been handed over. */
    boolean succeeds(Request ended) {
        return holdsPin()
                && (created == ended.created
                        || (user.equals(ended.user) && kind == Kind.PIN && ended.kind == Kind.PIN));
    }

    Request refused(String reason) {
        return new Request(user, version, created, kind, pin, UNKNOWN, reason, isBlind);
    }

    Request replacedBy(Cid successor, Instant until) {
        PinOptions options =
                pin.options().toBuilder().pinUpdate(successor).expireAt(until).build();
        return new Request(user, version, created, Kind.REPLACED, pin.withOptions(options), size, refusal, isBlind);
    }

    /** The pin as its user sees it, on the holders of the shared pin. */
    Pin ownForm(@Nullable Pin shared) {
        Instant made = createdAt().truncatedTo(ChronoUnit.SECONDS);
        if (shared == null || !holdsPin()) {
            return pin.withTimestamp(made);
        }
        int depth = shared.type() == PinType.DATA ? pin.maxDepth() : shared.maxDepth();
        return new Pin(cid(), shared.type(), shared.allocations(), depth, shared.reference(), made, pin.options());
    }

    /** Writes {@code u8 format | u8 kind | u64 version | u64 created | i64 size | user | refusal | pin as protobuf}. */
    byte[] encode(PinCodec codec) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream(160);
        try (DataOutputStream out = new DataOutputStream(bytes)) {
            out.writeByte(FORMAT);
            out.writeByte(List.of(Kind.values()).indexOf(kind) | (isBlind ? BLIND : 0));
            out.writeLong(version);
            out.writeLong(created);
            out.writeLong(size);
            out.writeUTF(user);
            out.writeUTF(refusal);
            byte[] terms = codec.encode(pin);
            if (terms.length > MAX_BYTES) {
                throw new ClusterException(
                        ErrorCode.TOO_LARGE,
                        "the name, metadata and origins of " + cid() + " take " + terms.length + " bytes; the limit is "
                                + MAX_BYTES);
            }
            out.write(terms);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return bytes.toByteArray();
    }

    /** Reads a request; null if the bytes are none. Its pin then treats it like one that has not arrived, and stays. */
    static @Nullable Request decode(byte[] bytes, int offset, PinCodec codec) {
        try (DataInputStream in = new DataInputStream(new ByteArrayInputStream(bytes, offset, bytes.length - offset))) {
            if (in.readByte() != FORMAT) {
                return null;
            }
            int kindAndFlag = in.readUnsignedByte();
            Kind kind = Kind.values()[kindAndFlag & ~BLIND];
            long version = in.readLong();
            long created = in.readLong();
            long size = in.readLong();
            String user = in.readUTF();
            String refusal = in.readUTF();
            return new Request(
                    user, version, created, kind, codec.decode(in.readAllBytes()), size, refusal, kindAndFlag >= BLIND);
        } catch (IOException | IllegalArgumentException | IndexOutOfBoundsException e) {
            return null;
        }
    }
}
