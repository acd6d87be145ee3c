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

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.state.SimulatedBackup;

/** An import brings a name back only with its content, and names every other one. */
@Tag("slow")
class NameImportTest {
    @Nested
    class UnderCrdt extends Cases {
        UnderCrdt() {
            super(SimulatedCluster.Mode.CRDT);
        }
    }

    @Nested
    class UnderRaft extends Cases {
        UnderRaft() {
            super(SimulatedCluster.Mode.RAFT);
        }
    }

    abstract static class Cases extends NamesFixture {
        private final SimulatedCluster.Mode mode;

        Cases(SimulatedCluster.Mode mode) {
            super(mode, 1);
            this.mode = mode;
        }

        private SimulatedBackup export() {
            cluster.settle();
            return SimulatedBackup.of(first.machine);
        }

        private List<String> restore(SimulatedBackup backup, boolean withRecords) throws IOException {
            cluster.settle();
            List<String> missing = backup.restore(second.machine, withRecords, false);
            cluster.settle();
            return missing;
        }

        private void replace(String name, String content) {
            first.machine
                    .operator()
                    .replace(
                            Pin.of(cid(content), PinOptions.builder().name(name).build()), 1);
        }

        private void lose(String content) {
            cluster.settle();
            cluster.content.withdrawn.add(cid(content));
            assertThat(cluster.content.holders(cid(content))).isEmpty();
        }

        private List<String> states(Peer peer, String name) {
            return peer.column("state", "VersionList", "name=" + name);
        }

        @Test
        void aRemovedSiteReturnsOnlyWithItsContent() throws IOException {
            first.publish("one");
            SimulatedBackup backup = export();
            first.call("NameRemove", "name=blog");
            lose("one");

            assertThat(backup.restore(second.machine, true, true))
                    .singleElement()
                    .asString()
                    .startsWith("blog");
            assertThat(restore(backup, true)).singleElement().asString().contains("blog", "no member has its content");
            assertThat(third.target()).isEmpty();

            cluster.content.withdrawn.clear();
            cluster.run(Duration.ofMinutes(15));
            assertThat(restore(backup, true)).isEmpty();
            assertThat(third.target()).contains("/ipfs/" + cid("one"));
        }

        @Test
        void aRemovedSiteDoesNotReturnWithALaterVersionThatIsLost() throws IOException {
            first.publish("one");
            SimulatedBackup backup = export();
            first.publish("two");
            first.call("NameRemove", "name=blog");
            lose("two");

            assertThat(restore(backup, true)).anyMatch(line -> line.startsWith("blog@v2: no member has its content"));
            assertThat(third.target()).isEmpty();
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void aNamedPinReturnsOnlyWithItsContent(boolean withRecords) throws IOException {
            replace("lost", "one");
            replace("found", "two");
            replace("switched", "three");
            replace("untouched", "four");
            SimulatedBackup backup = export();
            first.machine.operator().unpin(cid("one"));
            first.machine.operator().unpin(cid("two"));
            replace("switched", "five");
            lose("one");
            first.machine.operator().pin(Pin.of(cid("two"), PinOptions.NONE));
            first.machine.operator().pin(Pin.of(cid("three"), PinOptions.NONE));

            assertThat(restore(backup, withRecords))
                    .satisfiesExactlyInAnyOrder(
                            line -> assertThat(line).startsWith("lost@v1: no member has its content"),
                            line -> assertThat(line).startsWith("switched@v1: its name has released it"));
            assertThat(states(third, "lost")).doesNotContain("live");
            assertThat(states(third, "found")).contains("live");
        }

        @Test
        void inANewClusterANameReturnsOnceItsContentIsThere() throws IOException {
            first.publish("one");
            replace("lost", "two");
            replace("found", "three");
            SimulatedBackup backup = export();
            NamesFixture other = new NamesFixture(mode, 2) {};
            try (SimulatedCluster fresh = other.cluster) {
                fresh.content.withdrawn.addAll(List.of(cid("one"), cid("two")));

                assertThat(backup.restore(other.first.machine, false, false))
                        .hasSize(3)
                        .allMatch(line -> line.contains("--with-records"));
                assertThat(backup.restore(other.first.machine, true, false))
                        .satisfiesExactlyInAnyOrder(
                                line -> assertThat(line).startsWith("blog@v1: no member has"),
                                line -> assertThat(line).startsWith("lost@v1: no member has"));
                fresh.settle();
                assertThat(other.third.target()).isEmpty();
                assertThat(states(other.third, "found")).containsExactly("live");

                fresh.content.withdrawn.clear();
                fresh.run(Duration.ofMinutes(15));
                assertThat(backup.restore(other.first.machine, true, false)).isEmpty();
                fresh.settle();
                assertThat(other.third.target()).contains("/ipfs/" + cid("one"));
                assertThat(states(other.third, "lost")).containsExactly("live");
            }
        }
    }
}
