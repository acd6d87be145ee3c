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
package org.pinion.consensus.raft;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A start with {@code --bootstrap}: asks the others for what its {@link Arrival} depends on. For one thread, which may block. */
final class Bootstrap {
    /** Names the last process that has joined. */
    static final String JOINED_ROW = "joined";

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration SURVEY = Duration.ofSeconds(3);

    private final Host host;
    private final PeerId self;
    private boolean isWaitTold;

    Bootstrap(Host host, PeerId self) {
        this.host = host;
        this.self = self;
    }

    /** A process joins once, however often the component starts. */
    static boolean isDone(Storage storage) {
        return Arrays.equals(storage.row(JOINED_ROW), thisProcess());
    }

    static void done(Storage storage) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        Storage.row(batch, JOINED_ROW, thisProcess());
        storage.store().write(batch, Durability.SYNC);
    }

    private static byte[] thisProcess() {
        ProcessHandle process = ProcessHandle.current();
        Instant start = process.info().startInstant().orElse(Instant.EPOCH);
        return (process.pid() + "@" + start).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Takes a few seconds at most.
     *
     * @param addresses what the flag says
     * @param members those in this peer's log; empty = it has none
     */
    Arrival arrival(List<Multiaddr> addresses, List<PeerId> members) {
        if (members.isEmpty()) {
            return Arrival.ANEW;
        }
        Set<PeerId> joined = peersAt(addresses);
        if (joined.remove(self) && joined.isEmpty()) {
            return Arrival.AS_MEMBER; // one command line for all peers
        }
        if (!joined.isEmpty() && Collections.disjoint(joined, members)) {
            return Arrival.ANEW;
        }
        Set<PeerId> others = new TreeSet<>(members);
        others.addAll(joined);
        others.remove(self);
        Arrival arrival = Arrival.of(self, joined, views(others));
        if (arrival == Arrival.AS_MEMBER) {
            LOG.info("--bootstrap is left out: this peer is a member already, and needed for a majority");
        } else if (arrival == Arrival.UNKNOWN && !isWaitTold) {
            isWaitTold = true;
            LOG.warn(
                    "this peer keeps its pins and waits until one of {} tells whether it is still a member."
                            + " To go on as one without asking, start it without --bootstrap",
                    addresses);
        }
        return arrival;
    }

    private Set<PeerId> peersAt(List<Multiaddr> addresses) {
        Set<PeerId> peers = new TreeSet<>();
        for (Multiaddr address : addresses) {
            List<Multiaddr> found = address.peerId().isPresent()
                    ? List.of(address)
                    : host.resolve(address)
                            .toCompletableFuture()
                            .exceptionally(toldByWhoJoins -> List.of())
                            .completeOnTimeout(List.of(), SURVEY.toMillis(), TimeUnit.MILLISECONDS)
                            .join();
            found.forEach(one -> one.peerId().ifPresent(peers::add));
        }
        return peers;
    }

    /** Of those who answer. */
    private Map<PeerId, PeerView> views(Set<PeerId> peers) {
        Map<PeerId, PeerView> views = new ConcurrentHashMap<>();
        CompletableFuture.allOf(peers.stream()
                        .map(peer -> {
                            Line line = new Line(host, peer);
                            return line.ask(Question.STATUS, new byte[0], SURVEY)
                                    .thenAccept(view -> views.put(peer, PeerView.decode(view)))
                                    .whenComplete((done, silent) -> line.close());
                        })
                        .toArray(CompletableFuture[]::new))
                .exceptionally(silent -> null)
                .join();
        return views;
    }
}
