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
package org.pinion.maintenance.placement;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.maintenance.placement.TaggedCluster.peer;
import static org.pinion.maintenance.placement.TaggedCluster.pin;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.placement.PlacementConstraint;

class RuleEngineTest {
    private final TaggedCluster cluster = new TaggedCluster();

    @Test
    void valuesOfOneTagAreAlternativesAndDifferentTagsAreAllRequired() {
        assertThat(permitted("require region=eu,region=us")).containsExactly(1, 2, 3);
        assertThat(permitted("require region=eu, disk=ssd")).containsExactly(1);
        assertThat(permitted("require peer=p2,peer=" + peer(5))).containsExactly(2, 5);
        assertThat(permitted("require disk=ssd; exclude region=us,peer=p1")).containsExactly(4);
    }

    @Test
    void aPeerWithUnknownTagsGetsNoNewCopyButItsCopyIsNoViolation() {
        assertThat(verdict("exclude region=us", 5).refusal()).contains("has reported no tags");
        assertThat(verdict("require region=us", 5).violated()).isFalse();
        assertThat(verdict("require region=us", 4))
                .isEqualTo(new PlacementConstraint.Verdict("lacks the required tag region=us", true, ""));
        assertThat(permitted("spread region")).containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void aSilentPeerKeepsItsTagsAndALivePeerLosesThoseItNoLongerReports() {
        cluster.executors.advance(Duration.ofMinutes(5));
        cluster.tag(2, "disk=hdd");

        assertThat(permitted("require region=eu")).containsExactly(1);
    }

    @Test
    void aPinReplacesOnlyTheKindsOfRulesThatItHas() {
        cluster.defaults("region=eu", "disk=hdd", "region");

        assertThat(permitted("")).containsExactly(1);
        assertThat(permitted("exclude none")).containsExactly(1, 2);
        assertThat(verdict("require region=us", 3))
                .isEqualTo(new PlacementConstraint.Verdict(null, false, "region=us"));
        Pin everywhere = Pin.of(
                pin(1, "").cid(), PinOptions.builder().replication(-1, -1).build());
        assertThat(cluster.engine.snapshot().apply(everywhere)).isSameAs(PlacementConstraint.NONE);
    }

    @Test
    void namesAreStoredAsIds() {
        assertThat(cluster.engine
                        .validate(pin(1, "exclude peer=p2, disk=hdd").options())
                        .metadata())
                .isEqualTo(Map.of("pinion.placement.exclude", "peer=" + peer(2) + ",disk=hdd"));
    }

    @Test
    void wrongRulesAreRefusedWithTheirCause() {
        Map.of(
                        "require eu",
                        "write TAG=VALUE",
                        "exclude region=eu,",
                        "write TAG=VALUE",
                        "spread region=eu",
                        "the name of one tag",
                        "spread regoin",
                        "the known tags are [disk, region]",
                        "exclude peer=p9",
                        "no member is named p9",
                        "require peer=p1; exclude peer=" + peer(1),
                        "peer=p1 is both required and excluded",
                        "prefer region=eu",
                        "is reserved")
                .forEach((rule, cause) -> assertThatThrownBy(
                                () -> cluster.engine.validate(pin(1, rule).options()))
                        .hasMessageContaining(cause)
                        .isInstanceOfSatisfying(
                                ClusterException.class,
                                e -> assertThat(e.code()).isEqualTo(ErrorCode.BAD_REQUEST)));
    }

    @Test
    void invalidStoredRulesPermitNoNewCopyAndCondemnNone() {
        assertThat(permitted("require eu")).isEmpty();
        assertThat(verdict("require eu", 1).violated()).isFalse();
    }

    @Test
    @Timeout(10)
    @Tag("slow")
    void aMillionPinsAreJudgedInSeconds() {
        List<Pin> pins = List.of(pin(1, "require disk=ssd; spread region"), pin(2, "exclude disk=ssd"));
        Function<Pin, PlacementConstraint> rules = cluster.engine.snapshot();
        PeerId peer = peer(1);

        assertThat(IntStream.range(0, 1_000_000)
                        .filter(i -> rules.apply(pins.get(i % 2)).verdict(peer).violated())
                        .count())
                .isEqualTo(500_000);
    }

    private PlacementConstraint.Verdict verdict(String rules, int number) {
        return cluster.engine.snapshot().apply(pin(1, rules)).verdict(peer(number));
    }

    private List<Integer> permitted(String rules) {
        return IntStream.rangeClosed(1, 5)
                .filter(number -> verdict(rules, number).refusal() == null)
                .boxed()
                .toList();
    }
}
