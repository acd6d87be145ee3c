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
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.consensus.crdt.dag.DagNode;
import org.pinion.consensus.crdt.dag.Delta;
import org.pinion.consensus.crdt.dag.Delta.Element;
import org.pinion.consensus.crdt.dag.Lineage;
import org.pinion.consensus.crdt.dag.SetKey;
import org.pinion.consensus.crdt.store.CrdtRows;
import org.pinion.consensus.crdt.store.OperationLog;
import org.pinion.consensus.crdt.store.SetView.StoredElement;
import org.pinion.consensus.crdt.store.SetView.Winner;
import org.pinion.consensus.crdt.store.StoredSet;
import org.pinion.ipld.multiformats.Multihash;

/**
 * The versions of one key that no later put has taken into account: the winner, and every live element that no other
 * has seen. Of the plain elements only the highest counts, since they do not say what they replace. It can be read on
 * any thread, but is consistent only on the replica's.
 */
public final class Frontier {
    /** Stands for the node that a logged put will be part of. */
    private static final Multihash LOGGED =
            DagNode.create(List.of(), new Delta(List.of(), List.of(), 0)).hash();

    private static final long HIGHEST_PRIORITY = -1;
    private static final Comparator<StoredElement> BY_PRIORITY =
            Comparator.comparing(StoredElement::priority, Long::compareUnsigned);

    private final SetKey key;
    private final StoredSet set;
    private final List<StoredElement> live;
    private final @Nullable Multihash winner;
    private final Set<Long> seen = new HashSet<>();

    /**
     * Reads a key's elements.
     *
     * @param operations the log to take into account, or null for the frontier that other peers see
     */
    public Frontier(SetKey key, StoredSet set, @Nullable OperationLog operations) {
        this.key = key;
        this.set = set;
        OperationLog.Entry entry = operations == null ? null : operations.get(key);
        Lineage logged = entry == null ? null : entry.lineage();
        List<StoredElement> stored = set.elements(key);
        live = new ArrayList<>(operations == null ? stored : operations.withoutRemoved(key, stored));
        if (logged == null) {
            Winner best = set.winner(key);
            winner = best == null ? null : best.block();
        } else {
            live.add(new StoredElement(LOGGED, HIGHEST_PRIORITY, logged));
            winner = LOGGED;
        }
        // Highest first, so that old ties are never compared by value, which parses their nodes.
        live.sort(BY_PRIORITY.reversed());
        live.forEach(element -> seen.addAll(element.lineage().seen()));
    }

    /** Returns the elements of the frontier by descending revision, then rank. */
    public List<StoredElement> elements() {
        boolean plainWins =
                live.stream().anyMatch(one -> isWinner(one) && one.lineage().isPlain());
        StoredElement plain = plainWins ? null : highestPlain().orElse(null);
        return live.stream()
                .filter(one -> isWinner(one) || (!isSeen(one) && (!one.lineage().isPlain() || one.equals(plain))))
                .sorted(Comparator.comparing(StoredElement::revision, Long::compareUnsigned)
                        .thenComparing(byRank())
                        .reversed())
                .toList();
    }

    /** Returns the highest plain element that is in a node. */
    Optional<StoredElement> highestPlain() {
        return live.stream()
                .filter(one -> one.lineage().isPlain() && !isLogged(one))
                .max(byRank());
    }

    private Comparator<StoredElement> byRank() {
        // Peers may choose different winners among equal values, so having seen one of them has to cover all.
        return BY_PRIORITY
                .thenComparing(this::isWinner)
                .thenComparing(this::value, Arrays::compareUnsigned)
                .thenComparing(this::isSeen);
    }

    boolean isWinner(StoredElement element) {
        return Objects.equals(element.block(), winner);
    }

    static boolean isLogged(StoredElement element) {
        return element.block().equals(LOGGED);
    }

    private boolean isSeen(StoredElement element) {
        return seen.contains(element.fingerprint());
    }

    /** Reads an element's value from its node; empty if the element has been removed meanwhile. */
    byte[] value(StoredElement element) {
        Delta delta = set.liveElements(key, element.block());
        List<Element> puts = delta == null ? List.of() : delta.elements();
        return puts.stream().map(Element::value).max(Arrays::compareUnsigned).orElse(CrdtRows.NOTHING);
    }
}
