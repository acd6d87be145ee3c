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
package org.pinion.invitations;

import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.invitations.InvitationStore.Entry;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.libp2p.api.GuestAccess;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.PeerInfo;
import org.pinion.libp2p.api.Registration;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.Creator;

/** Which keys the host accepts. {@link JoinTest} has the protocol. */
class JoinServerTest {
    private static final Duration HOUR = Duration.ofHours(1);

    private final ManualExecutors executors = new ManualExecutors();
    private final TestServices services = new TestServices();
    private InvitationStore store;

    @AutoClose
    private JoinServer server;

    @BeforeEach
    void start(@TempDir Path folder) {
        store = InvitationStoreTest.open(folder, executors);
        server = new JoinServer(
                store, null, services.part(Host.class), event -> {}, new Parts(services.context()), executors);
    }

    /** Replaces the host, and returns the listeners and keys that are registered at it. */
    private List<Object> newHost() {
        List<Object> registered = new ArrayList<>();
        Function<Object[], Registration> register = call -> {
            registered.add(call[0]);
            return () -> registered.remove(call[0]);
        };
        GuestAccess guests = stub(GuestAccess.class, Map.of("admit", register));
        services.put(Host.class, stub(Host.class, Map.of("listen", register, "guests", none -> Optional.of(guests))));
        return registered;
    }

    @Test
    void aKeyIsAcceptedUntilItExpiresAndMovesToANewHost() {
        List<Object> first = newHost();
        store.create(HOUR, Creator.OPERATOR);
        Entry later = store.create(HOUR.multipliedBy(2), Creator.OPERATOR);
        server.updateKeys();
        assertThat(first).hasSize(3);
        executors.advance(HOUR);
        assertThat(first).containsExactly(server, later.key());

        assertThat(newHost()).containsExactly(server, later.key());
        assertThat(first).isEmpty();
    }

    @Test
    void anInvitationIsSpentOnceItsPeerConnectsAsAMember() {
        PeerId invited = TrackerFakes.peer(2);
        store.use(store.create(HOUR, Creator.OPERATOR).id(), invited);

        server.peerIdentified(new PeerInfo(invited, Set.of(), List.of(), "", ""));

        assertThat(store.unexpired()).singleElement().matches(Entry::joined);
    }
}
