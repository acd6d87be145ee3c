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
package org.pinion.maintenance.repair.common;

import static org.pinion.itests.testkit.fakes.Stubs.stub;
import static org.pinion.itests.testkit.fakes.TrackerFakes.cid;
import static org.pinion.itests.testkit.fakes.TrackerFakes.peer;
import static org.pinion.spi.placement.CopyState.COMPLETE;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.itests.testkit.fakes.TestSettings;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.maintenance.repair.peers.ClusterSnapshot;
import org.pinion.maintenance.repair.peers.Departure;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.CopySurvey;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.state.internal.PinChanges;
import org.pinion.spi.state.internal.PinGroups;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** What the controller on peer A sees of five peers. The test decides what they report; the simulator runs real ones. */
public abstract class ControllerFixture {
    protected static final PeerId A = peer(1);
    protected static final PeerId B = peer(2);
    protected static final PeerId C = peer(3);
    protected static final PeerId D = peer(4);
    protected static final PeerId E = peer(5);

    protected final ManualExecutors executors = new ManualExecutors();
    protected final TestServices services = new TestServices();
    protected final RepairParts parts = new RepairParts(A, executors, new Parts(services.context()));
    protected final TrackerFakes.State state = new TrackerFakes.State();
    protected final Set<PeerId> online = new TreeSet<>(List.of(A, B, C, D, E));
    protected final Set<PeerId> lost = new HashSet<>();
    protected final Set<PeerId> followers = new HashSet<>();
    protected final Set<PeerId> full = new HashSet<>();

    /** The peers that the placement rules do not permit. */
    protected final Set<PeerId> forbidden = new HashSet<>();

    /** What each peer reports of every pin. */
    protected final Map<PeerId, CopyState> copies = new HashMap<>();

    protected final List<List<PeerId>> surveys = new ArrayList<>();
    protected final PlacementView view = new LowestFirst();
    protected boolean disputed;
    protected boolean repairOn = true;
    protected boolean replaceAboveMin;
    protected String suspension = "";

    private final Map<PeerId, Departure> leaving = new HashMap<>();

    protected ControllerFixture() {
        services.put(PinState.class, state);
        services.put(PinGroups.class, state);
        services.put(PinChanges.class, state);
        services.put(Placement.class, () -> view);
        services.put(ClusterConfig.class, TestSettings::cluster);
        MembershipSnapshot members = stub(MembershipSnapshot.class, Map.of("of", peer -> member((PeerId) peer[0])));
        services.put(Members.class, stub(Members.class, Map.of("snapshot", none -> members)));
    }

    private MemberState member(PeerId peer) {
        MemberState.Role role = followers.contains(peer) ? MemberState.Role.FOLLOWER : MemberState.Role.MEMBER;
        return new MemberState(peer, peer.toString(), role, true, online.contains(peer), "");
    }

    protected void drain(PeerId peer) {
        leaving.put(peer, new Departure(false, 1, false));
    }

    protected void lose(PeerId peer) {
        online.remove(peer);
        lost.add(peer);
        copies.remove(peer);
    }

    /** Stores a pin. Its online holders have complete copies unless the test has said otherwise. */
    protected Pin pin(int number, int min, int max, PeerId... holders) {
        Pin pin = Pin.of(cid(number), PinOptions.builder().replication(min, max).build())
                .withAllocations(List.of(holders));
        state.add(pin);
        Stream.of(holders).filter(online::contains).forEach(holder -> copies.putIfAbsent(holder, COMPLETE));
        return pin;
    }

    protected ClusterSnapshot cluster() {
        Set<PeerId> writers = new HashSet<>(online);
        writers.removeAll(followers);
        return new ClusterSnapshot(
                A,
                online,
                online,
                lost,
                Set.of(),
                leaving,
                writers,
                lost,
                online.size(),
                repairOn,
                replaceAboveMin,
                suspension);
    }

    protected CopySurvey survey(Collection<?> asked) {
        surveys.add(asked.stream().map(PeerId.class::cast).toList());
        Map<PeerId, CopyState> states = new HashMap<>(copies);
        states.keySet().retainAll(asked);
        return new CopySurvey(states, disputed);
    }

    private final class LowestFirst implements PlacementView {
        @Override
        public List<PeerId> candidates() {
            return List.copyOf(online);
        }

        @Override
        public Optional<String> refusal(PeerId peer, long bytes) {
            return full.contains(peer) ? Optional.of("is full") : Optional.empty();
        }

        @Override
        public boolean permits(Pin pin, PeerId peer) {
            return !forbidden.contains(peer);
        }

        @Override
        public boolean permitsMove(Pin pin, PeerId source, PeerId target) {
            return permits(pin, target);
        }

        @Override
        public List<PeerId> choose(Pin pin, List<PeerId> holders, Set<PeerId> avoid, int count, long bytes) {
            return online.stream()
                    .filter(peer -> !avoid.contains(peer) && !full.contains(peer) && permits(pin, peer))
                    .limit(count)
                    .toList();
        }
    }
}
