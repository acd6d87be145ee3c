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
package org.pinion.maintenance.scrub;

import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.maintenance.scrub.ResumableWalk.Step;
import org.pinion.maintenance.scrub.ScrubRows.Damage;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.flow.Cursor;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Repairs the damage that the scrub finds, and retries what it could not repair with exponential backoff. Used by the
 * scrub's job, except where noted.
 */
final class DamageRepair {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.scrub");
    private static final Backoff BACKOFF = new Backoff(Duration.ofMinutes(1), Duration.ofMinutes(64));

    /** A lost file damages thousands of blocks, so only the first of a pass are logged and published. */
    private static final int MAX_ANNOUNCED = 20;

    private final ScrubServices services;
    private final ScrubRows rows;
    private final ScrubProgress progress;
    private final BlockTransfer transfer;
    private final AtomicLong unrepaired = new AtomicLong();
    private final AtomicBoolean retryRequested = new AtomicBoolean();
    private volatile @Nullable Damage example;
    private long rounds;
    private Instant retryAt;

    /** The last damage that the running round of retries has tried. */
    private @Nullable Damage position;

    DamageRepair(ScrubServices services, ScrubRows rows, ScrubProgress progress) {
        this.services = services;
        this.rows = rows;
        this.progress = progress;
        transfer = new BlockTransfer(services);
        retryAt = services.now();
        recount();
    }

    private void recount() {
        unrepaired.set(rows.countDamage(null));
        example = next(null);
    }

    private @Nullable Damage next(@Nullable Damage after) {
        try (Cursor<Damage> rest = rows.damage(after)) {
            return rest.next();
        }
    }

    /** The number of damaged blocks that are not repaired, including one that is being repaired. Any thread. */
    long unrepaired() {
        return unrepaired.get();
    }

    /** Damage whose repair has failed, if there is any. Any thread. */
    Optional<Damage> example() {
        return unrepaired.get() == 0 ? Optional.empty() : Optional.ofNullable(example);
    }

    /** Ends the backoff. Any thread. */
    void retrySoon() {
        retryRequested.set(true);
    }

    /** Tries to repair a block that the scrub has just read; returns whether it is intact now. */
    boolean found(Pin pin, Step root, Cid block) {
        Damage damage = new Damage(root.cid(), root.depth(), block, services.now(), "its repair has not finished");
        if (rows.hasDamage(root.cid(), block)) {
            return false;
        }
        // Recorded first, because the node may repair the block by itself, and a repair can be interrupted.
        rows.putDamage(damage);
        unrepaired.incrementAndGet();
        announce("scrub.damaged", damage, "is corrupt or missing");
        if (repair(pin, damage, false)) {
            return true;
        }
        if (position == null) {
            rounds = 0;
            Instant soon = services.now().plus(BACKOFF.first());
            retryAt = unrepaired.get() == 1 || retryAt.isAfter(soon) ? soon : retryAt;
        }
        return false;
    }

    private boolean repair(Pin pin, Damage damage, boolean verifyAgain) {
        try {
            services.node().repairBlock(damage.root(), damage.block(), transfer.fetch(pin, damage.block()));
        } catch (ClusterException failure) {
            Damage left =
                    new Damage(damage.root(), damage.depth(), damage.block(), damage.since(), failure.getMessage());
            rows.putDamage(left);
            example = left;
            return false;
        }
        rows.deleteDamage(damage.root(), damage.block(), verifyAgain);
        unrepaired.decrementAndGet();
        progress.repaired.incrementAndGet();
        announce("scrub.repaired", damage, "is repaired");
        return true;
    }

    private void announce(String type, Damage damage, String what) {
        if (unrepaired.get() + progress.repaired.get() <= MAX_ANNOUNCED) {
            String message = "block " + damage.block() + " of pin " + damage.root() + " " + what;
            LOG.warn("{}", message);
            services.publish(type, message, Map.of("cid", damage.root(), "block", damage.block()));
        }
    }

    /** When {@link #retryNext} has work; empty if there is no damage. */
    Optional<Instant> due() {
        if (retryRequested.getAndSet(false)) {
            rounds = 0;
            retryAt = services.now();
        }
        return unrepaired.get() > 0 || position != null ? Optional.of(retryAt) : Optional.empty();
    }

    /** Retries one block. A pin with a repaired block is verified again, because the blocks below it were not read. */
    void retryNext() {
        Damage damage = next(position);
        if (damage == null) {
            position = null;
            recount();
            retryAt = services.now().plus(BACKOFF.after(++rounds));
            return;
        }
        Optional<Pin> pin = services.held(damage.root(), damage.depth());
        if (pin.isPresent()) {
            repair(pin.get(), damage, true);
        } else {
            rows.deleteDamage(damage.root(), damage.block(), false);
            unrepaired.decrementAndGet();
        }
        position = damage;
    }
}
