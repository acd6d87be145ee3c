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
package org.pinion.cluster.owners;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.simulator.SimulatedCluster.await;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.ClusterRecords;

/** A restore adds the saved owners, and what it has restored stays. */
class RestoredOwnersTest extends OwnersFixture {
    private void restoreFromTrash(Cid cid) {
        assertGone(cid);
        c.as(ADMIN).lines("TrashRestore", "pin=" + cid);
    }

    @Test
    @Tag("slow")
    void aReleasedVersionFromTheTrashBecomesTheOperators() {
        publish(a, X);
        store(X);
        publish(a, Y);
        assertGone(X);
        assertThat(c.operator().column("message", "TrashRestore", "pin=" + X))
                .singleElement()
                .asString()
                .contains("it is a plain pin");
        assertOwners(X, "operator");
    }

    @Test
    @Tag("slow")
    void anImportOfAVersionKeepsTheOperatorWhoHasPinnedItSince() {
        publish(a, X);
        List<Pin> backup = a.operator().list();
        a.operator().pin(pin(X));
        a.operator().importPins(backup, false);
        assertOwners(X, "operator", "name site");
        publish(a, Y);
        a.operator().importPins(backup, true);
        assertOwners(X, "operator");
        assertOwners(Y, "name site");
    }

    @Test
    @Tag("slow")
    void theContentOfARemovedNameStaysAfterAnImportWithRecords() {
        publish(a, X);
        store(X);
        List<Pin> backup = a.operator().list();
        ClusterRecords records = a.get(ClusterRecords.class);
        List<ClusterRecord> saved = SimulatedCluster.drain(records.scan("names", ""));
        a.operator().call("NameRemove", "name=site");
        assertGone(X);
        a.operator().importPins(backup, false);
        saved.forEach(record -> await(records.put(record.table(), record.key(), record.value())));
        assertOwners(X, "operator");
    }

    @Test
    void anImportAddsTheSavedOwnersToOneWhoHasReturned() {
        a.operator().pin(pin(X));
        a.as(ALICE).pin(pin(X));
        a.as(BOB).pin(pin(X));
        store(X);
        List<Pin> backup = a.operator().list();
        a.operator().unpin(X);
        a.as(ALICE).pin(pin(X));
        assertThat(a.operator().importPins(backup, false).changed()).isOne();
        assertThat(a.operator().importPins(backup, false).unchanged()).isOne();
        a.as(ALICE).unpin(X);
        assertOwners(X, "operator", "request bob");
    }

    @Test
    @Tag("slow")
    void aUsersPinFromTheTrashIsTheUsersHoweverItEnded() {
        a.as(ALICE).pin(expiring(X, Duration.ofSeconds(70)));
        store(X);
        for (Runnable end : List.<Runnable>of(
                cluster::settle,
                () -> a.as(ALICE).unpin(X),
                () -> a.as(ADMIN).unpin(X),
                () -> a.operator().call("EndRequests", "user=alice"))) {
            end.run();
            restoreFromTrash(X);
            assertOwners(X, "request alice");
        }
    }

    @Test
    @Tag("slow")
    void moreOwnersThanAPinCanListAllReturn() {
        List<String> users = IntStream.range(0, OwnerMarks.MAX_LISTED + 3)
                .mapToObj(number -> "user" + number)
                .toList();
        users.forEach(user -> a.as(Caller.user(user, Role.OWN, "")).pin(pin(X)));
        store(X);
        a.operator().unpin(X);
        restoreFromTrash(X);
        assertOwners(X, users.stream().map(user -> "request " + user).toArray(String[]::new));
    }

    @Test
    @Tag("slow")
    void aPeerWithTheBundleCompletesARestoreAtOneWithoutIt() {
        a.as(ALICE).pin(pin(X));
        store(X);
        a.as(ALICE).unpin(X);
        c.process().stop(Feature.REQUESTS);
        restoreFromTrash(X);
        assertOwners(X, "request alice");
        a.as(ALICE).unpin(X);
        assertGone(X);
    }

    @Test
    @Tag("slow")
    void anOfflineImportOfOlderPinsLosesNeitherThemNorNewerRequests() {
        a.as(ALICE).pin(pin(X));
        store(X);
        List<Pin> backup = a.operator().list();
        a.as(ALICE).unpin(X);
        a.as(BOB).pin(pin(Y));
        store(Y);
        cluster.importOffline(backup.stream().map(OwnerMarks::asRestored).toList());

        assertOwners(X, "request alice");
        assertOwners(Y, "request bob");
    }

    @Test
    @Tag("slow")
    void pinsOfTheEarlierReleaseKeepAllTheirOwners() {
        a.operator().lines("NamePublish", "name=site", "cid=" + X);
        a.operator().lines("NamePublish", "name=site", "cid=" + Y);
        a.as(ALICE).pin(pin(X));
        a.as(ALICE).pin(pin(cid(3)));
        cluster.settle();
        Function<Cid, String> requests =
                cid -> a.pin(cid).orElseThrow().options().metadata().get("pinion.requests");
        Map<Cid, Map<String, String>> metadata = Map.of(
                X,
                Map.of(
                        "pinion.claimed",
                        "name",
                        "pinion.requests",
                        requests.apply(X),
                        "pinion.requests.operator",
                        "-1,-1,0,0"),
                Y,
                Map.of(),
                cid(3),
                Map.of("pinion.requests", requests.apply(cid(3)), "pinion.requests.operator", "1,1,0,0"));
        cluster.importOffline(a.operator().list().stream()
                .map(pin -> pin.withOptions(pin.options().toBuilder()
                        .metadata(metadata.get(pin.cid()))
                        .build()))
                .toList());

        assertOwners(X, "name site", "request alice");
        assertOwners(Y, "operator", "name site");
        assertOwners(cid(3), "operator", "request alice");
        a.operator().call("EndRequests", "user=alice");
        a.operator().call("NameRemove", "name=site");
        assertGone(X);
        assertOwners(Y, "operator");
        assertOwners(cid(3), "operator");
    }
}
