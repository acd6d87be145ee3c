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
package org.pinion.consensus.crdt.replica;

import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.common.PinChange;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.consensus.internal.PinWrite;
import org.pinion.spi.consensus.internal.PinWrite.Intent;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.state.internal.PinCodec;
import org.pinion.spi.state.internal.PinState;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads the versions of pins and checks writes against them. Only {@link #read} may run off the replica's thread. */
final class VersionedPins {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.crdt");

    private final PinState pins;
    private final PinCodec codec;
    private final StoredSet set;
    private final OperationLog operations;

    VersionedPins(ReplicaStorage storage, StoredSet set, OperationLog operations) {
        pins = storage.pins();
        codec = storage.codec();
        this.set = set;
        this.operations = operations;
    }

    PinVersions read(Cid cid) {
        Pin stored = pins.get(cid).orElse(null);
        return stored == null ? PinVersions.of(cid, null) : versions(stored, frontier(SetKey.of(cid)));
    }

    private Frontier frontier(SetKey key) {
        return new Frontier(key, set, operations);
    }

    private PinVersions versions(Pin stored, Frontier frontier) {
        Cid cid = stored.cid();
        List<Pin> all = new ArrayList<>();
        for (StoredElement element : frontier.elements()) {
            try {
                all.add(
                        frontier.isWinner(element)
                                ? stored
                                : PinUpdates.of(cid, codec.decode(frontier.value(element))));
            } catch (IllegalArgumentException e) {
                LOG.debug("skipped an unreadable version of {}: {}", cid, e.getMessage());
            }
        }
        if (!all.contains(stored)) {
            all.add(stored); // An imported pin has no element until it is adopted.
        }
        return new PinVersions(cid, stored, all);
    }

    /**
     * Returns a pin that is being removed, marked with the owners of its other versions. A peer of IPFS Cluster writes pins without marks
     * and merges no concurrent versions, and its unpin has to end those owners nevertheless.
     */
    Pin withHiddenOwners(SetKey key, Pin stored) {
        OwnerMarks marks = OwnerMarks.of(stored);
        PinTerms terms = PinTerms.of(stored.options());
        List<OwnerId> owners = versions(stored, frontier(key)).all().stream()
                .flatMap(version -> OwnerMarks.of(version).listed().stream())
                .toList();
        return marks.listed().containsAll(owners)
                ? stored
                : new OwnerMarks(owners, marks.operators(), marks.restored())
                        .applyTo(stored, any -> terms, owner -> OwnerMarks.queueOf(stored));
    }

    /** Adds a change for each of the keys that has concurrent versions. Call it after their batch is written. */
    void reportConflicts(Collection<SetKey> keys, List<PinChange> changes) {
        for (SetKey key : keys) {
            Cid cid = key.cid();
            if (cid != null && frontier(key).elements().size() > 1) {
                pins.get(cid).ifPresent(pin -> changes.add(new PinChange(pin, true, true)));
            }
        }
    }

    /** Returns the lineage for an operation's put, or null after marking the operation as rejected. */
    @Nullable
    Lineage admit(PinOperation operation) {
        PinWrite write = operation.condition();
        Lineage lineage = write == null ? Lineage.PLAIN : check(operation.key(), write);
        operation.rejected().set(lineage == null);
        OperationLog.Entry entry = operations.get(operation.key());
        Lineage logged = entry == null ? null : entry.lineage();
        return lineage == null || logged == null ? lineage : unite(operation.key(), logged, lineage);
    }

    private @Nullable Lineage check(SetKey key, PinWrite write) {
        Pin stored = pins.get(write.pin().cid()).orElse(null);
        if (!Objects.equals(stored, write.read().stored())) {
            return null;
        }
        if (stored == null) {
            return derive(write.intent(), List.of());
        }
        Frontier frontier = frontier(key);
        if (write.intent() == Intent.MOVE) {
            return derive(
                    Intent.MOVE,
                    frontier.elements().stream().filter(frontier::isWinner).toList());
        }
        return versions(stored, frontier).equals(write.read()) ? derive(write.intent(), frontier.elements()) : null;
    }

    /** Derives a lineage from elements that are ordered by descending revision. */
    private static Lineage derive(Intent intent, List<StoredElement> from) {
        if (intent == Intent.OPERATOR
                && (from.isEmpty()
                        || from.stream().allMatch(one -> one.lineage().isPlain()))) {
            return Lineage.PLAIN;
        }
        List<Long> seen = from.stream()
                .filter(one -> !Frontier.isLogged(one))
                .map(StoredElement::fingerprint)
                .toList();
        long revision = from.isEmpty() ? 0 : from.get(0).revision();
        return switch (intent) {
            case OPERATOR -> new Lineage(Lineage.Kind.OPERATOR, 0, seen);
            case OWNER -> new Lineage(Lineage.Kind.OWNER, revision, seen);
            case ADJUST, MOVE -> new Lineage(Lineage.Kind.AMENDMENT, revision, seen);
            case REMOVE -> Lineage.PLAIN;
        };
    }

    /** Returns the lineage of a put that replaces a logged one, and so stands for both. */
    private Lineage unite(SetKey key, Lineage logged, Lineage next) {
        if (logged.isPlain() && next.isPlain()) {
            return Lineage.PLAIN;
        }
        List<Long> seen = new ArrayList<>(logged.seen());
        seen.addAll(next.seen());
        if (logged.isPlain() || next.isPlain()) {
            // The plain put would have outranked this element without listing it.
            frontier(key).highestPlain().ifPresent(one -> seen.add(one.fingerprint()));
        }
        if (logged.statesTerms() || next.statesTerms()) {
            return new Lineage(Lineage.Kind.OPERATOR, 0, seen);
        }
        return new Lineage(logged.isAmendment() ? next.kind() : Lineage.Kind.OWNER, next.revision(), seen);
    }
}
