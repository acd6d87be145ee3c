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
package org.pinion.consensus.crdt.sync;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.pinion.consensus.crdt.TestPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TrackerFakes;

class PostponedHeadsTest {
    private static final PeerId AUTHOR = TestPeer.newId();

    private final ManualExecutors executors = new ManualExecutors();
    private final Set<PeerId> admitted = new HashSet<>();
    private final List<Cid> fetched = new ArrayList<>();
    private final PostponedHeads heads =
            new PostponedHeads(executors.lane("crdt", 16), admitted::contains, (author, some) -> fetched.addAll(some));

    @Test
    void theLastHeadsOfAPeerAreFetchedOnceWhenItIsAdmitted() {
        heads.announced(AUTHOR, List.of(TrackerFakes.cid(1)));
        heads.announced(AUTHOR, List.of(TrackerFakes.cid(2)));
        executors.advance(Duration.ofMinutes(1));
        assertThat(fetched).isEmpty();

        admitted.add(AUTHOR);
        executors.advance(Duration.ofSeconds(1));
        heads.announced(AUTHOR, List.of(TrackerFakes.cid(3)));

        assertThat(fetched).containsExactly(TrackerFakes.cid(2), TrackerFakes.cid(3));
    }
}
