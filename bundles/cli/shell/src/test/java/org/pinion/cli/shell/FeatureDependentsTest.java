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
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureDependentsTest {
    private static final FeatureDependents INSTALLED = new FeatureDependents(
            Map.of(
                    "pinion-server", List.of("scr"),
                    "pinion-rest", List.of("pinion-server"),
                    "pinion-console", List.of("pinion-rest"),
                    "pinion-proxy", List.of("pinion-server"),
                    "scr", List.of()),
            Set.of("pinion-server", "pinion-console", "pinion-proxy", "scr"));

    private static List<String> refusals(String... names) {
        return INSTALLED.refusals(Stream.of(names).map(Pattern::compile).toList());
    }

    @Test
    void theRefusalNamesTheRequestedFeaturesThatNeedItDirectlyOrThroughOthers() {
        assertThat(refusals("pinion-server"))
                .containsExactly("cannot uninstall pinion-server: it is needed by pinion-console, pinion-proxy");
        assertThat(refusals("pinion-rest"))
                .containsExactly("cannot uninstall pinion-rest: it is needed by pinion-console");
    }

    @Test
    void aFeatureCanBeUninstalledTogetherWithAllThatNeedIt() {
        assertThat(refusals("pinion-server", "pinion-console", "pinion-proxy")).isEmpty();
        assertThat(refusals("pinion-.*")).isEmpty();
        assertThat(refusals("pinion-server", "pinion-console"))
                .containsExactly("cannot uninstall pinion-server: it is needed by pinion-proxy");
    }

    @Test
    void unknownFeaturesAndThoseOfTheHostAreLeftToKaraf() {
        assertThat(refusals("scr", "pinion-unknown")).isEmpty();
    }
}
