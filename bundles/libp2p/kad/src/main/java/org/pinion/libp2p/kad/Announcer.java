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
package org.pinion.libp2p.kad;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Sends the provider records of a batch of keys, with one lookup for each region of the keyspace instead of each key. A
 * region holds the keys whose closest peers are provably almost the same as those of the key that was looked up.
 * Belongs to the lane.
 */
final class Announcer {
    /** Regions that are looked up or delivered to at once. */
    static final int PARALLEL_REGIONS = 8;

    /** A key counts as provided when one in this many of its closest peers has the record, as in Kubo. */
    private static final int QUORUM_DIVISOR = 5;

    /** At most one in this many of a key's closest peers, and only the farthest ones, may be replaced by other peers. */
    private static final int TOLERANCE_DIVISOR = 3;

    /** The network, as the announcer uses it. */
    interface World {
        /**
         * Looks up the peers around a key; never fails.
         *
         * @param onClosePeer gets each peer that is among the closest known ones at the time of its response
         */
        CompletableFuture<Neighbourhood> explore(byte[] key, Consumer<PeerId> onClosePeer);

        /** Sends provider records to a peer and returns whether it accepted them; never fails. */
        CompletableFuture<Boolean> tell(PeerId peer, List<byte[]> keys);
    }

    private record Place(KadId point, byte[] key, int number) {}

    private final World world;
    private final int width;
    private final BooleanSupplier cancelled;
    private final List<Place> places = new ArrayList<>();
    private final List<Integer> taken;
    /** Runs of keys that no lookup has covered yet. */
    private final Deque<List<Place>> pending = new ArrayDeque<>();

    /** The numbers of the keys that have been queued for a second attempt. */
    private final BitSet repeated = new BitSet();

    private final CompletableFuture<List<Integer>> result = new CompletableFuture<>();
    private int running;
    private boolean dispatching;
    private boolean offline;

    /**
     * Sends nothing yet.
     *
     * @param width how many peers get each record
     */
    Announcer(World world, int width, List<byte[]> keys, BooleanSupplier cancelled) {
        this.world = world;
        this.width = width;
        this.cancelled = cancelled;
        for (byte[] key : keys) {
            places.add(new Place(KadId.of(key), key, places.size()));
        }
        places.sort(Comparator.comparing(Place::point));
        taken = new ArrayList<>(Collections.nCopies(keys.size(), 0));
    }

    /**
     * Completes with the number of peers that accepted each key, in the order in which the keys were given. The number is
     * 0 if too few of the key's closest peers are among them for a lookup to find the record reliably.
     */
    CompletableFuture<List<Integer>> start() {
        if (places.size() <= PARALLEL_REGIONS) {
            places.forEach(place -> pending.add(List.of(place)));
        } else {
            pending.add(places);
        }
        dispatch();
        return result;
    }

    private void dispatch() {
        if (dispatching) {
            return;
        }
        dispatching = true;
        while (running < PARALLEL_REGIONS && !pending.isEmpty() && !offline && !cancelled.getAsBoolean()) {
            running++;
            announceMiddle(pending.remove()).whenComplete((done, error) -> {
                running--;
                dispatch();
            });
        }
        dispatching = false;
        if (running == 0) {
            result.complete(List.copyOf(taken));
        }
    }

    /** Announces the region in the middle of a run and queues both sides, so that no two lookups cover the same region. */
    private CompletableFuture<Void> announceMiddle(List<Place> run) {
        int middle = run.size() / 2;
        Place pivot = run.get(middle);
        Map<PeerId, CompletableFuture<Boolean>> deliveries = new HashMap<>();
        // The recipients of a single key do not depend on the region's size, so they need not wait for the lookup's
        // end.
        Consumer<PeerId> onClosePeer =
                run.size() == 1 ? peer -> deliveries.put(peer, world.tell(peer, List.of(pivot.key))) : peer -> {};
        return world.explore(pivot.key, onClosePeer).thenCompose(found -> {
            offline |= found.responsive().isEmpty();
            int bits = regionBits(pivot.point, found.named());
            int from = middle;
            while (from > 0 && run.get(from - 1).point.commonPrefix(pivot.point) >= bits) {
                from--;
            }
            int to = middle + 1;
            while (to < run.size() && run.get(to).point.commonPrefix(pivot.point) >= bits) {
                to++;
            }
            enqueue(run.subList(0, from));
            enqueue(run.subList(to, run.size()));
            dispatch();
            return deliver(run.subList(from, to), found, deliveries);
        });
    }

    private void enqueue(List<Place> run) {
        if (!run.isEmpty()) {
            pending.add(run);
        }
    }

    /**
     * Returns how many leading bits the keys of the region share with the pivot. Keys that share n bits rank the subtrees of
     * depth n in the same order, so their closest peers differ only within the subtree of the farthest one. Dead peers count,
     * because they take up places in responses: nothing is known beyond the last named peer.
     */
    private int regionBits(KadId pivot, List<PeerId> named) {
        if (named.size() < width) {
            return 0;
        }
        KadId farthest = KadId.of(named.get(width - 1));
        int[] shared = named.stream()
                .mapToInt(peer -> KadId.of(peer).commonPrefix(farthest))
                .sorted()
                .toArray();
        int firstCertain = shared[width - 1 - width / TOLERANCE_DIVISOR];
        return Math.max(pivot.commonPrefix(farthest), firstCertain) + 1;
    }

    private CompletableFuture<Void> deliver(
            List<Place> region, Neighbourhood found, Map<PeerId, CompletableFuture<Boolean>> deliveries) {
        int quorum = found.named().size() < width ? 1 : Math.max(1, width / QUORUM_DIVISOR);
        List<PeerId> closest =
                found.responsive().stream().filter(found.named()::contains).toList();
        List<byte[]> keys = region.stream().map(Place::key).toList();
        // A lookup that an outage cut short ends with distant peers, at which nobody would look for these records.
        for (PeerId peer : closest.size() < quorum ? closest : found.responsive()) {
            deliveries.computeIfAbsent(peer, recipient -> world.tell(recipient, keys));
        }
        return CompletableFuture.allOf(deliveries.values().toArray(CompletableFuture[]::new))
                .thenRun(() -> {
                    List<PeerId> takers = deliveries.entrySet().stream()
                            .filter(delivery -> delivery.getValue().getNow(false))
                            .map(Map.Entry::getKey)
                            .toList();
                    long holders = takers.stream().filter(closest::contains).count();
                    boolean few = found.named().size() >= width && holders < width / 2;
                    if (holders >= quorum && few && !repeated.get(region.get(0).number)) {
                        // The others may be dead, or an outage has begun. In that case the second attempt fails.
                        region.forEach(place -> repeated.set(place.number));
                        enqueue(region);
                    } else if (holders >= quorum) {
                        region.forEach(place -> taken.set(place.number, takers.size()));
                    }
                });
    }
}
