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
package org.pinion.cluster.backup;

import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.common.PinsetWriter;
import org.pinion.cluster.pinning.PinRules;
import org.pinion.cluster.pinning.RequestMetadata;
import org.pinion.cluster.placement.PinAllocator;
import org.pinion.cluster.placement.PinMover;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.access.RequestedPins;
import org.pinion.spi.config.ClusterConfig;
import org.pinion.spi.config.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.part.Part;

/** Writes pins from a backup or from another cluster into the pin set, changing them as little as possible. */
final class PinRestorer {
    private final PinsetWriter writer;
    private final PinAllocator allocator;
    private final PinMover mover;
    private final NonBlockingCalls calls;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<RequestedPins> requests;

    PinRestorer(LocalPeer peer, PinsetWriter writer, PlacementModule placement) {
        this.writer = writer;
        allocator = placement.allocator();
        mover = placement.mover();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        requests = peer.part(RequestedPins.class);
        calls = new NonBlockingCalls(peer, config, consensus);
    }

    /** Refuses writes on a peer in follower mode. */
    void checkWritable() {
        PinRules.checkWritable(config.get().settings());
    }

    /**
     * Adapts a saved pin to this cluster. It gets default options where it has none. A stored pin keeps its
     * allocations, which are newer than the saved ones, unless they are to be restored and enough of the saved peers
     * are members.
     */
    Pin adapt(Pin saved, @Nullable Pin stored, boolean restoreAllocations) {
        Pin pin = saved.type() == PinType.DATA ? saved.withOptions(settings().withDefaults(saved.options())) : saved;
        if (stored != null && PinRules.makesDirect(pin, stored)) {
            return stored; // a direct pin would let garbage collection remove the blocks below the root
        }
        if (RequestMetadata.isRequested(pin) || (stored != null && RequestMetadata.isRequested(stored))) {
            pin = requests.get().restored(pin, stored);
        }
        boolean allocated = stored != null && !stored.isEverywhere() && !pin.isEverywhere();
        return stored != null && allocated && !(restoreAllocations && hasEnoughMembers(pin))
                ? pin.withAllocations(stored.allocations())
                : pin;
    }

    /** Writes the result of {@link #adapt}, reallocated if its peers do not suit its replication factors. */
    CompletionStage<Pin> put(Pin pin, @Nullable Pin stored) {
        return calls.callWithRetry(PinAllocator::isWaitingForMetrics, () -> {
            PinAllocator.Allocated placed = hasEnoughMembers(pin) && !isReduced(pin, stored) ? null : placed(pin);
            return placed == null ? mover.write(pin, stored) : mover.write(placed, stored);
        });
    }

    private static boolean isReduced(Pin pin, @Nullable Pin stored) {
        int max = pin.options().replicationMax();
        return stored != null
                && !pin.isEverywhere()
                && max < stored.options().replicationMax()
                && max < pin.allocations().size();
    }

    /** Removes a single pin. The shards of a meta pin are pins of their own and are removed separately. */
    CompletionStage<Pin> remove(Pin pin) {
        return RequestMetadata.isRequested(pin)
                ? requests.call(all -> all.endAll(pin.cid())).thenCompose(ended -> writer.logUnpin(pin))
                : calls.call(() -> writer.logUnpin(pin));
    }

    private ClusterSettings settings() {
        return config.get().settings();
    }

    private boolean hasEnoughMembers(Pin pin) {
        if (pin.type() != PinType.DATA || pin.isEverywhere()) {
            return true;
        }
        List<PeerId> members = consensus.get().peers();
        return pin.allocations().stream().filter(members::contains).count()
                >= pin.options().replicationMin();
    }

    /** Reallocates a pin; returns null if there are too few peers. */
    private PinAllocator.@Nullable Allocated placed(Pin pin) {
        try {
            return allocator.allocate(pin, pin, Set.of(), settings());
        } catch (ClusterException e) {
            if (e.code() == ErrorCode.NOT_ENOUGH_PEERS) {
                return null;
            }
            throw e;
        }
    }
}
