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
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.dag.walk.DagTraversal;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.dag.walk.VisitedCids;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.PlainJson;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.names.ResolveOptions;

/** Links of blocks. */
final class RefCommands {
    private final EmbeddedNode node;

    RefCommands(EmbeddedNode node) {
        this.node = node;
    }

    List<Command> commands() {
        return List.of(
                Command.of("refs", this::refs, "format", "edges", "unique", "recursive", "max-depth", "offline"),
                Command.of("refs/local", this::local),
                Command.of("repo/ls", this::local),
                Command.of("resolve", this::resolve, "recursive", "offline"));
    }

    private void resolve(KuboCall call) throws IOException {
        try (BlockFetcher blocks = call.blocks(node)) {
            IpfsPath given = PathArgument.parse(call.arg("name"));
            boolean named = given.namespace() == IpfsPath.Namespace.IPNS;
            boolean recursive = call.flag("recursive", true);
            IpfsPath path = call.resolveName(given, new ResolveOptions(recursive, true));
            if (named && !recursive) {
                Reply.single(call, PlainJson.object("Path", path.toString()));
                return;
            }
            ResolvedPath end = PathArgument.follow(path.names().isEmpty() ? path : call.readable(path), blocks);
            String rest = end.remainder().isEmpty() ? "" : "/" + String.join("/", end.remainder());
            Reply.single(
                    call,
                    PlainJson.object(
                            "Path",
                            path.namespace().prefix()
                                    + (named ? call.cids() : call.cids(path)).of(end.target())
                                    + rest));
        }
    }

    private void local(KuboCall call) throws IOException {
        CidText cids = call.cids();
        Reply.Values out = Reply.values(call);
        try (Cursor<Cid> all = node.blocks().list()) {
            for (Cid cid = all.next(); cid != null; cid = all.next()) {
                call.deadline().left();
                out.put(PlainJson.object("Ref", cids.of(cid), "Err", ""));
            }
        }
        out.flush();
    }

    /** A link to the block {@code cid}, which is {@code level} levels below the root. */
    private record Edge(Cid from, Cid cid, String name, int level) implements DagTraversal.Link {}

    private void refs(KuboCall call) throws IOException {
        boolean recursive = call.flag("recursive", false);
        int depth = call.integer("max-depth", -1);
        depth = !recursive ? 1 : depth < 0 ? Integer.MAX_VALUE : depth;
        String format = call.option("format", "<dst>");
        if (call.flag("edges", false)) {
            if (!format.equals("<dst>")) {
                throw new KuboApiException("using format argument with edges is not allowed");
            }
            format = "<src> -> <dst>";
        }
        boolean unique = call.flag("unique", false);
        VisitedCids seen = new VisitedCids();
        Reply.Values out = Reply.values(call);
        try (BlockFetcher blocks = call.blocks(node)) {
            for (Cid root : PathArgument.resolve(call.paths(call.args("ipfs-path")), blocks)) {
                walk(root, new Shown(depth, format, call.cids()), unique ? seen : null, blocks, out);
            }
        }
        out.flush();
    }

    /** How deep a walk goes, and how it writes an edge. */
    private record Shown(int depth, String format, CidText cids) {
        String text(Edge edge) {
            return format.replace("<src>", cids.of(edge.from()))
                    .replace("<dst>", cids.of(edge.cid()))
                    .replace("<linkname>", edge.name());
        }
    }

    private static void walk(Cid root, Shown shown, @Nullable VisitedCids seen, BlockFetcher blocks, Reply.Values out)
            throws IOException {
        if (shown.depth() == 0) {
            return;
        }
        DagTraversal<Edge> traversal = DagTraversal.inMemory();
        traversal.enter(new Edge(root, root, "", 0), edges(root, blocks.get(root), 1));
        for (Edge edge = traversal.next(); edge != null; edge = traversal.next()) {
            boolean isNew = seen == null || seen.add(edge.cid());
            if (isNew) {
                out.put(PlainJson.object("Ref", shown.text(edge), "Err", ""));
            }
            boolean descends = edge.level() < shown.depth();
            if (descends && seen != null) {
                // The limit may have cut off what is below a block that was first seen further down.
                boolean limited =
                        shown.depth() != Integer.MAX_VALUE && edge.cid().codec() != Cid.RAW;
                descends = limited ? seen.isShallowest(edge.cid(), edge.level()) : isNew;
            }
            if (descends) {
                traversal.enter(edge, edges(edge.cid(), blocks.get(edge.cid()), edge.level() + 1));
            }
        }
    }

    private static List<Edge> edges(Cid cid, byte[] data, int level) {
        List<Edge> edges = new ArrayList<>();
        if (cid.codec() == Cid.DAG_PB) {
            try {
                for (PbLink link : DagPb.decode(data).links()) {
                    edges.add(new Edge(cid, link.cid(), link.name(), level));
                }
            } catch (IllegalArgumentException e) {
                throw new KuboApiException("block " + cid + ": " + e.getMessage(), e);
            }
        } else {
            DagWalker.links(cid, data).forEach(link -> edges.add(new Edge(cid, link, "", level)));
        }
        return edges;
    }
}
