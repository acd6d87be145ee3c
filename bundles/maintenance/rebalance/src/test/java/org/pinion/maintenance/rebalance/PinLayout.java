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
package org.pinion.maintenance.rebalance;

import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.maintenance.rebalance.plan.MoveGenerator;
import org.pinion.maintenance.rebalance.plan.MovePlan;
import org.pinion.maintenance.rebalance.plan.Participants;
import org.pinion.maintenance.rebalance.plan.PlanInput;
import org.pinion.maintenance.rebalance.plan.RebalancePlanner;
import org.pinion.maintenance.rebalance.plan.SizedPin;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.PlacementView;

/** The planner's input: peers and pins, with the rule that the copies of a pin are spread over regions. */
final class PinLayout implements PlacementView {
    static final double TOLERANCE = 0.05;

    final List<PeerId> peers = new ArrayList<>();
    final Map<PeerId, Long> capacities = new HashMap<>();
    final Map<PeerId, Long> garbage = new HashMap<>();
    final Map<PeerId, Integer> regions = new HashMap<>();
    final Map<PeerId, String> refusals = new HashMap<>();
    final Set<PeerId> offline = new HashSet<>();

    final NavigableMap<Cid, Pin> pins = new TreeMap<>();
    final NavigableMap<Cid, Long> sizes = new TreeMap<>();

    PeerId addPeer(long capacity) {
        PeerId peer = PeerId.ofBytes(hash("peer" + peers.size()).bytes());
        regions.put(peer, peers.size());
        peers.add(peer);
        capacities.put(peer, capacity);
        return peer;
    }

    Cid addPin(long bytes, PeerId... holders) {
        int copies = holders.length == 0 ? -1 : holders.length;
        Cid cid = Cid.v1(Cid.RAW, hash("pin" + pins.size()));
        pins.put(
                cid,
                Pin.of(cid, PinOptions.builder().replication(copies, copies).build())
                        .withAllocations(List.of(holders)));
        if (bytes != SizedPin.UNKNOWN) {
            sizes.put(cid, bytes);
        }
        return cid;
    }

    void addPins(int count, long bytes, PeerId... holders) {
        for (int i = 0; i < count; i++) {
            addPin(bytes, holders);
        }
    }

    private static Multihash hash(String text) {
        return Multihash.sha256(text.getBytes(StandardCharsets.UTF_8));
    }

    long allocated(PeerId peer) {
        return pins.values().stream()
                .filter(pin -> !pin.isRemote(peer))
                .mapToLong(pin -> sizes.getOrDefault(pin.cid(), 0L))
                .sum();
    }

    MovePlan plan() {
        List<Participants.Report> reports = candidates().stream()
                .map(peer -> new Participants.Report(peer, space(peer), refusals.getOrDefault(peer, "")))
                .toList();
        return RebalancePlanner.plan(
                new PlanInput(new Participants(reports, 100), this, Set.of(), TOLERANCE, wanted -> Map.of()),
                this::sizedPins);
    }

    private Cursor<SizedPin> sizedPins() {
        return SizedPin.merge(
                Cursor.of(pins.values()),
                Cursor.of(sizes.entrySet()).map(size -> new PinSizes.Entry(size.getKey(), size.getValue())));
    }

    List<Move> movesOf(MovePlan plan) {
        List<Move> moves = new ArrayList<>();
        MoveGenerator generator = plan.generator();
        try (Cursor<SizedPin> cursor = sizedPins()) {
            for (SizedPin pin = cursor.next(); pin != null; pin = cursor.next()) {
                moves.addAll(generator.movesOf(pin));
            }
        }
        return moves;
    }

    List<Move> rebalance() {
        List<Move> moves = movesOf(plan());
        moves.forEach(this::apply);
        return moves;
    }

    void apply(Move move) {
        Pin pin = get(move.cid()).orElseThrow();
        if (!pin.allocations().contains(move.source()) || pin.allocations().contains(move.target())) {
            throw new AssertionError(move + " does not fit " + pin.allocations());
        }
        List<PeerId> holders = new ArrayList<>(pin.allocations());
        holders.set(holders.indexOf(move.source()), move.target());
        pins.put(move.cid(), pin.withAllocations(holders));
    }

    long regionsOf(List<PeerId> holders) {
        return holders.stream().map(regions::get).distinct().count();
    }

    @Override
    public List<PeerId> candidates() {
        return peers.stream().filter(peer -> !offline.contains(peer)).sorted().toList();
    }

    @Override
    public Optional<String> refusal(PeerId peer, long bytes) {
        return Optional.ofNullable(refusals.get(peer));
    }

    @Override
    public boolean permits(Pin pin, PeerId peer) {
        return true;
    }

    @Override
    public boolean permitsMove(Pin pin, PeerId source, PeerId target) {
        List<PeerId> after = new ArrayList<>(pin.allocations());
        after.set(after.indexOf(source), target);
        return regionsOf(after) >= regionsOf(pin.allocations());
    }

    @Override
    public List<PeerId> choose(Pin pin, List<PeerId> holders, Set<PeerId> avoid, int count, long bytes) {
        throw new AssertionError("a rebalance chooses by fill");
    }

    Optional<Pin> get(Cid cid) {
        return Optional.ofNullable(pins.get(cid));
    }

    private PeerSpace space(PeerId peer) {
        long capacity = capacities.getOrDefault(peer, 0L);
        long used = allocated(peer) + garbage.getOrDefault(peer, 0L);
        return new PeerSpace(capacity, used, 0, capacity / 10 * 9);
    }
}
