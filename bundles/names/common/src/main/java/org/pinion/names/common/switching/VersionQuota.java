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
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.store.NameStore;
import org.pinion.names.common.store.NameVersion;
import org.pinion.names.common.store.PublishAttempt;
import org.pinion.names.common.store.VersionHistory;
import org.pinion.names.common.store.VersionNotes;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.QuotaExceededException;
import org.pinion.spi.capacity.PinMeter;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;

/** Tells how much of their owners' quotas on bytes new versions may use, and how much they need. Any thread; may block on the disk. */
public final class VersionQuota {

    private final NameStore store;
    private final List<NameStore> allStores;
    private final Guards guards;
    private final Part<PinSizes> sizes;

    private final Part<IpfsConnector> ipfs;

    /**
     * A user's quota as it applies to a new version.
     *
     * @param usedBytes the usage without the versions that the new one releases
     * @param remedy how the version could fit, as the beginning of a sentence
     */
    public record Budget(String user, long usedBytes, long allowedBytes, String remedy) {
        /** The same budget for a version that spares the last good one, unless its command has a flag. */
        public Budget sparing(String flag) {
            return new Budget(user, usedBytes, allowedBytes, sparedRemedy(flag));
        }

        boolean fits(long bytes) {
            return bytes <= allowedBytes - usedBytes;
        }

        /** Throws {@link QuotaExceededException} unless content of at least that size fits. */
        public void check(long bytes) {
            if (!fits(bytes)) {
                throw new QuotaExceededException(
                        "the quota of " + user + " is exceeded: " + usedBytes + " of " + allowedBytes
                                + " allowed bytes are used, and the version needs at least " + bytes
                                + " more; " + remedy + ", or ask an administrator for a larger quota",
                        "bytes");
            }
        }
    }

    /** The way on for a version that does not fit beside the last good one. */
    public static String sparedRemedy(String flag) {
        return "the last good version stays, because this one may have shrunk to a fraction of it; if that is intended, pass "
                + flag;
    }

    /** For the names of one store. The stores of other namespaces are services, because their versions share the quota. */
    public VersionQuota(NameStore store, Parts parts) {
        this.store = store;
        allStores = parts.all(NameStore.class, () -> {});
        guards = new Guards(parts);
        sizes = parts.of(PinSizes.class);

        ipfs = parts.of(IpfsConnector.class);
    }

    /** The budget for a new version of a name; empty if it has no owner, or the owner's bytes are not limited. */
    public Optional<Budget> budget(VersionHistory history, String owner, VersionPolicy policy, VersionNotes notes) {
        return budget(
                owner,
                history.plan(null, policy.keptCount(), notes).released().stream()
                        .filter(version -> version.owner().equals(owner))
                        .map(NameVersion::cid)
                        .toList());
    }

    /** The budget for a version after which its owner is no longer charged for the {@code released} content. */
    public Optional<Budget> budget(String owner, List<Cid> released) {
        if (owner.isEmpty()) {
            return Optional.empty();
        }
        return guards.allowance(owner).map(allowance -> {
            long releasedBytes = released.stream()
                    .mapToLong(cid -> sizes.get().size(cid).orElse(0))
                    .sum();
            return new Budget(
                    owner,
                    Math.max(0, allowance.usedBytes() - releasedBytes),
                    allowance.allowedBytes(),
                    "keep fewer versions with --keep");
        });
    }

    void requireRoomInTrash(PublishAttempt attempt) {
        guards.requireRoomInTrash(attempt.owner(), attempt.cid());
    }

    /** The histories in all namespaces that can count against a user's quota, as the records have them now. */
    List<VersionHistory> readHistories(String user) {
        return Stream.concat(Stream.of(store), allStores.stream())
                .distinct()
                .flatMap(one -> one.readOfUser(user).stream())
                .toList();
    }

    /** The size of content, if a holder has reported it to this peer. */
    public OptionalLong size(Cid cid) {
        return sizes.get().sizeAtDepth(Pin.of(cid, PinOptions.NONE));
    }

    /** What this peer has fetched of content that is not complete. */
    long fetchedBytes(Cid cid) {
        return ipfs.now() instanceof PinMeter meter ? meter.fetchedBytes().getOrDefault(cid, 0L) : 0;
    }
}
