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
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Finds this member's certificates, and renews the one from the cluster's authority. Blocks; only the job renews. */
final class MemberCertificates {
    /** Where a machine's owner puts a certificate for remote access alone, in the peer's folder. */
    static final String OWN_CERTIFICATE = "remote-cert.pem";

    static final String OWN_KEY = "remote-key.pem";

    /** Renewal begins after two of the seven days, which leaves five to remove the cause of a failure. */
    private static final Duration RENEW_BEFORE = Duration.ofDays(5);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.access.remote");

    private final AuthorityStore authorities;
    private final Part<PeerFolder> folder;
    private final InstantSource clock;

    MemberCertificates(AuthorityStore authorities, Parts parts, InstantSource clock) {
        this.authorities = authorities;
        this.folder = parts.of(PeerFolder.class);
        this.clock = clock;
    }

    /**
     * The certificate for an API. Only the machine's owner can place or name its files.
     *
     * @param configured the TLS of the API's own listener
     * @throws IOException with the remedy, if there is none
     */
    ServedCertificate find(CertificateSource source, Optional<HttpSettings.Tls> configured) throws IOException {
        Path root = folder.get().root();
        HttpSettings.Tls own = new HttpSettings.Tls(root.resolve(OWN_CERTIFICATE), root.resolve(OWN_KEY));
        try {
            return ServedCertificate.read(
                    switch (source) {
                        case AUTHORITY -> issuedFile();
                        case ACME -> HttpSettings.Tls.acme(root);
                        case FILES -> Files.exists(own.certificate()) ? own : configured.orElse(own);
                    });
        } catch (IOException e) {
            throw new IOException(e.getMessage() + "; " + remedy(source), e);
        }
    }

    static String remedy(CertificateSource source) {
        return switch (source) {
            case AUTHORITY -> "remove the cause of the failed renewal, or run \"remote open --new-authority\"";
            case ACME ->
                "configure the section api.acme on that member, and see whether \"health cluster\" reports a failed order";
            case FILES ->
                "put a valid certificate and its key into " + OWN_CERTIFICATE + " and " + OWN_KEY
                        + " in that member's folder";
        };
    }

    private HttpSettings.Tls issuedFile() {
        Path file = folder.get().own().resolve("remote-access.pem");
        return new HttpSettings.Tls(file, file);
    }

    /**
     * Issues a new key and certificate if the present one is due, has other names, or comes from another issue of the authority.
     *
     * @param own the hosts of this member
     * @param all those of all members
     * @throws IOException with the remedy; the present certificate stays
     */
    void renewIfDue(List<String> own, Set<String> all) throws IOException {
        AuthorityStore.Stored stored = authorities
                .current()
                .orElseThrow(() -> new IOException("the records have no authority; run \"remote open\" again"));
        if (own.isEmpty()) {
            throw new IOException("the peer knows no address of its own; set one with \"remote address HOST\"");
        }
        if (isCurrent(stored.fingerprint(), own, all)) {
            return;
        }
        Path file = issuedFile().certificate();
        try {
            Optional<CertificateAuthority> authority = authorities.open(stored);
            if (authority.isEmpty()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "the peer lacks the sealing secret of the authority's key; start a member that has it, list the"
                                + " members in trusted_peers, or run \"remote open --new-authority\"");
            }
            byte[] pem = issue(authority.get(), own, all).getBytes(StandardCharsets.US_ASCII);
            DurableFiles.replacePrivately(file, out -> out.write(pem));
            LOG.info("issued the certificate of remote access for {}", own);
        } catch (ClusterException e) {
            throw new IOException(e.getMessage(), e);
        } catch (GeneralSecurityException | IllegalArgumentException e) {
            throw new IOException(
                    "the authority's key cannot be used (" + e.getMessage() + "); run \"remote open --new-authority\"",
                    e);
        } catch (IOException e) {
            throw new IOException(
                    file + " cannot be written (" + e.getMessage() + "); free some space, or make it writable", e);
        }
    }

    private String issue(CertificateAuthority authority, List<String> own, Set<String> all)
            throws GeneralSecurityException, IOException {
        KeyPair keys = CertificateAuthority.newKeys();
        X509Certificate member = authority.issue(keys.getPublic(), own, clock.instant());
        return ServedCertificate.pem("CERTIFICATE", member.getEncoded())
                + ServedCertificate.pem("CERTIFICATE", authority.limitedTo(all).getEncoded())
                + ServedCertificate.pem("PRIVATE KEY", keys.getPrivate().getEncoded());
    }

    private boolean isCurrent(String fingerprint, List<String> own, Set<String> all) {
        try {
            ServedCertificate present = ServedCertificate.read(issuedFile());
            Instant now = clock.instant();
            return present.names().equals(own)
                    && present.validFrom().isBefore(now)
                    && present.expires().minus(RENEW_BEFORE).isAfter(now)
                    && CertificateAuthority.fingerprint(present.authority().getPublicKey())
                            .equals(fingerprint)
                    && CertificateAuthority.isLimitedTo(present.authority(), all);
        } catch (IOException missingOrDamaged) {
            return false;
        }
    }
}
