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
package org.pinion.ipld.dag.ipns;

import java.math.BigInteger;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.time.OffsetDateTime;
import java.time.format.DateTimeParseException;
import java.util.Arrays;
import java.util.Comparator;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.ipld.multiformats.PublicKey;

/**
 * An IPNS record that was verified for its name. Immutable.
 *
 * @spec https://specs.ipfs.tech/ipns/ipns-record/ IPNS Record
 */
public final class IpnsRecord {
    /** The maximum size of a serialized record. */
    public static final int MAX_BYTES = 10 * 1024;

    /** The media type of a serialized record. */
    public static final String MEDIA_TYPE = "application/vnd.ipfs.ipns-record";

    /** Kubo's default for how long a new record is valid. */
    public static final Duration DEFAULT_LIFETIME = Duration.ofHours(48);

    /** Kubo's default for how long a resolver may cache a new record. */
    public static final Duration DEFAULT_TTL = Duration.ofMinutes(5);

    /** Orders the records of one name so that the best is the greatest: by sequence, then validity, then bytes. */
    public static final Comparator<IpnsRecord> PRECEDENCE = Comparator.<IpnsRecord, Long>comparing(
                    IpnsRecord::sequence, Long::compareUnsigned)
            .thenComparing(IpnsRecord::validUntil)
            .thenComparing(record -> record.bytes, Arrays::compareUnsigned);

    private static final byte[] SIGNATURE_PREFIX = "ipns-signature:".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] LEGACY_VALIDITY_TYPE = "EOL".getBytes(StandardCharsets.US_ASCII);
    /** The only validity type: the record is valid until a point in time. */
    private static final long END_OF_LIFE = 0;

    private final PeerId name;
    private final byte[] bytes;
    private final byte[] value;
    private final long sequence;
    private final long ttlNanos;
    private final Instant validUntil;
    /** Parsed on first use, because a gateway asks for it with every request. A race only parses it twice. */
    private @Nullable IpfsPath path;

    private IpnsRecord(PeerId name, byte[] bytes, IpnsEntry entry) {
        if (!(DagCbor.decode(entry.data) instanceof Map<?, ?> data)) {
            throw new IllegalArgumentException("its data is not a map");
        }
        this.name = name;
        this.bytes = bytes;
        value = bytesField(data, "Value");
        sequence = unsignedField(data, "Sequence");
        ttlNanos = data.containsKey("TTL") ? unsignedField(data, "TTL") : 0;
        byte[] validity = bytesField(data, "Validity");
        long validityType = unsignedField(data, "ValidityType");
        boolean hasLegacyFields = entry.signatureV1.length > 0 || entry.value.length > 0;
        if (hasLegacyFields
                && !(Arrays.equals(entry.value, value)
                        && Arrays.equals(entry.validity, validity)
                        && entry.validityType == validityType
                        && entry.sequence == sequence
                        && entry.ttlNanos == ttlNanos)) {
            throw new IllegalArgumentException("its legacy fields differ from its signed data");
        }
        if (validityType != END_OF_LIFE) {
            throw new IllegalArgumentException("its validity type " + validityType + " is unknown");
        }
        try {
            validUntil = OffsetDateTime.parse(new String(validity, StandardCharsets.US_ASCII))
                    .toInstant();
        } catch (DateTimeParseException e) {
            throw new IllegalArgumentException("its validity is not an RFC 3339 time", e);
        }
    }

    /**
     * Creates and signs a record as Kubo does by default: with the legacy fields, and with the public key unless the
     * name contains it.
     *
     * @param value a path such as {@code /ipfs/CID}
     * @param sequence the version, as an unsigned number
     * @param ttl how long a resolver may cache the record
     * @throws IllegalArgumentException if the TTL is negative or the record would exceed {@link #MAX_BYTES}
     */
    public static IpnsRecord create(PrivateKey key, String value, long sequence, Instant validUntil, Duration ttl) {
        if (ttl.isNegative()) {
            throw new IllegalArgumentException("the TTL of an IPNS record must not be negative: " + ttl);
        }
        PeerId name = PeerId.of(key);
        IpnsEntry entry = new IpnsEntry();
        entry.value = value.getBytes(StandardCharsets.UTF_8);
        entry.validity = validUntil.toString().getBytes(StandardCharsets.US_ASCII);
        entry.sequence = sequence;
        entry.ttlNanos = ttl.toNanos();
        entry.data = DagCbor.encode(Map.of(
                "Value", entry.value,
                "Validity", entry.validity,
                "ValidityType", END_OF_LIFE,
                "Sequence", sequence >= 0 ? (Object) sequence : new BigInteger(Long.toUnsignedString(sequence)),
                "TTL", entry.ttlNanos));
        entry.signatureV1 = key.sign(concat(concat(entry.value, entry.validity), LEGACY_VALIDITY_TYPE));
        entry.signatureV2 = key.sign(concat(SIGNATURE_PREFIX, entry.data));
        if (name.inlineKey().isEmpty()) {
            entry.publicKey = key.publicKey().marshal();
        }
        byte[] bytes = entry.serialize();
        if (bytes.length > MAX_BYTES) {
            throw new IllegalArgumentException("the IPNS record would have " + bytes.length + " bytes, limit "
                    + MAX_BYTES + "; use a shorter path");
        }
        return new IpnsRecord(name, bytes, entry);
    }

    /** Returns this record without its legacy fields, which only nodes from before 2021 need. */
    public IpnsRecord withoutLegacyFields() {
        IpnsEntry full = IpnsEntry.parse(bytes);
        IpnsEntry entry = new IpnsEntry();
        entry.publicKey = full.publicKey;
        entry.signatureV2 = full.signatureV2;
        entry.data = full.data;
        return new IpnsRecord(name, entry.serialize(), entry);
    }

    /**
     * Parses a serialized record and verifies its size, key, signature, legacy fields and validity.
     *
     * @param name the IPNS name, which is the id of the signing key
     * @param now the time at which the record must be valid; {@link Instant#MIN} accepts an expired record
     * @throws IllegalArgumentException naming the check that failed
     */
    public static IpnsRecord verify(PeerId name, byte[] serialized, Instant now) {
        try {
            if (serialized.length > MAX_BYTES) {
                throw new IllegalArgumentException("it has " + serialized.length + " bytes, limit " + MAX_BYTES);
            }
            byte[] bytes = serialized.clone();
            IpnsEntry entry = IpnsEntry.parse(bytes);
            checkSignature(name, entry);
            IpnsRecord record = new IpnsRecord(name, bytes, entry);
            if (record.isExpired(now)) {
                throw new IllegalArgumentException("it expired at " + record.validUntil);
            }
            return record;
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException("invalid IPNS record for " + name + ": " + e.getMessage(), e);
        }
    }

    private static void checkSignature(PeerId name, IpnsEntry entry) {
        if (entry.signatureV2.length == 0 || entry.data.length == 0) {
            throw new IllegalArgumentException("it lacks the V2 signature or the signed data");
        }
        PublicKey key = entry.publicKey.length > 0
                ? PublicKey.unmarshal(entry.publicKey)
                : name.inlineKey()
                        .orElseThrow(() -> new IllegalArgumentException("neither it nor the name has a public key"));
        if (!name.matches(key)) {
            throw new IllegalArgumentException("its public key belongs to another name");
        }
        if (!key.verify(concat(SIGNATURE_PREFIX, entry.data), entry.signatureV2)) {
            throw new IllegalArgumentException("its signature is wrong");
        }
    }

    private static byte[] concat(byte[] first, byte[] second) {
        return ByteBuffer.allocate(first.length + second.length)
                .put(first)
                .put(second)
                .array();
    }

    private static byte[] bytesField(Map<?, ?> data, String field) {
        if (data.get(field) instanceof byte[] found) {
            return found;
        }
        throw new IllegalArgumentException("its field " + field + " is missing or not a byte string");
    }

    private static long unsignedField(Map<?, ?> data, String field) {
        Object found = data.get(field);
        if (found instanceof Long number && number >= 0) {
            return number;
        }
        if (found instanceof BigInteger number && number.signum() > 0) {
            return number.longValue();
        }
        throw new IllegalArgumentException("its field " + field + " is missing or not an unsigned integer");
    }

    /** Returns the name that the record belongs to. */
    public PeerId name() {
        return name;
    }

    /**
     * Returns the value as a path. As in Kubo, an empty value is the empty block, and old records can hold a binary CID.
     *
     * @throws IllegalArgumentException if the value is not a path
     */
    public IpfsPath path() {
        IpfsPath parsed = path;
        if (parsed == null) {
            parsed = pathOf(value);
            path = parsed;
        }
        return parsed;
    }

    static IpfsPath pathOf(byte[] value) {
        if (value.length == 0) {
            return IpfsPath.parse("/ipfs/bafkqaaa");
        }
        return value[0] == '/'
                ? IpfsPath.parseNormalized(new String(value, StandardCharsets.UTF_8))
                : IpfsPath.parse("/ipfs/" + Cid.ofBytes(value));
    }

    /** Returns whether the record's validity has ended. */
    public boolean isExpired(Instant now) {
        return now.isAfter(validUntil);
    }

    /** Returns whether this record takes {@link #PRECEDENCE} over another one of the same name. */
    public boolean isBetterThan(IpnsRecord other) {
        return PRECEDENCE.compare(this, other) > 0;
    }

    /** Returns a copy of what the name points to, usually a path such as {@code /ipfs/CID} in UTF-8. */
    public byte[] value() {
        return value.clone();
    }

    /** Returns the version of the record, as an unsigned number. */
    public long sequence() {
        return sequence;
    }

    /** Returns how long a resolver may cache the record; zero if the record does not say. */
    public Duration ttl() {
        return Duration.ofNanos(ttlNanos < 0 ? Long.MAX_VALUE : ttlNanos);
    }

    /** Returns the time after which the record is expired. */
    public Instant validUntil() {
        return validUntil;
    }

    /** Returns a copy of the serialized record. */
    public byte[] bytes() {
        return bytes.clone();
    }
}
