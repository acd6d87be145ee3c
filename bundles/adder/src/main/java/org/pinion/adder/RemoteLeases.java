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
package org.pinion.adder;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.toolkit.internal.BlockLeaseProtocol;
import org.pinion.toolkit.internal.BlockLeaseProtocol.End;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retain;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Retained;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Stored;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Terms;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The leases of one upload at several peers. A peer that fails to answer is not asked again. For one thread. */
final class RemoteLeases implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.adder");

    private final Queries queries;
    private final Terms terms;
    private final Duration timeout;
    private final Set<PeerId> silent = new HashSet<>();
    private final Set<PeerId> asked = new HashSet<>();
    private final Map<PeerId, Long> instances = new HashMap<>();

    /**
     * Where a block is.
     *
     * @param bytes its size, if it has holders
     * @param node the verified block if it may have links, and a holder has not reported it as a complete subtree
     * @param subtreeBytes its cumulative size if a holder has all blocks below it; otherwise 0
     */
    record Location(
            Set<PeerId> holders, int bytes, @Nullable Block node, long subtreeBytes) {
        boolean isCompleteAtAllHolders() {
            return subtreeBytes > 0 && node == null;
        }
    }

    /** How closely the peers look at their blocks. */
    enum Lookup {
        /** They read their copies. */
        VERIFY,
        /** They answer from their indexes, for each block. */
        BLOCKS,
        /** They may also answer for a whole subtree. */
        SUBTREES
    }

    /** {@code timeout} is how long a peer may take for one lookup. */
    RemoteLeases(Queries queries, Terms terms, Duration timeout) {
        this.queries = queries;
        this.terms = terms;
        this.timeout = timeout;
    }

    boolean canAskAny(List<PeerId> peers) {
        return queries.isAvailable() && !silent.containsAll(peers);
    }

    /** Locates the first of the blocks, at least one, and renews the leases. */
    List<Location> locate(List<PeerId> peers, List<Cid> blocks, Lookup lookup) {
        List<PeerId> responsive =
                peers.stream().filter(peer -> canAskAny(List.of(peer))).toList();
        asked.addAll(responsive);
        Map<PeerId, List<Stored>> responses = new LinkedHashMap<>();
        int count = blocks.size();
        for (PeerOutcome<Retained> outcome : queries.askAll(
                responsive,
                BlockLeaseProtocol.RETAIN.within(timeout),
                new Retain(terms, blocks, lookup == Lookup.VERIFY, lookup == Lookup.SUBTREES))) {
            Retained response = outcome.response().orElse(null);
            if (response == null || response.blocks().isEmpty() != blocks.isEmpty()) {
                LOG.debug("peer {} does not tell which blocks it has: {}", outcome.peer(), outcome.error());
                silent.add(outcome.peer());
            } else {
                instances.merge(outcome.peer(), response.instance(), (first, next) -> first == 0 ? next : first);
                responses.put(outcome.peer(), response.blocks());
                count = Math.min(count, response.blocks().size());
            }
        }
        return IntStream.range(0, count)
                .mapToObj(index -> location(blocks.get(index), index, responses))
                .toList();
    }

    private static Location location(Cid cid, int index, Map<PeerId, List<Stored>> responses) {
        Set<PeerId> holders = new HashSet<>();
        int bytes = 0;
        long subtreeBytes = 0;
        Block node = null;
        for (Map.Entry<PeerId, List<Stored>> response : responses.entrySet()) {
            Stored stored = response.getValue().get(index);
            byte[] data = stored.data();
            if (stored.bytes() >= 0 && (data == null || cid.multihash().matches(data))) {
                holders.add(response.getKey());
                bytes = Math.max(bytes, stored.bytes());
                subtreeBytes = Math.max(subtreeBytes, stored.subtreeBytes());
                node = data == null ? node : new Block(cid, data);
            }
        }
        return new Location(holders, bytes, node, subtreeBytes);
    }

    /** Has the peers keep their leased blocks for the pins of these roots, and returns why some cannot. */
    Map<PeerId, ClusterException> commit(List<PeerId> peers, List<Cid> roots) {
        List<PeerId> leasing = peers.stream()
                .filter(peer -> instances.getOrDefault(peer, 0L) != 0)
                .toList();
        Map<PeerId, ClusterException> failures = new HashMap<>();
        for (PeerOutcome<?> outcome : queries.askEach(
                leasing, BlockLeaseProtocol.END, peer -> new End(terms, instances.getOrDefault(peer, 0L), roots))) {
            if (outcome.response().isEmpty()) {
                failures.put(outcome.peer(), new ClusterException(ErrorCode.UNAVAILABLE, outcome.error()));
            } else {
                asked.remove(outcome.peer());
            }
        }
        return failures;
    }

    /** Ends the leases without waiting. Those that miss the request expire. */
    void release(Collection<PeerId> peers) {
        var unused = queries.sendEach(peers, BlockLeaseProtocol.END, peer -> new End(terms, 0, List.of()));
    }

    @Override
    public void close() {
        release(asked);
        asked.clear();
    }
}
