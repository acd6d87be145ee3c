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
package org.pinion.names.common.store;

import java.time.Duration;
import java.time.Instant;
import java.util.Comparator;
import java.util.Map;
import java.util.UUID;
import java.util.random.RandomGenerator;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.toolkit.table.RowFields;

/**
 * Content that is being replicated so that a name can switch to it. It is a lease on the pin: if its peer dies, it ends by itself.
 *
 * @param deadline when it is given up, or when it failed
 * @param owner the user against whose quota the version will count; empty for none
 * @param reservedBytes what it has reserved of that quota just before the switch; otherwise 0
 * @param failure why it was given up; empty while it runs, and if its peer could not report that
 */
public record PublishAttempt(
        String id,
        Cid cid,
        Instant started,
        Instant deadline,
        String author,
        String owner,
        long reservedBytes,
        VersionPolicy policy,
        SourceSequences source,
        String failure)
        implements NameRow {

    /** The deadline of an attempt that runs until another one supersedes it. */
    public static final Instant NO_DEADLINE = Instant.parse("9999-01-01T00:00:00Z");

    /** The failure of an attempt that nobody has finished. */
    public static final String INTERRUPTED = "the client or the peer stopped";

    /** The order in which concurrent attempts take precedence. */
    public static final Comparator<PublishAttempt> OLDEST_FIRST =
            Comparator.comparing(PublishAttempt::started).thenComparing(PublishAttempt::id);

    /** Other peers honor the lease this much longer, because their clocks may be ahead. */
    private static final Duration CLOCK_MARGIN = Duration.ofMinutes(1);

    /** A new attempt with a random ID and without an owner. */
    public static PublishAttempt start(
            RandomGenerator random,
            Cid cid,
            Instant now,
            Instant deadline,
            String author,
            VersionPolicy policy,
            SourceSequences source) {
        UUID id = new UUID(random.nextLong(), random.nextLong());
        return new PublishAttempt(id.toString(), cid, now, deadline, author, "", 0, policy, source, "");
    }

    /** Its ID as an owner. That of its version differs, so that the end of the attempt is no evidence against a version that is late. */
    public String claimId() {
        return claimId(id);
    }

    /** The {@link #claimId()} of the attempt that has led to a version. */
    public static String claimId(String versionId) {
        return "attempt-" + versionId;
    }

    /** This attempt with an owner. */
    public PublishAttempt ownedBy(String user) {
        return new PublishAttempt(id, cid, started, deadline, author, user, reservedBytes, policy, source, failure);
    }

    /** This attempt with a reservation of its owner's quota; 0 withdraws it. */
    public PublishAttempt reserving(long bytes) {
        return new PublishAttempt(id, cid, started, deadline, author, owner, bytes, policy, source, failure);
    }

    /** Until when its pin is needed. */
    Instant leaseEnd() {
        return failure.isEmpty() ? deadline.plus(CLOCK_MARGIN) : Instant.MIN;
    }

    /** Whether it has neither failed nor expired. */
    public boolean isRunning(Instant now) {
        return now.isBefore(leaseEnd());
    }

    /** This attempt, given up. */
    public PublishAttempt failed(String reason, Instant now) {
        return new PublishAttempt(id, cid, started, now, author, owner, 0, policy, source, reason);
    }

    /** The unsigned version that this attempt becomes. */
    public NameVersion succeeded(long sequence, long origin, Instant now) {
        return new NameVersion(
                id,
                cid,
                sequence,
                origin,
                now,
                author,
                owner,
                reservedBytes,
                policy,
                source,
                Map.of(),
                null,
                VersionNotes.NONE);
    }

    static PublishAttempt read(String id, Map<?, ?> row) {
        return new PublishAttempt(
                id,
                RowFields.cid(row),
                RowFields.time(row, "started"),
                RowFields.time(row, "deadline"),
                RowFields.text(row, "author"),
                RowFields.textOrEmpty(row, "owner"),
                RowFields.numberOrZero(row, "reserved"),
                VersionPolicy.read(row),
                SourceSequences.read(row),
                RowFields.text(row, "failure"));
    }

    @Override
    public Map<String, Object> row() {
        Map<String, Object> row = policy.newRow();
        row.putAll(
                Map.of("cid", cid.toString(), "started", started.toEpochMilli(), "deadline", deadline.toEpochMilli()));
        row.putAll(Map.of("author", author, "owner", owner, "source", source.byName(), "failure", failure));
        row.put("reserved", reservedBytes);
        return row;
    }
}
