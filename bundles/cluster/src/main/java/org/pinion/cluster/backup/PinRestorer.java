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

import java.time.Instant;
import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.cluster.owners.SavedOwners;
import org.pinion.cluster.pinning.PinRemover;
import org.pinion.cluster.pinning.PinRules;
import org.pinion.cluster.pinning.PinWriter;
import org.pinion.cluster.pinning.PinningModule;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.cluster.PinsetImport;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.owner.NotRestored;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.pinion.spi.state.internal.PinCodec;

/** Writes pins from a backup or from another cluster into the pin set, changing them as little as possible. */
final class PinRestorer {
    private final PinWriter pins;
    private final PinRemover remover;
    private final Part<ClusterConfig> config;
    private final Part<Consensus> consensus;
    private final Part<PinCodec> codec;

    PinRestorer(LocalPeer peer, PinningModule pinning) {
        pins = pinning.pins();
        remover = pinning.remover();
        config = peer.part(ClusterConfig.class);
        consensus = peer.part(Consensus.class);
        codec = peer.part(PinCodec.class);
    }

    /** Refuses writes on a peer in follower mode. */
    void checkWritable() {
        PinRules.checkWritable(config.get().settings());
    }

    /**
     * The restore of one pin.
     *
     * @param isNew whether the pin set lacks it
     * @param changes whether there is anything to write
     * @param moves whether its holders change
     * @param missing the saved owners that have not returned
     */
    record Plan(
            boolean isNew,
            boolean changes,
            boolean moves,
            List<NotRestored> missing,
            Supplier<CompletionStage<?>> write) {}

    /** Brings back the owners of a saved pin, except in a dry run, and plans the write of the pin. Blocks. */
    Plan plan(Pin saved, PinsetImport.Wishes wishes, Instant now) {
        Pin pin = saved.type() == PinType.DATA ? saved.withOptions(settings().withDefaults(saved.options())) : saved;
        SavedOwners owners = new SavedOwners(pins.sources(), pin, now);
        owners.bringBack(OwnerMarks.exportedAt(pin), wishes.dryRun());
        if (owners.isUnwanted()) {
            return new Plan(false, false, false, owners.missing(), () -> CompletableFuture.completedFuture(pin));
        }
        Ownership read = pins.read(pin.cid());
        Ownership all = owners.addTo(read);
        Pin stored = all.stored();
        Pin wanted = adapt(pin, all, wishes.replace());
        boolean isSame = stored != null
                && Arrays.equals(codec.get().encode(wanted), codec.get().encode(stored));
        boolean lacksOwners =
                wishes.dryRun() && !all.ids().containsAll(OwnerMarks.of(pin).listed());
        return new Plan(
                stored == null,
                !isSame || lacksOwners,
                stored != null && !stored.allocations().equals(wanted.allocations()),
                owners.missing(),
                () -> pins.change(pin.cid(), present -> {
                    // The plan was made outside the CID's turn, so another change may have come first.
                    if (present.equals(read)) {
                        return put(wanted, all, present);
                    }
                    Ownership current = owners.addTo(present);
                    return put(adapt(pin, current, wishes.replace()), current, present);
                }));
    }

    /** A stored pin keeps its allocations, which are newer than the saved ones, unless those are to be restored and are members. */
    private Pin adapt(Pin saved, Ownership owners, boolean restoreAllocations) {
        Pin stored = owners.stored();
        Pin pin = pins.derive(owners, stored != null && owners.isShared() ? stored : saved);
        if (pin.isEverywhere()) {
            return saved.isEverywhere() ? pin.withAllocations(saved.allocations()) : pin;
        }
        Pin asSaved = pin.withAllocations(saved.allocations());
        return stored != null && !stored.isEverywhere() && !(restoreAllocations && hasEnoughMembers(asSaved))
                ? pin.withAllocations(stored.allocations())
                : asSaved;
    }

    /** The pin is reallocated if its peers do not suit its replication factors. */
    private CompletionStage<Pin> put(Pin pin, Ownership owners, Ownership present) {
        return pins.put(
                owners,
                pin,
                Objects.equals(owners.operators(), present.operators())
                        ? PinWrite.Intent.OWNER
                        : PinWrite.Intent.OPERATOR,
                hasEnoughMembers(pin) && !isReduced(pin, owners.stored())
                        ? PinWriter.Placing.AS_GIVEN
                        : PinWriter.Placing.RESTORE);
    }

    private static boolean isReduced(Pin pin, @Nullable Pin stored) {
        int max = pin.options().replicationMax();
        return stored != null
                && !pin.isEverywhere()
                && max < stored.options().replicationMax()
                && max < pin.allocations().size();
    }

    /** Whether an owner, such as a version of a name, keeps an operator from removing a pin. */
    boolean isProtected(Pin pin) {
        return pins.read(pin.cid()).protection().isPresent();
    }

    /** Removes a single pin unless it is gone. The shards of a meta pin are pins of their own and are removed separately. */
    CompletionStage<Pin> remove(Pin pin) {
        return remover.unpinAlone(pin.cid())
                .exceptionallyCompose(failure -> ClusterException.of(failure).code() == ErrorCode.NOT_FOUND
                        ? CompletableFuture.completedFuture(pin)
                        : CompletableFuture.failedFuture(failure));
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
}
