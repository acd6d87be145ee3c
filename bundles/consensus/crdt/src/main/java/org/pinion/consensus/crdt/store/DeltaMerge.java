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
package org.pinion.consensus.crdt.store;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.consensus.crdt.store.SetView.Winner;
import org.pinion.ipld.multiformats.Multihash;

/**
 * Merges one delta into the set. It is pure and gives the same result on every peer, for any order of arrival.
 * Tombstones are applied before elements. The higher priority wins, then the greater value; a put survives a concurrent
 * remove.
 *
 * @spec bundles/consensus/crdt/README.md "Merging"
 */
public final class DeltaMerge {
    private final Delta delta;
    private final Multihash block;
    private final SetView view;
    private final Map<SetKey, Set<Multihash>> tombstones = new LinkedHashMap<>();
    private final Map<SetKey, Optional<Winner>> uncovered = new HashMap<>();
    private final Map<SetKey, StoredElement> elements = new LinkedHashMap<>();
    private final Map<SetKey, Optional<Winner>> winners = new LinkedHashMap<>();

    private DeltaMerge(Delta delta, Multihash block, SetView view) {
        this.delta = delta;
        this.block = block;
        this.view = view;
    }

    /**
     * The changes to the set.
     *
     * @param tombstones the elements to remove, by key
     * @param elements the merged node's live elements
     * @param winners the keys whose value changes, with the new winning element; empty if the key is removed
     * @param contested the affected keys that keep a live element of another node
     */
    public record Outcome(
            Map<SetKey, Set<Multihash>> tombstones,
            Map<SetKey, StoredElement> elements,
            Map<SetKey, Optional<Winner>> winners,
            List<SetKey> contested) {
        /** Returns the live elements that a key has once this outcome is applied to {@code before}. */
        public List<StoredElement> elementsAfter(SetKey key, SetView before) {
            Set<Multihash> removed = tombstones.getOrDefault(key, Set.of());
            return Stream.concat(before.elements(key).stream(), Stream.ofNullable(elements.get(key)))
                    .filter(element -> !removed.contains(element.block()))
                    .toList();
        }
    }

    /** Computes the effect of the delta of node {@code block} on the set in {@code view}. */
    static Outcome merge(Delta delta, Multihash block, SetView view) {
        DeltaMerge merge = new DeltaMerge(delta, block, view);
        merge.applyTombstones();
        merge.applyElements();
        List<SetKey> contested = new ArrayList<>();
        merge.uncovered.forEach((key, other) -> other.ifPresent(any -> contested.add(key)));
        return new Outcome(merge.tombstones, merge.elements, merge.winners, contested);
    }

    private void applyTombstones() {
        for (Element tombstone : delta.tombstones()) {
            Multihash target = tombstone.block();
            if (target != null) {
                tombstones
                        .computeIfAbsent(SetKey.of(tombstone.key()), key -> new LinkedHashSet<>())
                        .add(target);
            }
        }
        tombstones.forEach((key, removed) -> {
            Optional<Winner> best = Optional.ofNullable(best(key, removed, view));
            uncovered.put(key, best);
            if (!best.equals(Optional.ofNullable(view.winner(key)))) {
                winners.put(key, best);
            }
        });
    }

    /** Returns a key's winning element if the nodes in {@code without} are ignored, or null if none is left. */
    public static @Nullable Winner best(SetKey key, Set<Multihash> without, SetView view) {
        List<StoredElement> left = new ArrayList<>();
        for (StoredElement element : view.elements(key)) {
            if (without.contains(element.block())) {
                continue;
            }
            int order = left.isEmpty()
                    ? 1
                    : Long.compareUnsigned(element.priority(), left.get(0).priority());
            if (order > 0) {
                left.clear();
            }
            if (order >= 0) {
                left.add(element);
            }
        }
        Winner best = null;
        byte[] bestValue = null;
        for (StoredElement element : left) {
            List<Element> candidates = view.delta(key, element.block()).elements();
            for (int i = 0; i < candidates.size(); i++) {
                byte[] value = candidates.get(i).value();
                if (key.isText(candidates.get(i).key())
                        && (bestValue == null || Arrays.compareUnsigned(value, bestValue) > 0)) {
                    best = new Winner(element.block(), element.priority(), i);
                    bestValue = value;
                }
            }
        }
        return best;
    }

    private void applyElements() {
        Set<SetKey> dead = new HashSet<>();
        for (int i = 0; i < delta.elements().size(); i++) {
            Element element = delta.elements().get(i);
            SetKey key = SetKey.of(element.key());
            StoredElement stored = new StoredElement(block, delta.priority(), Lineage.of(element));
            if (elements.putIfAbsent(key, stored) == null && isTombstoned(key)) {
                dead.add(key);
            }
            // Each element is compared with the state before the delta. If several win, the last one stays.
            if (!dead.contains(key) && beats(key, element.value(), winnerBefore(key))) {
                winners.put(key, Optional.of(new Winner(block, delta.priority(), i)));
            }
        }
        elements.keySet().removeAll(dead);
    }

    private boolean isTombstoned(SetKey key) {
        return tombstones.getOrDefault(key, Set.of()).contains(block) || view.isTombstoned(key, block);
    }

    private @Nullable Winner winnerBefore(SetKey key) {
        Optional<Winner> left = uncovered.computeIfAbsent(key, any -> Optional.ofNullable(view.winner(key)));
        return left.orElse(null);
    }

    private boolean beats(SetKey key, byte[] value, @Nullable Winner before) {
        if (before == null) {
            return true;
        }
        int order = Long.compareUnsigned(delta.priority(), before.priority());
        if (order != 0) {
            return order > 0;
        }
        Element other = view.delta(key, before.block()).elements().get(before.index());
        return Arrays.compareUnsigned(value, other.value()) > 0;
    }
}
