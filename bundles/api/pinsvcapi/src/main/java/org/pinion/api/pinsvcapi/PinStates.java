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
package org.pinion.api.pinsvcapi;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.CopyState;
import org.pinion.spi.placement.ReplicaMover;
import org.pinion.spi.stored.OwnTerms;
import org.pinion.spi.stored.PinStorage;
import org.pinion.spi.stored.StorageWatch;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.StorageRule;
import org.pinion.toolkit.internal.StorageSurvey;

/** Finds the state of pins, so that none is {@code pinned} unless it is stored by the {@link StorageRule}. Any thread. */
record PinStates(
        Part<Members> members,
        Part<org.pinion.spi.state.internal.PinState> pins,
        Part<ReplicaMover> surveys,
        Part<PinStorage> storage,
        Part<ClusterConfig> config) {
    PinStates(Parts parts) {
        this(
                parts.of(Members.class),
                parts.of(org.pinion.spi.state.internal.PinState.class),
                parts.of(ReplicaMover.class),
                parts.of(PinStorage.class),
                parts.of(ClusterConfig.class));
    }

    /** The state by the minimum that the pin set has. It may block on the disk, and for the holders of shards. */
    Optional<PinState> of(GlobalPinInfo info) {
        return PinState.of(
                info.peers().values(),
                () -> pins.get()
                        .get(info.cid())
                        .filter(pin -> pin.type() == PinType.META
                                ? KuboReplies.await(ofFetched(pin)) == PinState.PINNED
                                : isStored(info, pin))
                        .isPresent());
    }

    /** The state by the minimum of one request. It may block on the disk if the content is sharded. */
    CompletionStage<PinState> of(GlobalPinInfo info, Pin requested) {
        boolean isSharded = PinState.isSharded(info.peers().values());
        PinState state = PinState.of(info.peers().values(), () -> isSharded || isStored(info, requested))
                .orElse(PinState.QUEUED);
        return isSharded && state == PinState.PINNED ? ofFetched(requested) : CompletableFuture.completedFuture(state);
    }

    /**
     * The state of a request that has had a complete copy, by its own minimum or the cluster's default. Another owner's terms do not delay it. It may
     * block on the disk.
     */
    CompletionStage<PinState> ofFetched(Pin requested) {
        int own = minimum(requested);
        int wanted = own < 0 ? StorageRule.safeCopies(members.get().snapshot()) : own;
        if (wanted <= 1) {
            return CompletableFuture.completedFuture(PinState.PINNED);
        }
        Pin shared = pins.get().get(requested.cid()).orElse(null);
        if (shared != null && shared.type() == PinType.META) {
            return ofShards(requested, wanted);
        }
        // The holders report on the shared pin, and a direct one says nothing about the blocks below its root.
        if (shared == null || (shared.maxDepth() == 0 && requested.maxDepth() != 0)) {
            return CompletableFuture.completedFuture(PinState.PINNING);
        }
        int minimum = shared.isEverywhere()
                ? wanted
                : Math.min(wanted, shared.options().replicationMin());
        return StorageSurvey.take(
                        StorageRule.Allocation.of(shared),
                        minimum,
                        members.get().snapshot(),
                        peers -> surveys.get().survey(shared, peers))
                .thenApply(survey -> survey.status().isStored() ? PinState.PINNED : PinState.PINNING);
    }

    /** The first status of a watch is that of the first part which is not stored. */
    private CompletionStage<PinState> ofShards(Pin requested, int minimum) {
        PinOptions terms = PinOptions.builder().replication(minimum, minimum).build();
        StorageWatch watch = storage.get().watch(requested.cid(), OwnTerms.of(terms));
        return watch.next(Duration.ZERO)
                .whenComplete((status, failure) -> watch.close())
                .thenApply(status -> status.isStored() ? PinState.PINNED : PinState.PINNING);
    }

    private boolean isStored(GlobalPinInfo info, Pin terms) {
        Members known = members.now();
        StorageRule.Allocation allocation =
                new StorageRule.Allocation(info.allocations().isEmpty(), info.allocations());
        return known != null
                && StorageRule.statusNow(
                                allocation,
                                minimum(terms),
                                known.snapshot(),
                                peer -> stateOf(info.peers().get(peer)))
                        .isStored();
    }

    private int minimum(Pin terms) {
        int own = terms.options().replicationMin();
        if (own != 0) {
            return own;
        }
        ClusterConfig current = config.now();
        return current == null
                ? StorageRule.EVERY_ONLINE_MEMBER
                : current.settings().replicationMin();
    }

    private static CopyState stateOf(@Nullable PeerPinStatus status) {
        return status == null
                ? CopyState.UNKNOWN
                : CopyState.of(status.status(), status.error(), status.attemptCount());
    }
}
