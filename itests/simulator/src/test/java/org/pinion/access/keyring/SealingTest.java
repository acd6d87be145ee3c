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
package org.pinion.access.keyring;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.common.RecoverySecrets;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.access.internal.Sealer;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.internal.Keyring;
import org.pinion.toolkit.internal.SecretRecovery;

/** Which members can open sealed values, and what the recovery secret opens in a backup. */
class SealingTest {
    private static final byte[] VALUE = {1, 2, 3};
    private static final Duration A_WHILE = Duration.ofSeconds(30);

    @AutoClose
    private SimulatedCluster cluster;

    /** Replaces all machines with new ones. */
    private void start(SimulatedCluster.Mode mode, int peers) {
        if (cluster != null) {
            cluster.close();
        }
        cluster = new SimulatedCluster(mode, 1).start(peers);
        cluster.run(A_WHILE);
    }

    private byte[] seal(int peer) {
        return cluster.peer(peer).get(Sealer.class).seal(VALUE, "test");
    }

    private boolean opens(int peer, byte[] sealed) {
        return cluster.peer(peer)
                .get(Sealer.class)
                .open(sealed, "test")
                .filter(value -> Arrays.equals(value, VALUE))
                .isPresent();
    }

    private String recovery(int peer, String field) {
        return cluster.peer(peer).operator().column(field, "SecretRecovery").get(0);
    }

    private List<ClusterRecord> backUp() {
        cluster.run(A_WHILE);
        return SimulatedCluster.drain(cluster.peer(0).get(ClusterRecords.class).scan(RecoverySecrets.TABLE, ""));
    }

    /** Returns the warning. */
    private String restore(List<ClusterRecord> backup, String secrets) {
        SimulatedPeer peer = cluster.peer(0);
        SecretRecovery.Plan plan = peer.get(SecretRecovery.class).plan(Cursor.of(backup), secrets);
        plan.store().run();
        backup.forEach(
                row -> SimulatedCluster.await(peer.get(ClusterRecords.class).put(row.table(), row.key(), row.value())));
        cluster.run(A_WHILE);
        return plan.warning();
    }

    private Optional<String> lossOnRemoval(int asked, int removed) {
        return cluster.peer(asked).get(Keyring.class).lossOnRemoval(cluster.peer(removed).id);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    @Tag("slow")
    void membersOpenAValueAtOnceAndALaterMemberSoon(SimulatedCluster.Mode mode) {
        start(mode, 3);
        byte[] sealed = seal(0);
        assertThat(List.of(1, 2)).allMatch(peer -> opens(peer, sealed));

        cluster.addPeer().start();
        cluster.run(Duration.ofSeconds(10));

        assertThat(opens(3, sealed)).isTrue();
        assertThat(recovery(3, "secret")).isEqualTo(recovery(0, "secret"));
        assertThat(lossOnRemoval(1, 0)).isEmpty();
    }

    @Test
    @Tag("slow")
    void aValueOpensOnlyWholeAndInItsContext() {
        start(SimulatedCluster.Mode.CRDT, 1);
        byte[] sealed = seal(0);

        assertThat(cluster.peer(0).get(Sealer.class).open(sealed, "other")).isEmpty();
        assertThat(IntStream.range(0, sealed.length)).noneMatch(length -> opens(0, Arrays.copyOf(sealed, length)));
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    @Tag("slow")
    void theRecoverySecretOfEitherSideOfAPartitionOpensEverythingThroughTwoRestores(int side) {
        start(SimulatedCluster.Mode.CRDT, 2);
        cluster.partition(0);
        List<byte[]> values = new ArrayList<>(List.of(seal(0), seal(1)));
        String secret = recovery(side, "secret");
        assertThat(recovery(1 - side, "secret")).isNotEqualTo(secret);
        cluster.partition();

        for (SimulatedCluster.Mode mode : SimulatedCluster.Mode.values()) {
            List<ClusterRecord> backup = backUp();
            assertThat(backup)
                    .noneMatch(row -> HexFormat.of().formatHex(row.value()).contains(secret));
            start(mode, 2);
            values.add(seal(1));

            assertThat(restore(backup, secret)).isEmpty();
            assertThat(values).allMatch(value -> opens(1, value));
        }
    }

    private String rotate(int peer) {
        return cluster.peer(peer)
                .operator()
                .column("secret", "SecretRecoveryRotate")
                .get(0);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    @Tag("slow")
    void afterARotationOnlyTheNewRecoverySecretOpensNewValuesInABackup(SimulatedCluster.Mode mode) {
        start(mode, 3);
        byte[] earlier = seal(0);
        String former = recovery(0, "secret");
        String rotated = rotate(1);
        byte[] later = seal(2);
        assertThat(recovery(0, "secret")).isEqualTo(rotated).isNotEqualTo(former);
        List<ClusterRecord> backup = backUp();

        start(mode, 1);
        assertThat(restore(backup, former)).contains("cannot open 1 sealing secret");
        assertThat(opens(0, later)).isFalse();

        start(mode, 1);
        assertThat(restore(backup, rotated)).isEmpty();
        assertThat(List.of(earlier, later)).allMatch(value -> opens(0, value));
    }

    @Test
    void aPeerWithBothSecretsAndNoRecordsDoesNotRevealTheNewOneToTheFormer() throws IOException {
        start(SimulatedCluster.Mode.CRDT, 1);
        String former = recovery(0, "secret");
        String rotated = rotate(0);
        start(SimulatedCluster.Mode.CRDT, 1);
        Files.writeString(
                Files.createDirectories(cluster.peer(0).folder().resolve("pinion"))
                        .resolve("name-secrets"),
                former + "\n" + rotated);
        cluster.peer(0).start();
        List<ClusterRecord> backup = backUp();

        start(SimulatedCluster.Mode.CRDT, 1);
        assertThat(restore(backup, former)).contains("cannot open 1 sealing secret");
    }

    @Test
    void aRotationLeavesNoNameKeyThatTheFormerSecretOpens() {
        start(SimulatedCluster.Mode.CRDT, 2);
        cluster.peer(0).operator().lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(1));
        String formerId = cluster.peer(0).get(Keyring.class).ids().iterator().next();
        assertThat(names()).contains(formerId);

        rotate(0);

        assertThat(names()).doesNotContain(formerId);
        cluster.peer(1).operator().lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(2));
    }

    private String names() {
        return SimulatedCluster.drain(cluster.peer(0).get(ClusterRecords.class).scan("names", "")).stream()
                .map(row -> new String(row.value(), StandardCharsets.ISO_8859_1))
                .collect(Collectors.joining());
    }

    @Test
    @Tag("slow")
    void aRotationIsRefusedAtAPeerThatCannotSealEveryValueAgain() {
        start(SimulatedCluster.Mode.CRDT, 2);
        cluster.peer(0).operator().lines("NamePublish", "name=site", "cid=" + TrackerFakes.cid(1));
        String secret = recovery(0, "secret");
        cluster.peer(0).process().stop(Feature.NAMES);

        assertThatThrownBy(() -> rotate(0)).hasMessageContainingAll("not rotated", "names");
        assertThat(recovery(0, "secret")).isEqualTo(secret);
        assertThat(rotate(1)).isNotEqualTo(secret);
    }

    @Test
    void aRotationWaitsForAMemberThatIsOffline() {
        start(SimulatedCluster.Mode.CRDT, 2);
        String secret = recovery(0, "secret");
        cluster.peer(1).kill();
        cluster.run(A_WHILE);

        assertThatThrownBy(() -> rotate(0)).hasMessageContainingAll("not rotated", "peer1");
        assertThat(recovery(0, "secret")).isEqualTo(secret);
    }

    @Test
    void aWrongRecoverySecretIsRefusedAndAMissingOneCanBeAddedLater() throws IOException {
        start(SimulatedCluster.Mode.CRDT, 1);
        byte[] sealed = seal(0);
        String secret = recovery(0, "secret");
        List<ClusterRecord> backup = backUp();
        assertThat(restore(backup, "")).isEmpty();
        start(SimulatedCluster.Mode.CRDT, 2);

        assertThatThrownBy(() -> restore(backup, "ab".repeat(32))).hasMessageContaining("does not belong");
        assertThatThrownBy(() -> restore(backup, "password")).hasMessageContaining("64 hexadecimal digits");
        assertThat(restore(backup, "")).contains("CLUSTER_RECOVERY_SECRET");
        assertThat(opens(0, sealed)).isFalse();

        Files.writeString(
                Files.createDirectories(cluster.peer(0).folder().resolve("pinion"))
                        .resolve("name-secrets"),
                secret);
        cluster.peer(0).start();
        cluster.run(A_WHILE);
        assertThat(opens(1, sealed)).isTrue();
    }

    @Test
    void peersThatExchangeNoSecretsSayWhatARecoveryOrARemovalWouldMiss() {
        start(SimulatedCluster.Mode.CRDT, 2);
        cluster.peers.forEach(peer -> peer.trusts = other -> true);
        byte[] sealed = seal(0);
        cluster.run(A_WHILE);

        assertThat(opens(1, sealed)).isFalse();
        assertThatThrownBy(() -> recovery(1, "secret")).hasMessageContaining("run this command at peer0");
        assertThat(lossOnRemoval(0, 0)).isPresent();
        assertThat(lossOnRemoval(0, 1)).isEmpty();

        seal(1);
        assertThat(recovery(1, "hint")).contains("also keep the recovery secret of peer0");
        cluster.peer(0).kill();
        cluster.peer(1).start();
        cluster.run(A_WHILE);
        assertThatThrownBy(() -> cluster.peer(1).operator().removePeer("peer0"))
                .hasMessageContainingAll("sealing secret", "--force");
        assertThat(SimulatedCluster.drain(cluster.peer(1).get(PeerRemoval.class).start(cluster.peer(0).id, true)))
                .last()
                .matches(result -> result.done() && result.notice().contains("sealing secret"));
    }
}
