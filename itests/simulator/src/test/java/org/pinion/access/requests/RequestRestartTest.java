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

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.spi.records.RecordCommit;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.claim.ClaimTable;
import org.pinion.toolkit.table.internal.ChangeLogs;

/** The index and the review resume in the change logs instead of reading all requests. */
class RequestRestartTest extends RequestsFixture {
    private static final Duration REVIEW_INTERVAL = Duration.ofMinutes(1);
    private static final Duration REVIEWED = REVIEW_INTERVAL.plusSeconds(20);

    private int pinned;

    @Test
    @Tag("slow")
    void aRestartReadsNoMoreWithMoreRequests() {
        cluster.peers.forEach(peer -> peer.node.fetchTime = Duration.ofMillis(1));
        long few = rowsOfARestartWith(100);

        assertThat(rowsOfARestartWith(150)).isLessThanOrEqualTo(few + 20);
        assertThat(b.usage("alice").pins()).isEqualTo(150);
    }

    /** The log is a ring, and a start that has fallen out of it reads all requests. */
    @Test
    void thePlaceOfTheIndexKeepsUpWithTheChangesOfOtherTables() {
        now(a.as(ALICE).pin(pin(1)));
        ChangeLogs logs = new ChangeLogs(b.machine().process().parts, RequestIndexer.PLACE);
        List<RecordCommit.Write> others = IntStream.range(0, 600)
                .mapToObj(number -> new RecordCommit.Write("others", "key" + number, new byte[1]))
                .toList();
        for (int round = 0; round < 4; round++) {
            cluster.run(REVIEW_INTERVAL.plusSeconds(5));
            SimulatedCluster.await(b.machine()
                    .get(RecordCommits.class)
                    .commit(new RecordCommit(others, RecordCommit.Durability.LOCAL)));
        }

        assertThat(logs.end().records() - logs.saved().records()).isLessThan(3L * others.size());
    }

    private long rowsOfARestartWith(int requests) {
        for (; pinned < requests; pinned++) {
            cluster.content.sizes.put(cid(pinned), 100L);
            a.machine().node.copies.add(cid(pinned));
            SimulatedCluster.await(a.as(ALICE).pin(pin(pinned)));
        }
        cluster.run(REVIEWED);
        assertThat(b.usage("alice").bytes()).isEqualTo(100L * requests);
        b.stopBundle();
        List<String> keys = new ArrayList<>();
        b.machine().onScannedRow = row -> keys.add(new String(row.key(), StandardCharsets.ISO_8859_1));
        b.startBundle();
        cluster.run(Duration.ofSeconds(5));
        return keys.stream().filter(key -> key.contains("request")).count();
    }

    @Test
    @Tag("slow")
    void theIndexAgreesWithTheRecordsAfterCrashesAndStops() {
        Random random = new Random(11);
        Set<Integer> live = new HashSet<>();
        for (int round = 0; round < 12; round++) {
            b.stopBundle();
            random.ints(5, 0, 12).forEach(number -> {
                if (live.add(number)) {
                    now(a.as(ALICE).pin(pin(number)));
                } else {
                    live.remove(number);
                    now(a.as(ALICE).unpin(cid(number)));
                }
            });
            if (random.nextBoolean()) {
                b.machine().kill();
                b.machine().start();
            } else {
                b.startBundle();
            }
            cluster.run(Duration.ofSeconds(2));

            assertThat(b.usage("alice").pins()).isEqualTo(live.size());
        }
    }

    @Test
    void anEndIsDeletedAfterThirtyDaysWithoutAnotherChange() {
        now(a.as(ALICE).pin(pin(1)));
        now(a.as(ALICE).pin(pin(2)));
        now(a.as(ALICE).unpin(cid(1)));
        cluster.run(REVIEWED);
        assertThat(a.machine().get(ClusterRecords.class).tables()).contains(ClaimTable.ENDS);

        cluster.skip(Duration.ofDays(31));
        cluster.run(REVIEWED);
        a.stopBundle();
        a.startBundle();
        cluster.run(REVIEWED);

        assertThat(a.machine().get(ClusterRecords.class).tables()).doesNotContain(ClaimTable.ENDS);
    }
}
