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
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pinion.adder.RemoteLeases.Location;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.access.internal.ByteQuotas;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.guard.ReadGuard;
import org.pinion.toolkit.internal.BlockLeaseProtocol;
import org.pinion.toolkit.internal.BlockLeaseProtocol.Terms;
import org.pinion.toolkit.internal.MemberState;
import org.pinion.toolkit.internal.Members;
import org.pinion.toolkit.internal.UploadLookups;
import org.pinion.toolkit.query.Queries;

/** Passes a client's lookups on to the peers. It keeps no state, so each request of an upload may reach another peer. Thread-safe. */
final class UploadLookupService implements UploadLookups {
    private static final int MAX_ID_CHARS = 64;

    /** Short, because every large upload begins with a sample, which also goes to peers that have just died. */
    private static final Duration SAMPLE_TIMEOUT = Duration.ofSeconds(3);

    private final Queries queries;
    private final Guards guards;
    private final ReadGuard reads;
    private final Part<Members> members;

    UploadLookupService(Parts parts, Guards guards, ReadGuard reads) {
        this.reads = reads;
        this.guards = guards;
        queries = new Queries(parts);
        members = parts.of(Members.class);
    }

    @Override
    public FoundBlocks lookUp(Caller caller, BlockLookup request) {
        if (request.blocks().size() > BlockLookup.MAX_BLOCKS || request.upload().length() > MAX_ID_CHARS) {
            throw Roots.bad("a lookup has at most " + BlockLookup.MAX_BLOCKS + " blocks and an ID of " + MAX_ID_CHARS
                    + " characters, but this one has " + request.blocks().size() + " and "
                    + request.upload().length());
        }
        List<PeerId> peers = members.get().snapshot().peers().stream()
                .filter(member -> member.online() && member.mayHoldContent())
                .map(MemberState::peer)
                .filter(peer -> request.peers().isEmpty() || request.peers().contains(peer))
                .toList();
        RemoteLeases leases = new RemoteLeases(
                queries,
                terms(caller, request.upload()),
                request.upload().isEmpty() ? SAMPLE_TIMEOUT : BlockLeaseProtocol.RETAIN.timeout());
        if (request.blocks().isEmpty()) {
            leases.release(peers);
            return new FoundBlocks(List.of(), List.of());
        }
        List<FoundBlocks.Result> results = new ArrayList<>();
        Map<PeerId, Integer> counts = new TreeMap<>();
        for (Location location : locateReadable(caller, request, leases, peers)) {
            Block node = location.node();
            results.add(new FoundBlocks.Result(
                    !location.holders().isEmpty(),
                    node == null ? List.of() : DagLinks.of(node.cid(), node.data()),
                    location.subtreeBytes() > 0));
            location.holders().forEach(peer -> counts.merge(peer, 1, Integer::sum));
        }
        return new FoundBlocks(
                results,
                counts.entrySet().stream()
                        .sorted(Map.Entry.comparingByValue(Comparator.reverseOrder()))
                        .map(count -> new FoundBlocks.Holder(count.getKey(), count.getValue()))
                        .toList(),
                UploadedFiles.REPEATABLE_LEAVES);
    }

    /** What the caller may not read is absent, and gets no lease. */
    private List<Location> locateReadable(Caller caller, BlockLookup request, RemoteLeases leases, List<PeerId> peers) {
        Set<Cid> hidden = reads.unreadable(caller, request.blocks());
        List<Cid> readable = request.blocks().stream()
                .filter(block -> !hidden.contains(block))
                .toList();
        Iterator<Location> located =
                leases.locate(peers, readable, lookup(request)).iterator();
        return request.blocks().stream()
                .takeWhile(block -> hidden.contains(block) || located.hasNext())
                .map(block -> hidden.contains(block) ? new Location(Set.of(), 0, null, 0) : located.next())
                .toList();
    }

    private static RemoteLeases.Lookup lookup(BlockLookup request) {
        if (Boolean.TRUE.equals(request.verify())) {
            return RemoteLeases.Lookup.VERIFY;
        }
        return Boolean.TRUE.equals(request.subtrees()) ? RemoteLeases.Lookup.SUBTREES : RemoteLeases.Lookup.BLOCKS;
    }

    private Terms terms(Caller caller, String upload) {
        long maxBytes = caller.kind() == Caller.Kind.USER
                ? guards.allowance(caller.user())
                        .map(ByteQuotas.Allowance::allowedBytes)
                        .orElse(Long.MAX_VALUE)
                : Long.MAX_VALUE;
        return new Terms(caller.role().includes(Role.ADD) ? upload : "", caller.kind() + " " + caller.user(), maxBytes);
    }
}
