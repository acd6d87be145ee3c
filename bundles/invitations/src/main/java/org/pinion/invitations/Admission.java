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

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.JoinSettings;
import org.pinion.spi.config.internal.MemberTemplates;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.consensus.internal.TrustInForce;
import org.pinion.spi.consensus.internal.TrustRecord;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.TrustTables;
import org.pinion.toolkit.table.RowCodec;
import org.pinion.toolkit.table.Table;
import org.pinion.toolkit.table.TableRows;

/**
 * What an invited peer gets from the cluster: its settings, the members' addresses and the members' trust. Any
 * thread; every method may block.
 */
final class Admission {

    private static final Table<PeerId> INVITERS =
            Table.of(TrustRecord.INVITERS_TABLE, RowCodec.text(peer -> "", (key, text) -> PeerId.parse(key)));

    private static final int MAX_PEERS = 32;
    private static final int MAX_ADDRESSES_PER_PEER = 8;

    private final Part<Host> host;
    private final Part<Consensus> consensus;
    private final Part<TrustPolicy> trust;
    private final TrustTables trustRecords;
    private final Part<ClusterConfig> config;
    private final TableRows<PeerId> inviters;
    private final Part<MemberTemplates> templates;

    Admission(Parts parts, Part<Host> host) {
        this.host = host;
        consensus = parts.of(Consensus.class);
        trust = parts.of(TrustPolicy.class);
        trustRecords = new TrustTables(parts);
        config = parts.of(ClusterConfig.class);
        inviters = INVITERS.open(parts);
        templates = parts.of(MemberTemplates.class);
    }

    /** Throws a {@link ClusterException} with the reason if this peer could not admit anybody now. */
    void checkPossible() {
        templates.get().create(Map.of(), List.of());
        if (!secretSuffices()) {
            trustRecords.unwritable().ifPresent(reason -> {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "this peer cannot invite: " + reason);
            });
        }
    }

    /** A Raft cluster that trusts everybody can invite while a member's release keeps it from writing records. */
    private boolean secretSuffices() {
        return consensus.get() instanceof Quorum && TrustInForce.trustsEverybody(trust.get());
    }

    /** The name of the setting that lists the trusted peers. */
    String trustSetting() {
        return trustRecords.section() + ".trusted_peers";
    }

    /** This peer's addresses at which it accepts guests; loopback only if it has no other. */
    List<Multiaddr> ownAddresses() {
        return dialable(host.get().addresses());
    }

    /** A relay is of no use to a guest, who lacks the secret of the relay's network. */
    static boolean acceptsGuests(Multiaddr address) {
        return (address.has("tcp") || address.has("dnsaddr")) && !address.has("p2p-circuit");
    }

    private static List<Multiaddr> dialable(List<Multiaddr> addresses) {
        List<Multiaddr> direct =
                addresses.stream().filter(Admission::acceptsGuests).toList();
        boolean onlyLoopback = direct.stream().allMatch(Admission::isLoopback);
        return direct.stream()
                .filter(address -> onlyLoopback || !isLoopback(address))
                .limit(MAX_ADDRESSES_PER_PEER)
                .toList();
    }

    static boolean isLoopback(Multiaddr address) {
        return address.value("ip4").filter(ip -> ip.startsWith("127.")).isPresent()
                || address.value("ip6").filter("::1"::equals).isPresent();
    }

    /** Makes the members trust a peer, and returns its template. */
    String admit(PeerId peer) {
        Map<PeerId, Boolean> changes = new LinkedHashMap<>(invitedPeers());
        changes.remove(peer);
        changes.put(host.get().id(), true);
        String template = templates.get().create(changes, memberAddresses(peer));
        if (!secretSuffices() || trustRecords.unwritable().isEmpty()) {
            PeerId self = host.get().id();
            inviters.put(self.toString(), self);
            grant(peer);
        }
        return template;
    }

    /** A record for this peer would outrank the lists of a cluster whose operator maintains them. */
    private void grant(PeerId peer) {
        JoinSettings settings = config.get().joining();
        if (settings.listsTrustedPeers() && !settings.admitsBySecret()) {
            trustRecords.trust(peer);
        } else {
            trustRecords.admit(peer, host.get().id());
        }
    }

    private List<Multiaddr> memberAddresses(PeerId invited) {
        Host own = host.get();
        List<Multiaddr> addresses = new ArrayList<>();
        ownAddresses().forEach(address -> addresses.add(address.withPeerId(own.id())));
        consensus.get().peers().stream()
                .filter(member -> !member.equals(own.id()) && !member.equals(invited))
                .filter(trust.get()::isTrusted)
                .limit(MAX_PEERS)
                .forEach(member -> dialable(own.peerstore().addresses(member))
                        .forEach(address -> addresses.add(address.withPeerId(member))));
        return addresses;
    }

    /** Whether each peer that has a trust record is still trusted. */
    Map<PeerId, Boolean> invitedPeers() {
        return trustRecords.peers();
    }

    /** Makes all members trust a peer, also one that was distrusted or removed. */
    void trust(PeerId peer) {
        checkOther(peer);
        grant(peer);
        trustRecords.liftRemovals(peer);
    }

    /** Withdraws the trust in a peer on all members, and returns whether this peer trusts it nevertheless. */
    boolean distrust(PeerId peer) {
        checkOther(peer);
        Consensus running = consensus.get();
        if (running instanceof Quorum && running.peers().contains(peer)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    peer
                            + " is a Raft member, and those are always trusted; remove it with \"ipfs-cluster-ctl peers rm\" first");
        }
        if (!invitedPeers().containsKey(peer)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    peer + " did not join by invitation or admission; remove it from " + trustSetting()
                            + " on every peer");
        }
        // First, or the peer could return at once with a new identity.
        trustRecords.endAdmission("the distrusted peer " + peer + " has the cluster secret");
        trustRecords.distrust(peer);
        return trust.get().isTrusted(peer);
    }

    private void checkOther(PeerId peer) {
        if (peer.equals(host.get().id())) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, peer + " is this peer; run the command on another one");
        }
    }
}
