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
package org.pinion.ipfsconnector.embedded.blockstore;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipfsconnector.embedded.MemoryStore;
import org.pinion.ipfsconnector.embedded.TestStores;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.toolkit.internal.BlockLeaseProtocol.End;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retain;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retained;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Stored;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Terms;

class BlockLeasesTest {
    private static final Terms UPLOAD = new Terms("1", "ada", Long.MAX_VALUE);

    private final ManualExecutors executors = new ManualExecutors();
    private final MemoryStore store = new MemoryStore();
    private final Blockstore blocks = TestStores.blocks(store, executors::nanoTime);
    private final BlockLeases leases = blocks.leases();
    private final CompleteSubtrees subtrees =
            TestStores.health(blocks, new PinStore(store)).subtrees();

    private Cid garbage(int number) {
        byte[] data = "%010d".formatted(number).getBytes(StandardCharsets.UTF_8);
        Cid cid = Cid.v1(Cid.RAW, Multihash.sha256(data));
        blocks.put(List.of(new Block(cid, data)), null);
        return cid;
    }

    private Retained retain(Terms terms, Cid... cids) {
        return leases.retain(new Retain(terms, List.of(cids), false, false), cid -> false, subtrees);
    }

    private long collect() {
        return TestStores.collect(blocks, MarkFilter.MAX_BITS);
    }

    @Test
    void blocksThatWereFoundSurviveCollectionsUntilTheLeaseHasBeenIdleTooLong() {
        retain(UPLOAD, IntStream.range(0, 300).mapToObj(this::garbage).toArray(Cid[]::new));
        executors.advance(BlockLeases.MAX_IDLE);
        retain(UPLOAD);
        executors.advance(BlockLeases.MAX_IDLE);
        assertThat(leases.expire()).isTrue();
        assertThat(collect()).isZero();

        executors.advance(Duration.ofSeconds(1));
        assertThat(leases.expire()).isFalse();
        assertThat(collect()).isEqualTo(300);
    }

    @Test
    void aCommittedLeaseProtectsItsBlocksAcrossACrash() {
        Cid root = garbage(1);
        leases.end(new End(UPLOAD, retain(UPLOAD, garbage(2)).instance(), List.of(root)), subtrees);
        store.crash();

        Blockstore reopened = TestStores.blocks(store, executors::nanoTime);
        assertThat(TestStores.collect(reopened, MarkFilter.MAX_BITS)).isZero();
        assertThat(reopened.count()).isEqualTo(2);
    }

    @Test
    void aLeaseThatWasLostAndBegunAgainCannotBeCommitted() {
        Cid root = garbage(1);
        long first = retain(UPLOAD, garbage(2)).instance();
        leases.end(new End(UPLOAD, 0, List.of()), subtrees);
        retain(UPLOAD, root);

        assertThatThrownBy(() -> leases.end(new End(UPLOAD, first, List.of(root)), subtrees))
                .hasMessageContaining("expired");
        assertThat(collect()).isEqualTo(2);
    }

    @Test
    void aBlockedBlockIsAbsentAndADamagedOneOnceItHasBeenRead() {
        List<Cid> cids = List.of(garbage(1), garbage(2), garbage(3));
        store.write(
                new WriteBatch().put(Space.BLOCKS, cids.get(0).multihash().bytes(), new byte[10]),
                Datastore.Durability.SYNC);

        Function<Boolean, List<Integer>> sizes = verify -> leases
                .retain(new Retain(new Terms("1", "", 100), cids, verify, false), cids.get(1)::equals, subtrees)
                .blocks()
                .stream()
                .map(Stored::bytes)
                .toList();

        assertThat(sizes.apply(false)).as("from the index").containsExactly(10, -1, 10);
        assertThat(sizes.apply(true)).as("after a read").containsExactly(-1, -1, 10);
        assertThat(sizes.apply(false)).as("with known damage").containsExactly(-1, -1, 10);
    }

    @Test
    void aUsersOldestLeaseGivesWayToTheirNewest() {
        Cid others = garbage(100);
        retain(new Terms("0", "bob", 100), others);
        for (int i = 0; i <= BlockLeases.MAX_PER_OWNER; i++) {
            retain(new Terms("" + i, "ada", 1000), garbage(i));
        }

        assertThat(collect()).isOne();
        assertThat(blocks.contains(others)).isTrue();
    }

    @Test
    void aUserProtectsNoMoreThanTheirQuota() {
        retain(new Terms("old", "ada", 25), garbage(0));

        assertThat(retain(new Terms("new", "ada", 25), garbage(1), garbage(2), garbage(3))
                        .blocks())
                .extracting(Stored::bytes)
                .containsExactly(10, 10, -1);
        assertThat(collect()).isEqualTo(2);
    }

    @ParameterizedTest
    @CsvSource({"ada, 24", "'', 168"})
    void aLeaseEndsAtItsMaximumAgeHoweverOftenItIsRenewed(String owner, int hours) {
        Terms terms = new Terms("1", owner, Long.MAX_VALUE);
        Cid root = garbage(1);
        long instance = retain(terms, root).instance();
        for (int hour = 0; hour < hours; hour++) {
            executors.advance(Duration.ofHours(1));
            retain(terms, root);
            assertThat(leases.expire()).isTrue();
        }

        executors.advance(Duration.ofSeconds(1));
        assertThat(leases.expire()).isFalse();
        assertThat(collect()).isOne();
        assertThatThrownBy(() -> leases.end(new End(terms, instance, List.of(root)), subtrees))
                .hasMessageContaining("expired");
    }
}
