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
package org.pinion.spi.access.internal;

import java.net.URLDecoder;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.records.ClusterRecord;
import org.pinion.spi.records.RecordCommits;
import org.pinion.spi.records.RecordReader;

/**
 * What ends a credential. An authenticator checks a credential against this peer's records, which may lack a recent revocation, and attaches
 * the terms to its {@link Caller}. An API that waits for a {@linkplain RecordCommits#barrier barrier} checks them again afterwards, so that
 * it never shows data to a credential that was revoked before that data was read. Immutable.
 *
 * <pre>{@code
 * RecordReader reader = commits.barrier();
 * CredentialTerms.recheck(caller, reader, clock.instant());
 * }</pre>
 *
 * @param revocations the records of which any one ends the credential by its presence: its own revocation, the removal of its user, and so on
 * @param expires when it stops working; null for never
 */
public record CredentialTerms(
        List<Revocation> revocations, @Nullable Instant expires) {
    private static final String REVOCATIONS = "credential-revocations";
    private static final String EXPIRES = "credential-expires";

    /** Copies the list. */
    public CredentialTerms {
        revocations = List.copyOf(revocations);
    }

    /**
     * Names a cluster record that exists once a credential has been revoked.
     *
     * @param table the record's table
     * @param key the record's key
     */
    public record Revocation(String table, String key) {
        /** Throws {@link IllegalArgumentException} if no record can have that table or key. */
        public Revocation {
            ClusterRecord.check(table, key, 0);
        }

        private String encode() {
            return table + "/" + URLEncoder.encode(key, StandardCharsets.UTF_8);
        }

        private static Revocation decode(String text) {
            int slash = text.indexOf('/');
            return new Revocation(
                    text.substring(0, slash), URLDecoder.decode(text.substring(slash + 1), StandardCharsets.UTF_8));
        }
    }

    /**
     * Checks a caller's credential again through the reader of a barrier. It needs no further barrier, and blocks only as the reader does, for
     * one read of each of the few {@link #revocations}. A caller without terms passes without a read, as the local shell and the users of
     * {@code basic_auth_credentials} do.
     *
     * @throws ClusterException {@code UNAUTHORIZED} if the credential has been revoked, has expired or has ended with its user, or
     *     {@code UNAVAILABLE} if the reader fails
     */
    public static void recheck(Caller caller, RecordReader reader, Instant now) {
        CredentialTerms terms = of(caller).orElse(null);
        if (terms != null && terms.isExpired(now)) {
            throw ended(caller, "expired at " + terms.expires);
        }
        if (terms != null && terms.isRevoked(reader)) {
            throw ended(caller, "has been revoked, or its user has been removed");
        }
    }

    private static ClusterException ended(Caller caller, String reason) {
        return new ClusterException(
                ErrorCode.UNAUTHORIZED,
                "the " + caller.credential() + " " + reason + "; ask an administrator for a new one");
    }

    /** The terms that were attached to a caller. */
    public static Optional<CredentialTerms> of(Caller caller) {
        String expires = caller.attributes().get(EXPIRES);
        return Optional.ofNullable(caller.attributes().get(REVOCATIONS))
                .map(text -> new CredentialTerms(
                        Stream.of(text.split(" "))
                                .filter(word -> !word.isEmpty())
                                .map(Revocation::decode)
                                .toList(),
                        expires == null ? null : Instant.parse(expires)));
    }

    /** A caller's attributes without those that hold its terms, which mean nothing to a person. */
    public static Map<String, String> otherAttributes(Caller caller) {
        Map<String, String> attributes = new HashMap<>(caller.attributes());
        attributes.remove(REVOCATIONS);
        attributes.remove(EXPIRES);
        return attributes;
    }

    /** The caller with these terms among its attributes. */
    public Caller attachTo(Caller caller) {
        Map<String, String> attributes = otherAttributes(caller);
        attributes.put(REVOCATIONS, revocations.stream().map(Revocation::encode).collect(Collectors.joining(" ")));
        if (expires != null) {
            attributes.put(EXPIRES, expires.toString());
        }
        return new Caller(caller.kind(), caller.user(), caller.role(), caller.credential(), attributes);
    }

    /** Whether the reader shows one of the revocations. Blocks and fails as the reader does. */
    public boolean isRevoked(RecordReader reader) {
        return revocations.stream()
                .anyMatch(row -> reader.get(row.table, row.key).isPresent());
    }

    /** Whether the expiry has been reached. */
    public boolean isExpired(Instant now) {
        return expires != null && !now.isBefore(expires);
    }
}
