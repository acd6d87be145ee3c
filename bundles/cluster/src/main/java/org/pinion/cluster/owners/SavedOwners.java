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
package org.pinion.cluster.owners;

import java.time.Instant;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.NotRestored;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerRestore;
import org.pinion.spi.owner.OwnerSource;

/** Adds the owners of a pin from a backup or from the trash to those that its CID has now. For one restore of one pin; blocks. */
public final class SavedOwners {
    private final OwnerSources sources;
    private final Pin saved;
    private final OwnerMarks marks;
    private final Instant now;

    /** The saved owners that the operator stands in for. */
    private final Set<OwnerId> lost = new HashSet<>();

    /** Whether a source is absent, so that another peer or a later start has to complete the restore. */
    private boolean incomplete;

    private final Set<NotRestored> missing = new LinkedHashSet<>();
    private final Set<String> unwantedKinds = new HashSet<>();
    private boolean isFinal = true;

    /** Owners that expired before {@code now} return only if all have. */
    public SavedOwners(OwnerSources sources, Pin saved, Instant now) {
        this.sources = sources;
        this.saved = saved;
        this.now = now;
        marks = OwnerMarks.of(saved);
    }

    /**
     * Has the sources write the records of the owners that have ended, for a pin that was exported at a time, if that is known.
     * A dry run only finds out what would not return.
     */
    public void bringBack(@Nullable Instant exportedAt, boolean isDryRun) {
        ask(now, exportedAt, isDryRun);
        if (!isDryRun
                && !isUnwanted()
                && !marks.listed().isEmpty()
                && marks.operators() == null
                && !saved.isExpired(now)
                && lost.isEmpty()
                && !incomplete
                && !hasUnexpiredOwner(sources.read(PinVersions.of(saved.cid(), null), List.of(saved), false))) {
            ask(null, exportedAt, false); // the trash has removed the expiry
        }
    }

    private void ask(@Nullable Instant expiredBefore, @Nullable Instant exportedAt, boolean isDryRun) {
        OwnerSources.byKind(marks.listed()).forEach((kind, ids) -> {
            OwnerSource source = sources.find(kind).orElse(null);
            if (source == null) {
                incomplete |= !isDryRun;
                return;
            }
            OwnerRestore.Result result =
                    source.restore(new OwnerRestore(saved.cid(), ids, expiredBefore, exportedAt, isDryRun));
            missing.addAll(result.missing());
            isFinal &= result.isFinal();
            if (result.outcome() == OwnerRestore.Outcome.LOST) {
                ids.forEach(id -> lost.add(new OwnerId(kind, id)));
            } else if (result.outcome() == OwnerRestore.Outcome.UNWANTED) {
                unwantedKinds.add(kind);
            }
        });
    }

    /** What has not returned. */
    public List<NotRestored> missing() {
        return List.copyOf(missing);
    }

    /** False if a later attempt may bring back more. */
    public boolean isFinal() {
        return isFinal;
    }

    /** Whether none of the saved owners returns or needs the operator in its place. A link lasts no longer than what it shares. */
    public boolean isUnwanted() {
        return !unwantedKinds.isEmpty()
                && unexpired(marks.operators()) == null
                && marks.listed().stream()
                        .map(OwnerId::kind)
                        .allMatch(kind -> unwantedKinds.contains(kind) || kind.equals(OwnerMarks.LINK));
    }

    private boolean hasUnexpiredOwner(Ownership ownership) {
        return !ownership.unknown().isEmpty()
                || ownership.owners().stream()
                        .anyMatch(owner -> !Pin.of(saved.cid(), owner.terms()).isExpired(now));
    }

    /** The present and the saved owners together; never empty. */
    public Ownership addTo(Ownership present) {
        Ownership all = present;
        if (OwnerMarks.isMarked(saved)) {
            List<Pin> listing = Stream.concat(present.versions().all().stream(), Stream.of(saved))
                    .toList();
            boolean othersPending = present.restored() && !marks.listed().containsAll(present.listed());
            Ownership both = sources.read(present.versions(), listing, incomplete || othersPending);
            all = both.without(id -> lost.contains(id)
                    && both.unknown().containsKey(id)
                    && !present.listed().contains(id));
        }
        Pin current = unexpired(all.operators());
        Pin operators = unexpired(marks.operators());
        if (operators == null && current == null && (!lost.isEmpty() || !hasUnexpiredOwner(all))) {
            return all.withOperators(OwnerMarks.strip(saved));
        }
        // A direct pin would let garbage collection remove the blocks below the root.
        boolean makesDirect = operators != null
                && current != null
                && operators.type() == PinType.DATA
                && operators.maxDepth() == 0
                && current.maxDepth() != 0;
        return all.withOperators(operators == null || makesDirect ? current : operators);
    }

    private @Nullable Pin unexpired(@Nullable Pin pin) {
        return pin == null || pin.isExpired(now) ? null : pin;
    }
}
