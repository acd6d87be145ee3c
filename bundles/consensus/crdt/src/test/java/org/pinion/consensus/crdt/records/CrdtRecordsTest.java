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
package org.pinion.consensus.crdt.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

class CrdtRecordsTest {
    private final Map<String, PrivateKey> keys = new HashMap<>();
    private final List<RecordsPeer> peers = new ArrayList<>();

    @TempDir
    Path folder;

    @AfterEach
    void stop() {
        peers.forEach(RecordsPeer::close);
    }

    private RecordsPeer start(String name) throws IOException {
        return start(name, name, "cluster", false);
    }

    private RecordsPeer start(String name, String disk, String cluster, boolean follower) throws IOException {
        PrivateKey key = keys.computeIfAbsent(name, absent -> PrivateKey.generate(KeyType.ED25519));
        RecordsPeer peer = new RecordsPeer(key, folder.resolve(disk), cluster, follower);
        peers.add(peer);
        return peer;
    }

    @Test
    void changesSpreadThroughAnIntermediatePeerAndNotifyItsListeners() throws IOException {
        RecordsPeer a = start("a");
        RecordsPeer b = start("b");
        RecordsPeer c = start("c");
        a.connect(b);
        b.connect(c);
        a.put("one", "1");
        a.put("two", "2");
        c.awaitAll(Map.of("one", "1", "two", "2"));
        c.delete("one");
        a.awaitAll(Map.of("two", "2"));

        RecordsPeer.await("three notifications", () -> a.notified.size() == 3);
        assertThat(a.notified).containsExactly("t/one", "t/two", "t/one");
        assertThat(a.host.connections()).hasSize(1);
    }

    @Test
    @Tag("slow")
    void peersConvergeAfterAPartitionAndAReplacedDiskWithoutRevivingADeletedRecord() throws IOException {
        RecordsPeer a = start("a");
        RecordsPeer b = start("b");
        a.connect(b);
        a.put("deleted", "old");
        b.awaitAll(Map.of("deleted", "old"));
        b.close();
        a.delete("deleted");
        a.put("both", "a");
        b = start("b");
        b.put("both", "b");
        b.connect(a);
        a.awaitAll(Map.of("both", "b"));
        b.awaitAll(Map.of("both", "b"));

        b.close();
        b = start("b", "new disk", "cluster", false);
        b.put("fresh", "1");
        b.connect(a);
        a.awaitAll(Map.of("both", "b", "fresh", "1"));
        b.awaitAll(Map.of("both", "b", "fresh", "1"));
    }

    @Test
    void anUntrustedPeerNeitherReceivesNorSendsUntilItIsTrusted() throws IOException {
        RecordsPeer a = start("a");
        RecordsPeer b = start("b");
        a.distrust(b.host.id());
        a.put("secret", "1");
        b.put("planted", "1");
        b.connect(a);
        RecordsPeer.await("the refusal", () -> b.records.unavailable().isPresent());

        assertThatThrownBy(() -> b.put("more", "1")).hasMessageContaining("not trusted by " + a.host.id());
        assertThat(a.all()).containsOnlyKeys("secret");
        assertThat(b.all()).containsOnlyKeys("planted");

        a.trust(b.host.id());
        a.awaitAll(Map.of("secret", "1", "planted", "1"));
        b.awaitAll(Map.of("secret", "1", "planted", "1"));

        a.distrust(b.host.id());
        a.put("later", "1");
        RecordsPeer.await("the open stream ends", () -> b.records.unavailable().isPresent());
        assertThat(b.all()).doesNotContainKey("later");
    }

    @Test
    void followersAndOtherClustersReceiveNothing() throws IOException {
        RecordsPeer a = start("a");
        RecordsPeer follower = start("f", "f", "cluster", true);
        RecordsPeer other = start("o", "o", "other", false);
        a.put("secret", "1");
        follower.connect(a);
        other.connect(a);
        RecordsPeer b = start("b");
        b.connect(a);
        b.awaitAll(Map.of("secret", "1"));

        assertThat(follower.all()).isEmpty();
        assertThat(other.all()).isEmpty();
        assertThatThrownBy(() -> follower.put("k", "v")).hasMessageContaining("follower mode");
    }

    @Test
    void aNewPeerReceivesManyPagesAndListsTablesAndPrefixes() throws IOException {
        RecordsPeer a = start("a");
        CompletableFuture.allOf(IntStream.range(0, 3000)
                        .mapToObj(i -> a.records
                                .put("t-" + i % 2, "k" + i, new byte[200])
                                .toCompletableFuture())
                        .toArray(CompletableFuture[]::new))
                .join();
        a.records
                .put("large", "é", new byte[ClusterRecords.MAX_VALUE_BYTES])
                .toCompletableFuture()
                .join();
        RecordsPeer b = start("b");
        b.connect(a);
        RecordsPeer.await("all records", () -> b.notified.size() == 3001);

        assertThat(b.records.tables()).containsExactly("large", "t-0", "t-1");
        assertThat(b.records.get("large", "é").orElseThrow()).hasSize(ClusterRecords.MAX_VALUE_BYTES);
        try (Cursor<String> found = b.records.scan("t-1", "k2999").map(ClusterRecord::key)) {
            assertThat(found.next()).isEqualTo("k2999");
            assertThat(found.next()).isNull();
        }
        assertThatThrownBy(() -> a.records.put("Table", "k", new byte[0])).hasMessageContaining("lower-case");
        assertThatThrownBy(() -> a.records.delete("t", "k".repeat(513))).hasMessageContaining("513 bytes");
    }

    @Test
    void aFullPeerWritesWhatFreesSpaceOrWithdrawsAccessAmongWritesThatDoNotFit() throws IOException {
        RecordsPeer a = start("a");
        a.put("old", "1");
        a.full = true;
        List<CompletionStage<Void>> refused = new ArrayList<>();
        List<CompletionStage<Void>> written = new ArrayList<>(List.of(a.records.delete("t", "old")));
        List<String> tables = List.of("denylist", "request-ends", "revocations");
        for (String table : tables) {
            refused.add(a.records.put("t", table, new byte[0]));
            written.add(a.records.put(table, "key", new byte[0]));
        }
        written.forEach(write -> assertThat(write).succeedsWithin(Duration.ofSeconds(20)));
        refused.forEach(write -> assertThat(write).isCompletedExceptionally());
        a.close();
        assertThat(start("a").records.tables()).isEqualTo(tables);
    }

    @Test
    @Tag("slow")
    void aFullPeerReceivesWithdrawalsAtOnceAndTheRestWhenThereIsSpace() throws IOException {
        RecordsPeer a = start("a");
        RecordsPeer b = start("b");
        b.full = true;
        a.put("one", "1");
        a.records.put("revocations", "key", new byte[0]);
        b.connect(a);
        RecordsPeer.await("the revocation", () -> b.notified.contains("revocations/key"));
        a.put("two", "2");
        a.records.put("denylist", "key", new byte[0]);
        RecordsPeer.await("the rule", () -> b.notified.contains("denylist/key"));
        assertThat(b.all()).isEmpty();

        b.full = false;
        a.put("three", "3");
        b.awaitAll(Map.of("one", "1", "two", "2", "three", "3"));
    }

    @Test
    void aScanBeginsAtAKeyAndStaysWithinItsPrefix() throws IOException {
        RecordsPeer a = start("a");
        List.of("a", "b1", "b2", "b3", "c").forEach(key -> a.put(key, ""));
        Function<String, List<String>> from =
                key -> a.records.scan("t", "b", key).map(ClusterRecord::key).take(9);
        assertThat(from.apply("")).containsExactly("b1", "b2", "b3");
        assertThat(from.apply("b2")).containsExactly("b2", "b3");
        assertThat(from.apply("b20")).containsExactly("b3");
        assertThat(from.apply("d")).isEmpty();
    }
}
