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
package org.pinion.access.credentials;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.pinion.access.credentials.Kind.Issued;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.spi.records.RecordCommits;

/** What a credential costs at a peer that has it, and what a peer does that lacks it. */
class LaggingPeerTest {
    @AutoClose
    private final CredentialCluster peers = new CredentialCluster(SimulatedCluster.Mode.CRDT, 2);

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aStoredCredentialNeedsNoBarrier(Kind kind) {
        Issued issued = kind.issue(peers.peer(0));
        peers.pause();
        AtomicInteger barriers = new AtomicInteger();
        peers.peer(1).override(RecordCommits.class, "barrier", none -> {
            barriers.incrementAndGet();
            return new CompletableFuture<>();
        });

        assertThat(kind.use(peers.peer(1), issued)).isEqualTo("served");
        assertThat(barriers).hasValue(0);
    }

    @ParameterizedTest
    @EnumSource
    @Tag("slow")
    void aFullPeerReadsACredentialThatItCannotStoreFromTheOthers(Kind kind) {
        kind.issue(peers.peer(0));
        peers.pause();
        peers.peer(1).diskFull = true;
        Issued issued = kind.issue(peers.peer(0));

        assertThat(kind.use(peers.peer(1), issued)).isEqualTo("served");
        assertThat(kind.use(peers.start(1), issued)).isEqualTo("served");

        assertThat(kind.revoke(peers.peer(0), issued)).doesNotContain("no majority");
        assertThat(kind.use(peers.peer(1), issued)).startsWith("refused");
    }

    @ParameterizedTest
    @EnumSource
    void aCutOffPeerDoesNotCallANewCredentialUnknown(Kind kind) {
        peers.cluster.partition(1);
        Issued issued = kind.issue(peers.peer(0));

        assertThat(kind.use(peers.peer(1), issued)).startsWith("503 this peer has to ask the other members");
    }
}
