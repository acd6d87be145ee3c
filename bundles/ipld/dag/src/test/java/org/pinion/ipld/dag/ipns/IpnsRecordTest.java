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

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import com.google.protobuf.UnknownFieldSet.Field;
import java.math.BigInteger;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;

class IpnsRecordTest {
    private static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
    private static final PrivateKey KEY = PrivateKey.ofEd25519Seed(new byte[32]);
    private static final PeerId NAME = PeerId.of(KEY);
    private static final byte[] VALUE = "/ipfs/bafkqaaa".getBytes(UTF_8);
    private static final byte[] VALIDITY = "2026-01-02T01:00:00.000000001+01:00".getBytes(UTF_8);

    private static Field bytes(byte[] value) {
        return Field.newBuilder().addLengthDelimited(ByteString.copyFrom(value)).build();
    }

    private static Field number(long value) {
        return Field.newBuilder().addVarint(value).build();
    }

    private static UnknownFieldSet.Builder signed(PrivateKey key, Map<String, Object> changes) {
        Map<String, Object> fields = new HashMap<>(
                Map.of("Value", VALUE, "Validity", VALIDITY, "ValidityType", 0L, "Sequence", 7L, "TTL", 1000L));
        fields.putAll(changes);
        byte[] data = DagCbor.encode(fields);
        byte[] message = ByteString.copyFromUtf8("ipns-signature:")
                .concat(ByteString.copyFrom(data))
                .toByteArray();
        return UnknownFieldSet.newBuilder()
                .addField(8, bytes(key.sign(message)))
                .addField(9, bytes(data));
    }

    private static UnknownFieldSet.Builder withLegacyFields() {
        return signed(KEY, Map.of())
                .addField(1, bytes(VALUE))
                .addField(2, bytes(new byte[] {1}))
                .addField(3, number(0))
                .addField(4, bytes(VALIDITY))
                .addField(5, number(7))
                .addField(6, number(1000));
    }

    private static IpnsRecord verify(PeerId name, UnknownFieldSet.Builder record) {
        return IpnsRecord.verify(name, record.build().toByteArray(), NOW);
    }

    private static void assertInvalid(PeerId name, UnknownFieldSet.Builder record, String reason) {
        assertThatIllegalArgumentException()
                .isThrownBy(() -> verify(name, record))
                .withMessageContaining(name.toString())
                .withMessageContaining(reason);
    }

    @Test
    void aValidRecordReturnsItsSignedFieldsAndToleratesUnknownOnes() {
        IpnsRecord record = verify(NAME, signed(KEY, Map.of("_own", "x")).addField(20, number(1)));
        assertThat(record.value()).isEqualTo(VALUE);
        assertThat(record.sequence()).isEqualTo(7);
        assertThat(record.ttl()).isEqualTo(Duration.ofNanos(1000));
        assertThat(record.validUntil()).isEqualTo("2026-01-02T00:00:00.000000001Z");
    }

    @Test
    void legacyFieldsMustEqualTheSignedData() {
        assertThat(verify(NAME, withLegacyFields()).value()).isEqualTo(VALUE);
        for (int field : List.of(1, 3, 4, 5, 6)) {
            Field other = field == 1 || field == 4 ? bytes(new byte[] {1}) : number(99);
            assertInvalid(NAME, withLegacyFields().addField(field, other), "legacy fields differ");
        }
        assertInvalid(NAME, withLegacyFields().clearField(8), "lacks the V2 signature");
    }

    @Test
    void theSigningKeyMustBelongToTheName() {
        PrivateKey other = PrivateKey.generate(KeyType.ECDSA);
        Field publicKey = bytes(other.publicKey().marshal());
        assertThat(verify(PeerId.of(other), signed(other, Map.of()).addField(7, publicKey))
                        .value())
                .isEqualTo(VALUE);
        assertInvalid(PeerId.of(other), signed(other, Map.of()), "has a public key");
        assertInvalid(NAME, signed(other, Map.of()).addField(7, publicKey), "belongs to another name");
        assertInvalid(NAME, signed(other, Map.of()), "signature is wrong");
    }

    @Test
    void expiredOversizedAndMalformedRecordsAreInvalid() {
        assertInvalid(NAME, signed(KEY, Map.of("Validity", "2025-12-31T23:59:59Z".getBytes(UTF_8))), "expired");
        assertInvalid(NAME, signed(KEY, Map.of("Validity", "soon".getBytes(UTF_8))), "RFC 3339");
        assertInvalid(NAME, signed(KEY, Map.of("ValidityType", 1L)), "validity type 1");
        assertInvalid(NAME, signed(KEY, Map.of("Sequence", -1L)), "Sequence");
        assertInvalid(NAME, signed(KEY, Map.of("Value", new byte[IpnsRecord.MAX_BYTES])), "limit 10240");
        byte[] whole = signed(KEY, Map.of()).build().toByteArray();
        for (int length = 0; length < whole.length; length++) {
            byte[] truncated = Arrays.copyOf(whole, length);
            assertThatIllegalArgumentException().isThrownBy(() -> IpnsRecord.verify(NAME, truncated, NOW));
        }
    }

    @Test
    void aHigherSequenceWinsAndThenALaterValidity() {
        byte[] later = "2027-01-01T00:00:00Z".getBytes(UTF_8);
        List<IpnsRecord> worstFirst = List.of(
                verify(NAME, signed(KEY, Map.of())),
                verify(NAME, signed(KEY, Map.of("Validity", later))),
                verify(NAME, signed(KEY, Map.of("Sequence", 8L))),
                verify(NAME, signed(KEY, Map.of("Sequence", BigInteger.ONE.shiftLeft(63)))));
        for (int i = 1; i < worstFirst.size(); i++) {
            assertThat(IpnsRecord.PRECEDENCE.compare(worstFirst.get(i - 1), worstFirst.get(i)))
                    .isNegative();
        }
    }
}
