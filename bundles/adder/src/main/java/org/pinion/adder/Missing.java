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

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/**
 * Finds out what an archive links to but does not hold. Gives up beyond a number of blocks, for the sake of memory. For one
 * thread.
 */
final class Missing {
    private static final int MAX_WANTED = 200_000;
    private static final int MAX_ASKED = 64;

    private final CidSet seen = new CidSet();
    /** What blocks so far link to, with the first of these blocks. */
    private final Map<Cid, Wanted> wanted = new LinkedHashMap<>();

    private final @Nullable RestrictedUploader uploader;

    private boolean tooMany;

    Missing(@Nullable RestrictedUploader uploader) {
        this.uploader = uploader;
    }

    private record Wanted(Cid cid, @Nullable Cid parent) {
        @Override
        public String toString() {
            return parent == null ? cid + " (the root)" : cid + " (linked from " + parent + ")";
        }
    }

    /** The root is wanted whatever the blocks are. */
    void root(Cid root) {
        want(root, null);
    }

    /**
     * A block came.
     *
     * @throws ClusterException {@code BAD_REQUEST} if its codec does not allow these bytes
     */
    void block(Block block) {
        List<Cid> links;
        try {
            links = DagLinks.of(block.cid(), block.data());
        } catch (IllegalArgumentException e) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "block " + block.cid() + " cannot be read: " + e.getMessage(), e);
        }
        if (tooMany || seen.isFull()) {
            tooMany = true;
            return;
        }
        wanted.remove(key(block.cid()));
        seen.add(key(block.cid()));
        links.forEach(link -> want(link, block.cid()));
    }

    private void want(Cid cid, @Nullable Cid parent) {
        Multihash hash = cid.multihash();
        boolean isInline = hash.code() == Multihash.IDENTITY;
        if (tooMany || (isInline && uploader == null) || seen.contains(key(cid))) {
            return;
        }
        // An inlined block needs no data, but it can link to the content of others.
        if (isInline && hash.digestSize() <= Hashes.MAX_IDENTITY_BYTES) {
            block(new Block(cid, hash.digest()));
        } else {
            wanted.putIfAbsent(key(cid), new Wanted(cid, parent));
            tooMany = wanted.size() > MAX_WANTED;
        }
    }

    /** The same bytes have other links under another codec, which only matters if the links have to be readable. */
    private Cid key(Cid cid) {
        return uploader == null ? Cid.v1(Cid.RAW, cid.multihash()) : cid.toV1();
    }

    /** Refuses an archive that lacks a block which its user may not read, however it is going to be pinned. */
    void checkReadable() {
        if (uploader == null) {
            return;
        }
        if (tooMany) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the CAR has too many blocks to check, or more than " + MAX_WANTED
                            + " links to blocks that come later; add its content in parts");
        }
        uploader.anyUnreadable(wanted.keySet()).map(wanted::get).ifPresent(want -> {
            throw Roots.bad("the CAR lacks " + want + ", which is not in your content; add a complete CAR");
        });
    }

    /**
     * Accepts what earlier archives brought.
     *
     * @param here whether the IPFS node has a block
     * @param elsewhere asked for some only
     * @throws ClusterException {@code BAD_REQUEST} that names what is nowhere
     */
    void check(Predicate<Cid> here, Elsewhere elsewhere) throws InterruptedException {
        if (tooMany) {
            return;
        }
        List<Wanted> left = new ArrayList<>(wanted.values());
        left.removeIf(want -> here.test(want.cid()));
        List<Wanted> asked = new ArrayList<>(left.subList(0, Math.min(left.size(), MAX_ASKED)));
        if (!asked.isEmpty()) {
            Set<Cid> found = elsewhere.find(asked.stream().map(Wanted::cid).toList());
            asked.removeIf(want -> found.contains(want.cid()));
        }
        if (!asked.isEmpty()) {
            throw Roots.bad("the CAR lacks " + left.size() + (left.size() == 1 ? " block: " : " blocks, one is ")
                    + asked.get(0) + "; add a complete CAR, or its parts with no-pin=true before this one");
        }
    }
}
