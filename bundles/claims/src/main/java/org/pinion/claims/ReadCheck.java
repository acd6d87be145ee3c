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
package org.pinion.claims;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.pinion.common.BoundedMap;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.claim.Claim;
import org.pinion.toolkit.claim.ClaimEnd;
import org.pinion.toolkit.internal.ReadRights;
import org.pinion.toolkit.internal.UploadedBlocks;
import org.pinion.toolkit.job.internal.Dormant;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Implements {@link ReadRights}. This peer's claims and its node's index decide most reads. The other members are asked before a
 * refusal, because they hold other content and may have newer claims. Thread-safe.
 */
final class ReadCheck implements ReadRights {
    private static final Query<Wanted, Reached> QUERY =
            new Query<>("claims.reach", Wanted.class, Reached.class, Duration.ofSeconds(8));

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.claims");
    private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(3);
    private static final int BATCH = 1024;

    /** A client that walks a DAG has just read the parent of its next block. */
    private static final int RECENT_BLOCKS = 4;

    /** Bounds the search among the ends of content that many have deleted. */
    private static final int MAX_ENDS = 1000;

    /** A page reads many files below one root. As a credential does, a right ends within this time. */
    private static final Duration REMEMBERED = Duration.ofMillis(500);

    private static final int MAX_REMEMBERED = 4096;

    /** When each of the latest reads was allowed, in nanoseconds. */
    private final Map<Wanted, Long> allowed = Collections.synchronizedMap(new BoundedMap<>(MAX_REMEMBERED, false));

    private final Ledger ledger;
    private final Executors executors;
    private final Queries queries;
    private final Part<PeerNames> peers;
    private final Part<NodeRetrieval> node;
    private final Part<UploadedBlocks> uploads;
    private final Dormant<ReadTrails> trails;

    /** The blocks that a caller wants to read. */
    record Wanted(String user, Map<String, String> attributes, List<Cid> blocks) {}

    /** Those that they may read. */
    record Reached(List<Reach> blocks) {}

    /** A block, and the CID above it that the caller has claimed or uploaded, or that is published. */
    record Reach(Cid block, Cid root) {}

    ReadCheck(Ledger ledger, Parts parts, Executors executors) {
        this.ledger = ledger;
        this.executors = executors;
        queries = new Queries(parts);
        peers = parts.of(PeerNames.class);
        node = parts.of(NodeRetrieval.class);
        uploads = parts.of(UploadedBlocks.class);
        trails = new Dormant<>(() -> new ReadTrails(parts, executors));
        queries.answer(
                QUERY,
                (peer, wanted) -> new Reached(findHere(
                        new Caller(Caller.Kind.USER, wanted.user, Role.READ, "", wanted.attributes), wanted.blocks)));
    }

    @Override
    public boolean mayRead(Caller caller, Cid block) {
        if (caller.kind() == Caller.Kind.ANONYMOUS) {
            return false;
        }
        if (isInline(block)) {
            return isClaimed(caller, block) || hasReadableLinks(block, link -> mayRead(caller, link));
        }
        Wanted read = new Wanted(caller.user(), caller.attributes(), List.of(block));
        long now = executors.nanoTime();
        Long since = allowed.get(read);
        if (since != null && now - since < REMEMBERED.toNanos()) {
            return true;
        }
        ReadTrails known = trails.get();
        Predicate<Cid> isOpen = root -> isOwnOrPublished(caller, root) || wasOwn(caller, root);
        Optional<Cid> root = rootHere(caller, block, LOOKUP_LIMIT)
                .or(() -> known.rootAbove(caller.user(), block, RECENT_BLOCKS).filter(isOpen))
                .or(() -> Optional.of(block).filter(ended -> wasOwn(caller, ended)))
                .or(() -> findElsewhere(caller, List.of(block)).map(Reach::root).findFirst())
                .or(() ->
                        known.rootAbove(caller.user(), block, Integer.MAX_VALUE).filter(isOpen));
        root.ifPresent(found -> {
            allowed.put(read, now);
            known.read(caller.user(), block, found);
        });
        return root.isPresent();
    }

    @Override
    public Set<Cid> unreadable(Caller caller, Collection<Cid> blocks) {
        Set<Cid> left = new LinkedHashSet<>(blocks);
        if (caller.kind() == Caller.Kind.ANONYMOUS) {
            return left;
        }
        left.removeIf(block -> isInline(block) && mayRead(caller, block));
        List<Cid> all = List.copyOf(left);
        for (int from = 0; from < all.size(); from += BATCH) {
            List<Cid> batch = all.subList(from, Math.min(all.size(), from + BATCH));
            findHere(caller, batch).forEach(found -> left.remove(found.block));
            findElsewhere(caller, batch.stream().filter(left::contains).toList())
                    .forEach(found -> left.remove(found.block));
        }
        return left;
    }

    private static boolean isInline(Cid block) {
        return block.multihash().code() == Multihash.IDENTITY;
    }

    /** Anybody can make up a CID that contains its block, with any links. */
    private static boolean hasReadableLinks(Cid inline, Predicate<Cid> mayRead) {
        try {
            return inline.multihash().digestSize() <= Hashes.MAX_IDENTITY_BYTES
                    && DagLinks.of(inline, inline.multihash().digest()).stream().allMatch(mayRead);
        } catch (IllegalArgumentException undecodable) {
            return false;
        }
    }

    private List<Reach> findHere(Caller caller, List<Cid> blocks) {
        long end = executors.nanoTime() + LOOKUP_LIMIT.toNanos();
        List<Reach> found = new ArrayList<>();
        for (Cid block : blocks) {
            rootHere(caller, block, Duration.ofNanos(end - executors.nanoTime()))
                    .ifPresent(root -> found.add(new Reach(block, root)));
        }
        return found;
    }

    private Optional<Cid> rootHere(Caller caller, Cid block, Duration limit) {
        if (isOwnOrPublished(caller, block)) {
            return Optional.of(block);
        }
        NodeRetrieval index = node.now();
        try {
            return index == null ? Optional.empty() : index.findPin(block, root -> isClaimed(caller, root), limit);
        } catch (ClusterException unknown) {
            // Passing this on would reveal that the node has the block.
            LOG.debug("looking up the pins of {} failed: {}", block, unknown.getMessage());
            return Optional.empty();
        }
    }

    private Stream<Reach> findElsewhere(Caller caller, List<Cid> blocks) {
        PeerNames members = peers.now();
        if (members == null || blocks.isEmpty()) {
            return Stream.empty();
        }
        List<PeerId> writers = members.live().stream()
                .filter(PeerNames.Member::writes)
                .map(PeerNames.Member::peer)
                .toList();
        Wanted wanted = new Wanted(caller.user(), caller.attributes(), blocks);
        return queries.askUntil(writers, QUERY, wanted, reached -> reached.blocks.size() == blocks.size()).stream()
                .flatMap(outcome -> outcome.response().stream())
                .flatMap(reached -> reached.blocks.stream());
    }

    private boolean isOwnOrPublished(Caller caller, Cid root) {
        UploadedBlocks recent = uploads.now();
        return (recent != null && recent.isSentBy(caller.user(), root)) || isClaimed(caller, root);
    }

    private boolean isClaimed(Caller caller, Cid root) {
        return inAnyKind(
                root,
                (kind, cid) -> kind.live(cid, caller)
                        .filter(claim ->
                                claim.type() != Claim.Type.EMPTY && kind.rules().opens(claim, caller)));
    }

    /** Users can pin again what they have given up, but not what was taken from them or erased. */
    private boolean wasOwn(Caller caller, Cid root) {
        return inAnyKind(root, (kind, cid) -> {
            if (!kind.hasRecords()) {
                return Cursor.empty();
            }
            EndIndex index = kind.index();
            return index.claims(Cursor.of(index.withCid(cid).take(MAX_ENDS)).filter(EndIndex.Entry::listed))
                    .filter(claim -> Objects.requireNonNull(claim.end()).reason() != ClaimEnd.Reason.REMOVED
                            && kind.rules().opens(claim, caller)
                            && !kind.erasures().covers(claim));
        });
    }

    private boolean inAnyKind(Cid root, BiFunction<KindLedger, Cid, Cursor<Claim>> search) {
        List<KindLedger> kinds = ledger.kinds();
        return Stream.concat(Stream.of(root), root.inOtherVersion().stream())
                .anyMatch(cid -> kinds.stream()
                        .anyMatch(kind -> kind.isReadable()
                                && !search.apply(kind, cid).take(1).isEmpty()));
    }
}
