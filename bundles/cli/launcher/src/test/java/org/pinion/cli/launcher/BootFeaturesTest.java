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
package org.pinion.cli.launcher;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.common.features.FeatureCatalog;

class BootFeaturesTest {
    private static final String EXEC = "pinion-exec";
    private static final String PROXY = "pinion-api-ipfsproxy";
    private static final String POLICY = "pinion-policy";
    private static final String SETTINGS = "etc/org.apache.karaf.features.cfg";

    @TempDir
    Path dir;

    @AfterEach
    void forgetTheFeatures() {
        System.clearProperty(FeatureCatalog.BOOT_PROPERTY);
    }

    @Test
    void aCacheFitsOnlyWithExactlyTheChosenFeaturesOfPinion() throws IOException {
        Path cache = cacheWith(EXEC, PROXY, "weather");

        assertThat(choose(EXEC, PROXY).fits(cache)).isTrue();
        assertThat(choose(EXEC).fits(cache)).isFalse();
        assertThat(choose(EXEC, PROXY, POLICY).fits(cache)).isFalse();
    }

    @Test
    void anEditedListKeepsThirdPartyFeatures() throws IOException {
        Path settings =
                write(SETTINGS, "featuresBoot = " + EXEC + ", \\\n  weather\nfeaturesBootAsynchronous = false\n");
        BootFeatures features = choose(EXEC, PROXY);

        features.apply();

        assertThat(settings).hasContent("featuresBootAsynchronous = false\nfeaturesBoot = ${pinion.features}, weather");
    }

    private BootFeatures choose(String... features) {
        return new BootFeatures(dir, Set.of(features));
    }

    private Path cacheWith(String... features) throws IOException {
        write("data/cache/bundle18/data/digraph.json", "{}");
        write(
                "data/cache/bundle18/data/state.json",
                "{\"bootDone\":true,\"features\":{\"root\":[%s]},\"state\":{\"root\":{%s}}}"
                        .formatted(
                                Stream.of(features)
                                        .map(name -> "\"feature:" + name + "/[1,1]\"")
                                        .collect(joining(",")),
                                Stream.of(features)
                                        .map(name -> "\"" + name + "/1\":\"Started\"")
                                        .collect(joining(","))));
        return PeerFolder.base(dir).resolve(PeerFolder.CACHE);
    }

    private Path write(String name, String text) throws IOException {
        Path file = PeerFolder.base(dir).resolve(name);
        Files.createDirectories(file.getParent());
        return Files.writeString(file, text);
    }
}
