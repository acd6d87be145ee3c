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
import java.security.cert.CertificateEncodingException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.util.Comparator;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.access.remote.RemoteListeners.Wanted;
import org.pinion.access.remote.RemoteTables.Addresses;
import org.pinion.access.remote.RemoteTables.Opening;
import org.pinion.access.remote.RemoteTables.Overrides;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.RemovalListener;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.Next;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Brings this peer's addresses, certificate and listeners in line with the records. Only the job calls {@link #step}; the rest is thread-safe. */
final class RemoteMember implements ProblemSource {
    static final String EXPOSED = "remote-authority-exposed";
    private static final String ADDRESS_CHANGED = "remote-address-changed";
    private static final String EXPIRED = "remote-certificate-expired";
    static final String NO_CERTIFICATE = "remote-certificate-failed";
    private static final String NO_PORT = "remote-port-unavailable";

    /** Covers the arrival of a sealing secret, and the start of the consensus. */
    private static final Duration PATIENCE = Duration.ofSeconds(15);

    private static final Duration INTERVAL = Duration.ofSeconds(30);

    /** How long the listeners outlive a command that closes them, whose response may have to pass through one. */
    private static final Duration GRACE = Duration.ofSeconds(1);

    /** The same for the removal of this peer, whose command goes on after the membership has ended. */
    private static final Duration REMOVAL_GRACE = Duration.ofSeconds(15);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.remote");

    private final RemoteTables tables;
    private final Roster roster;
    private final AuthorityStore authorities;
    private final MemberCertificates certificates;
    private final RemoteListeners listeners;
    private final Executors executors;
    private final Job job;
    private final RemovalMark removal;
    private final Map<String, LastingProblem> lasting = new TreeMap<>();
    private final AtomicInteger closings = new AtomicInteger();
    private volatile long graceEndNanos;
    private volatile MemberReport report = MemberReport.closed("");
    private volatile Optional<String> authorityPem = Optional.empty();
    private volatile Cancellable following = () -> {};

    /** When the job first found that this peer is no member; null while it is one. */
    private @Nullable Long removedNanos;

    RemoteMember(
            RemoteTables tables,
            Roster roster,
            AuthorityStore authorities,
            MemberCertificates certificates,
            RemoteListeners listeners,
            Parts parts,
            Executors executors,
            Job job) {
        this.tables = tables;
        this.roster = roster;
        this.authorities = authorities;
        this.certificates = certificates;
        this.listeners = listeners;
        this.executors = executors;
        this.job = job;
        removal = new RemovalMark(parts, job::wake);
        parts.provide(RemovalListener.class, removal);
        graceEndNanos = executors.nanoTime();
        for (String code : List.of(EXPOSED, ADDRESS_CHANGED, EXPIRED, NO_CERTIFICATE, NO_PORT)) {
            lasting.put(code, new LastingProblem(code, PATIENCE, executors));
        }
        parts.untilClosed(() -> following.cancel());
    }

    Next step() throws IOException {
        Opening opening = tables.opening();
        boolean wasRemoved = removal.holdsFor(opening.id());
        following.cancel();
        if (!opening.open()) {
            return close(opening);
        }
        following = roster.listen(job::wake);
        PeerId self = roster.self();
        List<PeerId> members = roster.members();
        Overrides own = tables.overridesOf(self);
        String revision = RemoteTables.revision(opening, own);
        if (roster.of(self).role() == MemberState.Role.FOLLOWER) {
            serveNothing(MemberReport.closed(revision));
            return Next.after(INTERVAL);
        }
        if (wasRemoved || !members.contains(self)) {
            if (listeners.isServing() && isJustRemoved()) {
                return Next.after(GRACE);
            }
            serveNothing(MemberReport.failing(
                    revision,
                    NO_CERTIFICATE,
                    "this peer was removed or is no member, so it serves no remote access; if it is a member again, run"
                            + " \"remote open\""));
            return Next.after(INTERVAL);
        }
        removedNanos = null;
        Map<String, String> faults = new TreeMap<>();
        Addresses addresses = followAddresses(opening, own, members, faults);
        List<String> hosts = own.hosts().isEmpty() ? addresses.detected() : own.hosts();
        Set<String> vouchedFor = new TreeSet<>();
        if (opening.source() == CertificateSource.AUTHORITY) {
            vouchedFor.addAll(hosts);
            members.stream()
                    .filter(peer -> !peer.equals(self))
                    .forEach(peer -> vouchedFor.addAll(tables.hostsOf(peer)));
            renew(hosts, vouchedFor, faults);
        }
        // A certificate from elsewhere has its own names, of which only an administrator's choice takes precedence.
        Map<RemoteApi, Wanted> wanted = plan(opening.source(), own.ports().or(opening.ports()), own.hosts(), faults);
        listeners.serve(wanted);
        publish(revision, opening.source(), wanted, vouchedFor, faults);
        return Next.after(INTERVAL);
    }

    private boolean isJustRemoved() {
        long since = Objects.requireNonNullElseGet(removedNanos, executors::nanoTime);
        removedNanos = since;
        return executors.nanoTime() - since < REMOVAL_GRACE.toNanos();
    }

    private Next close(Opening opening) {
        if (listeners.isServing() && (closings.get() > 0 || executors.nanoTime() - graceEndNanos < 0)) {
            return Next.after(GRACE.dividedBy(4));
        }
        serveNothing(MemberReport.closed(opening.id()));
        PeerId self = roster.self();
        // The row shows that this peer could open the authority's key if it is removed.
        if (!tables.authorities.isEmpty()
                && !tables.addresses.contains(self.toString())
                && roster.members().contains(self)) {
            tables.addresses.put(self.toString(), Addresses.NONE);
        }
        return Next.IDLE;
    }

    private void serveNothing(MemberReport why) {
        listeners.serve(Map.of());
        authorityPem = Optional.empty();
        report = why;
    }

    /** Runs a command that closes remote access, and keeps this peer's listeners until its response is out. */
    <T> T whileClosing(Supplier<T> command) {
        closings.incrementAndGet();
        try {
            return command.get();
        } finally {
            graceEndNanos = executors.nanoTime() + GRACE.toNanos();
            closings.decrementAndGet();
        }
    }

    private Addresses followAddresses(
            Opening opening, Overrides own, List<PeerId> members, Map<String, String> faults) {
        PeerId self = roster.self();
        Addresses before = tables.addressesOf(self);
        List<String> present = AddressDetection.detect(roster.host(), members, before.detected());
        List<String> detected = own.hosts().isEmpty() ? AddressDetection.steady(before.detected(), present) : present;
        Addresses now = AddressDetection.follow(before, own.hosts(), detected, opening.id());
        if (!now.equals(before) || !tables.addresses.contains(self.toString())) {
            // A peer without a quorum still has to serve, so the write is not awaited. The next step repeats a failed
            // one.
            tables.addresses.putAsync(self.toString(), now).exceptionally(failure -> {
                LOG.debug("cannot record this peer's addresses", failure);
                return null;
            });
        }
        if (!now.lost().isEmpty() && opening.source() == CertificateSource.AUTHORITY) {
            faults.put(
                    ADDRESS_CHANGED,
                    "clients were given the address " + now.lost() + ", which this member no longer has; "
                            + (own.hosts().isEmpty()
                                    ? "its certificate now names " + String.join(", ", detected)
                                            + ", so run \"remote open\" and let the clients repeat the \"login\" that it prints"
                                    : "set the new one with \"remote address --peer " + ownName()
                                            + " HOST\", and let the clients repeat \"login\""));
        }
        return now;
    }

    private void renew(List<String> hosts, Set<String> vouchedFor, Map<String, String> faults) {
        try {
            certificates.renewIfDue(hosts, vouchedFor);
        } catch (IOException e) {
            faults.put(NO_CERTIFICATE, "the certificate of remote access cannot be issued: " + e.getMessage());
        }
        List<String> former = authorities.formerHolders().stream()
                .map(peer -> roster.of(peer).name())
                .toList();
        if (!former.isEmpty()) {
            faults.put(
                    EXPOSED,
                    "the key of the cluster's certificate authority is known to former members ("
                            + String.join(", ", former)
                            + "), who could pose as a member to its clients; run \"remote open --new-authority\", and let the"
                            + " clients repeat \"login\"");
        }
    }

    private Map<RemoteApi, Wanted> plan(
            CertificateSource source, Ports ports, List<String> hosts, Map<String, String> faults) {
        Map<RemoteApi, Wanted> wanted = new EnumMap<>(RemoteApi.class);
        listeners.sources().forEach((kind, api) -> {
            try {
                ServedCertificate certificate =
                        certificates.find(source, api.settings().tls());
                TlsListener.Socket socket =
                        new TlsListener.Socket(RemoteListeners.allInterfaces(kind.port(ports)), certificate.files());
                wanted.put(kind, new Wanted(api, socket, certificate, hosts));
                check(certificate, source, hosts, faults);
            } catch (IOException e) {
                faults.putIfAbsent(NO_CERTIFICATE, "remote access has no certificate: " + e.getMessage());
            }
        });
        return wanted;
    }

    private void check(
            ServedCertificate certificate, CertificateSource source, List<String> hosts, Map<String, String> faults) {
        if (!certificate.expires().isAfter(executors.clock().instant())) {
            faults.put(
                    EXPIRED,
                    "the certificate of remote access in " + certificate.files().certificate() + " expired at "
                            + certificate.expires() + ", so clients refuse it; " + MemberCertificates.remedy(source));
        }
        if (certificate.host(hosts).isEmpty()) {
            faults.putIfAbsent(
                    NO_CERTIFICATE,
                    "the certificate in " + certificate.files().certificate() + " names no single host, but "
                            + certificate.names() + "; set one that it covers with \"remote address --peer " + ownName()
                            + " HOST\"");
        }
    }

    private void publish(
            String revision,
            CertificateSource source,
            Map<RemoteApi, Wanted> wanted,
            Set<String> vouchedFor,
            Map<String, String> faults) {
        Map<String, String> urls = new TreeMap<>();
        for (RemoteApi kind : wanted.keySet()) {
            listeners.url(kind.apiName, "").ifPresent(url -> urls.put(kind.apiName, url));
            listeners
                    .failure(kind)
                    .filter(reason -> kind != RemoteApi.CONSOLE || !faults.containsKey(NO_PORT))
                    .ifPresent(reason -> faults.merge(
                            NO_PORT,
                            "the " + kind.title + " port of remote access cannot be opened (" + reason
                                    + "); to choose another, run \"remote address --peer " + ownName() + " --"
                                    + kind.portOption + " PORT\"",
                            (first, second) -> first + "; " + second));
        }
        List<ServedCertificate> served =
                wanted.values().stream().map(Wanted::certificate).toList();
        Optional<X509Certificate> authority = served.stream()
                .filter(certificate -> source == CertificateSource.AUTHORITY)
                .map(ServedCertificate::authority)
                .findFirst();
        authorityPem = authority.map(RemoteMember::pem);
        report = new MemberReport(
                listeners.isSettled() ? revision : "",
                served.stream().flatMap(one -> one.names().stream()).distinct().toList(),
                List.copyOf(vouchedFor),
                authority
                        .map(one -> CertificateAuthority.fingerprint(one.getPublicKey()))
                        .orElse(""),
                urls,
                wanted.containsKey(RemoteApi.GATEWAY) && listeners.isGatewayPublic(),
                served.stream()
                        .map(ServedCertificate::expires)
                        .min(Comparator.naturalOrder())
                        .orElse(null),
                faults);
    }

    private static String pem(X509Certificate certificate) {
        try {
            return ServedCertificate.pem("CERTIFICATE", certificate.getEncoded());
        } catch (CertificateEncodingException e) {
            throw new IllegalStateException("a certificate that was just decoded cannot be encoded", e);
        }
    }

    private String ownName() {
        return roster.of(roster.self()).name();
    }

    MemberReport report() {
        return report;
    }

    Optional<String> authorityPem() {
        return authorityPem;
    }

    @Override
    public List<Problem> problems() {
        Map<String, String> faults = report.faults();
        return lasting.entrySet().stream()
                .flatMap(problem -> problem.getValue().look(faults.get(problem.getKey())).stream())
                .toList();
    }
}
