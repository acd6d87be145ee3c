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

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.placement.PlacementRules;

/** Derives a pin from its owners. Pure, so peers that know the same agree. */
public final class PinDerivation {
    private static final int MAX_ORIGINS = 40;
    private static final PinTerms ONE_COPY = new PinTerms(1, 1, null);

    private PinDerivation() {}

    /**
     * The pin that satisfies every owner, without allocations. It has the strongest terms, and the name and metadata of the first owner.
     *
     * @param ownership not empty
     * @param shape gives the type and the time, and the replication of sharded content
     * @param defaults the replication of owners that name none
     */
    public static Pin derive(Ownership ownership, Pin shape, PinTerms defaults) {
        Pin operators = ownership.operators();
        if (operators != null && !ownership.isShared() && operators.type() == shape.type()) {
            return operators.withAllocations(List.of());
        }
        List<PinOptions> wishes = wishes(ownership, any -> true);
        PinOptions first = wishes.get(0);
        PinMode mode =
                wishes.stream().allMatch(wish -> wish.mode() == PinMode.DIRECT) ? PinMode.DIRECT : PinMode.RECURSIVE;
        int depth = shape.type() == PinType.DATA ? mode.depth() : shape.maxDepth();
        PinOptions options = strongest(wishes, shape, defaults)
                .applyTo(first)
                .mode(PinMode.ofDepth(depth))
                .shardSize(shape.options().shardSize())
                .pinUpdate(shape.options().pinUpdate())
                .origins(origins(wishes))
                .build();
        Pin pin = new Pin(shape.cid(), shape.type(), List.of(), depth, shape.reference(), shape.timestamp(), options);
        return !ownership.isShared()
                ? pin
                : new OwnerMarks(listed(ownership), operators, ownership.restored())
                        .applyTo(
                                pin,
                                some -> strongest(wishes(ownership, some), shape, defaults),
                                id -> queue(ownership, id));
    }

    /** The operator's options, and then those of some other owners. */
    private static List<PinOptions> wishes(Ownership ownership, Predicate<OwnerId> some) {
        List<PinOptions> wishes = new ArrayList<>();
        Pin operators = ownership.operators();
        if (operators != null) {
            wishes.add(operators.options());
        }
        ownership.unknown().forEach((id, standIn) -> {
            if (some.test(id)) {
                wishes.add(standIn.options());
            }
        });
        for (PinOwner owner : ownership.owners()) {
            if (some.test(owner.id())) {
                wishes.add(owner.terms());
            }
        }
        if (operators == null) {
            // Nobody lifts the placement rules of a name, or blanks the name, by uploading the same content.
            wishes.sort(Comparator.comparing((PinOptions wish) -> !hasRules(wish))
                    .thenComparing(wish -> wish.name().isEmpty()));
        }
        return wishes;
    }

    private static List<Multiaddr> origins(List<PinOptions> wishes) {
        Set<Multiaddr> all = new LinkedHashSet<>();
        wishes.forEach(wish -> all.addAll(wish.origins()));
        int limit = Math.max(MAX_ORIGINS, wishes.get(0).origins().size());
        return List.copyOf(all).subList(0, Math.min(limit, all.size()));
    }

    private static PinTerms strongest(List<PinOptions> wishes, Pin shape, PinTerms defaults) {
        PinTerms terms = withDefaults(PinTerms.of(wishes.get(0)), defaults);
        for (PinOptions wish : wishes.subList(1, wishes.size())) {
            terms = terms.strongest(withDefaults(PinTerms.of(wish), defaults));
        }
        if (shape.type() != PinType.DATA) {
            return terms.replicatedAs(
                    withDefaults(PinTerms.of(shape.options()), defaults)); // the shards have their holders
        }
        // A wish for copies on every peer must not override the operator's placement rules.
        return hasRules(wishes.get(0))
                ? terms.replicatedAs(wishes.stream()
                        .map(wish -> withDefaults(PinTerms.of(wish), defaults))
                        .filter(one -> one.min() >= 0)
                        .reduce(PinTerms::strongest)
                        .orElse(terms))
                : terms;
    }

    /** One owner's terms with the cluster's replication in place of a factor of 0. */
    public static PinTerms replicationOf(PinOptions wish, ClusterSettings settings) {
        return withDefaults(
                PinTerms.of(wish), new PinTerms(settings.replicationMin(), settings.replicationMax(), null));
    }

    /** The highest minimum that an owner asks for, and at least 1. A pin that is allocated everywhere or sharded does not show it. */
    public static int highestMinimum(Ownership ownership, ClusterSettings settings) {
        return wishes(ownership, any -> true).stream()
                .mapToInt(wish -> replicationOf(wish, settings).min())
                .reduce(1, Math::max);
    }

    /** A pin whose minimum is at least the given one. One that is allocated everywhere stays so. */
    public static Pin withAtLeast(Pin pin, int minimum) {
        PinOptions options = pin.options();
        return pin.isEverywhere() || options.replicationMin() >= minimum
                ? pin
                : pin.withOptions(options.toBuilder()
                        .replication(minimum, Math.max(minimum, options.replicationMax()))
                        .build());
    }

    private static PinTerms withDefaults(PinTerms terms, PinTerms defaults) {
        int min = terms.min() == 0 ? defaults.min() : terms.min();
        int max = terms.max() == 0 ? defaults.max() : terms.max();
        return min < 0 || max < 0
                ? new PinTerms(-1, -1, terms.end())
                : new PinTerms(min, Math.max(min, max), terms.end());
    }

    /** Whether options have placement rules. */
    public static boolean hasRules(PinOptions options) {
        return options.metadata().keySet().stream().anyMatch(key -> key.startsWith(PlacementRules.METADATA_PREFIX));
    }

    /** The owners that the derived pin lists. Unknown ones come first, because nothing else records them here. */
    public static List<OwnerId> listed(Ownership ownership) {
        Map<String, Integer> counts = new HashMap<>();
        List<OwnerId> listed = new ArrayList<>();
        List<OwnerId> all = new ArrayList<>();
        ownership.owners().forEach(owner -> all.add(owner.id()));
        all.sort(Comparator.comparing(OwnerId::id).reversed());
        all.addAll(0, ownership.unknown().keySet());
        for (OwnerId id : all) {
            if (counts.merge(id.kind(), 1, Integer::sum) <= OwnerMarks.MAX_LISTED) {
                listed.add(id);
            }
        }
        return listed;
    }

    private static String queue(Ownership ownership, OwnerId id) {
        Pin standIn = ownership.unknown().get(id);
        return standIn == null ? OwnerMarks.queueOf(ownership.find(id).orElseThrow()) : OwnerMarks.queueOf(standIn);
    }

    /**
     * Whether a stored pin needs no write. Peers can differ in their default replication and in the records that they have. So that they do
     * not overwrite each other for ever, a pin that depends on either only has to be strong enough.
     */
    public static boolean isSettled(Ownership ownership, Pin stored) {
        if (ownership.isEmpty()) {
            return false;
        }
        Pin derived = derive(ownership, stored, ONE_COPY);
        OwnerMarks wanted = OwnerMarks.of(derived);
        if (derived.maxDepth() != stored.maxDepth() || !wanted.listed().containsAll(ownership.listed())) {
            return false;
        }
        if (ownership.unknown().isEmpty()
                && ownership.owners().stream()
                        .allMatch(owner -> owner.terms().replicationMin() != 0
                                && owner.terms().replicationMax() != 0)) {
            return derived.options().equals(stored.options());
        }
        PinTerms terms = PinTerms.of(stored.options());
        return wanted.equals(OwnerMarks.of(stored))
                && terms.strongest(PinTerms.of(derived.options())).equals(terms);
    }
}
