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
package org.pinion.access.users;

import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.HexFormat;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.CredentialTerms;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.credential.FoundCredential;

/** Checks the text of a token. A cached token costs one hash and no read. Any thread; a miss blocks, as {@link Credentials#find} does. */
final class TokenVerifier {
    /** A token's last use is written when the recorded one is older than this. */
    static final Duration USE_PRECISION = Duration.ofHours(1);

    /** A full cache is emptied. An entry takes about 700 bytes. */
    private static final int MAX_CACHED = 20_000;

    private final UserStore store;
    private final InitialToken initial;
    private final LastUsesJob lastUses;
    private final InstantSource clock;

    /** Invalidation replaces the map, so that a read that raced with a revocation is cached only in the discarded one. */
    private volatile Map<String, Verified> cache = new ConcurrentHashMap<>();

    private static final class Verified {
        final Token token;
        final Caller caller;
        final byte[] hash;
        final boolean revoked;
        volatile Instant nextUseReport;

        Verified(Token token, CredentialTerms terms, boolean revoked, Instant nextUseReport) {
            this.token = token;
            this.caller = terms.attachTo(token.caller());
            this.hash = HexFormat.of().parseHex(token.hash());
            this.revoked = revoked;
            this.nextUseReport = nextUseReport;
        }
    }

    TokenVerifier(UserStore store, InitialToken initial, LastUsesJob lastUses, InstantSource clock) {
        this.store = store;
        this.initial = initial;
        this.lastUses = lastUses;
        this.clock = clock;
    }

    /**
     * Returns the caller of a valid token. Only somebody who has the secret learns why a known token is refused.
     *
     * @throws ClusterException {@code UNAUTHORIZED}, or {@code UNAVAILABLE} while the records cannot be read or the revocations are unknown
     */
    Caller verify(String text) {
        if (!hasId(text)) {
            throw refused("the token has " + text.length() + " characters instead of " + TokenText.LENGTH
                    + "; copy all of it, and nothing else");
        }
        Verified known = lookUp(TokenText.id(text));
        if (known == null || !MessageDigest.isEqual(known.hash, TokenText.sha256(text))) {
            throw refused(
                    "the token is unknown; it is mistyped, belongs to another cluster, or has not reached this peer yet");
        }
        boolean isDerived = known.token.parent() != null;
        boolean hasCreator = isDerived || !known.token.creator().isOperator();
        String remedy = isDerived ? "; its user can create a new one" : "; ask an administrator for a new one";
        if (known.revoked) {
            throw refused(
                    "the token" + (hasCreator ? ", or the one that created it," : "") + " has been revoked" + remedy);
        }
        Instant now = clock.instant();
        if (known.token.isExpired(now)) {
            throw refused("the token expired at " + known.token.expires() + remedy);
        }
        if (now.isAfter(known.nextUseReport)) {
            known.nextUseReport = now.plus(USE_PRECISION);
            lastUses.used(known.token.id(), now);
        }
        return known.caller;
    }

    /** Whether {@link #verify} would answer from memory. */
    boolean isCached(String text) {
        return hasId(text) && cache.containsKey(TokenText.id(text));
    }

    /** Whether the ID of a text belongs to a token, valid or not. */
    boolean knows(String text) {
        String id = TokenText.id(text);
        return isCached(text) || initial(id).isPresent() || store.token(id).isPresent();
    }

    private static boolean hasId(String text) {
        return text.length() == TokenText.LENGTH || TokenText.isInitial(text);
    }

    /** Forgets everything that has been read. Never blocks. */
    void invalidate() {
        cache = new ConcurrentHashMap<>();
    }

    private @Nullable Verified lookUp(String id) {
        Map<String, Verified> current = cache;
        Verified known = current.get(id);
        if (known != null) {
            return known;
        }
        boolean mayCache = store.tokens.knowsRevocations();
        known = initial(id).map(this::readInitial).or(() -> read(id)).orElse(null);
        if (known != null && mayCache) {
            if (current.size() >= MAX_CACHED) {
                current.clear();
            }
            current.put(id, known);
        }
        return known;
    }

    private Optional<Token> initial(String id) {
        return initial.get().filter(own -> own.id().equals(id));
    }

    private Optional<Verified> read(String id) {
        return TokenText.isId(id)
                ? store.tokens.find(id).map(found -> verified(found.row(), found.isRevoked()))
                : Optional.empty();
    }

    /**
     * The token in this peer's configuration works before it is recorded, but not before this peer knows whether it was revoked.
     */
    private Verified readInitial(Token token) {
        boolean revoked = !store.tokens.knowsRevocations()
                && store.tokens
                        .find(token.id())
                        .filter(FoundCredential::isRevoked)
                        .isPresent();
        return verified(
                token,
                revoked || !store.tokens.isStillValid(store.tokens.terms(token).attachTo(token.caller())));
    }

    private Verified verified(Token token, boolean revoked) {
        return new Verified(
                token,
                store.tokens.terms(token),
                revoked,
                lastUses.of(token.id()).orElse(Instant.EPOCH).plus(USE_PRECISION));
    }

    private static ClusterException refused(String reason) {
        return new ClusterException(ErrorCode.UNAUTHORIZED, reason);
    }
}
