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
package org.pinion.buckets;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.ClusterException;

/** Concurrent writes and deletions of a few keys, through crashes and partitions. */
class RandomBucketsTest {
    private static final List<String> KEYS = List.of("a", "b", "c");

    private final List<Write> writes = new ArrayList<>();
    private BucketCluster buckets;
    private long ticks;

    /** {@code number} is 0 for a deletion. One that has not been acknowledged may take effect at any later time. */
    private static final class Write {
        String key;
        int number;
        long began;
        long acknowledged = Long.MAX_VALUE;
    }

    static Stream<Long> seeds() {
        return IntStream.range(0, Integer.getInteger("pinion.bucket.seeds", 6)).mapToObj(seed -> (long) seed);
    }

    @ParameterizedTest
    @MethodSource("seeds")
    @Tag("slow")
    void anAcknowledgedObjectIsReadableAndPinnedUntilItIsReplacedAndNothingElseRemains(long seed) {
        Random random = new Random(seed);
        try (BucketCluster started = new BucketCluster(SimulatedCluster.Mode.values()[(int) (seed % 2)], seed)) {
            buckets = started;
            for (int step = 0; step < 150; step++) {
                step(random, random.nextInt(3), KEYS.get(random.nextInt(KEYS.size())));
                buckets.cluster.run(Duration.ofMillis(random.nextInt(random.nextInt(8) == 0 ? 15_000 : 400)));
            }
            buckets.cluster.partition();
            IntStream.range(0, 3)
                    .filter(peer -> !buckets.cluster.peer(peer).isUp())
                    .forEach(buckets::restart);
            buckets.cluster.run(OrphanWatch.AGE.plusMinutes(30));
            assertThat(writes).as("acknowledged writes").anyMatch(write -> write.acknowledged < Long.MAX_VALUE);
            List<Cid> kept = KEYS.stream()
                    .map(key -> read(0, key))
                    .filter(number -> number > 0)
                    .map(number -> BucketCluster.content(number).cid())
                    .toList();
            assertThat(buckets.pins()).containsExactlyInAnyOrderElementsOf(kept);
            assertThat(kept)
                    .allSatisfy(cid ->
                            assertThat(buckets.cluster.content.holders(cid)).hasSizeGreaterThanOrEqualTo(2));
            assertThat(buckets.tables(1).keys().scan("").take(100)).hasSameSizeAs(kept);
            assertThat(buckets.tables(2).owners().scan("").take(100)).hasSameSizeAs(kept);
        }
    }

    private void step(Random random, int peer, String key) {
        int choice = random.nextInt(40);
        if (!buckets.cluster.peer(peer).isUp()) {
            buckets.restart(peer);
        } else if (choice < 3) {
            buckets.cluster.peer(peer).kill();
        } else if (choice < 4) {
            buckets.cluster.partition(peer);
        } else if (choice < 8) {
            buckets.cluster.partition();
        } else if (choice < 26) {
            write(peer, key, choice < 12 ? 0 : writes.size() + 1);
        } else {
            try {
                read(peer, key);
            } catch (ClusterException e) {
                assertThat(e.code().retryable()).as(e.getMessage()).isTrue();
            }
        }
    }

    private void write(int peer, String key, int number) {
        Write write = new Write();
        write.key = key;
        write.number = number;
        write.began = ++ticks;
        writes.add(write);
        var unused = buckets.cluster.peer(peer).process().call(() -> {
            if (number == 0) {
                buckets.open(peer).remove(List.of(key));
            } else {
                buckets.put(peer, key, number);
            }
            return write.acknowledged = ++ticks;
        });
    }

    /** A read may return a write unless another one began after that was acknowledged, and was itself acknowledged before the read. */
    private int read(int peer, String key) {
        long began = ++ticks;
        int number = buckets.read(peer, key);
        List<Write> ofKey =
                writes.stream().filter(write -> write.key.equals(key)).toList();
        long latest = ofKey.stream()
                .filter(write -> write.acknowledged < began)
                .mapToLong(write -> write.began)
                .max()
                .orElse(0);
        List<Integer> possible = new ArrayList<>(latest == 0 ? List.of(0) : List.of());
        ofKey.stream().filter(write -> write.acknowledged > latest).forEach(write -> possible.add(write.number));
        assertThat(number).as("%s at peer %d", key, peer).isIn(possible);
        return number;
    }
}
