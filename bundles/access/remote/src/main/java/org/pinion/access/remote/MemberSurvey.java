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

import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.access.remote.RemoteTables.Opening;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Asks the members what they serve. Any thread; blocks. */
final class MemberSurvey {
    private static final Query<Query.Empty, MemberReport> STATUS =
            new Query<>("remote.status", Query.Empty.class, MemberReport.class, Duration.ofSeconds(5));

    private static final Duration POLL_INTERVAL = Duration.ofMillis(200);
    private static final int MAX_POLLS = 100;

    /** A member responds only once the records have woken its bundle, so it is taken for one without the bundle only after these. */
    private static final int POLLS_OF_UNSUPPORTED = 25;

    /** A member that has no certificate may be about to get the sealing secret. */
    private static final int POLLS_OF_UNCERTIFIED = 25;

    private final RemoteTables tables;
    private final Roster roster;
    private final RemoteMember member;
    private final Queries queries;

    /**
     * What is known of one member.
     *
     * @param report null unless it has responded
     * @param isCurrent whether it has applied the latest decisions
     */
    record Finding(
            PeerId peer,
            String name,
            boolean isSelf,
            PeerOutcome.Kind kind,
            @Nullable MemberReport report,
            boolean isCurrent) {}

    MemberSurvey(RemoteTables tables, Roster roster, RemoteMember member, Parts parts) {
        this.tables = tables;
        this.roster = roster;
        this.member = member;
        queries = new Queries(parts);
        queries.answer(STATUS, (caller, request) -> member.report());
    }

    /** Asks once. This peer comes first. */
    List<Finding> now() {
        return ask(new HashSet<>(), true);
    }

    /**
     * Waits up to about 20 seconds until the members that can be reached have applied the records.
     *
     * @param withSelf whether to wait for this peer too
     */
    List<Finding> await(boolean withSelf) {
        Set<PeerId> silent = new HashSet<>();
        List<Finding> findings = ask(silent, withSelf);
        for (int poll = 0;
                poll < MAX_POLLS && !isDone(findings, poll) && Waits.pause(POLL_INTERVAL, new CompletableFuture<>());
                poll++) {
            findings = ask(silent, withSelf);
        }
        return findings;
    }

    private boolean isDone(List<Finding> findings, int poll) {
        Opening opening = tables.opening();
        boolean usesAuthority = opening.open() && opening.source() == CertificateSource.AUTHORITY;
        Set<String> hosts = new HashSet<>();
        List<String> vouchedFor = List.of();
        for (Finding finding : findings) {
            MemberReport report = finding.report();
            if (report == null) {
                if (finding.kind() == PeerOutcome.Kind.UNSUPPORTED && poll < POLLS_OF_UNSUPPORTED) {
                    return false;
                }
            } else if (!finding.isCurrent() || (usesAuthority && !isCertified(report) && poll < POLLS_OF_UNCERTIFIED)) {
                return false;
            } else if (usesAuthority && isCertified(report)) {
                hosts.addAll(report.hosts());
                vouchedFor = finding.isSelf() ? report.vouchedFor() : vouchedFor;
            }
        }
        // A client takes the authority from this peer, and has to be able to verify all members with it.
        return vouchedFor.isEmpty() || vouchedFor.containsAll(hosts);
    }

    private static boolean isCertified(MemberReport report) {
        return !report.faults().containsKey(RemoteMember.NO_CERTIFICATE);
    }

    /** A member that was silent once is not asked again, so that it costs one timeout. */
    private List<Finding> ask(Set<PeerId> silent, boolean withSelf) {
        Opening opening = tables.opening();
        PeerId self = roster.self();
        List<PeerId> others =
                roster.members().stream().filter(peer -> !peer.equals(self)).toList();
        List<Finding> findings = new ArrayList<>();
        List<PeerId> asked = others.stream()
                .filter(peer -> !silent.contains(peer) && roster.of(peer).online())
                .toList();
        for (PeerOutcome<MemberReport> outcome : queries.askAll(asked, STATUS, Query.EMPTY)) {
            findings.add(finding(
                    opening, outcome.peer(), outcome.kind(), outcome.response().orElse(null)));
            if (outcome.isUnknown()) {
                silent.add(outcome.peer());
            }
        }
        others.stream()
                .filter(peer -> !asked.contains(peer))
                .forEach(peer -> findings.add(finding(opening, peer, PeerOutcome.Kind.UNREACHABLE, null)));
        findings.sort(Comparator.comparing(Finding::name));
        MemberReport own = withSelf ? member.report() : MemberReport.closed(opening.id());
        findings.add(0, finding(opening, self, PeerOutcome.Kind.ANSWERED, own));
        return findings;
    }

    private Finding finding(Opening opening, PeerId peer, PeerOutcome.Kind kind, @Nullable MemberReport report) {
        String revision = opening.open() ? RemoteTables.revision(opening, tables.overridesOf(peer)) : opening.id();
        return new Finding(
                peer,
                roster.of(peer).name(),
                peer.equals(roster.self()),
                kind,
                report,
                report != null && report.revision().equals(revision));
    }
}
