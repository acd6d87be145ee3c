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
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders a certificate when there is none or it is due, with backoff after failures. The old one stays in use meanwhile. */
final class Renewal implements ProblemSource, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeApi.PID);
    /** Timers do not follow the wall clock, and the file may be deleted. */
    private static final Duration CHECK_INTERVAL = Duration.ofHours(1);
    /** Let's Encrypt allows five failed validations of a name in an hour. */
    private static final Duration FIRST_BACKOFF = Duration.ofMinutes(2);

    private static final Duration MAX_BACKOFF = Duration.ofHours(6);
    private static final int MAX_REASON_LENGTH = 400;

    private final AcmeSettings settings;
    private final CertificateFile file;
    private final AcmeClient client;
    private final InstantSource clock;
    private final Lane lane;
    private final AtomicBoolean started = new AtomicBoolean();
    private Duration backoff = FIRST_BACKOFF;
    private volatile @Nullable Problem problem;

    Renewal(AcmeSettings settings, CertificateFile file, AcmeClient client, Executors executors) {
        this.settings = settings;
        this.file = file;
        this.client = client;
        clock = executors.clock();
        lane = executors.lane("api.acme", 1);
    }

    /** Begins, once. Any thread. */
    void start() {
        if (started.compareAndSet(false, true)) {
            lane.schedule(Duration.ZERO, this::check);
        }
    }

    private void check() {
        Instant due = file.read().map(issued -> issued.renewAt(settings)).orElse(Instant.EPOCH);
        Duration remaining = Duration.between(clock.instant(), due);
        if (remaining.isNegative() || remaining.isZero()) {
            renew();
        } else {
            lane.schedule(min(remaining, CHECK_INTERVAL), this::check);
        }
    }

    private void renew() {
        attempt(() -> {
            AcmeClient.OpenOrder order = client.begin();
            lane.schedule(order.delay(), () -> attempt(() -> complete(order)));
        });
    }

    private void complete(AcmeClient.OpenOrder order)
            throws AcmeException, IOException, GeneralSecurityException, InterruptedException {
        client.complete(order);
        CertificateFile.Issued issued =
                file.read().orElseThrow(() -> new IOException("the new certificate is unreadable"));
        LOG.info("obtained a certificate for {}, valid until {}", settings.hostNames(), issued.notAfter());
        problem = null;
        backoff = FIRST_BACKOFF;
        // With a wrong clock every new certificate looks due, which must not become a loop of orders.
        lane.schedule(issued.lifetime().dividedBy(10), this::check);
    }

    private interface Step {
        void run() throws AcmeException, IOException, GeneralSecurityException, InterruptedException;
    }

    private void attempt(Step step) {
        try {
            step.run();
        } catch (AcmeException | IOException | GeneralSecurityException | RuntimeException e) {
            failed(e);
        } catch (InterruptedException stopping) {
            Thread.currentThread().interrupt();
        }
    }

    private void failed(Exception cause) {
        Instant now = clock.instant();
        Duration wait = backoff;
        if (cause instanceof AcmeRateLimitedException limited) {
            Duration asked = Duration.between(now, limited.getRetryAfter().orElse(now));
            wait = asked.compareTo(wait) > 0 ? min(asked, Duration.ofDays(7)) : wait;
        }
        backoff = min(backoff.multipliedBy(2), MAX_BACKOFF);
        String text = "no certificate for " + String.join(", ", settings.hostNames()) + " could be obtained from "
                + settings.directory() + ": " + reason(cause) + "; "
                + file.read()
                        .map(old -> "the present one ends at " + old.notAfter())
                        .orElse("TLS listeners refuse connections")
                + ", and the next attempt is at " + now.plus(wait).truncatedTo(ChronoUnit.SECONDS)
                + " or when api.acme changes";
        Problem earlier = problem;
        problem = new Problem("acme-failed", text, earlier == null ? now : earlier.since());
        LOG.warn(text);
        lane.schedule(wait, this::check);
    }

    /** One line of bounded length, because much of it comes from the server. */
    private static String reason(Exception failure) {
        Throwable cause = failure.getCause();
        String text = (failure.getMessage() + (cause == null ? "" : " (" + cause + ")")).replaceAll("\\p{Cntrl}", " ");
        return text.length() > MAX_REASON_LENGTH ? text.substring(0, MAX_REASON_LENGTH) + "…" : text;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }

    @Override
    public List<Problem> problems() {
        Problem now = problem;
        return now == null ? List.of() : List.of(now);
    }

    /** Interrupts a running order. */
    @Override
    public void close() {
        lane.close(Duration.ZERO);
    }
}
