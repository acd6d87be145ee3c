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
package org.pinion.consensus.raft.membership;

import java.io.IOException;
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
import org.pinion.consensus.raft.storage.PinStorage;
import org.pinion.consensus.raft.support.MemberStatus;
import org.pinion.consensus.raft.transport.PeerChannel;
import org.pinion.consensus.raft.transport.RequestType;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.spi.datastore.ColumnCodec;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Datastore.Durability;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.SingleRow;
import org.pinion.spi.datastore.Space;
import org.pinion.spi.datastore.WriteBatch;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Handles a start with {@code --bootstrap} by querying the other peers for the {@link JoinDecision}. Not thread-safe;
 * blocks.
 */
public final class BootstrapJoin {
    /** The row that identifies the last process that joined. */
    public static final SingleRow<byte[]> JOINED_ROW = SingleRow.source(
            Space.META,
            "consensus/raft/joined",
            ColumnCodec.BYTES.describedAs("what identifies the process"),
            "this process has carried out its --bootstrap");

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.consensus.raft");
    private static final Duration STATUS_TIMEOUT = Duration.ofSeconds(3);

    private final Host host;
    private final PeerId self;
    private boolean waitLogged;

    public BootstrapJoin(Host host, PeerId self) {
        this.host = host;
        this.self = self;
    }

    /** A process joins only once, however often the component restarts. */
    public static boolean isDone(PinStorage storage) {
        return Arrays.equals(JOINED_ROW.get(storage.store()), thisProcess());
    }

    public static void done(Datastore store) {
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        batch.put(JOINED_ROW, thisProcess());
        store.write(batch, Durability.SYNC);
    }

    private static byte[] thisProcess() {
        ProcessHandle process = ProcessHandle.current();
        Instant start = process.info().startInstant().orElse(Instant.EPOCH);
        return (process.pid() + "@" + start).getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Decides how to start, within a few seconds.
     *
     * @param addresses the value of {@code --bootstrap}
     * @param members the members in this peer's log; empty if it has no log
     * @param pins the size of this peer's pin set
     * @throws IOException instead of returning {@link JoinDecision#REFUSED}
     */
    public JoinDecision decide(List<Multiaddr> addresses, List<PeerId> members, long pins) throws IOException {
        if (members.isEmpty()) {
            return JoinDecision.AS_NEW_MEMBER;
        }
        Set<PeerId> joined = peersAt(addresses);
        if (joined.remove(self) && joined.isEmpty()) {
            return JoinDecision.AS_MEMBER; // All peers share one command line.
        }
        if (!joined.isEmpty() && Collections.disjoint(joined, members)) {
            return JoinDecision.AS_NEW_MEMBER;
        }
        Set<PeerId> others = new TreeSet<>(members);
        others.addAll(joined);
        others.remove(self);
        JoinDecision arrival = JoinDecision.of(self, joined, views(others), pins);
        if (arrival == JoinDecision.REFUSED) {
            throw new IOException(
                    "--bootstrap would replace the " + pins + " pins of this peer, but the cluster of " + joined
                            + " has fewer than half as many, and may have lost its data. If it has, stop it, and start this peer without"
                            + " --bootstrap. To join it anyway, run \"state cleanup\" here first");
        }
        if (arrival == JoinDecision.AS_MEMBER) {
            LOG.info("--bootstrap is ignored: this peer is already a member and is needed for quorum");
        } else if (arrival == JoinDecision.UNKNOWN && !waitLogged) {
            waitLogged = true;
            LOG.warn(
                    "this peer keeps its pins and waits until one of {} reports whether it is still a member."
                            + " To continue as a member without this check, start it without --bootstrap",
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
                            .exceptionally(reportedByTheJoin -> List.of())
                            .completeOnTimeout(List.of(), STATUS_TIMEOUT.toMillis(), TimeUnit.MILLISECONDS)
                            .join();
            found.forEach(one -> one.peerId().ifPresent(peers::add));
        }
        return peers;
    }

    /** Returns the status of the peers that respond. */
    private Map<PeerId, MemberStatus> views(Set<PeerId> peers) {
        Map<PeerId, MemberStatus> views = new ConcurrentHashMap<>();
        CompletableFuture.allOf(peers.stream()
                        .map(peer -> {
                            PeerChannel line = new PeerChannel(host, peer);
                            return line.request(RequestType.STATUS, new byte[0], STATUS_TIMEOUT)
                                    .thenAccept(view -> views.put(peer, MemberStatus.decode(view)))
                                    .whenComplete((done, silent) -> line.close());
                        })
                        .toArray(CompletableFuture[]::new))
                .exceptionally(silent -> null)
                .join();
        return views;
    }
}
