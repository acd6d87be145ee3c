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
package org.pinion.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.config.internal.SettingDescription;
import org.pinion.spi.config.internal.SettingsCatalog;

/** {@code cluster:config-set} completes sections, keys and values from the schemas of the bundles. */
class SettingCompletionTest {
    private static final String CORES = "informer.cores";
    private static final List<SettingDescription> KEYS = List.of(
            new SettingDescription(CORES, "mode", "", "", "fast", "", false, List.of("fast", "safe")),
            new SettingDescription(CORES, "metric_ttl", "", "", "30s", "", false, List.of()),
            new SettingDescription(CORES, "tags", "", "", "{\"a\":\"b\"}", "", false, List.of()));

    private final FakePeer peer = new FakePeer();

    @BeforeEach
    void declare() {
        peer.put(
                LiveConfig.class,
                (name, arguments) -> KEYS.stream().map(SettingDescription::key).toList());
        peer.put(
                SettingsCatalog.class,
                (name, arguments) -> name.equals("sections") ? List.of("api.gateway", CORES) : KEYS);
    }

    @AfterEach
    void close() {
        peer.close();
    }

    @Test
    void aSectionThatDoesNotRunIsOffered() {
        assertThat(peer.complete("cluster:config-set api.g")).containsExactly("api.gateway");
    }

    @Test
    void theValueIsOneOfTheChoicesOrTheDefault() {
        assertThat(peer.complete("cluster:config-set informer.cores.mode s")).containsExactly("safe");
        assertThat(peer.complete("cluster:config-set informer.cores.metric_ttl 3"))
                .containsExactly("30s");
    }

    @Test
    void aDefaultThatNeedsQuotesAndOtherKeysAreNotOfferedAsValues() {
        assertThat(peer.complete("cluster:config-set informer.cores.tags {")).isEmpty();
        assertThat(peer.complete("cluster:config-set informer.cores.mode inf")).isEmpty();
    }
}
