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
package org.pinion.libp2p.kad;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PublicKey;
import org.pinion.libp2p.kad.KadMessage.Value;
import org.pinion.libp2p.kad.RecordTable.Entry;

/**
 * The values that other peers stored here: IPNS records under {@code /ipns/<name>} and public keys under {@code
 * /pk/<peer id>}. A payload is the time of receipt (microseconds since 1970, 8 bytes) and the value. For one thread, which
 * may block.
 *
 * @spec https://specs.ipfs.tech/routing/kad-dht/
 */
final class ValueRecords {
    private static final byte[] PUBLIC_KEY = "/pk/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] IPNS = "/ipns/".getBytes(StandardCharsets.US_ASCII);

    private final RecordTable table;

    ValueRecords(RecordTable table) {
        this.table = table;
    }

    /**
     * Validates and stores a value.
     *
     * @throws Refusal if it is invalid, in an unknown namespace, or an IPNS record that is worse than the stored one
     */
    void put(Scope scope, byte[] key, byte[] value, Instant now) {
        Instant expiry = now.plus(Limits.VALUE_TTL);
        if (startsWith(key, IPNS)) {
            IpnsRecord record = checkIpns(key, value, get(scope, key, now), now);
            expiry = record.validUntil().isBefore(expiry) ? record.validUntil() : expiry;
        } else if (startsWith(key, PUBLIC_KEY)) {
            checkPublicKey(key, value);
        } else {
            throw new Refusal("only values under /ipns/ and /pk/ are stored");
        }
        byte[] payload = ByteBuffer.allocate(Long.BYTES + value.length)
                .putLong(now.getEpochSecond() * 1_000_000 + now.getNano() / 1000)
                .put(value)
                .array();
        table.put(scope.rowKey(key), expiry, payload);
    }

    private static IpnsRecord checkIpns(byte[] key, byte[] value, @Nullable Value stored, Instant now) {
        try {
            PeerId name = peerAfter(IPNS, key);
            IpnsRecord record = IpnsRecord.verify(name, value, now);
            if (stored != null && isBetter(stored.value(), record, name, now)) {
                throw new Refusal("a newer IPNS record for " + name + " is stored");
            }
            return record;
        } catch (IllegalArgumentException invalid) {
            throw new Refusal(Failures.message(invalid));
        }
    }

    private static boolean isBetter(byte[] stored, IpnsRecord offered, PeerId name, Instant now) {
        try {
            return IpnsRecord.PRECEDENCE.compare(IpnsRecord.verify(name, stored, now), offered) > 0;
        } catch (IllegalArgumentException damaged) {
            return false;
        }
    }

    private static void checkPublicKey(byte[] key, byte[] value) {
        try {
            if (!peerAfter(PUBLIC_KEY, key).matches(PublicKey.unmarshal(value))) {
                throw new Refusal("the public key belongs to another peer");
            }
        } catch (IllegalArgumentException invalid) {
            throw new Refusal("invalid public key record: " + invalid.getMessage());
        }
    }

    private static boolean startsWith(byte[] key, byte[] namespace) {
        return key.length > namespace.length && Arrays.equals(key, 0, namespace.length, namespace, 0, namespace.length);
    }

    private static PeerId peerAfter(byte[] namespace, byte[] key) {
        return PeerId.ofBytes(Arrays.copyOfRange(key, namespace.length, key.length));
    }

    /** Returns the stored value unless it is absent or expired. */
    @Nullable
    Value get(Scope scope, byte[] key, Instant now) {
        Entry entry = table.get(scope.rowKey(key), now);
        if (entry == null || entry.payload().length < Long.BYTES) {
            return null;
        }
        byte[] payload = entry.payload();
        Instant received = Instant.EPOCH.plus(ByteBuffer.wrap(payload).getLong(), ChronoUnit.MICROS);
        return new Value(key, Arrays.copyOfRange(payload, Long.BYTES, payload.length), received.toString());
    }
}
