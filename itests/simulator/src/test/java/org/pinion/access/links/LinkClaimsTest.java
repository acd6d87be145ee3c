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
package org.pinion.access.links;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.access.links.LinkedCluster.ADA;
import static org.pinion.access.links.LinkedCluster.BOB;
import static org.pinion.access.links.LinkedCluster.GONE;
import static org.pinion.access.links.LinkedCluster.OPERATOR;
import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;

import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.access.links.LinkedCluster.Link;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedProcess;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.document.Documents;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.access.Role;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.credential.CredentialOwner;
import org.pinion.toolkit.credential.SecretEpochs;
import org.pinion.toolkit.internal.OwnerLookup;
import org.pinion.toolkit.internal.ShareLinks;
import org.pinion.toolkit.text.ReportTexts;

/** What a share link keeps pinned, for how long, and at whose expense. */
@Tag("slow")
class LinkClaimsTest {

    @AutoClose
    private LinkedCluster links;

    private void start() {
        links = new LinkedCluster(SimulatedCluster.Mode.CRDT, 2);
    }

    private Link outlastingItsVersion(String reference) {
        links.nightly(ADA, 1, 1);
        Link link = links.share(ADA, reference);
        links.nightly(ADA, 2, 1);
        return link;
    }

    @Test
    void aVoidLinkKeepsItsContentForItsNewUrl() {
        start();
        Link link = outlastingItsVersion("nightly/11");
        new SecretEpochs(links.cluster.peer(0).process().parts).voidFor(TrackerFakes.peer(9));
        links.pass();
        assertThat(links.open(link)).singleElement().asString().startsWith("410 this link is void");

        String path =
                links.as(ADA).column("path", "ShareRenew", "id=" + link.id()).get(0);
        links.pass();

        assertThat(links.open(new Link(link.id(), path.split("/", -1)[2], ""))).containsExactly("11 11");
    }

    private void assertEnded(Link link, Integer... pins) {
        assertThat(links.open(links.cluster.peer(0), link)).as("at once").isEqualTo(GONE);
        assertThat(links.listed()).doesNotContain(link.id());
        links.pass();
        assertThat(links.open(link)).containsExactly(GONE);
        assertThat(links.pins()).containsOnly(pins);
    }

    @ParameterizedTest
    @EnumSource(SimulatedCluster.Mode.class)
    void aLinkOutlastsItsVersionAndKeepsOnlyWhatItSharesUntilItExpires(SimulatedCluster.Mode mode) {
        links = new LinkedCluster(mode, 3);
        links.nightly(ADA, 1, 1);
        Link link = links.share(ADA, "nightly/11", "expire-in=10m");
        assertThat(links.bytesOf("ada")).as("the file is in the version").isEqualTo(1000);

        links.nightly(ADA, 2, 1);

        assertThat(links.open(link)).containsExactly("11 11");
        assertThat(links.listed()).containsExactly(link.id());
        assertThat(links.pins()).containsOnly(2, 11);
        assertThat(links.cluster.content.holders(cid(11))).isNotEmpty();
        assertThat(links.bytesOf("ada")).isEqualTo(2000);
        assertThat(links.cluster
                        .peer(1)
                        .get(ShareLinks.class)
                        .verify(link.secret())
                        .source())
                .as("for the denylist")
                .hasToString("/ipfs/" + cid(1) + "/11");

        links.cluster.run(Duration.ofMinutes(11));

        assertThat(links.open(link)).singleElement().asString().startsWith("410 this link expired");
        assertThat(links.pins()).containsOnly(2);
        assertThat(links.bytesOf("ada")).isEqualTo(1000);
        assertThat(links.as(OPERATOR).call("TrashList").toString()).doesNotContain(LinkClaims.PIN_NAME);
    }

    @Test
    void aLinkOutlastsTheRecordOfItsVersionsEnd() {
        start();
        links.nightly(ADA, 1, 1);
        Link link = links.share(ADA, "nightly/11", "expire-in=90d");
        links.nightly(ADA, 2, 1);

        links.cluster.skip(Duration.ofDays(40));
        links.cluster.run(Duration.ofMinutes(10));

        assertThat(links.open(link)).containsExactly("11 11");
    }

    @Test
    void removingTheNameEndsALinkToAReleasedVersionButRemovingOneBadVersionDoesNot() {
        start();
        Link link = outlastingItsVersion("nightly/11");
        links.nightly(ADA, 3, 2);

        links.as(ADA).call("VersionRemove", "name=nightly", "version=v3");
        links.pass();
        assertThat(links.open(link)).containsExactly("11 11");

        links.as(ADA).call("VersionRemove", "name=nightly");
        assertEnded(link);
    }

    @Test
    void removingTheReleasedVersionEndsItsLinks() {
        start();
        Link link = outlastingItsVersion("nightly/11");

        assertThat(links.as(ADA)
                        .call("VersionRemove", "name=nightly", "version=v1")
                        .toString())
                .contains("1 share link");

        assertEnded(link, 2);
    }

    @Test
    void anOperatorUnpinsWhatOnlyALinkKeeps() {
        start();
        Link link = outlastingItsVersion("nightly");
        assertThat(links.open(link)).containsExactly("nightly 1");

        links.as(OPERATOR).unpin(cid(1));

        assertEnded(link, 2);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anErasureEndsALinkAndLeavesNoCopy(boolean isNamed) {
        start();
        Link link = outlastingItsVersion("nightly/11");

        links.as(OPERATOR).lines("TrashEmpty", isNamed ? new String[] {"pin=" + cid(1)} : new String[0]);

        assertEnded(link, 2);
        assertThat(links.cluster.content.holders(cid(11))).isEmpty();
    }

    @Test
    void aRevocationAndTheEndOfTheUserReleaseTheContent() {
        start();
        links.nightly(ADA, 1, 1);
        Link revoked = links.share(ADA, "nightly/11");
        Link other = links.share(ADA, "nightly/12");
        links.nightly(ADA, 2, 1);

        links.as(ADA).call("ShareRemove", "id=" + revoked.id());
        assertThat(links.bytesOf("ada")).isEqualTo(2000);
        links.pass();
        assertThat(links.pins()).containsOnly(2, 12);

        assertThat(links.as(OPERATOR).column("message", "UserRemove", "name=ada", "force=true", "hand-over=bob"))
                .singleElement()
                .asString()
                .contains("the share links of ada have ended")
                .doesNotContain("share links:");
        links.pass();
        assertThat(links.open(other)).containsExactly("410 this link has been revoked");
        assertThat(links.pins()).containsOnly(2);
    }

    @Test
    void theRemovalOfAUserNamesTheirLinks() {
        start();
        outlastingItsVersion("nightly/11");
        String line = "share links: 1 link, " + ReportTexts.size(1000);

        assertThat(links.as(OPERATOR).column("message", "UserContent", "name=ada"))
                .contains(line);
        assertThat(links.as(OPERATOR).call("UserRemove", "name=ada").toString()).contains(line);
    }

    @Test
    void aLinkOutlastsTheOverwriteOfItsObjectButNotTheDeletionOfItsKey() {
        start();
        links.put("a.txt", 1);
        links.put("copy.txt", 1);
        links.put("empty", 0);
        Link link = links.share(ADA, "photos/a.txt");
        Link empty = links.share(ADA, "photos/empty");
        assertThat(links.open(empty)).containsExactly("empty 0");
        links.photos().remove(List.of("copy.txt"));
        links.put("a.txt", 2);
        links.put("empty", 3);
        links.pass();
        assertThat(links.open(link)).containsExactly("a.txt 1");
        assertThat(links.open(empty)).containsExactly("empty 0");
        assertThat(links.as(OPERATOR).list().toString()).doesNotContain("a.txt");

        links.photos().remove(List.of("a.txt"));
        assertEnded(link, 0, 3);

        links.photos().remove(List.of("empty"));
        links.cluster.run(Duration.ofMillis(10));
        links.put("empty", 4);
        links.pass();
        assertThat(links.open(empty)).as("written again before the review").containsExactly(GONE);
        assertThat(links.pins()).containsOnly(4);
    }

    @Test
    void onlyItsReadersShareAnObjectByItsCid() {
        start();
        links.put("a.txt", 1);

        assertThat(links.open(links.share(ADA, cid(1).toString()))).containsExactly("a.txt 1");
        assertThatThrownBy(() -> links.share(BOB, cid(1).toString())).hasMessageContaining("is not one of the pins");
    }

    @Test
    void sharingAndOverwritingInTurnStaysWithinTheQuota() {
        start();
        links.as(OPERATOR).call("SetQuota", "user=ada", "bytes=2500");
        links.put("a.txt", 1);
        links.share(ADA, "photos/a.txt");
        links.share(ADA, "photos/a.txt");
        links.put("a.txt", 2);

        assertThat(links.bytesOf("ada")).as("at once, and once for both links").isEqualTo(2000);
        assertThatThrownBy(() -> links.put("b.txt", 3)).isInstanceOf(QuotaExceededException.class);
    }

    @Test
    void aUsersUnpinEndsTheirLinkForGoodAlthoughAnotherUserKeepsTheContent() {
        start();
        Pin report = Pin.of(cid(1), PinOptions.builder().name("report").build());
        links.as(BOB).pin(report);
        links.as(ADA).pin(report);
        Link link = links.share(ADA, cid(1) + "/11");
        links.as(ADA)
                .pin(report.withOptions(PinOptions.builder().name("renamed").build()));
        links.pass();
        assertThat(links.open(link)).containsExactly("11 11");

        links.as(ADA).unpin(cid(1));
        assertEnded(link, 1);

        links.as(ADA).pin(report);
        assertEnded(link, 1);
    }

    @Test
    void anOperatorsUnpinEndsTheLinksIntoThePinAndARestoreBringsOnlyThePinBack() {
        start();
        links.as(OPERATOR)
                .pin(Pin.of(cid(1), PinOptions.builder().name("report").build()));
        links.as(ADA).pin(Pin.of(cid(2), PinOptions.builder().name("notes").build()));
        Link whole = links.share(OPERATOR, cid(1).toString());
        Link part = links.share(OPERATOR, cid(1) + "/11");
        Link notes = links.share(ADA, cid(2).toString());

        links.as(OPERATOR).unpin(cid(1));
        links.as(ADA).unpin(cid(2));
        assertThat(links.open(links.cluster.peer(0), part)).isEqualTo(GONE);
        links.pass();
        links.pass();
        assertEnded(whole);

        links.as(OPERATOR).lines("TrashRestore", "pin=report");
        links.as(OPERATOR).lines("TrashRestore", "pin=notes");
        links.pass();
        List.of(whole, part, notes).forEach(link -> assertEnded(link, 1, 2));
        assertThat(links.as(ADA).get(cid(2)).orElseThrow().options().name()).isEqualTo("notes");
        assertThat(links.cluster.peer(0).get(OwnerLookup.class).ownersOf(cid(2)).operator())
                .isFalse();
    }

    @Test
    void aLinkLeavesTheNameAndTheTermsOfItsSourceAndFollowsThem() {
        start();
        Function<Pin, PlacementConstraint> anywhere = pin -> PlacementConstraint.NONE;
        PlacementRules rules = stub(
                PlacementRules.class,
                Map.of("hasDefaults", none -> false, "validate", given -> given[0], "snapshot", none -> anywhere));
        links.cluster.peers.forEach(peer -> peer.process().services.put(PlacementRules.class, rules));
        PinOptions options = PinOptions.builder()
                .name("report")
                .replication(2, 2)
                .metadata(Map.of("year", "2026", PlacementRules.METADATA_PREFIX + "exclude", "region=mars"))
                .expireAt(links.cluster.in(Duration.ofHours(1)))
                .build();
        links.as(OPERATOR).pin(Pin.of(cid(1), options));
        links.as(ADA)
                .pin(Pin.of(
                        cid(2),
                        PinOptions.builder().name("notes").replication(1, 1).build()));
        List<Pin> before = links.as(OPERATOR).list();

        Link link = links.share(OPERATOR, cid(1).toString());
        links.share(OPERATOR, cid(1) + "/11");
        links.share(ADA, cid(2).toString());

        assertThat(link.hint()).contains("when its pin expires");
        for (Pin pin : before) {
            assertThat(OwnerMarks.strip(links.as(OPERATOR).get(pin.cid()).orElseThrow()))
                    .isEqualTo(OwnerMarks.strip(pin));
        }
        Pin file = links.as(OPERATOR).get(cid(11)).orElseThrow();
        assertThat(OwnerMarks.isOwnedOnlyBy(file, "object"))
                .as("pin ls leaves it out")
                .isTrue();
        assertThat(file.options().metadata())
                .containsKey(PlacementRules.METADATA_PREFIX + "exclude")
                .doesNotContainKey("year");

        links.as(OPERATOR)
                .pin(Pin.of(cid(1), options.toBuilder().replication(1, 1).build()));
        links.pass();
        assertThat(links.as(OPERATOR).list()).allMatch(pin -> pin.options().replicationMax() == 1);
    }

    @Test
    void aLinkBelowADirectPinPinsNothingMore() {
        start();
        links.as(ADA).pin(TrackerFakes.direct(1));

        links.share(ADA, cid(1) + "/11");

        assertThat(links.as(OPERATOR).list()).singleElement().matches(pin -> pin.maxDepth() == 0);
    }

    @Test
    void aLinkOfAnEarlierReleaseKeepsWorkingAndGetsAClaim() {
        start();
        links.nightly(ADA, 1, 1);
        Link link = asEarlierRelease(cid(11), cid(1) + "/11");
        Link lost = asEarlierRelease(cid(31), cid(3) + "/31");
        links.cluster.run(Duration.ofSeconds(5));
        assertThat(links.open(link)).containsExactly("old 11");
        assertThat(links.listed()).containsExactly(link.id());

        links.cluster.run(Duration.ofMinutes(2));
        links.nightly(ADA, 2, 1);

        assertThat(links.open(link)).containsExactly("old 11");
        assertThat(links.open(lost)).containsExactly(GONE);
        assertThat(links.pins()).containsOnly(2, 11);
    }

    /** Release 0.3.0 writes only the link's own row. */
    private Link asEarlierRelease(Cid shared, String source) {
        SimulatedProcess process = links.cluster.peer(0).process();
        SigningKeys keys = new SigningKeys(process.parts);
        Instant now = links.cluster.now().truncatedTo(ChronoUnit.SECONDS);
        LinkRow row = new LinkRow(
                LinkSecret.newId(),
                new CredentialOwner("ada", 0, true),
                shared,
                "/ipfs/" + source,
                "old",
                now,
                now.plus(Duration.ofDays(7)),
                keys.current(),
                null);
        SimulatedCluster.await(
                links.cluster.peer(0).get(ClusterRecords.class).put("links", row.id(), Documents.toJson(row)));
        return new Link(row.id(), LinkSecret.of(row, keys.open(row.key()).orElseThrow()), "");
    }

    @Test
    void aTokenThatListsAllPinsOfAPublicClusterSharesNoneOfThem() {
        try (LinkedCluster open = new LinkedCluster(SimulatedCluster.Mode.CRDT, 1)) {
            open.nightly(LinkedCluster.ADA, 1, 1);
            Caller monitor =
                    new Caller(Caller.Kind.USER, "bob", Role.READ, "token bob", Map.of(Caller.ALL_PINS, "true"));

            assertThatThrownBy(() -> open.share(monitor, TrackerFakes.cid(1).toString()))
                    .hasMessageContaining("is not yours");
        }
    }
}
