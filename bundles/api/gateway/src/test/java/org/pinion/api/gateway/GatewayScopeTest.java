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
package org.pinion.api.gateway;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.RawResponse;
import org.pinion.itests.testkit.RunningNode;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.json.document.Documents;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;
import org.pinion.spi.state.internal.PinState;

/** What the scope {@code cluster} returns for a stored block that is no root, depending on what another peer knows. */
class GatewayScopeTest implements PeerQueries, PeerNames {
    @RegisterExtension
    static final RunningNode NODE = RunningNode.withGateway();

    private static final PeerId OTHER = TrackerFakes.peer(2);
    private static final Pin PIN = TrackerFakes.everywhere(1);

    private final TrackerFakes.State state = new TrackerFakes.State();
    private volatile Function<PinSearchQuery.Wanted, PinSearchQuery.Found> other =
            wanted -> PinSearchQuery.Found.ABSENT;
    private volatile boolean alive = true;
    private int gateway;
    private Cid block;

    @BeforeEach
    void open() throws Exception {
        state.pins.put(PIN.cid(), PIN);
        NODE.services().put(PinState.class, state);
        NODE.services().put(PeerQueries.class, this);
        NODE.services().put(PeerNames.class, this);
        gateway = NODE.openGateway(Map.of("scope", "cluster"));
        block = NODE.putFile("below a root");
    }

    private RawResponse get() throws IOException {
        return RawResponse.get(gateway, "127.0.0.1", "/ipfs/" + block);
    }

    @ParameterizedTest
    @ValueSource(strings = {"offline", "failing", "unsure"})
    void aPeerThatCannotTellCausesA503ThatIsNotCached(String peer) throws IOException {
        assertThat(get().status()).isEqualTo(404);
        switch (peer) {
            case "offline" -> alive = false;
            case "unsure" -> other = wanted -> PinSearchQuery.Found.UNKNOWN;
            default ->
                other = wanted -> {
                    throw new ClusterException(ErrorCode.TIMEOUT, "no response");
                };
        }
        assertThat(get().status()).isEqualTo(503);
        assertThat(get().header("Cache-Control")).isEqualTo("no-store");

        alive = true;
        other = wanted -> new PinSearchQuery.Found(PIN.cid(), false);
        assertThat(get().body()).isEqualTo("below a root");
    }

    @Test
    void aSharedBlockIsServedWhileItsHolderStillNamesARemovedPin() throws IOException {
        Cid removed = TrackerFakes.cid(2);
        other = wanted ->
                new PinSearchQuery.Found(List.of(removed).equals(wanted.except()) ? PIN.cid() : removed, false);

        assertThat(get().status()).isEqualTo(200);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aPeerBesideKuboDeniesOnlyABlockThatItDoesNotStore(boolean stored) {
        TestServices services = new TestServices();
        services.put(
                IpfsConnector.class, NODE.services().part(IpfsConnector.class).get());
        PinSearchQuery.Wanted wanted =
                new PinSearchQuery.Wanted(stored ? block : Cid.parse(RunningNode.NOBODY_HAS), List.of());

        try (Parts parts = new Parts(services.context())) {
            assertThat(PinSearchQuery.find(parts, wanted, false))
                    .isEqualTo(stored ? PinSearchQuery.Found.UNKNOWN : PinSearchQuery.Found.ABSENT);
        }
    }

    @Override
    public CompletableFuture<Map<String, Object>> call(
            PeerId peer, String name, Map<String, ?> request, Duration timeout) {
        return CompletableFuture.completedFuture(Documents.fromMap(new HashMap<>(request), PinSearchQuery.Wanted.class))
                .thenApply(other)
                .thenApply(Documents::toMap);
    }

    @Override
    public Cursor<Map<String, Object>> stream(PeerId peer, String name, Map<String, ?> request, Duration idleTimeout) {
        throw new UnsupportedOperationException();
    }

    @Override
    public List<PeerId> members() {
        return List.of(OTHER);
    }

    @Override
    public List<PeerNames.Member> live() {
        return alive ? List.of(new PeerNames.Member(OTHER, true, true, false, true)) : List.of();
    }

    @Override
    public boolean isAlive(PeerId peer) {
        return alive;
    }

    @Override
    public String name(PeerId peer) {
        return peer.toString();
    }

    @Override
    public PeerId resolve(String idOrName) {
        return PeerId.parse(idOrName);
    }
}
