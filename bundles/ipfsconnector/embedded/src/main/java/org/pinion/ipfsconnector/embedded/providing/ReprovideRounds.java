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
import java.util.concurrent.CancellationException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows.Round;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Decides when a reprovide round begins, and fills its queue on a worker. Owned by the scheduler's lane. */
final class ReprovideRounds implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.ipfsconnector.embedded");
    /** The lifetime of a provider record in the DHT. */
    private static final Duration RECORD_LIFETIME = Duration.ofHours(48);

    private static final Duration RETRY_DELAY = Duration.ofMinutes(5);

    private final ProvideScheduler.Plan plan;
    private final Executors executors;
    private final Lane lane;
    private final Consumer<Duration> runWithin;
    private final Workers builder;
    private volatile boolean closed;
    private boolean building;
    private long buildAfterNanos;

    /** {@code runWithin} asks the scheduler to call {@link #current} again within a delay. */
    ReprovideRounds(ProvideScheduler.Plan plan, Executors executors, Lane lane, Consumer<Duration> runWithin) {
        this.plan = plan;
        this.executors = executors;
        this.lane = lane;
        this.runWithin = runWithin;
        buildAfterNanos = executors.nanoTime();
        builder = executors.workers("ipfsconnector.embedded.rounds", 1, 1);
    }

    /** Returns the running round, or null if there is none; starts to build the next one when it is due. */
    @Nullable
    Round current(ProvideRows rows, ProvideSource source) {
        if (plan.interval().isZero() || building) {
            return null;
        }
        Instant now = executors.clock().instant();
        Round round = rows.round();
        boolean sameStrategy = round != null && round.strategy() == plan.strategy();
        if (round != null && sameStrategy && round.began().plus(plan.interval()).isAfter(now)) {
            return round;
        }
        long waitNanos = buildAfterNanos - executors.nanoTime();
        if (waitNanos > 0) {
            runWithin.accept(Duration.ofNanos(waitNanos));
            return null;
        }
        // Pacing is safe only while others still hold the records of a complete earlier round.
        boolean paced = round != null
                && sameStrategy
                && round.began().plus(RECORD_LIFETIME).isAfter(now)
                && rows.nextDue(round, plan.interval()) == null;
        build(rows, source, new Round(now, paced, plan.strategy()));
        return null;
    }

    private void build(ProvideRows rows, ProvideSource source, Round round) {
        building = true;
        builder.call("the previous reprovide round is still being prepared", () -> {
                    rows.begin(round, source, this::checkOpen);
                    return null;
                })
                .whenComplete((none, failure) -> lane.executeAlways(() -> {
                    building = false;
                    if (failure != null) {
                        LOG.debug("cannot prepare the reprovide round: {}", failure.getMessage());
                        buildAfterNanos = executors.nanoTime() + RETRY_DELAY.toNanos();
                    }
                    runWithin.accept(Duration.ZERO);
                }));
    }

    private void checkOpen() {
        if (closed) {
            throw new CancellationException("the IPFS node is closing");
        }
    }

    @Override
    public void close() {
        closed = true;
        builder.close();
    }
}
