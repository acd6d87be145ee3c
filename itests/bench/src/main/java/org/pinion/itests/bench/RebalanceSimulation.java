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
package org.pinion.itests.bench;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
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
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.placement.Move;
import org.pinion.spi.placement.PlacementView;

/**
 * Plans a rebalance of generated pins with the real planner, makes its moves, and plans again. It runs in a JVM of its own, so
 * that its memory can be measured.
 *
 * <p>Capacities are 1 to 4 units. A tenth of the peers are new and empty, and the others were filled without regard to their
 * capacity. Each pin has three copies and a log-normal size: the median is 1 MB, and one pin in a thousand exceeds 2 GB.
 */
final class RebalanceSimulation implements PlacementView {
    private static final int COPIES = 3;
    private static final double MEDIAN_BYTES = 1e6;
    private static final double SIGMA = 2.5;
    private static final PinOptions OPTIONS =
            PinOptions.builder().replication(COPIES, COPIES).build();

    private final List<PeerId> peers = new ArrayList<>();
    private final int pins;

    private RebalanceSimulation(int peerCount, int pins) {
        this.pins = pins;
        for (int i = 0; i < peerCount; i++) {
            peers.add(PeerId.ofBytes(
                    Multihash.sha256(ByteBuffer.allocate(4).putInt(i).array()).bytes()));
        }
    }

    /** Takes the numbers of peers and pins, and prints the figures as {@code name=value}. */
    public static void main(String[] arguments) throws IOException {
        new RebalanceSimulation(Integer.parseInt(arguments[0]), Integer.parseInt(arguments[1])).run();
    }

    private void run() throws IOException {
        PlanInput input = input();
        long start = System.nanoTime();
        MovePlan plan = RebalancePlanner.plan(input, this::open);
        print("seconds", (double) (System.nanoTime() - start) / 1e9);
        print("megabytes", ProcessUse.megabytes(ProcessHandle.current().pid(), "VmHWM"));
        print("scans", plan.work().scans());

        long[] movedTwice = {0};
        double[] bytes = {0};
        Map<PeerId, Long> before = allocated(open());
        Map<PeerId, Long> after = allocated(moved(plan, moves -> {
            movedTwice[0] += moves.size() > 1 ? 1 : 0;
            moves.forEach(move -> bytes[0] += (double) move.bytes());
        }));
        Map<PeerId, Double> shares = shares(input, before);
        double least = peers.stream()
                .mapToDouble(peer -> Math.max(0, valueOf(before, peer) - valueOf(shares, peer)))
                .sum();
        print("before", deviationPercent(before, shares));
        print("after", deviationPercent(after, shares));
        print("moves", (double) plan.work().moves());
        print("twice", (double) movedTwice[0]);
        print("ratio", bytes[0] / least);
        print("again", (double) RebalancePlanner.plan(input, () -> moved(plan, moves -> {}))
                .work()
                .moves());
    }

    private static double valueOf(Map<PeerId, ? extends Number> values, PeerId peer) {
        return Objects.requireNonNull(values.get(peer)).doubleValue();
    }

    private static void print(String name, double value) {
        System.out.println(name + "=" + value);
    }

    private PlanInput input() {
        long unit = (long) (COPIES * MEDIAN_BYTES * Math.exp(SIGMA * SIGMA / 2) * pins / peers.size());
        List<Participants.Report> reports = new ArrayList<>();
        for (int i = 0; i < peers.size(); i++) {
            long capacity = 2 * unit * (1 + i % 4);
            reports.add(new Participants.Report(peers.get(i), new PeerSpace(capacity, 0, 0, capacity), ""));
        }
        return new PlanInput(new Participants(reports, 100), this, Set.of(), 0.05, wanted -> Map.of());
    }

    /** The same pins on every call, through the merge of pins and sizes that a peer uses. */
    private Cursor<SizedPin> open() {
        SplittableRandom holders = new SplittableRandom(1);
        SplittableRandom sizes = new SplittableRandom(2);
        int filled = peers.size() - peers.size() / 10;
        return SizedPin.merge(
                cids().map(cid -> {
                    List<PeerId> chosen = new ArrayList<>(COPIES);
                    while (chosen.size() < COPIES) {
                        PeerId peer = peers.get(holders.nextInt(filled));
                        if (!chosen.contains(peer)) {
                            chosen.add(peer);
                        }
                    }
                    return new Pin(cid, PinType.DATA, chosen, -1, null, null, OPTIONS);
                }),
                cids().map(cid ->
                        new PinSizes.Entry(cid, 1 + (long) (MEDIAN_BYTES * Math.exp(SIGMA * sizes.nextGaussian())))));
    }

    private Cursor<Cid> cids() {
        Iterable<Integer> numbers = () -> IntStream.range(0, pins).iterator();
        return Cursor.of(numbers)
                .map(number -> Cid.v1(
                        Cid.RAW,
                        Multihash.of(
                                Multihash.SHA2_256,
                                ByteBuffer.allocate(32).putInt(number).array())));
    }

    /** The pins after the moves of a plan. */
    private Cursor<SizedPin> moved(MovePlan plan, Consumer<List<Move>> observer) {
        MoveGenerator generator = plan.generator();
        return open().map(sized -> {
            List<Move> moves = generator.movesOf(sized);
            observer.accept(moves);
            List<PeerId> holders = new ArrayList<>(sized.pin().allocations());
            moves.forEach(move -> holders.set(holders.indexOf(move.source()), move.target()));
            return new SizedPin(sized.pin().withAllocations(holders), sized.bytes());
        });
    }

    /** Counts independently of the planner. */
    private Map<PeerId, Long> allocated(Cursor<SizedPin> cursor) {
        Map<PeerId, Long> bytes = new HashMap<>();
        peers.forEach(peer -> bytes.put(peer, 0L));
        try (cursor) {
            for (SizedPin pin = cursor.next(); pin != null; pin = cursor.next()) {
                for (PeerId holder : pin.pin().allocations()) {
                    bytes.merge(holder, pin.bytes(), Long::sum);
                }
            }
        }
        return bytes;
    }

    private static Map<PeerId, Double> shares(PlanInput input, Map<PeerId, Long> allocated) {
        List<Participants.Participant> all = input.participants().peers();
        double ratio = allocated.values().stream()
                        .mapToDouble(Long::doubleValue)
                        .sum()
                / all.stream().mapToDouble(peer -> (double) peer.capacity()).sum();
        return all.stream()
                .collect(Collectors.toMap(Participants.Participant::id, peer -> ratio * (double) peer.capacity()));
    }

    private double deviationPercent(Map<PeerId, Long> allocated, Map<PeerId, Double> shares) {
        return peers.stream()
                .mapToDouble(peer -> 100 * Math.abs(valueOf(allocated, peer) / valueOf(shares, peer) - 1))
                .max()
                .orElseThrow();
    }

    @Override
    public boolean permitsMove(Pin pin, PeerId source, PeerId target) {
        return true;
    }

    @Override
    public boolean permits(Pin pin, PeerId peer) {
        return true;
    }

    @Override
    public List<PeerId> candidates() {
        return peers.stream().sorted().toList();
    }

    @Override
    public Optional<String> refusal(PeerId peer, long bytes) {
        return Optional.empty();
    }

    @Override
    public List<PeerId> choose(Pin pin, List<PeerId> holders, Set<PeerId> avoid, int count, long bytes) {
        throw new IllegalStateException("a rebalance chooses by fill");
    }
}
