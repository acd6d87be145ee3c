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
package org.pinion.names.publisher.publishing;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.publisher.store.PublishAttempt;
import org.pinion.names.publisher.store.VersionHistory;
import org.pinion.names.publisher.store.VersionPolicy;
import org.pinion.spi.access.ByteQuotas;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** Checks new versions against their owners' quotas on bytes. Any thread; may block on the disk. */
public final class VersionQuota {
    /** A direct pin that has become recursive keeps the size of its one block for less than this time. */
    private static final Duration SIZE_DELAY = Duration.ofSeconds(5);

    private final Part<ByteQuotas> quotas;
    private final Part<PinSizes> sizes;
    private final Part<Pinset> pinset;
    private final Part<IpfsConnector> ipfs;
    private final Executors executors;

    /**
     * A user's quota as it applies to a new version.
     *
     * @param usedBytes the usage without the versions that the new one releases
     */
    public record Budget(String user, long usedBytes, long allowedBytes) {
        /** Throws {@link QuotaExceededException} unless content of at least that size fits. */
        public void check(long bytes) {
            if (bytes > allowedBytes - usedBytes) {
                throw new QuotaExceededException(
                        "the quota of " + user + " is exceeded: " + usedBytes + " of " + allowedBytes
                                + " allowed bytes are used, and the version needs at least " + bytes
                                + " more; keep fewer versions with --keep, or ask an administrator for a larger quota",
                        "bytes",
                        usedBytes,
                        allowedBytes);
            }
        }
    }

    /** Looks its services up when they are needed. */
    public VersionQuota(Parts parts, Executors executors) {
        quotas = parts.of(ByteQuotas.class);
        sizes = parts.of(PinSizes.class);
        pinset = parts.of(Pinset.class);
        ipfs = parts.of(IpfsConnector.class);
        this.executors = executors;
    }

    /** The budget for a new version of a name; empty if it has no owner, or the owner's bytes are not limited. */
    public Optional<Budget> budget(VersionHistory history, String owner, VersionPolicy policy) {
        if (owner.isEmpty()) {
            return Optional.empty();
        }
        return quotas.get().allowance(owner).map(allowance -> {
            long releasedBytes = history.keptVersions().stream()
                    .skip(policy.keep() - 1L)
                    .filter(version -> version.owner().equals(owner))
                    .mapToLong(version -> sizes.get().size(version.cid()).orElse(0))
                    .sum();
            return new Budget(owner, Math.max(0, allowance.usedBytes() - releasedBytes), allowance.allowedBytes());
        });
    }

    /** Begins to check an attempt whose content is not pinned for it yet. Fails if not even one byte is free. */
    Check begin(VersionHistory history, PublishAttempt attempt) {
        budgetFor(history, attempt).ifPresent(budget -> budget.check(1));
        boolean isDirect = pinset.get()
                .get(attempt.cid())
                .filter(pin -> pin.maxDepth() == 0)
                .isPresent();
        return new Check(attempt, executors.nanoTime() + (isDirect ? SIZE_DELAY.toNanos() : 0));
    }

    /** Content that the name keeps already needs no quota, so a user who is over the quota can still roll back. */
    private Optional<Budget> budgetFor(VersionHistory history, PublishAttempt attempt) {
        return history.kept().contains(attempt.cid())
                ? Optional.empty()
                : budget(history, attempt.owner(), attempt.policy());
    }

    /** The check of one attempt. */
    final class Check {
        private final PublishAttempt attempt;
        private final long sizeValidFromNanos;

        private Check(PublishAttempt attempt, long sizeValidFromNanos) {
            this.attempt = attempt;
            this.sizeValidFromNanos = sizeValidFromNanos;
        }

        /**
         * Whether the version fits; false while its size is unknown.
         *
         * @throws QuotaExceededException if its size, or what this peer has fetched of it, is too large
         */
        boolean passes(VersionHistory history) {
            Budget budget = budgetFor(history, attempt).orElse(null);
            if (budget == null) {
                return true;
            }
            OptionalLong size = sizes.get().size(attempt.cid());
            budget.check(size.orElseGet(() -> fetchedBytes(attempt.cid())));
            return size.isPresent() && executors.nanoTime() - sizeValidFromNanos >= 0;
        }
    }

    private long fetchedBytes(Cid cid) {
        return ipfs.now() instanceof PinMeter meter ? meter.fetchedBytes().getOrDefault(cid, 0L) : 0;
    }
}
