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
package org.pinion.cluster.placement;

import java.time.Duration;
import java.time.Instant;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.flow.Cursor;

/**
 * Moves the pins of a live peer to others, in passes, until none depends on it. It continues while other peers are
 * fetching, which their pin timeout bounds, and fails when it stops making progress. Blocks; not thread-safe.
 */
public final class Drain implements AutoCloseable {
    /** Long enough for a write to reach its targets, and for a full target to pass its pin on. */
    static final Duration STALLED = Duration.ofSeconds(20);

    private static final Duration MIN_PAUSE = Duration.ofMillis(500);
    private static final Duration MAX_PAUSE = Duration.ofSeconds(30);
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(5);

    private final DrainPass.Context context;
    private final Supplier<Cursor<Cid>> retained;
    private final Runnable catchUp;
    private final LongSupplier nanoTime;
    private DrainPass.Mode mode = DrainPass.Mode.CHECK;
    private @Nullable DrainPass pass;
    private Instant everywhereSince = Instant.MIN;
    private Instant passBegan = Instant.MIN;
    private long passBeganNanos;
    private long nextPassNanos;
    private long arrivalsBeforePass;
    private long lastCopyingNanos;
    private long total;
    private long remaining;
    private long underReplicated;
    private boolean draining;
    private boolean drained;

    /**
     * Prepares a drain without moving anything.
     *
     * @param retained lists the copies that the peer keeps without being allocated
     * @param catchUp returns when the local pin set has all acknowledged writes
     */
    public Drain(DrainPass.Context context, Supplier<Cursor<Cid>> retained, Runnable catchUp, LongSupplier nanoTime) {
        this.catchUp = catchUp;
        this.context = context;
        this.retained = retained;
        this.nanoTime = nanoTime;
        nextPassNanos = nanoTime.getAsLong();
    }

    public boolean isDrained() {
        return drained;
    }

    public PeerRemoval.Progress progress() {
        return new PeerRemoval.Progress(Math.max(0, total - remaining), remaining, underReplicated, false);
    }

    /**
     * Processes one batch of pins.
     *
     * @return how long to pause before the next call
     * @throws ClusterException NOT_ENOUGH_PEERS if the peer cannot be drained
     */
    public Duration advance() {
        DrainPass current = pass;
        if (current == null) {
            long now = nanoTime.getAsLong();
            if (nextPassNanos - now > 0) {
                return Duration.ofNanos(nextPassNanos - now);
            }
            passBeganNanos = now;
            arrivalsBeforePass = arrivals();
            passBegan = context.now().instant();
            boolean checking = mode == DrainPass.Mode.CHECK;
            current = new DrainPass(context, mode, everywhereSince, checking ? Cursor.empty() : retained.get());
            pass = current;
        }
        if (!current.advance()) {
            pass = null;
            current.close();
            if (mode == DrainPass.Mode.CHECK) {
                checked(current);
            } else {
                moved(current);
            }
        }
        return Duration.ZERO;
    }

    private void checked(DrainPass check) {
        if (check.count(DrainPass.Outcome.BLOCKED) > 0) {
            throw refusal(
                    check,
                    "too few other peers are online with free space. Nothing was changed. Add a peer, free some space or"
                            + " lower the replication factor");
        }
        total = check.allocated();
        remaining = total;
        mode = DrainPass.Mode.MOVE;
        lastCopyingNanos = nanoTime.getAsLong();
        context.allocator().draining().begin(context.leaving());
        draining = true;
    }

    private void moved(DrainPass done) {
        long now = nanoTime.getAsLong();
        if (done.remaining() < remaining || done.count(DrainPass.Outcome.COPYING) > 0) {
            lastCopyingNanos = now;
        }
        remaining = done.remaining();
        total = Math.max(total, remaining);
        underReplicated = Math.max(underReplicated, done.count(DrainPass.Outcome.UNDER_REPLICATED));
        if (remaining == 0) {
            // The pass has not seen what was allocated to the peer after it began.
            catchUp.run();
            drained = arrivals() == arrivalsBeforePass;
        }
        if (done.isEverywhereSafe()) {
            everywhereSince = passBegan.minus(CLOCK_SKEW);
        }
        if (done.count(DrainPass.Outcome.BLOCKED) > 0 && passBeganNanos - lastCopyingNanos > STALLED.toNanos()) {
            throw refusal(
                    done,
                    "no other peer has been fetching them for " + STALLED.toSeconds()
                            + " s. \"ipfs-cluster-ctl status CID\" shows why. Fix that and run this command again");
        }
        nextPassNanos = now + Math.min(MAX_PAUSE.toNanos(), Math.max(MIN_PAUSE.toNanos(), now - passBeganNanos));
    }

    private long arrivals() {
        return context.allocator().draining().arrivals(context.leaving());
    }

    private ClusterException refusal(DrainPass pass, String reason) {
        long atRisk = pass.count(DrainPass.Outcome.BLOCKED);
        return new ClusterException(
                ErrorCode.NOT_ENOUGH_PEERS,
                context.leaving() + " was not removed: " + atRisk + (atRisk == 1 ? " pin" : " pins")
                        + " would have fewer complete copies than replication_factor_min, for example " + pass.example()
                        + ", because " + reason + "; --force removes the peer regardless, which can lose content");
    }

    @Override
    public void close() {
        if (draining) {
            draining = false;
            context.allocator().draining().end(context.leaving());
        }
        if (pass != null) {
            pass.close();
        }
    }
}
