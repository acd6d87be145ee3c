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
package org.pinion.cluster.pinning;

import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.cluster.common.ConsensusGateway;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.AgreedClock;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.owners.PinDerivation;
import org.pinion.cluster.owners.SavedOwners;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.internal.MemberAgreement;
import org.pinion.toolkit.internal.OperatorPins;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Makes one pin agree with its owners: strengthens, weakens, removes or recreates it. Any thread but event loops. */
final class OwnerReconciler {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private final Executors executors;
    private final Part<ClusterConfig> config;
    private final Part<MemberAgreement> agreement;
    private final Part<RecordCommits> records;
    private final ConsensusGateway gateway;
    private final PinWriter pins;
    private final PinRemover remover;
    private final AgreedClock clock;
    private volatile OptionalLong readyNanos = OptionalLong.empty();

    OwnerReconciler(LocalPeer peer, ConsensusGateway gateway, PinWriter pins, PinRemover remover) {
        executors = peer.executors();
        config = peer.part(ClusterConfig.class);
        agreement = peer.part(MemberAgreement.class);
        records = peer.part(RecordCommits.class);
        this.gateway = gateway;
        this.pins = pins;
        this.remover = remover;
        clock = new AgreedClock(peer);
    }

    void peerReady() {
        readyNanos = OptionalLong.of(executors.nanoTime());
    }

    /** Whether this peer may change pins on its own initiative. */
    boolean isActive() {
        return readyNanos.isPresent()
                && !config.get().settings().followerMode()
                && gateway.isCaughtUp()
                && !lacksRecords();
    }

    /** A full peer stores an end ahead of the rows before it, which may name further owners. A third-party consensus may have no records. */
    private boolean lacksRecords() {
        RecordCommits commits = records.now();
        return commits != null && commits.isBehind();
    }

    /** Whether this peer may remove pins on its own initiative. It may not while an expiry or an owner's end could be from a removed peer. */
    boolean mayRemove() {
        return MemberAgreement.allowsDeletion(agreement.now()) && !lacksRecords();
    }

    /** See {@link PinOwners#agreedTime}. */
    Optional<Instant> agreedTime() {
        return hasListened() ? clock.now() : Optional.empty();
    }

    /** See {@link PinOwners#medianTime}. */
    Optional<Instant> medianTime() {
        return clock.medians().map(medians -> medians.later());
    }

    /** A peer that has just started may be about to hear of members and changes that it never knew. */
    private boolean hasListened() {
        return isActive()
                && executors.nanoTime() - readyNanos.orElseThrow()
                        >= 2 * config.get().settings().monitorPingInterval().toNanos();
    }

    /** The time on the member's clock that is furthest ahead. Empty as {@link #agreedTime} is. */
    Optional<Instant> latestTime() {
        return hasListened() ? clock.latest() : Optional.empty();
    }

    /** The agreed time is never later than this peer's, so most pins are decided without it. */
    private boolean hasExpired(Pin pin) {
        return !ShardedPins.isPart(pin)
                && pin.isExpired(executors.clock().instant())
                && agreedTime().filter(pin::isExpired).isPresent();
    }

    private Ownership withoutExpiredOperator(Ownership ownership) {
        Pin operators = ownership.operators();
        return operators != null && ownership.isShared() && hasExpired(operators)
                ? ownership.withOperators(null)
                : ownership;
    }

    /** Whether the pin needs no write. */
    boolean isSettled(Ownership ownership) {
        Pin stored = ownership.stored();
        return stored == null
                ? ownership.isEmpty()
                : !ownership.restored() && PinDerivation.isSettled(withoutExpiredOperator(ownership), stored);
    }

    /** Adjusts or removes a pin that exists. */
    CompletionStage<Boolean> adjust(Cid cid) {
        return adjust(cid, InlinePermit.NONE);
    }

    /** As {@link #adjust(Cid)}, but may write inline. */
    CompletionStage<Boolean> adjust(Cid cid, InlinePermit permit) {
        return pins.change(cid, ownership -> adjust(ownership, permit).thenApply(pin -> true));
    }

    /** See {@link OperatorPins#release}. */
    CompletionStage<Boolean> releaseOperator(Cid cid, String name) {
        return pins.change(cid, ownership -> {
            Pin own = ownership.operators();
            return own == null || !own.options().name().equals(name)
                    ? CompletableFuture.completedFuture(false)
                    : adjust(ownership.withOperators(null), InlinePermit.NONE).thenApply(pin -> true);
        });
    }

    private CompletionStage<?> adjust(Ownership read, InlinePermit permit) {
        Ownership ownership = withoutExpiredOperator(read);
        Pin stored = ownership.stored();
        if (stored == null) {
            return CompletableFuture.completedFuture(true);
        }
        Pin derived = ownership.isEmpty() ? stored : pins.derive(ownership, stored);
        if (hasExpired(derived)) {
            return remover.release(
                    ownership, "it expired at " + derived.options().expireAt(), permit);
        }
        if (ownership.isEmpty()) {
            return remover.release(ownership, PinRemover.withoutOwners(ownership.listed()), permit);
        }
        if (PinDerivation.isSettled(ownership, stored)) {
            return CompletableFuture.completedFuture(true);
        }
        boolean addsOwner = !ownership.listed().containsAll(PinDerivation.listed(ownership));
        return pins.put(
                ownership,
                derived,
                addsOwner ? PinWrite.Intent.OWNER : PinWrite.Intent.ADJUST,
                PinWriter.Placing.BEST_EFFORT,
                permit);
    }

    /** Writes the pin of owners that have none, preferably on its former holders. */
    CompletionStage<Boolean> recreate(Cid cid, List<PeerId> holders) {
        return pins.change(cid, ownership -> {
            Pin pin = ownership.stored() != null || ownership.isEmpty()
                    ? null
                    : pins.derive(
                            ownership,
                            Pin.of(cid, PinOptions.NONE)
                                    .withTimestamp(executors.clock().instant()));
            if (pin == null || hasExpired(pin)) {
                return adjust(ownership, InlinePermit.NONE).thenApply(done -> true);
            }
            pins.refuseIfBlocked(ownership);
            return pins.put(
                            ownership,
                            PinWriter.preferring(pin, holders),
                            PinWrite.Intent.OWNER,
                            PinWriter.Placing.ALLOCATE)
                    .thenApply(written -> {
                        LOG.warn(
                                "{} was missing from the pin set, and is pinned again for {}",
                                cid,
                                PinDerivation.listed(ownership));
                        return true;
                    });
        });
    }

    /** Brings back the owners of a pin that was restored while their source was not running. Blocks. */
    CompletionStage<Boolean> completeRestore(Ownership read) {
        Cid cid = read.cid();
        read.listed().forEach(owner -> pins.sources().require(owner.kind(), cid));
        SavedOwners saved = new SavedOwners(
                pins.sources(),
                pins.derive(read, Objects.requireNonNull(read.stored())),
                clock.now().orElse(Instant.MIN));
        saved.bringBack(OwnerMarks.exportedAt(Objects.requireNonNull(read.stored())), false);
        if (!saved.isFinal()) {
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the owners of the imported pin " + cid + " return when a member has its content");
        }
        saved.missing().forEach(missing -> LOG.warn("the import has not restored {}", missing));
        return pins.change(cid, present -> {
            if (!present.versions().equals(read.versions())) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, "it has changed during its restore");
            }
            Ownership all = saved.addTo(present);
            return pins.put(
                            all,
                            pins.derive(all, Objects.requireNonNull(all.stored())),
                            PinWrite.Intent.OWNER,
                            PinWriter.Placing.BEST_EFFORT)
                    .thenApply(written -> true);
        });
    }
}
