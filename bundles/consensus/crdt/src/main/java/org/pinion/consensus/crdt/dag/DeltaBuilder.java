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
package org.pinion.consensus.crdt.dag;

import java.util.ArrayList;
import java.util.List;
import org.pinion.consensus.crdt.dag.Delta.Element;

/**
 * Collects the changes for the next nodes and splits them into deltas that are small enough for other peers to fetch.
 */
public final class DeltaBuilder {
    /** The maximum size of a written delta. Block exchanges carry at most 1 or 2 MiB. */
    public static final int MAX_DELTA_BYTES = 512 << 10;

    private final List<Element> elements = new ArrayList<>();
    private final List<Element> tombstones = new ArrayList<>();
    private final List<SetKey> removedWithoutElements = new ArrayList<>();

    public void put(Element element) {
        elements.add(element);
    }

    /** Removes a key, given the tombstones for all its elements. */
    public void remove(SetKey key, List<Element> all) {
        tombstones.addAll(all);
        if (all.isEmpty()) {
            removedWithoutElements.add(key);
        }
    }

    /** Returns the removed keys that had no elements. These are imported pins that are not in the DAG yet. */
    public List<SetKey> removedWithoutElements() {
        return removedWithoutElements;
    }

    /** Returns the deltas in write order, with consecutive priorities starting at {@code priority}. */
    public List<Delta> deltas(long priority) {
        List<Delta> deltas = new ArrayList<>();
        List<Element> puts = new ArrayList<>();
        List<Element> removals = new ArrayList<>();
        int bytes = 0;
        for (int i = 0; i < elements.size() + tombstones.size(); i++) {
            boolean put = i < elements.size();
            Element next = put ? elements.get(i) : tombstones.get(i - elements.size());
            int size = DeltaCodec.sizeIn(next);
            if (bytes > 0 && bytes + size > MAX_DELTA_BYTES) {
                deltas.add(new Delta(puts, removals, priority + deltas.size()));
                puts.clear();
                removals.clear();
                bytes = 0;
            }
            (put ? puts : removals).add(next);
            bytes += size;
        }
        if (bytes > 0) {
            deltas.add(new Delta(puts, removals, priority + deltas.size()));
        }
        return deltas;
    }
}
