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

import java.time.InstantSource;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.NetworkException;

/**
 * One get or put of a name's IPNS record, in all DHTs of a host. Belongs to the lane.
 *
 * @spec https://specs.ipfs.tech/routing/kad-dht/ "Value Storage and Retrieval"
 */
final class IpnsLookup {
    /** A get ends early once so many peers have returned a valid record, as in Kubo. */
    private static final int QUORUM = 16;

    private final PeerId name;
    private final byte[] key;
    private final List<Dht> dhts;
    private final ServerRecords stored;
    private final InstantSource clock;
    private final Map<PeerId, IpnsRecord> received = new HashMap<>();
    private final Map<Dht, List<PeerId>> closest = new LinkedHashMap<>();
    private final CompletableFuture<Void> enough = new CompletableFuture<>();
    private @Nullable IpnsRecord best;

    IpnsLookup(PeerId name, List<Dht> dhts, ServerRecords stored, InstantSource clock) {
        this.name = name;
        this.dhts = dhts;
        this.stored = stored;
        this.clock = clock;
        key = IpnsNames.routingKey(name);
    }

    /** See {@link org.pinion.libp2p.api.Routing#getIpnsRecord}. */
    CompletableFuture<Optional<byte[]>> get() {
        return search(QUORUM).thenApply(done -> {
            IpnsRecord found = best;
            if (found != null) {
                correctStalePeers(found);
                return Optional.of(found.bytes());
            }
            if (closest.values().stream().allMatch(List::isEmpty)) {
                throw unreachable("no peer of the DHT responded");
            }
            return Optional.empty();
        });
    }

    /**
     * See {@link org.pinion.libp2p.api.Routing#putIpnsRecord}.
     *
     * @param decisive the DHT in which a peer has to accept the record
     */
    CompletableFuture<Void> put(byte[] serialized, Supplier<Scope> decisive) {
        IpnsRecord record;
        try {
            record = IpnsRecord.verify(name, serialized, clock.instant());
        } catch (IllegalArgumentException invalid) {
            return CompletableFuture.failedFuture(invalid);
        }
        // Without a quorum, because the record has to reach the peers that are really the closest.
        return search(Integer.MAX_VALUE).thenCompose(done -> {
            IpnsRecord found = best;
            if (found != null && found.isBetterThan(record)) {
                throw new IllegalArgumentException("can't replace a newer value with an older value: the DHT has a"
                        + " record of " + IpnsNames.text(name) + " with sequence "
                        + Long.toUnsignedString(found.sequence()));
            }
            return send(record.bytes(), decisive.get());
        });
    }

    private CompletableFuture<Void> send(byte[] value, Scope decisive) {
        List<CompletableFuture<?>> writes = new ArrayList<>();
        List<CompletableFuture<Boolean>> counted = new ArrayList<>();
        closest.forEach((dht, peers) -> {
            // Clients that ask this node find the record even if it is the only server.
            writes.add(stored.putValue(dht.scope(), key, value).handle((done, error) -> true));
            for (PeerId peer : peers) {
                CompletableFuture<Boolean> write = dht.putValue(peer, key, value);
                writes.add(write);
                if (dht.scope() == decisive) {
                    counted.add(write);
                }
            }
        });
        return allOf(writes).thenRun(() -> {
            if (counted.stream().noneMatch(CompletableFuture::join)) {
                throw unreachable("no peer of the " + (decisive == Scope.WAN ? "public DHT" : "DHT")
                        + (counted.isEmpty() ? " responded" : " accepted the record"));
            }
        });
    }

    private CompletableFuture<Void> search(int quorum) {
        List<CompletableFuture<?>> steps = new ArrayList<>();
        for (Dht dht : dhts) {
            steps.add(stored.value(dht.scope(), key)
                    .thenAccept(local -> local.ifPresent(value -> consider(value.value()))));
            steps.add(dht.findValues(key, (peer, value) -> receive(peer, value, quorum), enough)
                    .thenAccept(peers -> closest.put(dht, peers)));
        }
        return allOf(steps);
    }

    private void receive(PeerId peer, byte[] value, int quorum) {
        IpnsRecord record = consider(value);
        if (record != null) {
            received.put(peer, record);
            if (received.size() >= quorum) {
                enough.complete(null);
            }
        }
    }

    /** Returns the record if it is valid, and keeps it if it is the best so far. */
    private @Nullable IpnsRecord consider(byte[] value) {
        if (best != null && Arrays.equals(best.bytes(), value)) {
            return best;
        }
        try {
            IpnsRecord record = IpnsRecord.verify(name, value, clock.instant());
            if (best == null || record.isBetterThan(best)) {
                best = record;
            }
            return record;
        } catch (IllegalArgumentException invalid) {
            return null;
        }
    }

    /** Nobody waits for these writes, and their failures do not matter. */
    private void correctStalePeers(IpnsRecord found) {
        byte[] value = found.bytes();
        closest.forEach((dht, peers) -> {
            for (PeerId peer : peers) {
                IpnsRecord theirs = received.get(peer);
                if (theirs == null || found.isBetterThan(theirs)) {
                    dht.putValue(peer, key, value);
                }
            }
        });
    }

    private static CompletionException unreachable(String message) {
        return new CompletionException(new NetworkException(NetworkException.Reason.NO_ADDRESS, message));
    }

    private static CompletableFuture<Void> allOf(List<CompletableFuture<?>> futures) {
        return CompletableFuture.allOf(futures.toArray(CompletableFuture[]::new));
    }
}
