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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.internal.IpfsScrub;
import org.pinion.spi.part.Part;
import org.pinion.toolkit.internal.BlockSample;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Query;

/** The queries {@code sizes.sample}, for a holder's samples of pins, and {@code sizes.stored}, for the pieces that a target has. Any thread; blocks. */
final class SampleExchange {
    private static final int MAX_PINS = 16;
    private static final int MAX_PIECES = 256;
    private static final Duration READ_TIME = Duration.ofSeconds(5);
    private static final Duration TIMEOUT = READ_TIME.plusSeconds(3);
    private static final Query<Wanted, Samples> SAMPLE =
            new Query<>("sizes.sample", Wanted.class, Samples.class, TIMEOUT);
    private static final Query<Pieces, Stored> STORED =
            new Query<>("sizes.stored", Pieces.class, Stored.class, TIMEOUT);

    private record Wanted(List<Cid> cids, int pieces) {}

    /** For as many of the CIDs as there was time for. */
    private record Samples(List<DagSampler.Sampled> samples) {}

    private record Pieces(List<BlockSample.Piece> pieces) {}

    private record Stored(List<Cid> cids) {}

    private final MaintenanceParts parts;
    private final Part<IpfsConnector> connector;
    private final Part<TrustPolicy> trust;

    /** {@code copyWaits} is called when another peer has a copy for this one that does not fit by its last report. */
    SampleExchange(MaintenanceParts parts, Runnable copyWaits) {
        this.parts = parts;
        connector = parts.of(IpfsConnector.class);
        trust = parts.of(TrustPolicy.class);
        parts.queries.answer(SAMPLE, (caller, request) -> answer(request));
        parts.queries.answer(STORED, (caller, request) -> {
            copyWaits.run();
            return new Stored(request.pieces().stream()
                    .limit(MAX_PIECES)
                    .filter(sampler(within(READ_TIME))::has)
                    .map(BlockSample.Piece::cid)
                    .toList());
        });
    }

    private Samples answer(Wanted request) {
        BooleanSupplier inTime = within(READ_TIME);
        DagSampler sampler = sampler(inTime);
        List<DagSampler.Sampled> samples = new ArrayList<>();
        for (Cid cid : request.cids().stream().limit(MAX_PINS).toList()) {
            DagSampler.Sampled sampled = sampler.sample(cid, Math.min(request.pieces(), MAX_PIECES));
            if (!samples.isEmpty() && !inTime.getAsBoolean()) {
                break;
            }
            samples.add(sampled);
        }
        return new Samples(samples);
    }

    private BooleanSupplier within(Duration time) {
        long began = parts.executors.nanoTime();
        return () -> parts.executors.nanoTime() - began < time.toNanos();
    }

    private DagSampler sampler(BooleanSupplier inTime) {
        IpfsConnector node = connector.get();
        return new DagSampler(cid -> inTime.getAsBoolean() ? read(node, cid) : null);
    }

    private static byte @Nullable [] read(IpfsConnector node, Cid cid) {
        if (cid.multihash().code() == Multihash.IDENTITY) {
            return cid.multihash().digest();
        }
        try {
            return node instanceof IpfsScrub local ? local.readStored(cid).data() : null;
        } catch (ClusterException e) {
            if (e.code().retryable()) {
                throw e;
            }
            return null;
        }
    }

    /** The largest sample of one pin, from the first holder that has it. */
    DagSampler.Sampled sample(Pin pin) {
        Map<Cid, DagSampler.Sampled> found = new HashMap<>();
        sample(List.of(pin), MAX_PIECES, TIMEOUT.plusSeconds(1), found::put);
        return found.getOrDefault(pin.cid(), DagSampler.Sampled.NONE);
    }

    /** Asks the holders of each pin in turn, until all have a sample or the time is up. A peer that fails is not asked again. */
    void sample(List<Pin> pins, int pieces, Duration time, BiConsumer<Cid, DagSampler.Sampled> sink) {
        BooleanSupplier inTime = within(time);
        Set<PeerId> usable = new TreeSet<>(parts.names.get().members());
        usable.removeIf(peer -> !isBelieved(peer));
        Map<Cid, Deque<PeerId>> open = new LinkedHashMap<>();
        for (Pin pin : pins) {
            open.put(pin.cid(), new ArrayDeque<>(pin.isEverywhere() ? usable : pin.allocations()));
        }
        while (!open.isEmpty() && inTime.getAsBoolean()) {
            open.values().forEach(holders -> holders.retainAll(usable));
            open.values().removeIf(Deque::isEmpty);
            Map<PeerId, List<Cid>> requests = new TreeMap<>();
            open.forEach((cid, holders) -> {
                List<Cid> cids = requests.computeIfAbsent(holders.getFirst(), any -> new ArrayList<>());
                if (cids.size() < MAX_PINS) {
                    cids.add(cid);
                }
            });
            for (PeerOutcome<Samples> outcome : parts.queries.askEach(
                    requests.keySet(), SAMPLE, peer -> new Wanted(requests.getOrDefault(peer, List.of()), pieces))) {
                List<Cid> cids = requests.getOrDefault(outcome.peer(), List.of());
                List<DagSampler.Sampled> samples =
                        outcome.response().map(Samples::samples).orElse(List.of());
                if (samples.isEmpty()) {
                    usable.remove(outcome.peer());
                }
                for (int i = 0; i < Math.min(cids.size(), samples.size()); i++) {
                    int count = samples.get(i).pieces().size();
                    if (count == 0 || count > pieces) {
                        Objects.requireNonNull(open.get(cids.get(i))).removeFirst();
                    } else {
                        open.remove(cids.get(i));
                        sink.accept(cids.get(i), samples.get(i));
                    }
                }
            }
        }
    }

    /** The pieces that each peer has. Peers that cannot tell, such as those of IPFS Cluster, are missing. */
    Map<PeerId, List<Cid>> stored(List<PeerId> peers, List<BlockSample.Piece> pieces) {
        Map<PeerId, List<Cid>> stored = new HashMap<>();
        for (PeerOutcome<Stored> outcome :
                parts.queries.askAll(peers.stream().filter(this::isBelieved).toList(), STORED, new Pieces(pieces))) {
            outcome.response().ifPresent(response -> stored.put(outcome.peer(), response.cids()));
        }
        return stored;
    }

    private boolean isBelieved(PeerId peer) {
        return parts.names.get().isAlive(peer) && trust.get().isTrusted(peer);
    }
}
