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

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.adder.RemoteLeases.Location;
import org.pinion.common.BoundedMap;
import org.pinion.common.Waits;
import org.pinion.common.upload.UploadParams;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.model.content.BlockLookup;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.part.Part;

/**
 * Walks the DAGs that a client has left out of its upload, in batches. A block that a holder lacks is fetched from the node that has it,
 * and sent like any other. For one thread.
 */
final class ReferencedBlocks {
    private static final int PARALLEL_FETCHES = 16;
    private static final int MAX_REMEMBERED = 20_000;
    private static final int MAX_PENDING = 200_000;
    private static final Duration FETCH_TIMEOUT = Duration.ofSeconds(45);

    private final Session session;
    private final Part<IpfsBlocks> network;
    private final @Nullable RestrictedUploader uploader;

    /** The client's own references among the pending ones. What is below a readable block needs no check. */
    private final List<Cid> unchecked = new ArrayList<>();

    /** A stack, so that the walk goes deep first and stays small. */
    private final Deque<Claim> pending = new ArrayDeque<>();

    private final Set<Claim> seen = BoundedMap.newSet(MAX_REMEMBERED);

    private record Claim(Cid cid, long cumulativeBytes) {}

    ReferencedBlocks(Session session, Part<IpfsBlocks> network, @Nullable RestrictedUploader uploader) {
        this.uploader = uploader;
        this.session = session;
        this.network = network;
    }

    /** Throws {@link IllegalArgumentException} for a block that cannot be a part of a file. */
    static List<PbLink> links(Block block) {
        if (block.cid().codec() == Cid.RAW) {
            return List.of();
        }
        if (block.cid().codec() != Cid.DAG_PB) {
            throw new IllegalArgumentException(block.cid() + " is not a block of a file");
        }
        return DagPb.decode(block.data()).links();
    }

    void add(Cid cid, long cumulativeBytes) throws IOException {
        int before = pending.size();
        push(new Claim(cid, cumulativeBytes));
        if (pending.size() > before) {
            unchecked.add(cid);
        }
        // The first lookup chooses the holders, which every line of the output names.
        while (pending.size() >= BlockLookup.MAX_BLOCKS
                || (!pending.isEmpty() && session.allocations().isEmpty())) {
            resolveBatch();
        }
    }

    /** Resolves all references. Blocks are counted anew afterwards, because each root has its own size. */
    void complete() throws IOException {
        while (!pending.isEmpty()) {
            resolveBatch();
        }
        seen.clear();
    }

    private void push(Claim claim) {
        Multihash hash = claim.cid.multihash();
        if (hash.code() == Multihash.IDENTITY) {
            descend(claim, hash.digestSize(), links(new Block(claim.cid, hash.digest())));
        } else if (pending.size() >= MAX_PENDING) {
            throw new IllegalArgumentException(
                    "the DAG above " + claim.cid + " has more than " + MAX_PENDING + " open links; use format=unixfs");
        } else if (seen.add(claim)) {
            pending.push(claim);
        }
    }

    private void descend(Claim claim, int blockBytes, List<PbLink> links) {
        checkSize(claim, blockBytes + links.stream().mapToLong(PbLink::tsize).sum());
        links.forEach(link -> push(new Claim(link.cid(), link.tsize())));
    }

    private static void checkSize(Claim claim, long actual) {
        if (actual != claim.cumulativeBytes) {
            throw new IllegalArgumentException(
                    claim.cid + " has a size of " + actual + ", not " + claim.cumulativeBytes);
        }
    }

    private void resolveBatch() throws IOException {
        if (uploader != null) {
            uploader.anyUnreadable(unchecked).ifPresent(cid -> {
                throw Roots.bad(
                        UploadParams.BLOCK_IS_GONE + ": " + cid + " (it is not in your content); send its data");
            });
        }
        unchecked.clear();
        List<Optional<Location>> locations = session.locate(
                pending.stream().limit(BlockLookup.MAX_BLOCKS).map(Claim::cid).toList());
        List<Claim> claims =
                Stream.generate(pending::pop).limit(locations.size()).toList();
        List<Claim> lacking = new ArrayList<>();
        for (int i = 0; i < claims.size(); i++) {
            Location location = locations.get(i).orElse(null);
            if (location == null) {
                lacking.add(claims.get(i));
            } else if (location.isCompleteAtAllHolders()) {
                checkSize(claims.get(i), location.subtreeBytes());
            } else {
                Block node = location.node();
                descend(claims.get(i), location.bytes(), node == null ? List.of() : links(node));
                session.reuse(claims.get(i).cid, location.bytes());
            }
        }
        relay(lacking);
    }

    private void relay(List<Claim> claims) throws IOException {
        Deque<CompletableFuture<byte[]>> fetches = new ArrayDeque<>();
        Iterator<Claim> unrequested = claims.iterator();
        try {
            for (Claim claim : claims) {
                while (fetches.size() < PARALLEL_FETCHES && unrequested.hasNext()) {
                    fetches.add(network.get().getBlock(unrequested.next().cid));
                }
                Block block = await(claim.cid, fetches.remove());
                descend(claim, block.data().length, links(block));
                session.put(block, claim.cumulativeBytes);
            }
        } finally {
            fetches.forEach(fetch -> fetch.cancel(false));
        }
    }

    private static Block await(Cid cid, CompletableFuture<byte[]> fetch) {
        try {
            Block block = new Block(cid, Waits.awaitOrCancel(fetch, FETCH_TIMEOUT, "fetching it"));
            if (!cid.multihash().matches(block.data())) {
                throw new ClusterException(ErrorCode.STORAGE, "the copy is corrupt");
            }
            return block;
        } catch (ClusterException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    UploadParams.BLOCK_IS_GONE + ": " + cid + " (" + e.getMessage() + "); send its data",
                    e);
        }
    }
}
