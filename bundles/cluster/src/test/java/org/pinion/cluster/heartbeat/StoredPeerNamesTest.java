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
package org.pinion.cluster.heartbeat;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.cluster.common.Fakes.peer;

import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.cluster.common.Fakes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;

class StoredPeerNamesTest {
    private final Fakes fakes = new Fakes();
    private final Datastore store = new TrackerFakes.Store();

    @BeforeEach
    void provideTheDatastore() {
        fakes.services.put(Datastore.class, store);
    }

    private StoredPeerNames restarted() {
        return new StoredPeerNames(fakes.peer, peer -> !peer.equals(numbered(3)));
    }

    private static PeerId numbered(int number) {
        return PeerId.ofBytes(
                Multihash.sha256(Integer.toString(number).getBytes(UTF_8)).bytes());
    }

    @Test
    void theLatestNameSurvivesARestartWhateverItContains() {
        StoredPeerNames names = restarted();
        names.put(peer(2), "old");
        names.put(peer(2), "rack 1\nMünchen 100%");
        names.put(peer(2), "");

        assertThat(restarted().get(peer(2))).isEqualTo("rack 1\nMünchen 100%");
        assertThat(restarted().get(peer(3))).isEmpty();
    }

    @Test
    void onlyAStoppedPeerMakesSpaceForANewOne() {
        StoredPeerNames names = restarted();
        int limit = StoredPeerNames.MAX_PEERS;
        IntStream.range(0, limit + 2).forEach(number -> names.put(numbered(number), "peer" + number));

        assertThat(IntStream.of(0, 3, limit, limit + 1)
                        .mapToObj(number -> restarted().get(numbered(number))))
                .containsExactly("peer0", "", "peer" + limit, "");
    }

    @Test
    void anUnreadableRowIsReplaced() {
        store.write(
                new WriteBatch().put(Space.META, "cluster/names".getBytes(UTF_8), new byte[] {1, 2}),
                Datastore.Durability.LATER);

        restarted().put(peer(2), "two");

        assertThat(restarted().get(peer(2))).isEqualTo("two");
    }
}
