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

import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.access.remote.MemberSurvey.Finding;
import org.pinion.access.remote.RemoteTables.Opening;
import org.pinion.json.model.remote.RemoteAccessStatus;
import org.pinion.json.model.users.UserInvitation;
import org.pinion.toolkit.query.PeerOutcome;

/**
 * Words the response of a command. Pure.
 *
 * @param findings this peer first; empty if the members were not asked
 */
record RemoteReport(Opening opening, List<Finding> findings) {
    RemoteAccessStatus status() {
        return document(null, overview() + (opening.open() ? signIn() : ""));
    }

    RemoteAccessStatus opened(@Nullable UserInvitation invitation, boolean replacedAuthority) {
        String text = overview()
                + (replacedAuthority
                        ? "\n\nThe former authority no longer issues certificates. Every client has to sign in again, and to delete its"
                                + " copy of the former certificate."
                        : "");
        return invitation == null
                ? document(null, text + signIn())
                : document(invitation.token(), text + "\n\n" + invitation.hint() + "\n\nToken: " + invitation.token());
    }

    RemoteAccessStatus addressSet(String name, boolean hostsChanged) {
        if (!opening.open()) {
            return document(
                    null, "The address of " + name + " is saved. Remote access is closed; \"remote open\" opens it.");
        }
        boolean isReissued = hostsChanged && opening.source() == CertificateSource.AUTHORITY;
        return document(
                null,
                overview()
                        + (isReissued
                                ? "\n\nBrowsers and S3 clients accept this member only with the authority's new certificate, which \"remote certificate\" prints."
                                        + signIn()
                                : ""));
    }

    private RemoteAccessStatus document(@Nullable String token, String message) {
        return new RemoteAccessStatus(
                opening.open(),
                opening.certificates(),
                url(),
                own().fingerprint(),
                token,
                findings.stream().map(this::member).toList(),
                message);
    }

    private MemberReport own() {
        return findings.isEmpty() ? MemberReport.closed("") : report(findings.get(0));
    }

    private static MemberReport report(Finding finding) {
        return Objects.requireNonNullElse(finding.report(), MemberReport.closed(""));
    }

    private String url() {
        return own().urls().getOrDefault(RemoteApi.REST.apiName, "");
    }

    private RemoteAccessStatus.Member member(Finding finding) {
        MemberReport report = report(finding);
        return new RemoteAccessStatus.Member(
                finding.peer().toString(),
                finding.name(),
                state(finding),
                report.hosts(),
                report.urls(),
                report.expires(),
                List.copyOf(new TreeMap<>(report.faults()).values()));
    }

    private static String state(Finding finding) {
        MemberReport report = report(finding);
        return switch (finding.kind()) {
            case UNSUPPORTED -> "unsupported";
            case UNREACHABLE, FAILED -> "unreachable";
            case ANSWERED ->
                !report.faults().isEmpty() ? "failing" : report.urls().isEmpty() ? "closed" : "open";
        };
    }

    private String overview() {
        List<String> lines = new ArrayList<>();
        if (!opening.open()) {
            lines.add("Remote access is closed.");
            for (Finding finding : findings) {
                if (finding.kind() != PeerOutcome.Kind.UNSUPPORTED && !finding.isCurrent()) {
                    lines.add("  " + finding.name()
                            + " has not confirmed that, and closes its ports once it hears from another member.");
                }
            }
            return String.join("\n", lines);
        }
        lines.add("Remote access is open, with certificates from "
                + switch (opening.source()) {
                    case AUTHORITY -> "the cluster's own authority.";
                    case ACME -> "ACME.";
                    case FILES -> "each member's files.";
                });
        for (Finding finding : findings) {
            lines.add("\n" + finding.name());
            describe(finding).forEach(line -> lines.add("  " + line));
        }
        // All members report this one alike.
        findings.stream()
                .flatMap(finding -> Stream.ofNullable(report(finding).faults().get(RemoteMember.EXPOSED)))
                .findFirst()
                .ifPresent(text -> lines.add("\nWarning: " + text));
        return String.join("\n", lines);
    }

    private static List<String> describe(Finding finding) {
        MemberReport report = finding.report();
        if (report == null) {
            return List.of(
                    finding.kind() == PeerOutcome.Kind.UNSUPPORTED
                            ? "opens nothing: it runs IPFS Cluster, or lacks the feature pinion-access-remote"
                            : "is unreachable, and follows this setting when it is back");
        }
        List<String> lines = new ArrayList<>();
        for (RemoteApi api : RemoteApi.values()) {
            String url = report.urls().get(api.apiName);
            if (url != null) {
                lines.add(String.format(
                        Locale.ROOT,
                        "%-8s  %-32s  %s",
                        api.title,
                        url + (api == RemoteApi.CONSOLE ? "/ui" : ""),
                        audience(api, report)));
            }
        }
        if (report.hosts().size() > 1) {
            lines.add("Its certificate names " + String.join(", ", report.hosts()) + ".");
        }
        new TreeMap<>(report.faults()).forEach((code, text) -> {
            if (!code.equals(RemoteMember.EXPOSED)) {
                lines.add("Problem: " + text);
            }
        });
        if (!finding.isCurrent()) {
            lines.add("It has not applied the latest change yet; see \"remote status\" and \"jobs ls\".");
        }
        return lines;
    }

    private static String audience(RemoteApi api, MemberReport report) {
        return switch (api) {
            case REST, CONSOLE -> "for users who sign in";
            case GATEWAY ->
                report.publicGateway()
                        ? "pinned content for anybody"
                        : "for users; links and published sites for anybody";
            case S3 -> "for access keys; public buckets for anybody";
        };
    }

    private String signIn() {
        if (url().isEmpty()) {
            return "";
        }
        String fingerprint = own().fingerprint().isEmpty() ? "" : "--fingerprint " + own().fingerprint() + " ";
        return "\n\nTo sign in with a token, run this on the other machine; \"users invite\" creates a token:\n  ipfs-cluster-ctl login "
                + fingerprint + "'" + url() + "'";
    }
}
