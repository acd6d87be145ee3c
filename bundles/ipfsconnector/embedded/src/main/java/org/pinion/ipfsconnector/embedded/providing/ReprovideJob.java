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
package org.pinion.ipfsconnector.embedded.providing;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows.Round;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.job.Job;
import org.pinion.toolkit.job.JobRun;
import org.pinion.toolkit.job.JobScope;
import org.pinion.toolkit.job.Next;

/** Decides when a reprovide round begins, and fills its queue. {@link #current} is for one thread at a time. */
final class ReprovideJob implements AutoCloseable {
    /** The lifetime of a provider record in the DHT. */
    private static final Duration RECORD_LIFETIME = Duration.ofHours(48);

    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);
    /** Filling the queue takes a fifth of one core. */
    private static final int PACING = 4;

    private final ProvideJobs.Plan plan;
    private final Supplier<@Nullable ProvideSource> repo;
    private final InstantSource clock;
    private final Runnable onFilled;
    private final Job job;
    /** The round whose queue is being filled. */
    private volatile @Nullable Round upcoming;

    private boolean overran;
    /** Belongs to the job. */
    private ProvideRows.@Nullable RoundFill filling;

    /** {@code onFilled} runs when {@link #current} should be called again. */
    ReprovideJob(
            ProvideJobs.Plan plan,
            Supplier<@Nullable ProvideSource> repo,
            Runnable onFilled,
            Parts parts,
            Executors executors) {
        this.plan = plan;
        this.repo = repo;
        this.onFilled = onFilled;
        clock = executors.clock();
        job = Job.define("ipfs.reprovide", JobScope.EVERY_PEER, parts, executors)
                .backoff(new Backoff(RETRY_DELAY, RETRY_DELAY))
                .paced(PACING, Duration.ofMinutes(1))
                .build(this::fill);
    }

    /**
     * Returns the running round, or null if there is none; has the next one filled when it is due. An unfinished round outlasts
     * its interval, so that its last keys are provided too.
     *
     * @param isStalled whether the remaining keys keep failing; they must not hold up the next round
     */
    @Nullable
    Round current(ProvideRows rows, boolean isStalled) {
        if (plan.interval().isZero() || upcoming != null) {
            return null;
        }
        Instant now = clock.instant();
        Round round = rows.round();
        boolean paced = false;
        if (round != null && round.strategy() == plan.strategy()) {
            if (round.began().plus(plan.interval()).isAfter(now)) {
                return round;
            }
            if (rows.nextDue(round, plan.interval()) != null) {
                overran = true;
                if (!isStalled) {
                    return round;
                }
            }
            // Pacing is safe only while others still hold the records of a round that ended in time.
            paced = !overran && round.began().plus(RECORD_LIFETIME).isAfter(now);
        }
        overran = false;
        upcoming = new Round(now, paced, plan.strategy());
        job.wake();
        return null;
    }

    private Next fill(JobRun run) {
        Round round = upcoming;
        if (round == null) {
            return Next.IDLE;
        }
        ProvideSource source = repo.get();
        if (source != null) {
            ProvideRows.RoundFill fill = filling;
            // A failed walk has visited blocks that it did not queue, so the next attempt starts over.
            filling = null;
            if (fill == null || !fill.isFrom(source)) {
                fill = new ProvideRows(source.datastore()).begin(round, source);
            }
            if (fill.fillSome()) {
                filling = fill;
                return Next.NOW;
            }
            run.progress("the round began at " + round.began().truncatedTo(ChronoUnit.SECONDS));
        }
        filling = null;
        upcoming = null;
        onFilled.run();
        return Next.IDLE;
    }

    @Override
    public void close() {
        job.close();
    }
}
