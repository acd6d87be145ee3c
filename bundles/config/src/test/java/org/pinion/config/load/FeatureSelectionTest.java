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
package org.pinion.config.load;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.common.features.FeatureCatalog;
import org.pinion.config.PeerDir;
import org.pinion.config.PeerFiles;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.init.PeerInitializer;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.ConfigFiles.Reading;

class FeatureSelectionTest {
    private static final Map<String, String> DAEMON = Map.of(DaemonFlags.DAEMON, "true");
    private static final String SOURCE = "http://127.0.0.1:1/service.json";
    private static final String FETCHED =
            "{\"cluster\":{\"profile\":\"classic\",\"features\":[\"users\"]},\"consensus\":{\"crdt\":{}}}";

    @TempDir
    Path dir;

    private static InitOptions options(String profile, String consensus, String ipfs) {
        return new InitOptions(
                consensus, "pebble", ipfs, "", false, List.of(), true, Map.of("CLUSTER_PROFILE", profile));
    }

    @Test
    void aFileThatChoosesNothingHasEveryFeature() {
        assertThat(PeerDir.fresh(dir).read(DAEMON).features())
                .hasSameElementsAs(FeatureCatalog.profile(FeatureCatalog.FULL))
                .doesNotContain("pinion-api-ssh");
    }

    @Test
    void everyProfileGetsTheChosenComponentsAndNoSectionOfAnAbsentFeature() throws IOException {
        for (String profile : FeatureCatalog.profiles()) {
            for (String ipfs : List.of("kubo", "embedded")) {
                new PeerFiles().init(dir, options(profile, "raft", ipfs));
                Reading reading = new PeerDir(dir).read(DAEMON);

                assertThat(reading.faults()).isEmpty();
                assertThat(reading.notes()).noneMatch(note -> note.contains("feature"));
                assertThat(reading.features()).contains("pinion-consensus-raft");
                assertThat(reading.features().contains("pinion-api-webui")).isEqualTo(profile.equals("full"));
            }
        }
    }

    @Test
    void classicWritesTheSectionsOfIpfsCluster() throws IOException {
        Map<String, Object> reference = ServiceFile.parse(PeerDir.fresh(dir).service());
        new PeerFiles().init(dir, options("classic", "crdt", "kubo"));
        Map<String, Object> classic = ServiceFile.parse(new PeerDir(dir).service());
        reference.remove("cluster");
        classic.remove("cluster");

        assertThat(classic).isEqualTo(reference);
    }

    @Test
    void theSectionOfARemovedFeatureNamesItAndClaimsNoPort() {
        Reading reading = PeerDir.fresh(dir)
                .set("cluster/features", "[\"-pinion-api-ipfsproxy\"]")
                .read(DAEMON);

        assertThat(reading.notes())
                .anyMatch(note -> note.startsWith("warning: api.ipfsproxy needs the feature pinion-api-ipfsproxy"));
        assertThat(reading.listeners())
                .isNotEmpty()
                .noneMatch(listener -> listener.section().equals("api.ipfsproxy"));
    }

    @Test
    void aMisspelledNameAndTheRemovalOfANeededComponentAreRefused() {
        PeerDir peer = PeerDir.fresh(dir);

        assertThat(peer.faults("CLUSTER_FEATURES", "-proxy"))
                .singleElement()
                .asString()
                .contains("\"-proxy\"", "self-healing");
        assertThat(peer.read(DAEMON, "CLUSTER_FEATURES", "-state").faults())
                .singleElement()
                .asString()
                .contains("without consensus.crdt");
    }

    @Test
    void theChoiceBesideASourceOverridesTheFetchedOne() throws IOException {
        new PeerFiles().initFromSource(dir, SOURCE, options("minimal", "crdt", "kubo"));

        assertThat(ServiceFile.read(dir, url -> FETCHED).json())
                .containsEntry("cluster", Map.of("profile", "minimal", "features", List.of("users")));
    }

    @Test
    void aFollowerIgnoresTheChoiceInItsTemplate() throws IOException {
        new PeerInitializer(dir, options("follower", "crdt", "kubo")).follower(SOURCE, "");

        assertThat(FollowerConfig.applyOverrides(
                                ServiceFile.read(dir, url -> FETCHED), dir, Map.of(), JarSchemas.of(dir))
                        .json())
                .containsEntry("cluster", Map.of("profile", "follower"));
    }
}
