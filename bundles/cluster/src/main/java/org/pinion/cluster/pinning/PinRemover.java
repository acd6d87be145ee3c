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

import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.owners.Ownership;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.AuditEntry;
import org.pinion.spi.access.internal.AuditLog;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Removes pins, on an operator's command or because their owners have ended. Any thread but event loops. */
public final class PinRemover {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final Caller NOBODY = Caller.operator("", "");

    private final PinWriter pins;
    private final ShardedPins shards;
    private final Part<AuditLog> audit;

    PinRemover(LocalPeer peer, PinWriter pins, ShardedPins shards) {
        this.pins = pins;
        this.shards = shards;
        audit = peer.part(AuditLog.class);
    }

    /** An operator's unpin, which ends all owners unless one is protected. */
    CompletionStage<Pin> unpin(Cid cid, InlinePermit permit) {
        return unpin(cid, ownership -> removeWithShards(ownership, permit));
    }

    /** As {@link #unpin(Cid, InlinePermit)} for a pin of any type, without its shards. */
    public CompletionStage<Pin> unpinAlone(Cid cid) {
        return unpin(cid, ownership -> pins.remove(ownership, InlinePermit.NONE));
    }

    /** The pin goes before the owners end, so that an unpin which is refused after a conflict has changed nothing. */
    private CompletionStage<Pin> unpin(Cid cid, Function<Ownership, CompletionStage<Pin>> remove) {
        AtomicReference<@Nullable Ownership> tried = new AtomicReference<>();
        return pins.<Ownership>change(cid, ownership -> {
                    if (ownership.stored() == null) {
                        // After a conflict, the pin may be gone through this very call.
                        return CompletableFuture.completedFuture(
                                Optional.ofNullable(tried.get()).orElseThrow(PinRules::notPinned));
                    }
                    checkRemovable(ownership);
                    tried.set(ownership);
                    return remove.apply(ownership).thenApply(removed -> ownership);
                })
                .thenCompose(ended -> {
                    CompletionStage<Pin> removed =
                            CompletableFuture.completedFuture(Objects.requireNonNull(ended.stored()));
                    return !ended.isShared()
                            ? removed
                            : pins.onWorker(() -> {
                                pins.sources().end(cid, ended.ids());
                                return removed;
                            });
                });
    }

    private void checkRemovable(Ownership ownership) {
        Cid cid = ownership.cid();
        ownership.protection().ifPresent(reason -> {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "cannot unpin " + cid + ": it is " + reason);
        });
        for (OwnerId owner : ownership.unknown().keySet()) {
            if (!owner.kind().equals(OwnerMarks.LINK)
                    && !pins.sources().require(owner.kind(), cid).endsWithPin()) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        "cannot unpin " + cid + ": this peer has no record of its owner " + owner
                                + "; try again, or run \"pin adopt " + cid
                                + "\" first if the records are lost for good");
            }
        }
    }

    /** Removes a pin that nobody has asked to remove, and records why. For a {@link PinWriter#change}. */
    CompletionStage<Pin> release(Ownership ownership, String reason, InlinePermit permit) {
        return removeWithShards(ownership, permit).thenApply(removed -> {
            report(audit.now(), removed.cid(), reason);
            return removed;
        });
    }

    /** The reason for the removal of a pin that these owners had. */
    static String withoutOwners(List<OwnerId> ended) {
        return "all its owners have ended: " + ended;
    }

    static void report(@Nullable AuditLog log, Cid cid, String reason) {
        LOG.info("unpinned {}: {}", cid, reason);
        if (log != null && log.records(NOBODY)) {
            log.record(new AuditEntry(NOBODY, "local", "cluster", "AutomaticUnpin", cid.toString(), 200, reason));
        }
    }

    private CompletionStage<Pin> removeWithShards(Ownership ownership, InlinePermit permit) {
        Pin pin = Objects.requireNonNull(ownership.stored());
        return switch (pin.type()) {
            case DATA, BAD -> pins.remove(ownership, permit);
            case SHARD -> throw PinRules.refused("cannot unpin a shard directly. Unpin content root CID instead");
            case CLUSTER_DAG ->
                throw PinRules.refused("cannot unpin a Cluster DAG directly. Unpin content root CID instead");
            case META -> shards.unpin(pin, () -> pins.remove(ownership, permit));
        };
    }
}
