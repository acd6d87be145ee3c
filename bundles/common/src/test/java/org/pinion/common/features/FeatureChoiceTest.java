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
package org.pinion.common.features;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class FeatureChoiceTest {
    private static FeatureChoice choice(String profile, String... entries) {
        return new FeatureChoice(profile, Set.of(), List.of(entries));
    }

    @Test
    void everyProfileHasTheShellAndATrackerToSwapTo() {
        assertThat(FeatureCatalog.profiles())
                .containsExactly("classic", "follower", "full", "minimal")
                .allSatisfy(profile ->
                        assertThat(choice(profile).features()).contains("pinion-cli-shell", "pinion-pintracker-map"));
    }

    @Test
    void anAddedGroupBringsItsDependencies() {
        assertThat(choice("minimal", "users").features())
                .contains("pinion-access-oidc", "pinion-maintenance-sizes")
                .doesNotContain("pinion-maintenance-trash");
    }

    @Test
    void aRemovedGroupLeavesOnlyWhatOthersNeed() {
        assertThat(choice("full", "-self-healing").features())
                .contains("pinion-maintenance-sizes", "pinion-access-requests")
                .doesNotContain("pinion-maintenance-repair");
        assertThat(choice("full", "-self-healing", "-pinion-users").features())
                .doesNotContain("pinion-maintenance-sizes");
    }

    @Test
    void noRemovedGroupLeavesAListenerBehind() {
        for (String group : FeatureCatalog.groups()) {
            assertThat(choice("full", "-" + group).features())
                    .filteredOn(FeatureCatalog.members(group)::contains)
                    .isSubsetOf(
                            "pinion-maintenance-sizes",
                            "pinion-access-keyring",
                            "pinion-api-content",
                            "pinion-names-resolver");
        }
    }

    @Test
    void aRemovedFeatureDoesNotComeBackAsADependency() {
        assertThat(choice("full", "-api-gateway").features())
                .doesNotContain("pinion-api-gateway", "pinion-api-kuborpc");
    }

    @Test
    void anUndoneChangeLeavesTheOtherEntriesAsTheyWere() {
        FeatureChoice before = choice("full", "console", "-publishing");

        assertThat(before.with(List.of("-users")).entries()).containsExactly("console", "-publishing", "-users");
        assertThat(before.with(List.of("-users")).with(List.of("pinion-users"))).isEqualTo(before);
    }

    @Test
    void everyChangeHoldsAndTheListStaysShort() {
        List<String> names = Stream.concat(FeatureCatalog.groups().stream(), FeatureCatalog.all().stream())
                .toList();
        Random random = new Random(1);
        FeatureChoice choice = FeatureChoice.ALL;
        for (int i = 0; i < 300; i++) {
            String name = names.get(random.nextInt(names.size()));
            Set<String> before = choice.features();
            if (random.nextBoolean()) {
                choice = choice.with(List.of(name));
                assertThat(choice.features()).containsAll(before).containsAll(FeatureCatalog.members(name));
            } else {
                choice = choice.with(List.of("-" + name));
                assertThat(choice.features()).isSubsetOf(before).doesNotContain(name);
            }
        }

        assertThat(choice.entries()).hasSizeLessThan(names.size());
    }
}
