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
package org.pinion.cluster.jobs;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.internal.ManagedJob;

/** The choice in a cluster whose second peer runs IPFS Cluster, and therefore offers nothing. */
class JobElectionTest {
    private final List<PeerId> ids =
            IntStream.rangeClosed(1, 3).mapToObj(TrackerFakes::peer).sorted().toList();

    private PeerId elected(String... offerOfTheFirst) {
        List<PeerNames.Member> writers = ids.stream()
                .map(id -> new PeerNames.Member(id, true, true, false, true))
                .toList();
        ManagedJob.Sharing sharing = new ManagedJob.Sharing(true, false, true, Comparator.comparingInt(member -> 0));
        return JobElection.rank(
                        "a", sharing, writers, Map.of(ids.get(0), List.of(offerOfTheFirst), ids.get(2), List.of("a")))
                .get(0)
                .get(0);
    }

    @Test
    void theFirstPeerThatOffersAJobAndDoesNotFailRunsIt() {
        assertThat(elected("a")).isEqualTo(ids.get(0));
        assertThat(elected("a!")).isEqualTo(ids.get(2));
        assertThat(elected()).isEqualTo(ids.get(2));
    }
}
