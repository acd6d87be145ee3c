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
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.time.InstantSource;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.RandomBytes;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.access.Authenticator;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.access.internal.BrowserSignIn;

/** What all APIs of a peer share: the authenticators, the limit of failed logins and the audit log. Thread-safe. */
public final class AccessControl implements ApiAuthentication {
    private final InstantSource clock;
    private final LoginRateLimiter logins;
    private final UsedAuthenticators used;
    private final BrowserSessions browsers;
    private final Executor background;
    private final Supplier<@Nullable AuditLog> audit;
    private volatile List<Authenticator> authenticators = List.of();
    private volatile @Nullable String internalToken;
    private volatile @Nullable String operatorToken;
    private volatile BooleanSupplier closedBySettings = () -> false;
    private volatile @Nullable Path awaitsMemberFile;
    private volatile boolean authenticatorStarting;
    private volatile Supplier<Optional<String>> joining = Optional::empty;

    /**
     * Starts without authenticators.
     *
     * @param file where the {@link UsedAuthenticators} are kept; null for memory only
     * @param background writes that file when a request finds a change
     * @param audit supplies null while there is no audit log
     */
    public AccessControl(
            InstantSource clock,
            LongSupplier nanoTime,
            @Nullable Path file,
            Executor background,
            Supplier<@Nullable AuditLog> audit) {
        this.clock = clock;
        this.logins = new LoginRateLimiter(nanoTime);
        this.used = new UsedAuthenticators(file);
        this.browsers =
                new BrowserSessions(clock, () -> Objects.requireNonNullElseGet(operatorToken, this::internalToken));
        this.background = background;
        this.audit = audit;
    }

    /** For a server outside a peer, which remembers nothing when it closes. The clock also times the rate limit. */
    public static AccessControl inMemory(
            InstantSource clock, List<Authenticator> authenticators, @Nullable AuditLog audit) {
        AccessControl access = new AccessControl(
                clock, () -> TimeUnit.MILLISECONDS.toNanos(clock.millis()), null, Runnable::run, () -> audit);
        access.authenticators(authenticators);
        return access;
    }

    /** Replaces the authenticators; they are asked in this order. */
    public void authenticators(List<Authenticator> ranked) {
        noticeUse();
        authenticators = List.copyOf(ranked);
        refresh();
    }

    /** Sets whether an authenticator is still finding out if it is in use. */
    public void authenticatorStarting(boolean starting) {
        authenticatorStarting = starting;
    }

    /** Sets the source of the reason why this peer does not have its cluster's records yet. It must not block. */
    public void joining(Supplier<Optional<String>> reason) {
        joining = reason;
    }

    /** Sets the source of whether the settings require authentication without an authenticator. It must not block. */
    public void closedBySettings(BooleanSupplier isClosed) {
        closedBySettings = isClosed;
    }

    /** Sets the token in the peer's folder. */
    public void operatorToken(String token) {
        operatorToken = token;
    }

    /** Keeps callers without the operator's token out of open APIs until a file has gone. */
    public void closeWhileExists(Path file) {
        awaitsMemberFile = file;
    }

    /** Looks at the disk only until the file has gone. */
    boolean awaitsMember() {
        Path file = awaitsMemberFile;
        if (file != null && Files.notExists(file)) {
            awaitsMemberFile = null;
            return false;
        }
        return file != null;
    }

    Optional<String> joining() {
        return joining.get();
    }

    /** Whether it cannot be known yet if authentication is in use. */
    boolean isUndecided() {
        return authenticatorStarting && !isInUse();
    }

    List<Authenticator> authenticators() {
        return authenticators;
    }

    @Override
    public boolean isInUse() {
        if (noticeUse()) {
            saveLater();
        }
        return used.any();
    }

    @Override
    public boolean isRequired() {
        return isInUse() || closedBySettings.getAsBoolean();
    }

    @Override
    public void refresh() {
        noticeUse();
        used.save();
    }

    @Override
    public void require() {
        used.require();
        used.save();
    }

    @Override
    public CompletionStage<Void> whenInUse() {
        return used.whenAny();
    }

    private boolean noticeUse() {
        boolean changed = false;
        for (Authenticator authenticator : authenticators) {
            if (authenticator.isInUse() && !used.names().contains(authenticator.name())) {
                changed |= used.add(authenticator.name());
            }
        }
        return changed;
    }

    private void saveLater() {
        background.execute(used::save);
    }

    /** Why the use of authentication could not be stored, or null if it was. A failed write is tried again. */
    public @Nullable String retrySave() {
        String failure = used.saveFailure();
        if (failure != null) {
            saveLater();
        }
        return failure;
    }

    /** The names of the authenticators that have been in use and are not running. */
    public List<String> missing() {
        Set<String> names = new TreeSet<>(used.names());
        authenticators.forEach(authenticator -> names.remove(authenticator.name()));
        return List.copyOf(names);
    }

    @Override
    public synchronized String internalToken() {
        String token = internalToken;
        if (token == null) {
            token = RandomBytes.hex(32);
            internalToken = token;
        }
        return token;
    }

    boolean isInternalToken(String candidate) {
        return matches(candidate, internalToken);
    }

    boolean isOperatorToken(String candidate) {
        return matches(candidate, operatorToken);
    }

    private static boolean matches(String candidate, @Nullable String token) {
        return token != null
                && MessageDigest.isEqual(
                        candidate.getBytes(StandardCharsets.UTF_8), token.getBytes(StandardCharsets.UTF_8));
    }

    /** The audit log; null while there is none. */
    public @Nullable AuditLog audit() {
        return audit.get();
    }

    /** The source of sign-in links. */
    public BrowserSignIn browserSignIn() {
        return browsers;
    }

    /** The credential that a header {@code Authorization} stands for. */
    Credential credential(String authorization) {
        return browsers.resolve(authorization);
    }

    InstantSource clock() {
        return clock;
    }

    LoginRateLimiter logins() {
        return logins;
    }
}
