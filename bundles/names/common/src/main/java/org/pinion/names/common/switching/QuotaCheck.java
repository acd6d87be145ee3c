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
package org.pinion.names.common.switching;

import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.exec.Executors;

/**
 * Decides whether one attempt fits into its owner's quota. For one thread; blocks.
 *
 * <p>An attempt writes a reservation of its size, and then reads those of its owner's other attempts. Under Raft, at least one of
 * two concurrent attempts therefore sees the other. If they do not fit together, the younger one withdraws its reservation, and
 * both wait. A reservation of another attempt never causes a refusal, because that attempt may still fail.
 */
final class QuotaCheck {

    private static final String UNKNOWN_SIZE = "no holder has reported its size, which the quota needs";

    private final VersionQuota quota;
    private final NameStore store;
    private final SwitchRules rules;
    private final Executors executors;
    private final String name;

    private PublishAttempt attempt;
    private String obstacle = UNKNOWN_SIZE;

    /** Throws {@link QuotaExceededException} if not even one byte is free. */
    QuotaCheck(VersionSwitch.Services services, VersionSwitch.Request request, SwitchRules rules) {
        this.rules = rules;
        quota = services.quota();
        store = services.store();
        executors = services.executors();
        name = request.name();
        attempt = request.attempt();
        quota.requireRoomInTrash(attempt);
        budget(store.get(name)).ifPresent(budget -> budget.check(1));
    }

    /**
     * Whether the name may switch now.
     *
     * @param hasEnoughCopies without them nothing is reserved, so that slow content does not delay its owner's other publishes
     * @throws QuotaExceededException if the size, or what this peer has fetched of the content, is too large
     */
    boolean allowsSwitch(boolean hasEnoughCopies) {
        VersionQuota.Budget budget = budget(store.get(name)).orElse(null);
        if (budget == null) {
            return hasEnoughCopies;
        }
        OptionalLong size = quota.size(attempt.cid());
        budget.check(size.orElseGet(() -> quota.fetchedBytes(attempt.cid())));
        if (!hasEnoughCopies || size.isEmpty()) {
            reserve(0);
            return false;
        }
        obstacle = "another publish of " + attempt.owner() + " has reserved the quota that it needs";
        return reserveBesideOthers(size.getAsLong());
    }

    /** Content that the name keeps already needs no quota, so a user who is over the quota can still roll back. */
    private Optional<VersionQuota.Budget> budget(VersionHistory history) {
        return history.kept().contains(attempt.cid()) ? Optional.empty() : rules.budget(history, attempt);
    }

    /** The attempt with its reservation. */
    PublishAttempt attempt() {
        return attempt;
    }

    /** Why content with enough copies has not been allowed to switch. */
    String obstacle() {
        return obstacle;
    }

    private boolean reserveBesideOthers(long bytes) {
        while (true) {
            // The reservations are read before the usage, so a version that switches in between counts twice instead of
            // not at all.
            List<VersionHistory> histories = quota.readHistories(attempt.owner());
            List<PublishAttempt> others = otherReservations(histories);
            long needed = bytes
                    + others.stream().mapToLong(PublishAttempt::reservedBytes).sum()
                    + ReservedBytes.unmeasured(histories, attempt.owner(), quota::size);
            boolean fits = fits(needed);
            if (!fits && others.stream().anyMatch(other -> PublishAttempt.OLDEST_FIRST.compare(other, attempt) < 0)) {
                reserve(0);
                return false;
            }
            if (attempt.reservedBytes() == bytes) {
                return fits;
            }
            reserve(bytes);
        }
    }

    /** False also if the name has switched meanwhile, because the budget may then count a released version twice. */
    private boolean fits(long bytes) {
        VersionHistory history = store.get(name);
        return budget(history).map(budget -> budget.fits(bytes)).orElse(true)
                && history.kept().equals(store.get(name).kept());
    }

    private void reserve(long bytes) {
        if (attempt.reservedBytes() != bytes) {
            attempt = attempt.reserving(bytes);
            store.put(name, attempt);
        }
    }

    private List<PublishAttempt> otherReservations(List<VersionHistory> histories) {
        return ReservedBytes.attempts(
                        histories, attempt.owner(), executors.clock().instant())
                .filter(other -> !other.id().equals(attempt.id()))
                .toList();
    }
}
