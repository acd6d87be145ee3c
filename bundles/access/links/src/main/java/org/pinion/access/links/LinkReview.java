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
package org.pinion.access.links;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.credential.Credentials;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.TrashReach;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.Commits;
import org.pinion.toolkit.table.TableRows;
import org.pinion.toolkit.table.internal.ChangeLogs;

/**
 * The job {@code links.review}: it ends the claims of links that have ended, ends links with their sources, and gives a claim to those that have
 * none. Requests do not wait for it, because they check the source themselves. Only its job calls {@link #step}.
 *
 * @spec bundles/access/links/README.md "Claims"
 */
final class LinkReview {
    private static final SingleRow<ChangeLogs.Place> PLACE =
            ChangeLogs.declare("links/place", "how far the review of share links has followed the changes");

    private static final Duration INTERVAL = Duration.ofSeconds(10);

    /** A record or a pin may follow its link by a moment, so its absence counts only after this time. */
    private static final Duration PATIENCE = Duration.ofMinutes(1);

    /** The pin of an expired link is in the trash, where an erasure of its source finds it by this row. */
    private static final Duration MIN_SOURCE_RETENTION = Duration.ofDays(1);

    private final Credentials<LinkRow> links;
    private final TableRows<LinkSource> sources;
    private final LinkOrigins origins;
    private final LinkClaims claims;
    private final Executors executors;
    private final Commits commits;
    private final Part<PinOwners> pins;
    private final Part<Members> members;
    private final Part<TrashReach> trash;
    private final ChangeLogs logs;

    /** What the last review has seen; null if it has left something to do. */
    private @Nullable Inputs reviewed;

    private Instant nextDeletion = Instant.MAX;

    /** By the ID of a link, since when something of it has been missing. It has at most as many entries as there are links. */
    private Map<String, Long> missingSinceNanos = Map.of();

    /** A review depends on the records and pins, and on the members, among which the links are divided. */
    private record Inputs(ChangeLogs.@Nullable Place place, List<MemberState> peers) {}

    LinkReview(
            Credentials<LinkRow> links,
            TableRows<LinkSource> sources,
            LinkOrigins origins,
            LinkClaims claims,
            Parts parts,
            Executors executors) {
        this.links = links;
        this.sources = sources;
        this.origins = origins;
        this.claims = claims;
        this.executors = executors;
        commits = new Commits(parts);
        pins = parts.of(PinOwners.class);
        members = parts.of(Members.class);
        trash = parts.of(TrashReach.class);
        logs = new ChangeLogs(parts, PLACE);
    }

    Next step(JobRun run) {
        Instant now = commits.isBehind() ? null : pins.get().agreedTime().orElse(null);
        Inputs inputs = new Inputs(logs.end(), members.get().snapshot().peers());
        if (now == null) {
            reviewed = null;
            missingSinceNanos = Map.of();
        } else if (inputs.equals(reviewed) && !now.isAfter(nextDeletion)) {
            return Next.after(INTERVAL);
        } else {
            reviewed = null;
            boolean isDone = reviewLinks(run, now);
            deleteExpiredSources(run, now);
            reviewed = isDone && inputs.place() != null ? inputs : null;
        }
        if (links.rows().isEmpty() && sources.isEmpty()) {
            reviewed = null;
            return Next.IDLE;
        }
        return Next.after(INTERVAL);
    }

    /** Returns whether nothing is left to do until something changes. */
    private boolean reviewLinks(JobRun run, Instant now) {
        Map<String, Long> missing = new HashMap<>();
        boolean hasFailed = false;
        for (LinkRow link :
                links.list("").filter(link -> isMine(run, link.id())).take(Integer.MAX_VALUE)) {
            try {
                if (!run.isStopping() && now.isBefore(link.expires())) {
                    review(link, missing);
                }
            } catch (RuntimeException e) {
                hasFailed = true;
                run.partlyFailed(e);
            }
        }
        missingSinceNanos = missing;
        return !hasFailed && !run.isStopping() && missing.isEmpty();
    }

    private void deleteExpiredSources(JobRun run, Instant now) {
        nextDeletion = Instant.MAX;
        Duration retention = trash.get().reach(MIN_SOURCE_RETENTION);
        for (LinkSource source :
                sources.scan("").filter(row -> isMine(run, row.link())).take(Integer.MAX_VALUE)) {
            Instant due = source.expires().plus(retention);
            if (due.isBefore(now)) {
                sources.delete(source.key());
            } else if (due.isBefore(nextDeletion)) {
                nextDeletion = due;
            }
        }
    }

    private static boolean isMine(JobRun run, String id) {
        return run.isMine(id.getBytes(StandardCharsets.UTF_8));
    }

    private void review(LinkRow link, Map<String, Long> missing) {
        LinkSource source = claims.sourceOf(link).orElse(null);
        if (links.isRevoked(link)) {
            if (source != null) {
                claims.endClaim(source, ClaimEnd.Reason.DELETED);
            }
        } else if (source == null) {
            if (origins.isKept(link.root()) && hasBeenMissing(link, missing)) {
                claims.begin(
                        link,
                        origins.choose(link.root(), link.user(), link.label()).orElse(null));
            }
        } else {
            review(link, source, missing);
        }
    }

    private void review(LinkRow link, LinkSource source, Map<String, Long> missing) {
        LinkOrigins.State state = origins.state(source);
        LinkSource.Origin origin = source.origin();
        boolean isGone = state == LinkOrigins.State.ENDED
                || (origin != null && origin.replaceable() && origins.wasDeletedLater(origin, link.created()));
        if (isGone || (state == LinkOrigins.State.MISSING && hasBeenMissing(link, missing))) {
            claims.endWithSource(source);
        } else if (state == LinkOrigins.State.KEPT) {
            claims.follow(link, source);
        } else if (state == LinkOrigins.State.RELEASED) {
            claims.markReleased(source);
        }
    }

    private boolean hasBeenMissing(LinkRow link, Map<String, Long> missing) {
        long since = missingSinceNanos.getOrDefault(link.id(), executors.nanoTime());
        missing.put(link.id(), since);
        return executors.nanoTime() - since >= PATIENCE.toNanos();
    }
}
