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
package org.pinion.names.publisher;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.itests.simulator.SimulatedCluster.await;

import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.time.Instant;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.KeyFormat;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.records.ClusterRecord;

/** Who can decrypt the keys of names, and moving keys in and out. */
class NameKeysTest extends NamesFixture {
    private static boolean hasSecrets(Peer peer) {
        return Files.exists(peer.machine.folder().resolve("pinion/name-secrets"));
    }

    private static String file(PrivateKey key) {
        return "key=" + Base64.getEncoder().encodeToString(KeyFormat.PEM_PKCS8.encode(key));
    }

    private void putRecord(String table, Peer peer, String value) {
        putRecord(table, peer.machine.id.toString(), value.getBytes(StandardCharsets.UTF_8));
    }

    private void trustEverybody() {
        cluster.peers.forEach(peer -> peer.trusts = other -> true);
    }

    private void assertRefusesThird(String query, Map<String, ?> request) {
        PeerQueries queries = third.machine.get(PeerQueries.class);
        assertThatThrownBy(() -> await(queries.call(first.machine.id, query, request, Duration.ofSeconds(5))))
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(ErrorCode.FORBIDDEN));
    }

    @Test
    void theSecretReachesListedPeersButNoFollower() {
        third.machine.follower = true;
        third.start("");
        awaitPings();
        assertThat(first.publish("one").get("hint"))
                .asString()
                .contains("secrets recovery")
                .doesNotContain("only key");
        assertThat(hasSecrets(second)).isTrue();
        assertThat(hasSecrets(third)).isFalse();
        assertThatThrownBy(() -> third.publish("two")).hasMessageContaining("follower mode");
        assertRefusesThird(
                "names.sign",
                Map.of("name", "blog", "key", "k", "cid", cid("two").toString(), "sequence", 1L, "ttl", 0L));
    }

    @Test
    void aKeyIsReportedAsUnsharedUntilAnotherMemberHasSavedIt() {
        second.stop();
        third.stop();
        assertThat(first.publish("one", "replication-min=1", "replication-max=1")
                        .get("hint"))
                .asString()
                .contains("Warning: this peer has the only key");
        cluster.run(Duration.ofMinutes(1));
        assertThat(first.machine.problems()).contains("name-key-unshared");

        second.start("");
        awaitPings();
        second.stop();
        cluster.run(Duration.ofMinutes(1));

        assertThat(first.machine.problems()).doesNotContain("name-key-unshared");
    }

    @Test
    void whenEverybodyIsTrustedOnlyInvitedAndInvitingPeersGetTheSecret() {
        trustEverybody();
        putRecord(TrustRecord.INVITERS_TABLE, first, "");
        putRecord(TrustRecord.TABLE, second, "trusted");
        putRecord(TrustRecord.TABLE, third, "distrusted");
        second.publish("one");
        cluster.run(Duration.ofMinutes(1));
        assertThat(peers).map(NameKeysTest::hasSecrets).containsExactly(true, true, false);
        assertRefusesThird("keyring.handover", Map.of("secrets", List.of(Map.of("secret", new byte[32]))));
    }

    @Test
    void peersWithoutTheSecretReportItUntilTheyShareASetting() {
        trustEverybody();
        assertThat(third.publish("one").get("hint")).asString().contains("no other peer can republish");
        Object path = second.publish("two").get("path");
        cluster.run(Duration.ofMinutes(1));
        assertThat(second.machine.problems()).containsExactly("name-key-missing");
        assertThat(third.machine.problems()).containsExactly("name-key-unshared");
        third.stop();
        assertThatThrownBy(() -> second.publish("three")).hasMessageContaining("no live peer can decrypt");

        second.stop();
        second.start("ab".repeat(32));
        third.start("ab".repeat(32));
        cluster.run(Duration.ofMinutes(1));
        third.stop();
        assertThat(second.machine.problems()).isEmpty();
        assertThat(second.publish("three").get("path")).isEqualTo(path);
    }

    @Test
    void anImportedKeyContinuesAboveItsSequenceAndIsStoredEncrypted() {
        Object generated = first.publish("one").get("path");
        PrivateKey key = PrivateKey.generate(KeyType.ED25519);
        long sequence = 1L << 61;
        sent.add(IpnsRecord.create(
                key, "/ipfs/" + cid("kubo"), sequence, Instant.parse("2030-01-01T00:00:00Z"), Duration.ZERO));

        String path = second.field("path", "NameKeyImport", "name=blog", file(key));
        assertThat(third.field("path", "NameGet", "name=blog")).isEqualTo(path);
        assertThat(third.record(path).sequence())
                .isGreaterThan(sequence)
                .isEqualTo(third.record(generated).sequence());
        assertThat(Base64.getDecoder().decode(third.field("key", "NameKeyExport", "name=blog")))
                .isEqualTo(key.marshal());
        String seed = HexFormat.of().formatHex(key.raw(), 0, 32);
        try (Cursor<ClusterRecord> rows = first.records().scan("names", "")) {
            for (ClusterRecord row = rows.next(); row != null; row = rows.next()) {
                assertThat(HexFormat.of().formatHex(row.value())).doesNotContain(seed);
            }
        }
        assertThatThrownBy(() -> first.call("NameKeyImport", "name=docs", file(key)))
                .hasMessageContaining("belongs to the name blog");
        assertThatThrownBy(() -> first.call("NameKeyImport", "name=docs", "key=aGVsbG8="))
                .hasMessageContaining("not a private key");
    }

    @Test
    void theExportOfAKeyIsSensitiveAndAKeyIsDeletedOnlyAfterItsName() {
        first.publish("one");

        assertThat(first.machine.process().all(EndpointProvider.class))
                .flatMap(EndpointProvider::endpoints)
                .filteredOn(Endpoint::isSensitive)
                .map(Endpoint::name)
                .contains("NameKeyExport", "SecretRecovery");
        assertThatThrownBy(() -> first.call("NameKeyDelete", "name=blog")).hasMessageContaining("remove it first");
        first.call("NameRemove", "name=blog");
        assertThat(second.column("state", "NameList")).containsExactly("unpublished");
        first.call("NameKeyDelete", "name=blog");
        assertThat(second.column("state", "NameList")).isEmpty();
    }
}
