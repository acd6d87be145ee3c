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
package org.pinion.cluster.privacy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.cluster.privacy.PrivateCluster.privacy;
import static org.pinion.cluster.privacy.PrivateCluster.refusal;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.config.live.SimulatedConfig;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.itests.simulator.Feature;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedCluster.Mode;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.StatusFilter;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.internal.ConfigFiles;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.spi.privacy.Privacy;
import org.pinion.spi.privacy.PrivacyMarks;

/** Only an administrator's command makes private content public, and a member that is less private holds none. */
class PrivacyTest {
    private static final Duration WHILE = Duration.ofSeconds(30);
    private static final String KEY = "cd".repeat(32);
    private static final String OTHER_KEY = "ef".repeat(32);

    @AutoClose
    private PrivateCluster peers = new PrivateCluster(Mode.CRDT, 1);

    private SimulatedPeer a;
    private SimulatedPeer b;

    private void start(Mode mode, boolean isPrivate, String swarmKey) throws IOException {
        peers.close();
        peers = new PrivateCluster(mode, 1);
        a = peers.start(isPrivate, swarmKey);
        b = peers.start(isPrivate, swarmKey);
        peers.runChecked(WHILE);
    }

    private void assertAll(Privacy expected) {
        peers.runChecked(WHILE);
        assertThat(peers.cluster.peers).extracting(PrivateCluster::privacy).containsOnly(expected);
    }

    @ParameterizedTest
    @EnumSource
    void theCommandPublishesAndSaysHowManyPins(Mode mode) throws IOException {
        start(mode, true, "");
        peers.add(a);
        peers.add(b);
        peers.runChecked(WHILE);

        Map<?, ?> result = peers.set(a, false);

        assertThat(result.toString()).contains("the content of 2 pins is now public", "warnings=[]");
        assertAll(Privacy.PUBLIC);
        b.start();
        assertAll(Privacy.PUBLIC);
        assertThat(peers.set(a, false).toString()).doesNotContain("now public");
    }

    @Test
    void aQuickChangeOfMindStands() throws IOException {
        start(Mode.CRDT, false, "");

        peers.set(a, true);
        peers.set(a, false);

        assertAll(Privacy.PUBLIC);
    }

    @ParameterizedTest
    @EnumSource
    void aBackupOfThePublicClusterPublishesNothing(Mode mode) throws IOException {
        start(mode, true, "");
        peers.set(a, false);
        peers.add(a);
        PrivateCluster.Export whilePublic = peers.export(a);
        peers.set(a, true);
        peers.add(a);

        PrivateCluster.restore(a, whilePublic);

        assertAll(Privacy.PRIVATE);
        assertThat(a.get(PolicySettings.class).entries().get("cluster.private").values())
                .as("the row of the policy")
                .containsEntry("private", "true");
    }

    @Test
    void neitherAnUnsetNorAFileNorAVariableNorAMissingBundlePublishes() throws IOException {
        start(Mode.CRDT, false, "");
        peers.set(a, true);
        peers.add(a);

        assertThat(a.operator().call("UnsetPolicy", "key=cluster.private").toString())
                .contains("stays private");
        b.environment.put("CLUSTER_PRIVATE", "false");
        b.features.remove(Feature.POLICY);
        b.start();

        assertAll(Privacy.PRIVATE);
        assertThat(a.get(PolicySettings.class).settings())
                .contains(new ConfigFiles.Setting("cluster.private", "true", "privacy mark"));
    }

    @Test
    void theExportOfAPrivateClusterIsRefusedByAPublicOne() throws IOException {
        start(Mode.CRDT, true, "");
        Cid cid = peers.add(a);
        PrivateCluster.Export export = peers.export(a);
        start(Mode.CRDT, false, "");

        assertThatThrownBy(() -> PrivateCluster.restore(a, export))
                .hasMessageContainingAll("nothing was imported", "config set cluster.private true");
        assertThat(a.pin(cid)).isEmpty();

        peers.set(a, true);
        PrivateCluster.restore(a, export);
        assertThat(a.pin(cid)).isPresent();
    }

    @Test
    void aMemberThatJoinsWithoutTheSettingBecomesPrivateBeforeItGetsContent() throws IOException {
        start(Mode.CRDT, true, "");
        Cid cid = peers.add(a);

        SimulatedPeer c = peers.start(false, "");

        assertAll(Privacy.PRIVATE);
        peers.runChecked(Duration.ofMinutes(3));
        assertThat(c.node.copies).contains(cid);
    }

    @Test
    void aMemberThatHasJustStoppedIsNotCalledLessPrivate() throws IOException {
        start(Mode.CRDT, true, "");
        a.isStopping = true;

        // The stop takes less than the check's patience, but the last ping outlives that.
        for (int second = 0; second < 60; second++) {
            if (second == 18) {
                a.kill();
            }
            assertThat(b.problems()).doesNotContain("privacy-differs");
            peers.runChecked(Duration.ofSeconds(1));
        }
    }

    @Test
    void aFollowerThatGetsNoContentAnyMoreIsShownAsRemote() throws IOException {
        start(Mode.CRDT, false, "");
        SimulatedPeer follower = peers.cluster.addPeer();
        follower.follower = true;
        follower.start();
        peers.runChecked(WHILE);
        peers.set(a, true);
        peers.runChecked(WHILE);
        Cid cid = peers.add(a);
        peers.runChecked(WHILE);

        PinStatuses statuses = a.get(PinStatuses.class);
        for (GlobalPinInfo info : List.of(
                SimulatedCluster.await(statuses.status(cid)),
                statuses.statusAll(StatusFilter.parse("")).take(1).get(0))) {
            assertThat(info.peers().get(follower.id).status()).isEqualTo(TrackerStatus.REMOTE);
            assertThat(info.peers().get(b.id).status()).isEqualTo(TrackerStatus.PINNED);
        }
    }

    @Test
    void aMemberBesideKuboMayHoldNothingAndHealthSaysWhy() throws IOException {
        start(Mode.CRDT, true, "");
        Cid cid = peers.add(a);

        SimulatedPeer c = peers.cluster.addPeer();
        c.start();
        peers.runChecked(WHILE);
        List.of(a, c).forEach(SimulatedPeer::problems);
        peers.runChecked(WHILE);

        assertThat(List.of(refusal(a, c), refusal(c, c))).allMatch(text -> text.contains("cluster.private"));
        assertThat(List.of(a, c)).allMatch(peer -> peer.problems().contains("privacy-differs"));
        assertThat(c.node.copies).doesNotContain(cid);
        assertThat(PrivacyMarks.read(c.folder().resolve("pinion")))
                .as("a mark would keep it from starting")
                .isEqualTo(PrivacyMarks.NONE);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aMemberWithoutTheSwarmKeyGetsAndServesNothing(boolean hasAnother) throws IOException {
        start(Mode.CRDT, false, KEY);
        Cid cid = peers.add(a);

        SimulatedPeer c = peers.start(false, hasAnother ? OTHER_KEY : "");
        peers.runChecked(Duration.ofMinutes(1));

        assertThat(List.of(refusal(a, c), refusal(c, c))).allMatch(text -> text.contains("swarm_key"));
        assertThat(privacy(c).isPrivate()).isTrue();
        assertThat(List.of(privacy(a), privacy(b))).containsOnly(Privacy.ofSwarm(Privacy.fingerprint(KEY)));
        assertThat(refusal(a, b)).isEmpty();
        assertThat(b.node.copies).contains(cid);
        assertThat(c.node.copies).doesNotContain(cid);
    }

    @Test
    void anotherSwarmKeyTakesTheCommandToo() throws IOException {
        start(Mode.CRDT, false, KEY);
        peers.add(a);
        for (SimulatedPeer peer : List.of(a, b)) {
            SimulatedConfig.writeEmbedded(peer.folder(), false, OTHER_KEY);
            peer.start();
        }
        assertAll(new Privacy(true, Privacy.fingerprint(OTHER_KEY)));

        assertThat(peers.set(a, false).toString()).contains("1 pin is now open to all nodes with the swarm key");

        assertAll(Privacy.ofSwarm(Privacy.fingerprint(OTHER_KEY)));
        assertThat(List.of(refusal(a, a), refusal(a, b))).containsOnly("");
    }

    @Test
    void aNewPeerWithTheOldFileAndAPeerThatWasAwayFollowTheCommand() throws IOException {
        start(Mode.CRDT, true, "");
        b.kill();
        peers.runChecked(WHILE);
        peers.set(a, false);

        b.start();
        peers.start(true, "");

        peers.runChecked(WHILE);
        assertAll(Privacy.PUBLIC);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3})
    @Tag("slow")
    void noSequenceOfRestoresImportsAndJoinsPublishesContent(long seed) throws IOException {
        RandomPrivacyRun.run(seed);
    }

    @Test
    @Tag("slow")
    void theSameHoldsForMoreSeeds() throws IOException {
        for (long seed = 4; seed <= Long.getLong("pinion.privacy.seeds", 20); seed++) {
            RandomPrivacyRun.run(seed);
        }
    }
}
