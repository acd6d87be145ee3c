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
package org.pinion.access.remote;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.stream.Stream;
import org.pinion.access.remote.MemberSurvey.Finding;
import org.pinion.access.remote.RemoteTables.Opening;
import org.pinion.access.remote.RemoteTables.Overrides;
import org.pinion.common.Confirmation;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.remote.RemoteAccessStatus;
import org.pinion.json.model.users.UserInvitation;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Role;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.records.RecordCommit.Durability;
import org.pinion.toolkit.internal.UserInviter;
import org.pinion.toolkit.table.Commit;
import org.pinion.toolkit.table.Commits;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** What the commands of {@link RemoteEndpoints} do. Any thread; blocks. */
final class RemoteCommands {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.remote");

    private final RemoteTables tables;
    private final AuthorityStore authorities;
    private final MemberCertificates certificates;
    private final RemoteListeners listeners;
    private final RemoteMember member;
    private final MemberSurvey survey;
    private final Roster roster;
    private final Commits commits;
    private final Part<ApiAuthentication> authentication;
    private final Part<UserInviter> inviter;
    private final Part<PeerNames> names;

    RemoteCommands(
            RemoteTables tables,
            AuthorityStore authorities,
            MemberCertificates certificates,
            RemoteListeners listeners,
            RemoteMember member,
            MemberSurvey survey,
            Roster roster,
            Parts parts) {
        this.tables = tables;
        this.authorities = authorities;
        this.certificates = certificates;
        this.listeners = listeners;
        this.member = member;
        this.survey = survey;
        this.roster = roster;
        commits = new Commits(parts);
        authentication = parts.of(ApiAuthentication.class);
        inviter = parts.of(UserInviter.class);
        names = parts.of(PeerNames.class);
    }

    RemoteAccessStatus open(EndpointCall call) throws IOException {
        requireMember(roster.self());
        String user = call.text("user");
        List<String> hosts = HostSyntax.normalize(call.texts("address"));
        Ports given = ports(call);
        catchUp();
        Opening before = tables.opening();
        CertificateSource source = source(call, before);
        Ports ports = given.or(before.ports());
        roster.members()
                .forEach(peer -> tables.overridesOf(peer).ports().or(ports).requireDistinct());
        requireCertificate(source);
        if (!user.isEmpty()) {
            if (inviter.now() == null) {
                throw new HttpStatusException(
                        409,
                        "this peer cannot invite " + user + ", because the feature pinion-access-users is not running");
            }
            inviter.get().check(user);
        }
        confirm(call, user);

        Commit commit = commits.begin();
        boolean hadAuthority = authorities.current().isPresent();
        if (source == CertificateSource.AUTHORITY && (call.flag("new-authority") || !hadAuthority)) {
            authorities.replace(commit);
        }
        if (!hosts.isEmpty()) {
            PeerId self = roster.self();
            commit.put(
                    tables.overrides,
                    self.toString(),
                    new Overrides(newId(), hosts, tables.overridesOf(self).ports()));
        }
        decide(commit, new Opening(newId(), true, source.text(), ports));
        List<Finding> findings = survey.await(true);
        UserInvitation invitation = user.isEmpty() ? null : invite(call, user, before);
        call.exchange()
                .auditTarget(source.text()
                        + (call.flag("new-authority") ? ", new authority" : "")
                        + (user.isEmpty() ? "" : ", invited " + user + " (admin)"));
        return new RemoteReport(tables.opening(), findings)
                .opened(invitation, hadAuthority && call.flag("new-authority"));
    }

    /** A peer that has missed the authority should not create another. Without a majority it decides on what it has. */
    private void catchUp() {
        try {
            var unused = commits.barrier();
        } catch (ClusterException e) {
            LOG.debug("opening remote access without a majority", e);
        }
    }

    private static CertificateSource source(EndpointCall call, Opening before) {
        List<String> flags = Stream.of("new-authority", "acme", "own-files")
                .filter(call::flag)
                .toList();
        if (flags.size() > 1) {
            throw new IllegalArgumentException(
                    "--" + String.join(" and --", flags) + " each choose the certificates; give only one of them");
        }
        if (flags.isEmpty()) {
            return before.source();
        }
        return call.flag("acme")
                ? CertificateSource.ACME
                : call.flag("own-files") ? CertificateSource.FILES : CertificateSource.AUTHORITY;
    }

    /** An administrator at another machine would otherwise lock themselves out. */
    private void requireCertificate(CertificateSource source) {
        if (source != CertificateSource.AUTHORITY) {
            try {
                var unused = certificates.find(source, restApi().flatMap(HttpSettings::tls));
            } catch (IOException e) {
                throw new HttpStatusException(
                        409, "nothing was changed, because this member has no certificate: " + e.getMessage());
            }
        }
    }

    private Optional<HttpSettings> restApi() {
        return Optional.ofNullable(listeners.sources().get(RemoteApi.REST)).map(HttpApi::settings);
    }

    private void confirm(EndpointCall call, String user) {
        boolean isOn = authentication.get().isInUse()
                || restApi().filter(api -> !api.credentials().isEmpty()).isPresent();
        boolean isClosed = isOn || authentication.get().isRequired();
        if (!isOn && user.isEmpty()) {
            throw new HttpStatusException(
                    409,
                    isClosed
                            ? "remote access needs a user, and the cluster has no tokens; \"remote open --user NAME\" creates that user"
                                    + " with an administrator's token"
                            : "remote access needs authentication, which is off; \"remote open --user NAME\" switches it on, and creates"
                                    + " that user with an administrator's token");
        }
        List<String> warnings = new ArrayList<>();
        if (!isClosed) {
            warnings.add("Authentication is off. This adds the user " + user
                    + " with an administrator's token, which switches it on:"
                    + " the APIs of all members then refuse requests without credentials.");
        }
        if (call.flag("new-authority") && authorities.current().isPresent()) {
            warnings.add(
                    "This replaces the cluster's certificate authority. All clients refuse the members until they have signed in again"
                            + " or have the new certificate.");
        }
        if (!warnings.isEmpty()) {
            Confirmation.require(call, String.join("\n", warnings));
        }
    }

    /** The listener comes first, because a token that is never shown could lock everybody out. */
    private UserInvitation invite(EndpointCall call, String user, Opening before) throws IOException {
        try {
            if (listeners.url(RemoteApi.REST.apiName, "").isEmpty()) {
                Collection<String> faults = member.report().faults().values();
                throw new HttpStatusException(
                        409,
                        user + " was not invited" + (before.open() ? "" : " and remote access stays closed")
                                + ", because this member does not listen: "
                                + (faults.isEmpty() ? "try again, and see \"jobs ls\"" : String.join("; ", faults)));
            }
            return inviter.get().invite(call, user, Role.ADMIN);
        } catch (IOException | RuntimeException e) {
            if (!before.open()) {
                decide(commits.begin(), new Opening(newId(), false, before.certificates(), before.ports()));
            }
            throw e;
        }
    }

    RemoteAccessStatus close() {
        requireMember(roster.self());
        return member.whileClosing(() -> {
            // Without this, an opening that has not arrived yet could win over the closing.
            catchUp();
            Opening before = tables.opening();
            if (before.id().isEmpty()) {
                return status();
            }
            decide(commits.begin(), new Opening(newId(), false, before.certificates(), before.ports()));
            return new RemoteReport(tables.opening(), survey.await(false)).status();
        });
    }

    RemoteAccessStatus status() {
        Opening opening = tables.opening();
        return new RemoteReport(opening, opening.id().isEmpty() ? List.of() : survey.now()).status();
    }

    RemoteAccessStatus setAddress(EndpointCall call) {
        PeerId peer = call.text("peer").isEmpty() ? roster.self() : names.get().resolve(call.text("peer"));
        requireMember(peer);
        List<String> hosts = HostSyntax.normalize(call.texts("host"));
        Ports ports = ports(call);
        if (hosts.isEmpty() && ports.equals(Ports.NONE) && !call.flag("reset")) {
            throw new IllegalArgumentException("give a host, a port or --reset; \"remote status\" shows the addresses");
        }
        Overrides before = call.flag("reset") ? Overrides.NONE : tables.overridesOf(peer);
        Overrides after = new Overrides(newId(), hosts.isEmpty() ? before.hosts() : hosts, ports.or(before.ports()));
        after.ports().or(tables.opening().ports()).requireDistinct();
        String name = roster.of(peer).name();
        List<String> formerHosts = tables.hostsOf(peer);
        call.exchange()
                .auditTarget(name + " " + after.hosts() + " " + after.ports().all());
        Commit commit = commits.begin().put(tables.overrides, peer.toString(), after);
        if (call.flag("reset") && tables.addresses.contains(peer.toString())) {
            commit.put(tables.addresses, peer.toString(), RemoteTables.Addresses.NONE);
        }
        commit.commit(Durability.MAJORITY_IF_REACHABLE);
        Opening opening = tables.opening();
        return new RemoteReport(opening, opening.open() ? survey.await(true) : List.of())
                .addressSet(name, !formerHosts.containsAll(tables.hostsOf(peer)));
    }

    CommandResult certificate() {
        Opening opening = tables.opening();
        String reason = !opening.open()
                ? "remote access is closed; \"remote open\" opens it"
                : opening.source() == CertificateSource.AUTHORITY
                        ? "this member has no certificate; \"remote status\" says why"
                        : "the members have their certificates from elsewhere, so clients need none from the cluster";
        return new CommandResult(member.authorityPem()
                .orElseThrow(() -> new HttpStatusException(409, reason))
                .strip());
    }

    private void decide(Commit commit, Opening opening) {
        commit.put(tables.openings, RemoteTables.CLUSTER, opening).commit(Durability.MAJORITY_IF_REACHABLE);
    }

    private void requireMember(PeerId peer) {
        if (!roster.members().contains(peer)) {
            throw new HttpStatusException(
                    409,
                    roster.of(peer).name()
                            + " is not a member, and only members serve remote access; see \"peers ls\"");
        }
    }

    private static Ports ports(EndpointCall call) {
        return new Ports(port(call, RemoteApi.REST), port(call, RemoteApi.GATEWAY), port(call, RemoteApi.S3));
    }

    private static int port(EndpointCall call, RemoteApi api) {
        long port = call.integer(api.portOption);
        if (port < 0 || port > 65_535) {
            throw new IllegalArgumentException(api.portOption + " is " + port + "; a port is between 1 and 65535");
        }
        return (int) port;
    }

    private static String newId() {
        return UUID.randomUUID().toString();
    }
}
