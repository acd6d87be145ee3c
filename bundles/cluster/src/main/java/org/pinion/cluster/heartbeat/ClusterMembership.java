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

import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.pinion.cluster.heartbeat.MembershipInputs.Fact;
import org.pinion.cluster.heartbeat.MembershipInputs.PeerFacts;
import org.pinion.cluster.heartbeat.MembershipInputs.TrustScope;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.MemberState.Role;
import org.pinion.toolkit.internal.MembershipSnapshot;

/** The membership snapshot, with the selections of peers that this bundle needs. Immutable; all collections are sorted by ID. */
public final class ClusterMembership implements MembershipSnapshot {
    private final MembershipInputs inputs;
    private final Map<PeerId, MemberState> states = new HashMap<>();
    private final List<MemberState> known;

    /** A pure function of the inputs. */
    ClusterMembership(MembershipInputs inputs) {
        this.inputs = inputs;
        inputs.peers().keySet().forEach(peer -> states.put(peer, rules(peer).state()));
        known = states.values().stream()
                .filter(state ->
                        state.online() || isRemembered(state) || has(state, Fact.LISTED) || has(state, Fact.REMOVED))
                .sorted(Comparator.comparing(MemberState::peer))
                .toList();
    }

    MembershipInputs inputs() {
        return inputs;
    }

    @Override
    public List<MemberState> peers() {
        return known;
    }

    @Override
    public MemberState of(PeerId peer) {
        MemberState state = states.get(peer);
        return state == null ? rules(peer).state() : state;
    }

    @Override
    public boolean trustsEverybody() {
        return inputs.local().trust() == TrustScope.EVERYBODY;
    }

    /** False while the consensus component starts or is replaced. No other peer is trusted meanwhile. */
    public boolean knowsTrust() {
        return inputs.local().trust() != TrustScope.UNKNOWN;
    }

    /** This peer, the peers that the consensus lists, and the members that are offline. Under CRDT that includes live followers. */
    public SortedSet<PeerId> current() {
        return select(state -> isSelf(state)
                || (has(state, Fact.LISTED) && state.role() != Role.REMOVED)
                || (isRemembered(state)
                        && state.isInCluster()
                        && rules(state.peer()).isLasting()));
    }

    /** The other peers that write or may do so. What needs all writers reckons with an undeclared peer for as long as it is remembered. */
    public SortedSet<PeerId> possibleWriters() {
        return select(state -> !isSelf(state) && state.writes());
    }

    /** The other members that can acknowledge a commit of records, online or not: neither followers nor peers of IPFS Cluster. */
    public SortedSet<PeerId> otherVoters() {
        return select(state -> state.writes() && isAnnouncedWriter(state.peer()));
    }

    /** The other peers of this cluster that are in the {@link MemberList}, including followers. */
    public SortedSet<PeerId> remembered() {
        return select(state -> isRemembered(state) && state.isInCluster());
    }

    /** The peers that were removed and have not returned. */
    public SortedSet<PeerId> removed() {
        return select(state -> state.role() == Role.REMOVED);
    }

    /** The other peers of this cluster whose pings are valid, including followers. */
    public SortedSet<PeerId> othersOnline() {
        return select(state -> !isSelf(state) && state.online() && state.isInCluster());
    }

    /** Whether no other peer, online or not, could change the pin set. */
    public boolean isOnlyMember(PeerId peer) {
        return select(state -> state.role() == Role.MEMBER || state.role() == Role.UNDECLARED)
                .equals(Set.of(peer));
    }

    public boolean wasRemoved(PeerId peer) {
        return of(peer).role() == Role.REMOVED;
    }

    /** Whether another peer has announced that it writes, which peers of IPFS Cluster do not. */
    public boolean isAnnouncedWriter(PeerId peer) {
        return !isSelf(of(peer)) && facts(peer).announced().is(MemberProfile.Role.WRITER);
    }

    /** Whether a peer could get this cluster's content if that were private. */
    public boolean keepsContentPrivate(PeerId peer) {
        return rules(peer).keepsContentPrivate();
    }

    /** The last ping of a peer; {@link PingValue#UNKNOWN} if it has sent none. */
    public PingValue lastPing(PeerId peer) {
        return facts(peer).lastPing();
    }

    /** Whether a peer's last ping is valid. Unlike {@link MemberState#online}, it judges this peer as the others do. */
    public boolean isPinging(PeerId peer) {
        return facts(peer).has(Fact.PINGING);
    }

    /** Whether a peer has sent a valid ping itself, and does not merely count as online because it was just reached. */
    public boolean hasPinged(PeerId peer) {
        return isPinging(peer) && !facts(peer).has(Fact.ASSUMED_ALIVE);
    }

    /**
     * Why a pin with replication factors may not be allocated to a peer, as words that follow its name; empty if it may. For a pin that goes
     * everywhere only {@link MemberState#contentRefusal} applies.
     */
    public String allocationRefusal(PeerId peer, ClusterSettings.PinOnly pinOnly) {
        MemberState state = of(peer);
        // A peer's other metrics can outlive its ping, and can arrive before its first one.
        if (facts(peer).ping() != null && !isPinging(peer)) {
            return "is offline";
        }
        if (!state.mayHoldContent() || pinOnly == ClusterSettings.PinOnly.ALL) {
            return state.contentRefusal();
        }
        if (!knowsTrust()) {
            return "may or may not be trusted, because the consensus component is not running";
        }
        if (pinOnly == ClusterSettings.PinOnly.TRUSTED) {
            return state.trusted() ? "" : "is not trusted, and pin_only_on_trusted_peers is set";
        }
        return state.trusted() ? "is trusted, and pin_only_on_untrusted_peers is set" : "";
    }

    MembershipRules rules(PeerId peer) {
        return new MembershipRules(inputs.local(), peer, facts(peer));
    }

    private PeerFacts facts(PeerId peer) {
        PeerFacts facts = inputs.peers().get(peer);
        return facts != null ? facts : new PeerFacts(trustsEverybody() ? Set.of(Fact.TRUSTED) : Set.of(), null, null);
    }

    private boolean has(MemberState state, Fact fact) {
        return facts(state.peer()).has(fact);
    }

    private boolean isSelf(MemberState state) {
        return state.peer().equals(inputs.local().self());
    }

    private boolean isRemembered(MemberState state) {
        return facts(state.peer()).remembered() != null;
    }

    private SortedSet<PeerId> select(Predicate<MemberState> wanted) {
        return known.stream().filter(wanted).map(MemberState::peer).collect(Collectors.toCollection(TreeSet::new));
    }
}
