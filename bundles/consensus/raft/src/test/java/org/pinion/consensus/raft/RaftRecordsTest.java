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
package org.pinion.consensus.raft;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.consensus.common.EngineRow;
import org.pinion.consensus.common.RaftBackups;
import org.pinion.consensus.common.RecordChange;
import org.pinion.consensus.common.RecordRows;
import org.pinion.datastore.rocksdb.RocksFactory;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.DatastoreFactory.OpenDatastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordReader;
import org.pinion.state.ProtobufPinCodec;

class RaftRecordsTest {
    @TempDir
    Path folder;

    private static void await(String what, BooleanSupplier condition) {
        Await.until(what, Duration.ofSeconds(30), () -> condition.getAsBoolean() ? "" : "not yet", () -> "");
    }

    private static void put(TestPeer peer, String key) {
        await("records can be written", () -> peer.consensus().unavailable().isEmpty());
        TestCluster.join(peer.consensus().put("t", key, new byte[] {1}).toCompletableFuture());
    }

    private static List<String> keys(TestPeer peer) {
        List<String> keys = new ArrayList<>();
        try (Cursor<ClusterRecord> rows = peer.consensus().scan("t", "")) {
            for (ClusterRecord row = rows.next(); row != null; row = rows.next()) {
                keys.add(row.key());
            }
        }
        return keys;
    }

    @Test
    @Tag("slow")
    void aReaderOutlivesAnEngineThatAnAbortedSwapHasRestarted() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer peer = cluster.start("a");
            put(peer, "before");
            RecordReader reader =
                    peer.consensus().barrier().toCompletableFuture().join();

            for (String engine : List.of("", "raft")) {
                WriteBatch batch = new WriteBatch();
                new EngineRow(engine, List.of(peer.id())).stage(batch);
                peer.store().write(batch, Datastore.Durability.SYNC);
                TestCluster.join(peer.consensus().refresh().toCompletableFuture());
            }
            put(peer, "since");

            assertThat(reader.scan("t", "", "").take(3))
                    .extracting(ClusterRecord::key)
                    .containsExactly("before", "since");
        }
    }

    @Test
    @Tag("slow")
    void aFollowerWritesThroughTheLeader() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            TestPeer b = cluster.start("b");
            put(b, "one");
            put(b, "two");
            TestCluster.join(b.consensus().delete("t", "one").toCompletableFuture());
            assertThat(keys(b)).containsExactly("two");
            assertThat(keys(a)).containsExactly("two");
            assertThat(b.changedRecords()).containsExactly("one", "two", "one");
        }
    }

    @Test
    @Tag("slow")
    void importedRecordsBeginAClusterAndReplaceThoseOfAJoiningPeerWhichKeepsABackup() throws IOException {
        importRecords("a", "both", "imported");
        importRecords("b", "both", "foreign");
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            put(a, "written");
            TestPeer b = cluster.start("b");

            assertThat(keys(b)).containsExactly("both", "imported", "written");
            assertThat(b.changedRecords())
                    .startsWith(TestPeer.SNAPSHOT)
                    .containsExactlyInAnyOrder(TestPeer.SNAPSHOT, "foreign", "imported", "written");
            b.close();
        }
        Path backup = folder.resolve("b/raft.old.0");
        assertThat(Files.getPosixFilePermissions(backup.resolve("pins")))
                .isEqualTo(PosixFilePermissions.fromString("rw-------"));
        Files.move(backup, Files.createDirectories(folder.resolve("c")).resolve("raft"));
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer restored = cluster.start("c");
            assertThat(keys(restored)).containsExactly("both", "foreign");
            restored.close();
            assertThat(keys(cluster.start("c"))).containsExactly("both", "foreign");
        }
    }

    @Test
    @Tag("slow")
    void aPeerThatJoinsAClusterWithoutRecordsDropsItsOwn() throws IOException {
        importRecords("b", "foreign");
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.start("a");
            assertThat(keys(cluster.start("b"))).isEmpty();
        }
    }

    private static void write(TestPeer peer, String table) {
        TestCluster.join(peer.consensus().put(table, "key", new byte[0]).toCompletableFuture());
    }

    @Test
    @Tag("slow")
    void aFullPeerRefusesOnlyTheWritesThatNeedSpace() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            put(a, "old");
            a.full = true;
            assertThatThrownBy(() -> put(a, "new")).hasMessageContaining("disk full");
            List<String> tables = List.of("denylist", "request-ends", "revocations");
            tables.forEach(table -> write(a, table));
            TestCluster.join(a.consensus().delete("t", "old").toCompletableFuture());
            a.close();
            assertThat(cluster.start("a").consensus().tables()).isEqualTo(tables);
        }
    }

    @Test
    @Tag("slow")
    void aWithdrawalOvertakesAnEntryThatDoesNotFit() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            TestPeer b = cluster.start("b");
            b.full = true;
            put(a, "one");
            write(a, "revocations");
            put(a, "two");
            await("the revocation", () -> b.changedRecords().contains("key"));
            assertThat(b.consensus().tables()).containsExactly("revocations");

            b.full = false;
            await("the rest", () -> keys(b).equals(List.of("one", "two")));
        }
    }

    @Test
    @Tag("slow")
    void aFollowerAcknowledgesOnlyTheWritesThatItsReadsShow() {
        try (TestCluster cluster = new TestCluster(folder)) {
            TestPeer a = cluster.start("a");
            cluster.set("network.timeout", "3s");
            TestPeer b = cluster.start("b");
            put(b, "before");
            b.full = true;
            put(a, "does not fit");

            CompletionStage<Void> pin = TestPins.log(b, 1);
            CompletionStage<Void> deletion = b.consensus().delete("t", "before");
            write(b, "revocations");

            assertThat(b.consensus().get("revocations", "key")).isPresent();
            assertThat(List.of(pin, deletion))
                    .allSatisfy(write -> assertThat(write)
                            .failsWithin(TestPins.PATIENCE)
                            .withThrowableThat()
                            .havingCause()
                            .withMessageContaining("may have been committed")
                            .hasFieldOrPropertyWithValue("code", ErrorCode.UNAVAILABLE));
            b.full = false;
            TestPins.awaitPins(b, 1);
        }
    }

    @Test
    @Tag("slow")
    void aRestoredBackupKeepsLaterWithdrawalsAndLeavesOutAPause() throws IOException {
        importRecords("old", "saved");
        importInto("old", "repair", "paused");
        try (OpenDatastore store = new RocksFactory().open(folder.resolve("old"), Map.of())) {
            new RaftBackups(folder.resolve("old/raft"), 1).savePins(store, new ProtobufPinCodec());
        }
        importInto("a", "revocations", "key");
        importInto("b", "revocations", "key");
        Files.move(folder.resolve("old/raft.old.0"), folder.resolve("a/raft"));
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.start("a");
            assertThat(cluster.start("b").consensus().tables()).containsExactly("revocations", "t");
        }
        assertThat(folder.resolve("b/raft.old.0"))
                .as("a backup of what a cleanup has left")
                .doesNotExist();
    }

    @Test
    void aCleanedFounderAmongSeveralDoesNotClaimTheInitialState() throws IOException {
        importInto("a", "revocations", "key");
        try (TestCluster cluster = new TestCluster(folder)) {
            cluster.set("init.peerset", new String[] {
                PeerId.of(PrivateKey.generate(KeyType.ED25519)).toString()
            });
            TestPeer a = cluster.startWithoutWaiting("a");
            await("the engine runs", () -> a.consensus().peers().size() == 2);
            assertThat(a.store().get(Space.META, "consensus/raft/applied".getBytes(StandardCharsets.US_ASCII)))
                    .isNull();
        }
    }

    private void importRecords(String peer, String... keys) throws IOException {
        importInto(peer, "t", keys);
    }

    private void importInto(String peer, String table, String... keys) throws IOException {
        try (OpenDatastore store = new RocksFactory().open(Files.createDirectories(folder.resolve(peer)), Map.of())) {
            WriteBatch batch = new WriteBatch();
            for (String key : keys) {
                RecordRows.stage(batch, new RecordChange(table, key, new byte[] {1}, 0));
            }
            store.write(batch, Durability.SYNC);
        }
    }

    @Test
    @Tag("slow")
    void aBarrierShowsAWriteAtAFollowerAndOneOfConcurrentConditionalWritesWins() {
        try (TestCluster cluster = new TestCluster(folder)) {
            List<TestPeer> peers = List.of(cluster.start("a"), cluster.start("b"), cluster.start("c"));
            peers.forEach(peer -> put(peer, "writable"));
            for (int round = 0; round < 20; round++) {
                String prefix = "lock" + round + "/";
                put(peers.get(round % 3), prefix + "z");
                TestPeer reader = peers.get((round + 1) % 3);
                TestCluster.join(reader.consensus().catchUp().toCompletableFuture());
                assertThat(keys(reader)).contains(prefix + "z");
                List<CompletableFuture<Boolean>> writes = peers.stream()
                        .map(peer -> peer.consensus()
                                .commit(new RecordCommit(
                                        List.of(new RecordCommit.Write("t", prefix + peer.name(), new byte[0])),
                                        RecordCommit.Durability.LOCAL,
                                        List.of(new RecordCommit.Condition("t", prefix, prefix + "z"))))
                                .thenApply(outcome -> outcome != RecordCommit.Outcome.REJECTED)
                                .toCompletableFuture())
                        .toList();
                assertThat(writes.stream().map(CompletableFuture::join)).containsExactlyInAnyOrder(true, false, false);
                assertThat(peers)
                        .allSatisfy(peer -> assertThat(keys(peer))
                                .filteredOn(key -> key.startsWith(prefix))
                                .hasSize(2));
            }
            TestPeer leader = cluster.leader();
            peers.stream().filter(peer -> peer != leader).forEach(TestPeer::disconnect);
            assertThat(leader.consensus().catchUp())
                    .failsWithin(Duration.ofSeconds(30))
                    .withThrowableThat()
                    .withMessageContaining("majority");
        }
    }
}
