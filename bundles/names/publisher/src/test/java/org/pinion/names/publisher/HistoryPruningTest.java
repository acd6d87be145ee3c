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
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.names.common.owners.HistoryPruning;
import org.pinion.names.common.store.NameChanges;
import org.pinion.names.common.store.NameOptions;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionDetails;
import org.pinion.names.common.store.VersionEnd;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.publisher.store.NameStoreFixture;
import org.pinion.names.publisher.store.SiteNamespace;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.RecordCommit;

class HistoryPruningTest extends NameStoreFixture {
    private VersionHistory prune(String name, int days) {
        HistoryPruning.changes(store, store.get(name), START.plus(Duration.ofDays(days)), Duration.ZERO)
                .commit(RecordCommit.Durability.LOCAL);
        return store.get(name);
    }

    @Test
    void theKeptVersionsAndAHundredOthersStayWithTheirNumbers() {
        publish(SITE, 1);
        IntStream.range(0, 103).forEach(again -> publish(SITE, 2));

        VersionHistory pruned = prune(SITE, 8);

        assertThat(pruned.allVersions()).hasSize(102);
        assertThat(pruned.kept()).containsExactly(cid(2), cid(1));
        assertThat(pruned.nextNumber()).isEqualTo(105);
    }

    /** The rows are written before the store follows them, because this executor would derive the history for each. */
    private NameStore withVersions(int count) {
        TestServices services = new TestServices();
        new MemoryClusterRecords().registerIn(services);
        NameStore other = new NameStore(SiteNamespace.INSTANCE, new Parts(services.context()), executors);
        NameChanges versions = other.change(SITE);
        IntStream.rangeClosed(1, count)
                .forEach(number -> versions.put(attempt(1)
                        .succeeded(number, number, START)
                        .withDetails(new VersionDetails(number, NameOptions.OFF))));
        versions.commit(RecordCommit.Durability.LOCAL);
        other.start(changes -> {});
        return other;
    }

    @Test
    void allVersionsStayWithinTheReachOfTheTrash() {
        NameStore large = withVersions(1200);

        HistoryPruning.changes(large, large.get(SITE), START.plus(Duration.ofDays(6)), Duration.ofDays(7))
                .commit(RecordCommit.Durability.LOCAL);

        assertThat(large.get(SITE).allVersions()).hasSize(1200);
    }

    @Test
    @Tag("slow")
    void aFullHistoryRefusesFurtherVersions() {
        NameStore full = withVersions(12_001);
        full.checkRoomInHistory(SITE, SITE);

        full.put(SITE, attempt(1).succeeded(20_000, 20_000, START));

        assertThatThrownBy(() -> full.checkRoomInHistory(SITE, SITE))
                .hasMessageContainingAll("12001 released versions", "the limit is 12000", "use another name");
    }

    @Test
    void aRemovedNameIsForgottenAfterAWeekItsHeadLast() {
        publish(SITE, 1);
        putHead(SITE, false);
        assertThat(prune(SITE, 7).allVersions()).hasSize(1);

        assertThat(prune(SITE, 8))
                .matches(history ->
                        history.allVersions().isEmpty() && history.head().isPresent());
        assertThat(prune(SITE, 8).isEmpty()).isTrue();
    }

    @Test
    void anUnpinnedVersionKeepsItsPlaceAndANameWithoutContentIsForgottenAfterAWeek() {
        publish(SITE, 1);
        PublishAttempt second = publish(SITE, 2);
        store.put(SITE, new VersionEnd(publish(SITE, 3).id(), START, false));
        assertThat(prune(SITE, 8).kept()).containsExactly(cid(2));

        store.put(SITE, new VersionEnd(second.id(), START, false));

        assertThat(prune(SITE, 7).allVersions()).hasSize(3);
        assertThat(prune(SITE, 8).allVersions()).isEmpty();
        assertThat(prune(SITE, 8).isEmpty()).isTrue();
    }

    @Test
    void aHundredFailedAttemptsStayForAWeekAndARunningOneUntilItEnds() {
        PublishAttempt running = attempt(1);
        store.put(SITE, running);
        store.put(SITE, publish(SITE, 2));
        IntStream.range(0, 101).forEach(again -> store.put(SITE, attempt(3).failed("no peers", START)));

        assertThat(prune(SITE, 7).attempts()).hasSize(101);
        assertThat(prune(SITE, 8).attempts()).containsExactly(running);
    }

    @Test
    void anUnfollowEndsTheAttemptAndTheFailure() {
        putHead(FOLLOW, false);
        store.put(FOLLOW, attempt(1));
        store.putFailure(FOLLOW, "no record");
        assertThat(prune(FOLLOW, 0).failure()).isEqualTo("no record");

        putHead(FOLLOW, true);

        assertThat(prune(FOLLOW, 0).failure()).isEmpty();
        assertThat(store.get(FOLLOW).attempts())
                .extracting(PublishAttempt::failure)
                .containsExactly("the follow was stopped");
    }
}
