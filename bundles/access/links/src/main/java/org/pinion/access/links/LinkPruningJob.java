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

import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.internal.AgreedTime;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;
import org.pinion.toolkit.table.TableRows;

/** Deletes the rows of expired links and their revocations. Deleting twice does no harm, so every peer that uses links runs it. */
final class LinkPruningJob {
    /** A revocation has to outlast its link on every clock that could still accept the link. */
    private static final Duration GRACE = Duration.ofDays(1);

    private static final Duration INTERVAL = Duration.ofHours(1);
    private static final int BATCH = 200;

    private final LinkStore store;
    private final LinkClock clock;
    private final Job job;

    LinkPruningJob(LinkStore store, LinkClock clock, Parts parts, Executors executors) {
        this.store = store;
        this.clock = clock;
        job = Job.define("links.prune", JobScope.EVERY_PEER, parts, executors)
                .needs(store.links.storage(), parts.of(AgreedTime.class))
                .build(run -> prune());
    }

    void start() {
        job.wake();
    }

    private Next prune() {
        Optional<AgreedTime.Medians> now = clock.read();
        if (now.isEmpty() || store.links.unwritable().isPresent()) {
            return Next.after(INTERVAL);
        }
        Instant limit = now.get().earlier().minus(GRACE);
        // Links go first, so that none is ever left without its revocation.
        boolean hasMore = prune(store.links, link -> link.expires().isBefore(limit))
                || prune(store.revocations, expires -> expires.isBefore(limit));
        return hasMore ? Next.NOW : Next.after(INTERVAL);
    }

    /** Deletes one batch, and returns whether it was full. */
    private static <R> boolean prune(TableRows<R> rows, Predicate<R> isDue) {
        List<String> due = rows.entries("")
                .filter(row -> isDue.test(row.getValue()))
                .map(Map.Entry::getKey)
                .take(BATCH);
        due.forEach(rows::delete);
        return due.size() == BATCH;
    }
}
