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
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagPb;
import org.pinion.ipld.dag.PbLink;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.CidText;

/** Links of blocks. */
final class RefCommands {
    private final Node node;

    RefCommands(Node node) {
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
        try (Fetcher blocks = new Fetcher(node, call)) {
            ContentPath path = ContentPath.parse(call.arg("name"));
            ContentPath.End end = path.end(blocks);
            String rest = end.rest().isEmpty() ? "" : "/" + String.join("/", end.rest());
            Reply.single(
                    call, Json.object("Path", path.namespace() + call.cids(path).of(end.block()) + rest));
        }
    }

    private void local(KuboCall call) throws IOException {
        CidText cids = call.cids();
        Reply.Values out = Reply.values(call);
        try (Cursor<Cid> all = node.blocks().list()) {
            for (Cid cid = all.next(); cid != null; cid = all.next()) {
                call.deadline().left();
                out.put(Json.object("Ref", cids.of(cid), "Err", ""));
            }
        }
        out.flush();
    }

    private record Edge(Cid from, Cid to, String name) {}

    private void refs(KuboCall call) throws IOException {
        boolean recursive = call.flag("recursive", false);
        int depth = call.integer("max-depth", -1);
        depth = !recursive ? 1 : depth < 0 ? Integer.MAX_VALUE : depth;
        String format = call.option("format", "<dst>");
        if (call.flag("edges", false)) {
            if (!format.equals("<dst>")) {
                throw new KuboException("using format argument with edges is not allowed");
            }
            format = "<src> -> <dst>";
        }
        boolean unique = call.flag("unique", false);
        Seen seen = new Seen();
        Reply.Values out = Reply.values(call);
        try (Fetcher blocks = new Fetcher(node, call)) {
            for (Cid root : ContentPath.resolve(call.args("ipfs-path"), blocks)) {
                walk(root, new Shown(depth, format, call.cids()), unique ? seen : null, blocks, out);
            }
        }
        out.flush();
    }

    /** How deep a walk goes, and how it writes an edge. */
    private record Shown(int depth, String format, CidText cids) {
        String text(Edge edge) {
            return format.replace("<src>", cids.of(edge.from()))
                    .replace("<dst>", cids.of(edge.to()))
                    .replace("<linkname>", edge.name());
        }
    }

    private static void walk(Cid root, Shown shown, @Nullable Seen seen, Fetcher blocks, Reply.Values out)
            throws IOException {
        Deque<Iterator<Edge>> above = new ArrayDeque<>();
        List<Edge> first = shown.depth() > 0 ? edges(root, blocks.get(root)) : List.of();
        above.push(first.iterator());
        long pending = first.size();
        while (!above.isEmpty()) {
            Iterator<Edge> links = above.peek();
            if (!links.hasNext()) {
                above.pop();
                continue;
            }
            Edge edge = links.next();
            pending--;
            boolean isNew = seen == null || seen.add(edge.to());
            if (isNew) {
                out.put(Json.object("Ref", shown.text(edge), "Err", ""));
            }
            boolean descends = above.size() < shown.depth();
            if (descends && seen != null) {
                // The limit may have cut off what is below a block that was first seen further down.
                boolean limited =
                        shown.depth() != Integer.MAX_VALUE && edge.to().codec() != Cid.RAW;
                descends = limited ? seen.isShallowest(edge.to(), above.size()) : isNew;
            }
            if (descends) {
                List<Edge> below = edges(edge.to(), blocks.get(edge.to()));
                if (!below.isEmpty()) {
                    pending += below.size();
                    DagWalk.checkLimits(edge.to(), above.size() + 1, pending);
                    above.push(below.iterator());
                }
            }
        }
    }

    private static List<Edge> edges(Cid cid, byte[] data) {
        List<Edge> edges = new ArrayList<>();
        if (cid.codec() == Cid.DAG_PB) {
            try {
                for (PbLink link : DagPb.decode(data).links()) {
                    edges.add(new Edge(cid, link.cid(), link.name()));
                }
            } catch (IllegalArgumentException e) {
                throw new KuboException("block " + cid + ": " + e.getMessage(), e);
            }
        } else {
            DagWalk.links(cid, data).forEach(link -> edges.add(new Edge(cid, link, "")));
        }
        return edges;
    }
}
