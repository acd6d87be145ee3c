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

import java.time.Duration;
import java.time.InstantSource;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.osgi.service.component.annotations.Reference;
import org.pinion.invitations.InvitationStore.Entry;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.invitations.NewInvitation;
import org.pinion.json.model.invitations.OpenInvitation;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.credential.CreatedCredentials;
import org.pinion.toolkit.credential.Creator;
import org.pinion.toolkit.credential.Creators;

/** Declares and serves the endpoints and commands for invitations. All of them are for administrators. */
@Component(name = "org.pinion.invitations", service = EndpointProvider.class, immediate = true)
public final class Invitations implements EndpointProvider {
    private static final String TAG = "Invitations";
    private static final String EXPIRE_IN = "expire-in";
    private static final Duration MIN_LIFETIME = Duration.ofSeconds(1);
    private static final Duration MAX_LIFETIME = Duration.ofDays(30);

    private final Parts parts;
    private final Part<Host> host;

    private final Part<Consensus> consensus;
    private final EventLog events;
    private final InvitationStore store;
    private final Admission admission;
    private final Creators creators;
    private final InstantSource clock;
    private final JoinServer server;

    /** Accepts the invitations of earlier runs again. */
    @Activate
    public Invitations(
            BundleContext context,
            @Reference PeerFolder folder,
            @Reference Secrets secrets,
            @Reference EventLog events,
            @Reference Executors executors) {
        this.events = events;
        parts = new Parts(context);
        host = parts.of(Host.class, "(pinion.host=cluster)");

        consensus = parts.of(Consensus.class);
        store = new InvitationStore(folder.own().resolve("invitations"), executors.clock(), secrets);
        admission = new Admission(parts, host);
        creators = new Creators(parts);
        clock = executors.clock();
        server = new JoinServer(store, admission, host, events::publish, parts, executors);
        parts.provide(
                CreatedCredentials.class,
                revocation -> open().filter(
                                entry -> entry.creator().revocations().contains(revocation))
                        .map(entry -> "invitation " + entry.id())
                        .toList());
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<Invitations>> declarations() {
        return Stream.concat(invitationEndpoints(), trustEndpoints()).toList();
    }

    private static Stream<Declaration<Invitations>> invitationEndpoints() {
        return Stream.of(
                Endpoint.post(
                                "InvitationCreate",
                                "/invitations",
                                "Creates an invitation with which one new peer joins: ipfs-cluster-service init --join INVITATION")
                        .tag(TAG)
                        .sensitive()
                        .parameters(
                                Parameter.query(
                                        EXPIRE_IN,
                                        ApiSchema.STRING.with("default", "24h"),
                                        "How long the invitation is valid, such as 30m; at most 720h"),
                                Parameter.query(
                                        "address",
                                        ApiSchema.STRING,
                                        "Where the new peer reaches this one, if not at its own addresses: HOST, HOST:PORT or a multiaddress; up to four, separated by commas"))
                        .response(Documents.json(NewInvitation.class))
                        .command(EndpointCommand.of("peers invite")
                                .example("{}", "prints an invitation that is valid for a day")
                                .example("{} --expire-in 30m", "prints one for half an hour")
                                .example(
                                        "{} --address a.example.org",
                                        "prints one for a peer that reaches this one through NAT")
                                .describedAs(
                                        "On the new machine, run \"ipfs-cluster-service init --join INVITATION\" and then \"ipfs-cluster-service daemon\". Each machine needs its own invitation, and has to reach this peer."
                                                + " Behind NAT or in a container, give the outer address with --address. The "
                                                + "first peer that uses the invitation receives the cluster secret, so keep it "
                                                + "private.")
                                .shownAs("{invitation}"))
                        .jsonOf((self, call) -> self.create(
                                call.text(EXPIRE_IN),
                                call.text("address"),
                                self.creators.of(call.exchange().caller()))),
                Endpoint.get("InvitationList", "/invitations", "Lists the open invitations of this peer")
                        .tag(TAG)
                        .response(Documents.lines(OpenInvitation.class))
                        .command(EndpointCommand.of("invitations ls")
                                .example("{}", "shows the unused invitations of \"peers invite\"")
                                .column("ID", "id")
                                .column("EXPIRES", "expires"))
                        .jsonOf((self, call) -> self.list()),
                Endpoint.delete("InvitationRevoke", "/invitations/{id}", "Revokes an invitation of this peer")
                        .tag(TAG)
                        .parameters(Parameter.path(
                                "id",
                                ApiSchema.STRING.with("format", "invitation"),
                                "The ID from the list of invitations"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("invitations rm", "id")
                                .example("{} 3f9a1c07", "revokes the invitation with that ID")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.revoke(call.text("id"))));
    }

    private static Stream<Declaration<Invitations>> trustEndpoints() {
        return Stream.of(
                Endpoint.post(
                                "PeerTrust",
                                "/invited-peers/{peer}",
                                "Makes all peers trust a peer, also one that was distrusted or removed")
                        .tag(TAG)
                        .sensitive()
                        .parameters(Parameter.path("peer", ApiSchema.STRING.with("format", "peer-id"), "The peer's ID"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("peers trust", "peer")
                                .example(
                                        "{} 12D3KooWEUTSEtySywdffvqTTPEVTcLC1q8F9emsZDaVT57wPepU",
                                        "accepts that peer's changes of the pin set")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.trust(call.text("peer"))),
                Endpoint.delete(
                                "InvitedPeerDistrust",
                                "/invited-peers/{peer}",
                                "Withdraws, on all peers, the trust in a peer that was invited or admitted")
                        .tag(TAG)
                        .parameters(Parameter.path("peer", ApiSchema.PEER, "The peer's name or ID"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("peers distrust", "peer")
                                .example("{} peer3", "ignores further changes that peer3 makes")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.distrust(call.text("peer"))));
    }

    NewInvitation create(String expireIn, String outer, Creator creator) {
        Duration lifetime = GoDuration.parse(expireIn);
        if (lifetime.compareTo(MIN_LIFETIME) < 0 || lifetime.compareTo(MAX_LIFETIME) > 0) {
            throw new IllegalArgumentException(EXPIRE_IN + " is " + expireIn + "; it must be between 1s and 720h");
        }
        admission.checkPossible();
        List<Multiaddr> addresses = admission.ownAddresses();
        if (addresses.isEmpty() || host.get().guests().isEmpty()) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "this peer has no TCP address at which a new peer could join; add one to"
                            + " cluster.listen_multiaddress or cluster.announce_multiaddress");
        }
        if (!outer.isBlank()) {
            addresses =
                    OuterAddresses.parse(outer, addresses.get(0).value("tcp").orElse("9096"));
        }
        Entry entry = store.create(lifetime, creator);
        server.updateKeys();
        publish("invitation.created", "invitation " + entry.id() + " was created and expires at " + entry.expires());
        return new NewInvitation(
                entry.id(),
                entry.expires(),
                new Invitation(entry.key(), entry.expires(), host.get().id(), addresses).format(),
                addresses.stream().map(Multiaddr::toString).toList(),
                hint(entry, addresses));
    }

    private String hint(Entry entry, List<Multiaddr> addresses) {
        String reach = addresses.stream().allMatch(Admission::isLoopback)
                ? "Warning: this peer has only loopback addresses, so no other machine can join; see cluster.listen_multiaddress."
                : "The new peer must be able to reach this one at "
                        + addresses.stream().map(Multiaddr::toString).collect(Collectors.joining(" or ")) + ".";
        return String.join(
                "\n",
                "Invitation " + entry.id() + " admits one peer until " + entry.expires()
                        + ". Keep it private: that peer gets full access."
                        + (entry.creator().isOperator()
                                ? ""
                                : " " + entry.creator().hint("The invitation also")),
                reach + (hasOrGetsTwoRaftMembers() ? "\n" + QuorumState.TWO_MEMBERS : ""),
                "On the new machine, run:",
                "  ipfs-cluster-service init --join INVITATION",
                "  ipfs-cluster-service daemon");
    }

    private boolean hasOrGetsTwoRaftMembers() {
        Consensus current = consensus.now();
        return current instanceof Quorum && current.peers().size() <= 2;
    }

    private Stream<Entry> open() {
        return store.open().stream().filter(entry -> !creators.hasEnded(entry.creator(), clock.instant()));
    }

    List<OpenInvitation> list() {
        return open().map(entry -> new OpenInvitation(entry.id(), entry.expires()))
                .toList();
    }

    CommandResult revoke(String id) {
        Entry revoked = store.revoke(id)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "this peer has no invitation with that ID; \"ipfs-cluster-ctl invitations ls\" on the peer that"
                                + " created it lists the open ones"));
        server.updateKeys();
        String message = "invitation " + id + " was revoked";
        if (revoked.usedBy() != null) {
            message += ", but " + revoked.usedBy() + " has already used it and keeps the cluster secret";
        }
        return publish("invitation.revoked", message);
    }

    CommandResult trust(String id) {
        PeerId peer = parse(id);
        admission.trust(peer);
        return publish("invitation.trusted", peer + " is trusted by all members, and has an administrator's access");
    }

    /** Names are not accepted, because an untrusted peer chooses its own. */
    private static PeerId parse(String id) {
        try {
            return PeerId.parse(id);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "\"" + id
                            + "\" is not a peer ID; use the \"id\" in that peer's identity.json, because any peer can claim a name",
                    e);
        }
    }

    CommandResult distrust(String id) {
        PeerId peer = parse(id);
        String message = admission.distrust(peer)
                ? "the trust that " + peer + " got by invitation is withdrawn, but this peer still trusts everybody;"
                        + " replace \"*\" in " + admission.trustSetting() + " on every peer"
                : peer + " is no longer trusted; it still has the cluster secret and can read the pin set."
                        + " New peers need an invitation or \"peers trust\" from now on."
                        + " Until a member hears of this, what the peer commits together with that member stands";
        return publish("invitation.distrusted", message);
    }

    private CommandResult publish(String type, String message) {
        events.publish(new Event(type, Map.of("message", message)));
        return new CommandResult(message);
    }

    /** Stops accepting guests. The invitations stay in their file. */
    @Deactivate
    public void close() {
        server.close();
        parts.close();
    }
}
