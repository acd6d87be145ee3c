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
package org.pinion.toolkit.internal;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.spi.stored.StorageStatus.MissingCopy;

/**
 * The one definition of "stored", for a pin that is not the root of sharded content. Waits, webhooks, listings and the deletion of a surplus copy
 * differ only in the minimum that they pass. Pure.
 */
public final class StorageRule {
    /** In place of a minimum: a copy on every online member that the pin is allocated to and that can take one, and {@link #safeCopies} at least. */
    public static final int EVERY_ONLINE_MEMBER = -1;

    private static final int SAFE_COPIES = 2;

    private StorageRule() {}

    /** Where a pin is allocated. The list is ignored if that is everywhere. */
    public record Allocation(boolean everywhere, List<PeerId> holders) {
        /** That of a pin. */
        public static Allocation of(Pin pin) {
            return new Allocation(pin.isEverywhere(), pin.allocations());
        }
    }

    /** The copies that a {@code replication_factor_min} asks for at least; one if it stands for everywhere. */
    public static int minimum(int replicationMin) {
        return Math.max(1, replicationMin);
    }

    /** The copies that a success needs unless its user has chosen a minimum: two, so that a disk can die, or one in a cluster of one member. */
    public static int safeCopies(MembershipSnapshot members) {
        return safeCopies(
                members.peers().stream().filter(StorageRule::isExpected).toList());
    }

    private static int safeCopies(List<MemberState> expected) {
        return minimum(Math.min(SAFE_COPIES, expected.size()));
    }

    /** Only a connection shows whether a member may hold content, so an offline one is expected to. */
    private static boolean isExpected(MemberState peer) {
        return peer.online() ? peer.counts() : peer.role() == MemberState.Role.MEMBER;
    }

    /**
     * Those of the peers whose reports may cost a holder its copy. Anybody can run a follower, so its word releases no member's copy,
     * unless the operator has confined the content to followers.
     */
    public static List<PeerId> witnesses(
            Collection<PeerId> peers, PeerId holder, MembershipSnapshot members, ClusterSettings settings) {
        boolean anyWillDo = !members.of(holder).isMember() || settings.pinOnly() == ClusterSettings.PinOnly.UNTRUSTED;
        return peers.stream()
                .filter(peer ->
                        !peer.equals(holder) && (anyWillDo || members.of(peer).counts()))
                .toList();
    }

    /**
     * The peers at one moment.
     *
     * @param unheard the members without a ping for which this peer has not listened long enough to call them offline
     * @param justOffline the peers that have been offline so briefly that their ping may only be late
     * @param longOffline the peers that have been offline for so long that waiting for them has failed
     * @param nodeDown the peers whose pings say that their IPFS node does not respond
     */
    public record PeerView(
            MembershipSnapshot members,
            Set<PeerId> unheard,
            Set<PeerId> justOffline,
            Set<PeerId> longOffline,
            Set<PeerId> nodeDown) {
        /** The view of a caller that decides at once, for which a peer without a valid ping is offline. */
        public static PeerView of(MembershipSnapshot members) {
            return new PeerView(members, Set.of(), Set.of(), Set.of(), Set.of());
        }

        boolean mayBeOnline(MemberState peer) {
            return peer.online() || unheard.contains(peer.peer());
        }

        /** Whether the rule gives the same results for both. */
        public boolean isSameAs(PeerView other) {
            return members.peers().equals(other.members.peers())
                    && unheard.equals(other.unheard)
                    && justOffline.equals(other.justOffline)
                    && longOffline.equals(other.longOffline)
                    && nodeDown.equals(other.nodeDown);
        }
    }

    /**
     * What is known of one peer's copy.
     *
     * @param reason why it is not complete, for people
     * @param failed whether an attempt has failed that the waiting caller has to take seriously
     */
    public record HeldCopy(CopyState state, String reason, boolean failed) {
        /** That of a peer without a report. */
        public static final HeldCopy UNKNOWN = new HeldCopy(CopyState.UNKNOWN, "not started or unreachable", false);

        private static final HeldCopy ABSENT = new HeldCopy(CopyState.UNKNOWN, "offline", true);

        /** Whether the peer has all of it. */
        public boolean isComplete() {
            return state == CopyState.COMPLETE;
        }
    }

    /** The peers on whose reports the status of a pin depends. {@code minimum} is as in {@link #status}. */
    public static List<MemberState> peersToAsk(Allocation allocation, int minimum, PeerView peers) {
        List<MemberState> counted = counted(allocation, peers);
        Stream<MemberState> substitutes = counted.size() < minimum(minimum) && !(allocation.everywhere() && minimum < 0)
                ? allocated(allocation, peers).filter(peer -> !peer.counts() && peer.mayHoldContent())
                : Stream.empty();
        return Stream.concat(counted.stream(), substitutes)
                .filter(peers::mayBeOnline)
                .toList();
    }

    /**
     * The status of a pin.
     *
     * @param minimum the copies that the caller needs, or {@link #EVERY_ONLINE_MEMBER}
     */
    public static StorageStatus status(
            Allocation allocation, int minimum, PeerView peers, Function<PeerId, HeldCopy> reports) {
        Function<MemberState, HeldCopy> copies = peer -> copyOf(peer, peers, reports);
        List<MemberState> online =
                counted(allocation, peers).stream().filter(peers::mayBeOnline).toList();
        if (minimum >= 0 || (online.isEmpty() && !allocation.everywhere())) {
            int required = minimum(minimum);
            return sum(withSubstitutes(allocation, required, peers, copies), required, copies, List.of());
        }
        List<MemberState> able = online.stream()
                .filter(peer -> copies.apply(peer).isComplete()
                        || (copies.apply(peer).state() != CopyState.NO_SPACE
                                && !peers.nodeDown().contains(peer.peer())))
                .toList();
        List<MemberState> expected = (allocation.everywhere()
                        ? peers.members().peers().stream()
                        : allocated(allocation, peers))
                .filter(StorageRule::isExpected)
                .toList();
        int safe = safeCopies(expected);
        if (safe > 1 && able.size() < safe) {
            // Nobody knows when an offline member returns, so the caller learns of it as soon as it is more than a late
            // ping.
            return sum(
                    expected,
                    safe,
                    peer -> peers.mayBeOnline(peer) || peers.justOffline().contains(peer.peer())
                            ? copies.apply(peer)
                            : HeldCopy.ABSENT,
                    List.of());
        }
        List<String> offline = counted(allocation, peers).stream()
                .filter(peer -> peer.role() == MemberState.Role.MEMBER && !peers.mayBeOnline(peer))
                .map(MemberState::name)
                .toList();
        return sum(able.isEmpty() ? online : able, Math.max(1, able.size()), copies, offline);
    }

    /** As {@link #status}, for a caller that has the state of each copy at one moment. */
    public static StorageStatus statusNow(
            Allocation allocation, int minimum, MembershipSnapshot members, Function<PeerId, CopyState> states) {
        return status(
                allocation,
                minimum,
                PeerView.of(members),
                states.andThen(state -> new HeldCopy(state, "", state.isFailed())));
    }

    /**
     * Followers supply only that part of the minimum for which no member is allocated, as with {@code pin_only_on_untrusted_peers}.
     * The most advanced ones are taken, so a follower decides only if nobody can take its place.
     */
    private static List<MemberState> withSubstitutes(
            Allocation allocation, int minimum, PeerView peers, Function<MemberState, HeldCopy> copies) {
        List<MemberState> counted = counted(allocation, peers);
        Comparator<HeldCopy> bestFirst =
                Comparator.comparing((HeldCopy copy) -> !copy.isComplete()).thenComparing(HeldCopy::failed);
        Stream<MemberState> substitutes = allocated(allocation, peers)
                .filter(peer -> !peer.counts())
                .sorted(Comparator.comparing((MemberState peer) -> !peer.mayHoldContent())
                        .thenComparing(copies, bestFirst))
                .limit(Math.max(0, minimum - counted.size()));
        return Stream.concat(counted.stream(), substitutes).toList();
    }

    private static HeldCopy copyOf(MemberState peer, PeerView peers, Function<PeerId, HeldCopy> reports) {
        if (!peer.mayHoldContent() && !isExpected(peer)) {
            return new HeldCopy(CopyState.UNKNOWN, peer.contentRefusal(), false);
        }
        if (!peers.mayBeOnline(peer)) {
            return new HeldCopy(
                    CopyState.UNKNOWN, "offline", peers.longOffline().contains(peer.peer()));
        }
        HeldCopy copy = reports.apply(peer.peer());
        return peers.nodeDown().contains(peer.peer()) && !copy.isComplete()
                ? new HeldCopy(copy.state(), "its IPFS node is down", copy.failed())
                : copy;
    }

    private static StorageStatus sum(
            List<MemberState> holders, int required, Function<MemberState, HeldCopy> copies, List<String> offline) {
        List<MissingCopy> missing = new ArrayList<>();
        for (MemberState peer : holders) {
            HeldCopy copy = copies.apply(peer);
            if (!copy.isComplete()) {
                missing.add(new MissingCopy(peer.peer(), peer.name(), copy.reason(), copy.failed()));
            }
        }
        return new StorageStatus(holders.size() - missing.size(), required, missing, offline);
    }

    private static List<MemberState> counted(Allocation allocation, PeerView peers) {
        return allocated(allocation, peers).filter(MemberState::counts).toList();
    }

    private static Stream<MemberState> allocated(Allocation allocation, PeerView peers) {
        return allocation.everywhere()
                ? peers.members().peers().stream().filter(MemberState::mayHoldContent)
                : allocation.holders().stream().distinct().map(peers.members()::of);
    }
}
