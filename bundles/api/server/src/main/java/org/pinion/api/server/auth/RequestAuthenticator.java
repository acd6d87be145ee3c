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
package org.pinion.api.server.auth;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.InstantSource;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.common.RandomBytes;
import org.pinion.ipld.multiformats.Multihash;

/**
 * Checks an {@code Authorization} header: HTTP basic authentication, or a bearer token signed with a user's password.
 * Comparisons take constant time, also for unknown users. Immutable.
 */
public final class RequestAuthenticator {
    private final Map<String, byte[]> digests = new LinkedHashMap<>();
    private final Map<String, byte[]> keys = new LinkedHashMap<>();
    private final byte[] unknownUserSecret = RandomBytes.of(32);
    private final boolean required;
    private final InstantSource clock;

    public RequestAuthenticator(Map<String, String> users, InstantSource clock) {
        this.required = !users.isEmpty();
        this.clock = clock;
        // an empty user name or password is never accepted, even if it is configured
        users.forEach((user, password) -> {
            if (!user.isEmpty() && !password.isEmpty()) {
                digests.put(user, sha256(password));
                keys.put(user, password.getBytes(StandardCharsets.UTF_8));
            }
        });
    }

    /** Whether requests must be authenticated. */
    public boolean isRequired() {
        return required;
    }

    /**
     * The result of an authentication.
     *
     * @param user the authenticated user; null if the request is refused
     * @param reason why it is refused
     */
    record Outcome(@Nullable String user, String reason) {}

    /** Checks a password, or a token that is sent as a bearer token or in place of the password. */
    Outcome check(Credential credential) {
        if (!credential.basic()) {
            return bearer(credential.token());
        }
        String user = credential.user();
        // also compares for unknown users, so that the timing does not reveal which users exist
        if (MessageDigest.isEqual(sha256(credential.token()), digests.getOrDefault(user, unknownUserSecret))) {
            return new Outcome(user, "");
        }
        return new Outcome(bearer(credential.token()).user(), "wrong user or password");
    }

    private Outcome bearer(String text) {
        try {
            JsonWebToken token = JsonWebToken.parse(text);
            boolean genuine = token.isSignedWith(keys.getOrDefault(token.issuer(), unknownUserSecret));
            if (!genuine) {
                throw new IllegalArgumentException("its signature is not that of a known user");
            }
            token.checkTimes(clock.instant());
            return new Outcome(token.issuer(), "");
        } catch (IllegalArgumentException e) {
            return new Outcome(null, "token is refused: " + e.getMessage());
        }
    }

    /** Issues a token for a configured user. */
    public String token(String user, @Nullable Duration lifetime) {
        byte[] key = keys.get(user);
        if (key == null) {
            throw new IllegalArgumentException("no such user");
        }
        return JsonWebToken.sign(user, lifetime == null ? null : clock.instant().plus(lifetime), key);
    }

    static byte[] sha256(String text) {
        return Multihash.sha256(text.getBytes(StandardCharsets.UTF_8)).digest();
    }
}
