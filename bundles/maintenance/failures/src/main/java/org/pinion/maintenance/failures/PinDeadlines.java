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
package org.pinion.maintenance.failures;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.failures.FailureRecords.Failure;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.config.GoDuration;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.pintracker.PinErrors;
import org.pinion.spi.pintracker.internal.PinFailurePolicy;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records this peer's failures, and ends the retries of a pin that has failed for longer than its deadline. The time counts
 * from the first failure and not from the creation of the pin, so a new holder of an old pin gets the whole time.
 * Thread-safe.
 */
final class PinDeadlines implements PinFailurePolicy {
    static final String METADATA_KEY = "pinion.deadline";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.failures");

    private final MaintenanceParts services;
    private final FailureRecords records;
    private volatile Duration defaultDeadline;
    private volatile Runnable onCount = () -> {};

    /** The number of rows, and of those past their deadline; exact after {@link #recount}. */
    private final AtomicLong failing = new AtomicLong();

    private final AtomicLong pastDeadline = new AtomicLong();
    private volatile Instant pastDeadlineSince;

    PinDeadlines(MaintenanceParts services, FailureRecords records, Duration defaultDeadline) {
        this.services = services;
        this.records = records;
        this.defaultDeadline = defaultDeadline;
        pastDeadlineSince = services.now();
    }

    /** Sets what is called after {@link #hasFailures} may have changed, before the tracker reports the failure. */
    void onCount(Runnable listener) {
        onCount = listener;
    }

    void setDefaultDeadline(Duration deadline) {
        defaultDeadline = deadline;
    }

    /** The number of pins that this peer no longer retries because of their deadline. */
    long pastDeadline() {
        return Math.max(pastDeadline.get(), 0);
    }

    Instant pastDeadlineSince() {
        return pastDeadlineSince;
    }

    @Override
    public synchronized String review(Pin pin, String error, int attempts) {
        try {
            return services.store.now() == null ? error : record(pin, error, attempts);
        } catch (ClusterException e) {
            LOG.debug("the failure of {} is not recorded, so it is retried: {}", pin.cid(), e.getMessage());
            return error;
        }
    }

    private String record(Pin pin, String error, int attempts) {
        Instant now = services.now();
        Failure earlier = records.get(pin.cid()).orElse(null);
        Instant since = earlier == null || attempts <= 1 ? now : earlier.since();
        Failure failure = new Failure(pin.cid(), since, withDeadline(pin, error, since, now));
        records.put(failure);
        boolean wasPast = earlier != null && earlier.isPastDeadline();
        if (failure.isPastDeadline() && !wasPast) {
            if (pastDeadline.get() <= 0) {
                pastDeadlineSince = now;
            }
            services.publish(
                    "failures.deadline",
                    "pin " + pin.cid() + " is no longer retried: its deadline passed",
                    Map.of("cid", pin.cid()));
        }
        count(earlier, -1);
        count(failure, 1);
        onCount.run();
        return failure.error();
    }

    private String withDeadline(Pin pin, String error, Instant since, Instant now) {
        String own = pin.options().metadata().get(METADATA_KEY);
        Duration deadline;
        try {
            deadline = own == null ? defaultDeadline : GoDuration.parse(own);
        } catch (IllegalArgumentException malformed) {
            return error + " (the pin has no deadline, because its " + METADATA_KEY + " is not a duration such as 24h)";
        }
        // Pinning the content again restarts the deadline.
        Instant pinned = pin.timestamp();
        Instant start = pinned != null && pinned.isAfter(since) ? pinned : since;
        if (deadline.compareTo(Duration.ZERO) <= 0
                || now.isBefore(start.plus(deadline))
                || PinErrors.isPermanent(error)) {
            return error;
        }
        return PinErrors.DEADLINE_PASSED + ": no longer retried after failing for " + GoDuration.format(deadline)
                + "; the last error was: " + error;
    }

    private void count(@Nullable Failure failure, int by) {
        if (failure != null) {
            failing.addAndGet(by);
            pastDeadline.addAndGet(failure.isPastDeadline() ? by : 0);
        }
    }

    /** Never blocks. */
    boolean hasFailures() {
        return failing.get() > 0;
    }

    synchronized void forget(Cid cid) {
        records.get(cid).ifPresent(failure -> {
            records.delete(cid);
            count(failure, -1);
            onCount.run();
        });
    }

    synchronized void recount() {
        Cursor<Failure> all = records.list();
        failing.set(0);
        pastDeadline.set(0);
        all.forEach(failure -> count(failure, 1));
        onCount.run();
    }
}
