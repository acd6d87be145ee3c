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
package org.pinion.cluster.placement;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The moves that a new version of a pin has begun at this peer and that are not finished, retried with exponential backoff. They are in the datastore, so they
 * survive a restart and take no memory. Losing one leaves a pin with surplus allocations, never with too few. Any thread.
 *
 * <pre>
 * META: cluster/move/&lt;CID bytes&gt; = the IDs of the sources as text, separated by blanks
 * </pre>
 */
final class PendingMoves {
    static final Duration FIRST_BACKOFF = Duration.ofSeconds(1);
    static final Duration MAX_BACKOFF = Duration.ofSeconds(30);

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");
    private static final byte[] PREFIX = "cluster/move/".getBytes(StandardCharsets.US_ASCII);
    private static final byte[] END = "cluster/move0".getBytes(StandardCharsets.US_ASCII);
    private static final int BATCH = 32;
    private static final int MAX_QUEUED = 16;

    private final Executors executors;
    private final Part<Datastore> store;
    private final Finisher finisher;
    private final Lane lane;
    private final AtomicBoolean woken = new AtomicBoolean();
    // Owned by the lane.
    private Duration backoff = FIRST_BACKOFF;
    private Duration lastSweep = Duration.ZERO;
    private @Nullable Cancellable timer;
    private boolean sweeping;
    private boolean unfinished;

    /** Takes a move one step further. */
    @FunctionalInterface
    interface Finisher {
        /** Completes with whether the move is over. */
        CompletionStage<Boolean> finish(Cid cid, List<PeerId> sources);
    }

    PendingMoves(LocalPeer peer, Finisher finisher) {
        executors = peer.executors();
        store = peer.part(Datastore.class);
        this.finisher = finisher;
        lane = executors.lane("cluster.moves", MAX_QUEUED);
    }

    /** Records that these peers, and any surplus, are to be dropped from a pin once it is replicated. Writes to the datastore. */
    void add(Cid cid, List<PeerId> sources) {
        try {
            merge(key(cid), sources);
        } catch (ClusterException e) {
            LOG.warn("{} keeps the surplus allocations {} until it is pinned again: {}", cid, sources, e.getMessage());
        }
        resume();
    }

    private synchronized void merge(byte[] key, List<PeerId> sources) {
        Set<PeerId> all = new LinkedHashSet<>(sources);
        byte[] earlier = store.get().get(Space.META, key);
        if (earlier != null) {
            all.addAll(decode(earlier));
        }
        String text = all.stream().map(PeerId::toString).collect(Collectors.joining(" "));
        WriteBatch batch =
                new WriteBatch(Purpose.RECORDS).put(Space.META, key, text.getBytes(StandardCharsets.US_ASCII));
        store.get().write(batch, Datastore.Durability.LATER);
    }

    /** Resets the backoff and schedules a sweep over the recorded moves. */
    void resume() {
        if (woken.compareAndSet(false, true)) {
            lane.executeAlways(() -> {
                woken.set(false);
                Cancellable planned = timer;
                if (planned != null && backoff.compareTo(FIRST_BACKOFF) > 0) {
                    planned.cancel();
                    timer = null;
                }
                backoff = FIRST_BACKOFF;
                unfinished = true;
                planSweep();
            });
        }
    }

    /** Pauses at least as long as the last sweep took, so that many stuck moves cannot keep the peers busy. */
    private void planSweep() {
        if (timer != null || sweeping || !unfinished) {
            return;
        }
        timer = lane.schedule(lastSweep.compareTo(backoff) > 0 ? lastSweep : backoff, () -> {
            timer = null;
            sweeping = true;
            unfinished = false;
            Duration doubled = backoff.multipliedBy(2);
            backoff = doubled.compareTo(MAX_BACKOFF) < 0 ? doubled : MAX_BACKOFF;
            sweep(PREFIX, executors.nanoTime());
        });
    }

    private void sweep(byte[] from, long beganNanos) {
        List<Datastore.Row> batch = batchFrom(from);
        if (batch.isEmpty()) {
            sweeping = false;
            lastSweep = Duration.ofNanos(executors.nanoTime() - beganNanos);
            planSweep();
            return;
        }
        List<CompletableFuture<Boolean>> steps =
                batch.stream().map(this::advance).toList();
        CompletableFuture.allOf(steps.toArray(CompletableFuture<?>[]::new))
                .thenRun(() -> lane.executeAlways(() -> {
                    for (int i = 0; i < batch.size(); i++) {
                        unfinished |= !(steps.get(i).getNow(false) && removeIfUnchanged(batch.get(i)));
                    }
                    byte[] last = batch.get(batch.size() - 1).key();
                    sweep(Arrays.copyOf(last, last.length + 1), beganNanos);
                }));
    }

    private List<Datastore.Row> batchFrom(byte[] from) {
        List<Datastore.Row> batch = new ArrayList<>();
        Datastore present = store.now();
        if (present == null) {
            unfinished = true;
            return batch;
        }
        try (Cursor<Datastore.Row> rows = present.scan(Space.META, from, END)) {
            for (Datastore.Row row = rows.next(); row != null; row = batch.size() < BATCH ? rows.next() : null) {
                batch.add(row);
            }
        } catch (ClusterException e) {
            unfinished = true;
            LOG.warn("cannot read the pending pin moves, retrying later: {}", e.getMessage());
        }
        return batch;
    }

    /** Completes with whether the move is over, and never fails. */
    private CompletableFuture<Boolean> advance(Datastore.Row row) {
        return CompletableFuture.completedFuture(row)
                .thenCompose(move -> finisher.finish(cid(move.key()), decode(move.value())))
                .exceptionally(failure -> {
                    LOG.debug(
                            "a move is retried later: {}",
                            ClusterException.of(failure).getMessage());
                    return false;
                });
    }

    private synchronized boolean removeIfUnchanged(Datastore.Row row) {
        try {
            Datastore rows = store.get();
            if (!Arrays.equals(rows.get(Space.META, row.key()), row.value())) {
                return false;
            }
            rows.write(new WriteBatch(Purpose.MAKING_ROOM).delete(Space.META, row.key()), Datastore.Durability.LATER);
            return true;
        } catch (ClusterException e) {
            LOG.debug("cannot delete a finished move, retrying later: {}", e.getMessage());
            return false;
        }
    }

    private static List<PeerId> decode(byte[] value) {
        return Stream.of(new String(value, StandardCharsets.US_ASCII).split(" "))
                .filter(id -> !id.isEmpty())
                .map(PeerId::parse)
                .toList();
    }

    private static byte[] key(Cid cid) {
        return ByteBuffer.allocate(PREFIX.length + cid.size())
                .put(PREFIX)
                .put(cid.bytes())
                .array();
    }

    private static Cid cid(byte[] key) {
        return Cid.ofBytes(Arrays.copyOfRange(key, PREFIX.length, key.length));
    }

    void close() {
        lane.close();
    }
}
