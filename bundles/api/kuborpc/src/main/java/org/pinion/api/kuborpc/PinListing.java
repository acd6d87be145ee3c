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
package org.pinion.api.kuborpc;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.EnumSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.dag.walk.VisitedCids;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.ipfsconnector.IpfsConnector.IpfsPin;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.spi.ipfsnode.NodeRetrieval;
import org.pinion.spi.part.Part;

/** {@code pin/ls} for administrators. */
final class PinListing {
    private static final int MAX_CANDIDATES = 64;
    private static final Duration LOOKUP_LIMIT = Duration.ofSeconds(10);

    private final EmbeddedNode node;
    private final PinBackend pins;
    private final Part<NodeRetrieval> index;

    PinListing(EmbeddedNode node, PinBackend pins, Part<NodeRetrieval> index) {
        this.index = index;
        this.node = node;
        this.pins = pins;
    }

    /** Answers the command. */
    void list(KuboCall call) throws IOException {
        String type = call.option("type", "all");
        if (!Set.of("direct", "indirect", "recursive", "all").contains(type)) {
            throw new KuboApiException(
                    "invalid type '" + type + "', must be one of {direct, indirect, recursive, all}");
        }
        Listing out = new Listing(call);
        if (call.anyArgs().isEmpty()) {
            listAll(type, call, out);
        } else {
            List<Cid> wanted;
            try (BlockFetcher blocks = call.blocks(node)) {
                wanted = PathArgument.resolve(call.pathsOfPins(call.anyArgs()), blocks);
            }
            List<String> types = new ArrayList<>();
            for (int i = 0; i < wanted.size(); i++) {
                types.add(look(wanted.get(i), call.anyArgs().get(i), type, call));
            }
            for (int i = 0; i < types.size(); i++) {
                out.row(wanted.get(i), types.get(i));
            }
        }
        out.end();
    }

    /** Rows of a listing, streamed or as one object. */
    private final class Listing {
        private static final int MAX_ROWS = 500_000;

        private final KuboCall call;
        private final CidText cids;
        private final Reply.Values values;
        private final boolean stream;
        private final boolean names;
        /** What a name has to hold; empty = nothing. */
        private final String part;

        private final Map<String, @Nullable Object> keys = new LinkedHashMap<>();

        Listing(KuboCall call) {
            this.call = call;
            this.cids = call.cids();
            this.stream = call.flag("stream", false);
            this.part = call.option("name", "");
            this.names = call.flag("names", false) || !part.isEmpty();
            this.values = Reply.values(call);
        }

        void row(Cid cid, String type) throws IOException {
            String name = names && !type.startsWith("indirect") ? pins.name(cid, call) : "";
            if (!name.contains(part)) {
                return;
            }
            if (stream) {
                values.put(
                        name.isEmpty()
                                ? PlainJson.object("Cid", cids.of(cid), "Type", type)
                                : PlainJson.object("Cid", cids.of(cid), "Name", name, "Type", type));
                return;
            }
            keys.put(cids.of(cid), PlainJson.object("Type", type, "Name", name));
            if (keys.size() > MAX_ROWS) {
                throw new KuboApiException("there are more than " + MAX_ROWS + " pins; use stream=true");
            }
        }

        void end() throws IOException {
            if (stream) {
                values.flush();
            } else {
                Reply.single(call, keys.isEmpty() ? PlainJson.object() : PlainJson.object("Keys", keys));
            }
        }
    }

    private void listAll(String type, KuboCall call, Listing out) throws IOException {
        if (type.equals("recursive") || type.equals("all")) {
            pins.list(IpfsPinStatus.RECURSIVE, call, cid -> out.row(cid, "recursive"));
        }
        if (type.equals("direct") || type.equals("all")) {
            pins.list(IpfsPinStatus.DIRECT, call, cid -> out.row(cid, "direct"));
        }
        if (type.equals("indirect") || type.equals("all")) {
            indirect(call, out);
        }
    }

    /** What is below recursive pins and no pin itself. */
    private void indirect(KuboCall call, Listing out) throws IOException {
        VisitedCids roots = new VisitedCids();
        pins.list(IpfsPinStatus.RECURSIVE, call, roots::add);
        pins.list(IpfsPinStatus.DIRECT, call, roots::add);
        try (BlockFetcher blocks = BlockFetcher.ofPins(node, call.deadline())) {
            DagWalker walker = new DagWalker(blocks);
            pins.list(IpfsPinStatus.RECURSIVE, call, root -> {
                if (isOnNode(root, call)) {
                    walker.walk(root, (cid, data) -> {
                        if (!roots.contains(cid)) {
                            out.row(cid, "indirect");
                        }
                    });
                }
            });
        }
    }

    /** The copies of a cluster pin may all be on other peers. */
    private boolean isOnNode(Cid root, KuboCall call) {
        return PinCommands.status(node, root, true, call) == IpfsPinStatus.RECURSIVE;
    }

    /** How one CID is pinned. */
    private String look(Cid cid, String text, String type, KuboCall call) throws IOException {
        if ((type.equals("recursive") || type.equals("all")) && pins.isListed(cid, IpfsPinStatus.RECURSIVE, call)) {
            return "recursive";
        }
        if ((type.equals("direct") || type.equals("all")) && pins.isListed(cid, IpfsPinStatus.DIRECT, call)) {
            return "direct";
        }
        String through = type.equals("indirect") || type.equals("all") ? holder(cid, call) : "";
        if (through.isEmpty()) {
            throw new KuboApiException("path '" + text + "' is not pinned");
        }
        return "indirect through " + through;
    }

    /** A recursive pin above a block, or an empty text. Kubo matches the exact CID and the index does not, so a walk confirms the pin. */
    private String holder(Cid wanted, KuboCall call) throws IOException {
        VisitedCids seen = new VisitedCids();
        try (BlockFetcher blocks = BlockFetcher.ofPins(node, call.deadline());
                Cursor<Cid> roots = candidates(wanted, call)) {
            DagWalker walker = new DagWalker(blocks, cid -> !seen.contains(wanted) && seen.add(cid));
            for (Cid root = roots.next(); root != null; root = roots.next()) {
                walker.walk(root, (cid, data) -> call.deadline().left());
                if (seen.contains(wanted)) {
                    return call.cids().of(root);
                }
            }
        }
        return "";
    }

    /** The pins that the index names for a block, or all pins if it cannot tell. */
    private Cursor<Cid> candidates(Cid block, KuboCall call) {
        Predicate<Cid> isAbove = root -> !root.equals(block)
                && (pins.recorded(root, call) == IpfsPinStatus.RECURSIVE
                        || pins.isListed(root, IpfsPinStatus.RECURSIVE, call));
        if (block.multihash().code() != Multihash.IDENTITY) {
            List<Cid> found = new ArrayList<>();
            try {
                index.get()
                        .findPin(
                                block,
                                root -> {
                                    if (isAbove.test(root) && isOnNode(root, call)) {
                                        found.add(root);
                                    }
                                    return found.size() == MAX_CANDIDATES;
                                },
                                LOOKUP_LIMIT);
                Collections.sort(found);
                return Cursor.of(found);
            } catch (ClusterException unknown) {
                if (unknown.code() != ErrorCode.UNAVAILABLE) {
                    throw unknown;
                }
            }
        }
        return node.connector()
                .pins(EnumSet.of(IpfsPinStatus.RECURSIVE))
                .map(IpfsPin::cid)
                .filter(isAbove);
    }
}
