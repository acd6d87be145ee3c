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
import org.pinion.common.Backoff;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.job.internal.RetryLaterException;
import org.shredzone.acme4j.exception.AcmeException;
import org.shredzone.acme4j.exception.AcmeRateLimitedException;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Orders a certificate when there is none or it is due, with backoff after failures. The old one stays in use meanwhile. */
final class RenewalJob implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger(AcmeApi.PID);

    /** Let's Encrypt allows five failed validations of a name in an hour. */
    private static final Backoff BACKOFF = new Backoff(Duration.ofMinutes(2), Duration.ofHours(6));

    private static final Duration LONGEST_RETRY_AFTER = Duration.ofDays(7);
    private static final int MAX_REASON_LENGTH = 400;

    private final AcmeSettings settings;
    private final CertificateFile file;
    private final AcmeClient client;
    private final InstantSource clock;
    private final Job job;
    private final AtomicBoolean started = new AtomicBoolean();
    private int failures;
    private volatile @Nullable Problem problem;

    RenewalJob(AcmeSettings settings, CertificateFile file, AcmeClient client, Parts parts, Executors executors) {
        this.settings = settings;
        this.file = file;
        this.client = client;
        clock = executors.clock();
        job = Job.define("acme.renewal", JobScope.EVERY_PEER, parts, executors).build(this::renewIfDue);
    }

    /** Begins, once. Any thread. */
    void start() {
        if (started.compareAndSet(false, true)) {
            job.wake();
        }
    }

    private Next renewIfDue(JobRun run) throws InterruptedException {
        Instant due = file.read().map(issued -> issued.renewAt(settings)).orElse(Instant.EPOCH);
        if (due.isAfter(clock.instant())) {
            problem = null;
            run.progress("renews at " + due);
            return Next.at(due, clock);
        }
        try {
            client.obtain(run);
            CertificateFile.Issued issued =
                    file.read().orElseThrow(() -> new IOException("the new certificate is unreadable"));
            LOG.info("obtained a certificate for {}, valid until {}", settings.hostNames(), issued.notAfter());
            run.progress("renews at " + issued.renewAt(settings));
            problem = null;
            failures = 0;
            // With a wrong clock every new certificate looks due, which must not become a loop of orders.
            return Next.after(issued.lifetime().dividedBy(10));
        } catch (AcmeException | IOException | GeneralSecurityException | RuntimeException e) {
            if (run.isStopping()) {
                return Next.IDLE;
            }
            throw new RetryLaterException(reason(e), report(e));
        }
    }

    /** Raises the problem, and returns the delay until the next attempt, which the problem names. */
    private Duration report(Exception cause) {
        Instant now = clock.instant();
        Duration wait = BACKOFF.after(++failures);
        if (cause instanceof AcmeRateLimitedException limited) {
            Duration asked = Duration.between(now, limited.getRetryAfter().orElse(now));
            wait = asked.compareTo(wait) > 0 ? min(asked, LONGEST_RETRY_AFTER) : wait;
        }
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
        return wait;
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
}
