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
package org.pinion.api.acme;

import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.Reader;
import java.net.http.HttpClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.spec.ECGenParameterSpec;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import javax.net.ssl.SSLContext;
import org.pinion.common.http.EnvironmentProxies;
import org.pinion.spi.datastore.internal.DurableFiles;
import org.pinion.spi.tls.SystemTrust;
import org.pinion.toolkit.job.JobRun;
import org.shredzone.acme4j.AccountBuilder;
import org.shredzone.acme4j.Authorization;
import org.shredzone.acme4j.Login;
import org.shredzone.acme4j.Order;
import org.shredzone.acme4j.Problem;
import org.shredzone.acme4j.Session;
import org.shredzone.acme4j.Status;
import org.shredzone.acme4j.challenge.Challenge;
import org.shredzone.acme4j.challenge.Dns01Challenge;
import org.shredzone.acme4j.challenge.Http01Challenge;
import org.shredzone.acme4j.connector.NetworkSettings;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeServerException;
import org.shredzone.acme4j.provider.GenericAcmeProvider;
import org.shredzone.acme4j.util.KeyPairUtils;

/**
 * Orders a certificate with the challenge HTTP-01, and DNS-01 for its wildcards. Blocks; for one thread at a time.
 *
 * @spec RFC 8555
 */
final class AcmeClient {
    private static final Duration REQUEST_TIMEOUT = Duration.ofSeconds(30);
    /** For each validation, and for the issuance. */
    private static final Duration STEP_TIMEOUT = Duration.ofMinutes(2);

    private static final int ACCOUNT_KEY_BITS = 2048;

    private final AcmeSettings settings;
    private final Path accountKeyFile;
    private final CertificateFile file;
    private final OrderFile orderFile;
    private final Challenges challenges;
    private final DnsChallenges dns;

    AcmeClient(
            AcmeSettings settings,
            Path accountKeyFile,
            CertificateFile file,
            OrderFile orderFile,
            Challenges challenges,
            DnsChallenges dns) {
        this.settings = settings;
        this.accountKeyFile = accountKeyFile;
        this.file = file;
        this.orderFile = orderFile;
        this.challenges = challenges;
        this.dns = dns;
    }

    /** Obtains a certificate and stores it with its key. It resumes the saved order if there is one. */
    void obtain(JobRun run) throws AcmeException, IOException, GeneralSecurityException, InterruptedException {
        dns.checkConfigured();
        Login login = login();
        Optional<OrderFile.SavedOrder> saved = orderFile.read();
        if (saved.isPresent()) {
            run.progress("resumes an order");
            complete(login.bindOrder(saved.get().location()), saved.get().key());
            return;
        }
        run.progress("validates the names");
        Order order = validatedOrder(login, run);
        KeyPairGenerator generator = KeyPairGenerator.getInstance("EC");
        generator.initialize(new ECGenParameterSpec("secp256r1"));
        KeyPair key = generator.generateKeyPair();
        orderFile.write(order.getLocation(), key);
        complete(order, key);
    }

    private Order validatedOrder(Login login, JobRun run) throws AcmeException, IOException, InterruptedException {
        Order order = login.newOrder().domains(settings.hostNames()).create();
        List<Authorization> wildcards = new ArrayList<>();
        for (Authorization authorization : order.getAuthorizations()) {
            if (authorization.getStatus() == Status.VALID) {
                continue;
            }
            if (authorization.isWildcard()) {
                wildcards.add(authorization);
            } else {
                validateByHttp(authorization);
            }
        }
        offerInDns(wildcards);
        validateByDns(wildcards, run);
        order.waitUntilReady(STEP_TIMEOUT);
        return order;
    }

    /** Continues the saved order from the state in which the server has it. */
    private void complete(Order order, KeyPair key) throws AcmeException, IOException, InterruptedException {
        try {
            order.fetch();
            if (order.getStatus() == Status.READY) {
                order.execute(key);
                order.fetch();
            }
            if (order.waitForCompletion(STEP_TIMEOUT) != Status.VALID) {
                orderFile.delete();
                throw new AcmeException("the order was refused: " + reason(order.getError()));
            }
            order.getCertificate().download();
        } catch (AcmeException e) {
            if (isPermanent(e)) {
                orderFile.delete();
            }
            throw e;
        }
        file.write(settings.directory(), order.getCertificate(), key.getPrivate());
        orderFile.delete();
    }

    /** Without a problem document, acme4j reports the status only in its message. */
    private static boolean isPermanent(AcmeException failure) {
        return failure instanceof AcmeServerException refusal
                ? refusal.getType()
                        .toString()
                        .matches(".*:(malformed|unauthorized|badCSR|badPublicKey|caa|rejectedIdentifier)")
                : String.valueOf(failure.getMessage()).matches("HTTP (404|410)");
    }

    /** The server returns the existing account for a key that it knows. */
    private Login login() throws AcmeException, IOException, GeneralSecurityException {
        Session session =
                new Session(settings.directory(), new SystemTrustProvider(SystemTrust.context(System.getenv())));
        session.networkSettings().setTimeout(REQUEST_TIMEOUT);
        AccountBuilder builder = new AccountBuilder().agreeToTermsOfService().useKeyPair(accountKey());
        if (!settings.email().isEmpty()) {
            builder.addEmail(settings.email());
        }
        return builder.createLogin(session);
    }

    private KeyPair accountKey() throws IOException {
        if (Files.notExists(accountKeyFile)) {
            DurableFiles.createDirectories(Objects.requireNonNull(accountKeyFile.getParent()));
            KeyPair key = KeyPairUtils.createKeyPair(ACCOUNT_KEY_BITS);
            DurableFiles.replacePrivately(
                    accountKeyFile,
                    out -> KeyPairUtils.writeKeyPair(key, new OutputStreamWriter(out, StandardCharsets.US_ASCII)));
        }
        try (Reader reader = Files.newBufferedReader(accountKeyFile, StandardCharsets.US_ASCII)) {
            return KeyPairUtils.readKeyPair(reader);
        } catch (IOException | RuntimeException e) {
            throw new IOException(accountKeyFile + " is unreadable; delete it to create a new account", e);
        }
    }

    private void validateByHttp(Authorization authorization) throws AcmeException, InterruptedException {
        Http01Challenge challenge = challenge(authorization, Http01Challenge.class);
        challenges.offer(challenge.getToken(), challenge.getAuthorization());
        try {
            validate(authorization, challenge, "that name must lead to the listener of api.acme on port 80");
        } finally {
            challenges.withdraw(challenge.getToken());
        }
    }

    private void offerInDns(List<Authorization> wildcards) throws AcmeException, IOException {
        try {
            for (Authorization wildcard : wildcards) {
                dns.offer(
                        wildcard.getIdentifier().getValue(),
                        challenge(wildcard, Dns01Challenge.class).getDigest());
            }
        } catch (AcmeException | IOException | RuntimeException e) {
            dns.withdrawAll();
            throw e;
        }
    }

    private void validateByDns(List<Authorization> wildcards, JobRun run) throws AcmeException, InterruptedException {
        try {
            if (!run.pause(dns.propagationDelay())) {
                throw new InterruptedException("the renewal is stopping");
            }
            for (Authorization wildcard : wildcards) {
                validate(
                        wildcard,
                        challenge(wildcard, Dns01Challenge.class),
                        "all its DNS servers must have an update within api.acme.dns_propagation_delay");
            }
        } finally {
            dns.withdrawAll();
        }
    }

    private static <T extends Challenge> T challenge(Authorization authorization, Class<T> type) throws AcmeException {
        return authorization
                .findChallenge(type)
                .orElseThrow(() -> new AcmeException("the server does not offer a " + type.getSimpleName() + " for "
                        + authorization.getIdentifier().getValue()));
    }

    private static void validate(Authorization authorization, Challenge challenge, String advice)
            throws AcmeException, InterruptedException {
        challenge.trigger();
        if (challenge.waitForCompletion(STEP_TIMEOUT) != Status.VALID) {
            throw new AcmeException("it could not validate "
                    + authorization.getIdentifier().getValue() + " (" + reason(challenge.getError()) + "); " + advice);
        }
    }

    private static String reason(Optional<Problem> error) {
        return error.map(Problem::toString).orElse("no reason was given");
    }

    /** Trusts the system's authorities and {@code SSL_CERT_FILE} too, as a private ACME server needs, and uses the environment's proxies. */
    private static final class SystemTrustProvider extends GenericAcmeProvider {
        private final SSLContext trust;

        SystemTrustProvider(SSLContext trust) {
            this.trust = trust;
        }

        @Override
        public HttpClient createHttpClient(NetworkSettings network) {
            EnvironmentProxies proxies = new EnvironmentProxies(System.getenv());
            HttpClient.Builder client = HttpClient.newBuilder()
                    .sslContext(trust)
                    .proxy(proxies)
                    .connectTimeout(network.getTimeout())
                    .followRedirects(HttpClient.Redirect.NORMAL);
            proxies.authenticator().ifPresent(client::authenticator);
            return client.build();
        }
    }
}
