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
package org.pinion.ipfsconnector.embedded;

import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.locks.Lock;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Row;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.flow.Cursor;

/**
 * The blocks that running adds and pins hold, and the marks of the collection that has to spare them. Any thread; changes
 * pass the gate of the blockstore.
 */
final class Holds {
    private final Datastore datastore;
    private final Lock gate;
    private final Set<Kept> keeps = new HashSet<>();
    private long nextKeep;
    private boolean collecting;
    private volatile boolean closed;
    private @Nullable MarkFilter marks;

    Holds(Datastore datastore, Lock gate) {
        this.datastore = datastore;
        this.gate = gate;
    }

    /** Starts to hold blocks. */
    Kept keep() {
        gate.lock();
        try {
            Kept kept = new Kept(this, nextKeep++);
            keeps.add(kept);
            return kept;
        } finally {
            gate.unlock();
        }
    }

    /**
     * Holds a block, whether it is here or not: if it is here after this call, no collection takes it. Returns whether
     * it was not held by {@code kept} before.
     */
    boolean hold(@Nullable Kept kept, Cid cid) {
        gate.lock();
        try {
            if (marks != null) {
                marks.add(cid.multihash());
            }
            return kept == null || kept.add(cid.toV1(), datastore);
        } finally {
            gate.unlock();
        }
    }

    /** Whether no add or pin is running. Inside the gate. */
    boolean isEmpty() {
        return keeps.isEmpty();
    }

    /** Leaves the rows alone from now on, because a successor numbers its own from zero. */
    void close() {
        closed = true;
    }

    /** Lets blocks go. */
    void release(Kept kept) {
        gate.lock();
        try {
            if (keeps.remove(kept) && !closed) {
                kept.clear(datastore);
            }
        } finally {
            gate.unlock();
        }
    }

    /**
     * Begins a collection.
     *
     * @throws ClusterException {@code UNAVAILABLE} if one runs already
     */
    void beginCollection() {
        gate.lock();
        try {
            if (collecting) {
                throw new ClusterException(
                        ErrorCode.UNAVAILABLE, "a garbage collection of this IPFS node runs already; wait for its end");
            }
            collecting = true;
        } finally {
            gate.unlock();
        }
    }

    /**
     * Marks what is held now, and from now on every block that is put or held. The pins must be listed after this call: a
     * holder that lets go meanwhile has written its pin before.
     */
    void markInto(MarkFilter filter) {
        gate.lock();
        try {
            marks = filter;
            keeps.forEach(kept -> kept.recent().forEach(v1 -> filter.add(v1.multihash())));
        } finally {
            gate.unlock();
        }
        try (Cursor<Row> rows = datastore.scan(Space.NODE, NodeRows.from(NodeRows.KEPT), NodeRows.to(NodeRows.KEPT))) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                filter.add(NodeRows.cidOfKept(row.key()).multihash());
            }
        }
    }

    void endCollection() {
        gate.lock();
        try {
            collecting = false;
            marks = null;
        } finally {
            gate.unlock();
        }
    }
}
