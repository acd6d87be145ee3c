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

import static java.nio.charset.StandardCharsets.UTF_8;

import java.nio.ByteBuffer;
import java.security.GeneralSecurityException;
import java.time.Instant;
import java.time.InstantSource;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.Map;
import java.util.function.Supplier;
import javax.crypto.Cipher;
import javax.crypto.spec.GCMParameterSpec;
import javax.crypto.spec.SecretKeySpec;
import org.pinion.common.RandomBytes;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.internal.BrowserSignIn;

/**
 * A session is the encrypted credential of its creator, which is checked again for each request. It therefore needs no record, outlasts a
 * restart, and ends with that credential. Thread-safe.
 *
 * @spec bundles/api/server/README.md "The operator's token and browser sessions"
 */
final class BrowserSessions implements BrowserSignIn {
    private static final String PREFIX = "session_";
    private static final int MAX_CODES = 1_000;
    private static final int CODE_BYTES = 24;
    private static final int NONCE_BYTES = 12;
    private static final int TAG_BITS = 128;

    private final InstantSource clock;
    private final Supplier<String> secret;

    /** By the digest of their code, so that the time of a lookup reveals nothing. */
    private final Map<String, Pending> codes = new HashMap<>();

    private record Pending(String authorization, Instant expires) {}

    /** The key is derived from {@code secret}, which only this peer knows. */
    BrowserSessions(InstantSource clock, Supplier<String> secret) {
        this.clock = clock;
        this.secret = secret;
    }

    @Override
    public synchronized String createCode(String authorization) {
        String token = Credential.of(authorization).token();
        if (token.isEmpty() || token.startsWith(PREFIX)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "only a token or a password can create a sign-in link; give one to ctl");
        }
        Instant now = clock.instant();
        codes.values()
                .removeIf(pending -> !now.isBefore(pending.expires)
                        || Credential.of(pending.authorization).token().equals(token));
        if (codes.size() >= MAX_CODES) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    MAX_CODES + " sign-in links are unused; try again in " + CODE_LIFETIME.toMinutes()
                            + " minutes, or sign in with a token");
        }
        String code = RandomBytes.hex(CODE_BYTES);
        codes.put(digest(code), new Pending(authorization, now.plus(CODE_LIFETIME)));
        return code;
    }

    @Override
    public synchronized String redeem(String code) {
        Pending pending = codes.remove(digest(code));
        Instant now = clock.instant();
        if (pending == null || !now.isBefore(pending.expires)) {
            throw new ClusterException(
                    ErrorCode.NOT_FOUND,
                    "the sign-in link has been used or has expired; \"ipfs-cluster-ctl console\" prints a new one");
        }
        byte[] nonce = RandomBytes.of(NONCE_BYTES);
        String plain = now.plus(SESSION_LIFETIME).getEpochSecond() + " " + pending.authorization;
        try {
            byte[] sealed = cipher(Cipher.ENCRYPT_MODE, nonce).doFinal(plain.getBytes(UTF_8));
            byte[] both = ByteBuffer.allocate(NONCE_BYTES + sealed.length)
                    .put(nonce)
                    .put(sealed)
                    .array();
            return PREFIX + Base64.getUrlEncoder().withoutPadding().encodeToString(both);
        } catch (GeneralSecurityException e) {
            throw new IllegalStateException("this Java has no AES-GCM", e);
        }
    }

    /** The credential that a header stands for. A session that is forged or has ended stays what it is: a token that nobody accepts. */
    Credential resolve(String authorization) {
        Credential given = Credential.of(authorization);
        if (!given.token().startsWith(PREFIX)) {
            return given;
        }
        try {
            byte[] both = Base64.getUrlDecoder().decode(given.token().substring(PREFIX.length()));
            if (both.length < NONCE_BYTES + TAG_BITS / Byte.SIZE) {
                return given;
            }
            byte[] plain = cipher(Cipher.DECRYPT_MODE, both).doFinal(both, NONCE_BYTES, both.length - NONCE_BYTES);
            String[] fields = new String(plain, UTF_8).split(" ", 2);
            return clock.instant().getEpochSecond() < Long.parseLong(fields[0]) ? Credential.of(fields[1]) : given;
        } catch (GeneralSecurityException | IllegalArgumentException forged) {
            return given;
        }
    }

    private Cipher cipher(int mode, byte[] beginningWithNonce) throws GeneralSecurityException {
        Cipher cipher = Cipher.getInstance("AES/GCM/NoPadding");
        cipher.init(
                mode,
                new SecretKeySpec(RequestAuthenticator.sha256("browser sessions " + secret.get()), "AES"),
                new GCMParameterSpec(TAG_BITS, beginningWithNonce, 0, NONCE_BYTES));
        return cipher;
    }

    private static String digest(String code) {
        return HexFormat.of().formatHex(RequestAuthenticator.sha256(code));
    }
}
