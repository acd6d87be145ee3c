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

import java.io.BufferedInputStream;
import java.io.IOException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.CarArchive;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.KuboCodecs;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DataModel;
import org.pinion.ipld.dag.car.CarReader;
import org.pinion.ipld.dag.unixfs.ResolvedPath;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.dag.walk.VisitedCids;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Hashes;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.http.internal.MultipartReader;
import org.pinion.spi.ipfsnode.NodeBlocks.Keep;

/** Blocks as values, and whole DAGs as CAR. */
final class DagCommands {
    private static final int GROUP_BYTES = 1 << 20;
    private static final int GROUP_BLOCKS = 256;
    private static final int MAX_ROOTS = 100_000;

    private final EmbeddedNode node;
    private final PinBackend pins;

    DagCommands(EmbeddedNode node, PinBackend pins) {
        this.node = node;
        this.pins = pins;
    }

    List<Command> commands() {
        return List.of(
                Command.of("dag/get", this::get, "output-codec", "offline"),
                Command.of("dag/put", this::put, "store-codec", "input-codec", "pin", "hash", "allow-big-block"),
                Command.of("dag/resolve", this::resolve, "offline"),
                Command.of("dag/stat", this::stat, "progress", "offline"),
                Command.of("dag/export", this::export, "progress", "offline", "local-only"),
                Command.of("dag/import", this::load, "pin-roots", "local-only", "silent", "stats", "allow-big-block"));
    }

    private void get(KuboCall call) throws IOException {
        long codec = KuboCodecs.code(call.option("output-codec", "dag-json"));
        byte[] data;
        try (BlockFetcher blocks = call.blocks(node)) {
            ResolvedPath end = PathArgument.follow(call.path(call.arg("ref")), blocks);
            Object value = KuboCodecs.decode(end.target().codec(), blocks.get(end.target()));
            for (String name : end.remainder()) {
                value = DataModel.get(value, name);
            }
            data = KuboCodecs.encode(codec, value);
        }
        Reply.bytes(call, "text/plain", data);
    }

    private void resolve(KuboCall call) throws IOException {
        try (BlockFetcher blocks = call.blocks(node)) {
            ResolvedPath end = PathArgument.follow(call.path(call.arg("ref")), blocks);
            String rest = end.remainder().isEmpty() ? "" : "/" + String.join("/", end.remainder());
            Reply.single(call, PlainJson.object("Cid", link(end.target()), "RemPath", rest));
        }
    }

    private static Map<String, @Nullable Object> link(Cid cid) {
        return PlainJson.object("/", cid.toString());
    }

    private static int limit(KuboCall call) {
        int most = BlockCommands.MAX_BLOCK_BYTES;
        return call.flag("allow-big-block", false) ? 2 * most : most;
    }

    private void put(KuboCall call) throws IOException {
        long input = KuboCodecs.code(call.option("input-codec", "dag-json"));
        long store = KuboCodecs.code(call.option("store-codec", "dag-cbor"));
        long hash = BlockCommands.hashOf(call.option("hash", "sha2-256"));
        boolean pin = call.flag("pin", false);
        Reply.Values out = Reply.values(call);
        MultipartReader parts = call.parts("object data");
        boolean any = false;
        try (Keep keep = node.blocks().keep()) {
            while (parts.next()) {
                any = true;
                byte[] given = KuboCall.content(parts.content(), limit(call));
                byte[] data = KuboCodecs.encode(store, KuboCodecs.decode(input, given));
                if (data.length > limit(call)) {
                    throw new KuboApiException("the encoded block has " + data.length + " bytes; blocks over "
                            + limit(call) + " can't be exchanged with other peers");
                }
                Cid cid = Cid.v1(store, BlockCommands.accepted(Hashes.sum(hash, data)));
                node.blocks().put(List.of(new Block(cid, data)), keep);
                if (pin) {
                    pins.pin(cid, "", call);
                }
                out.put(PlainJson.object("Cid", link(cid)));
            }
        }
        if (!any) {
            throw new UsageException("file argument 'object data' is required");
        }
        out.flush();
    }

    private static final class Count {
        private final Cid root;
        private long blocks;
        private long bytes;

        Count(Cid root) {
            this.root = root;
        }

        Object row(CidText cids) {
            return PlainJson.object("Cid", cids.of(root), "Size", bytes, "NumBlocks", blocks);
        }
    }

    private void stat(KuboCall call) throws IOException {
        boolean progress = call.flag("progress", true);
        CidText cids = call.cids();
        Reply.Values out = Reply.values(call);
        List<Count> counts = new ArrayList<>();
        long[] unique = new long[2];
        try (BlockFetcher blocks = call.blocks(node)) {
            VisitedCids all = new VisitedCids();
            for (String text : call.args("root")) {
                ResolvedPath end = PathArgument.follow(call.path(text), blocks);
                if (!end.remainder().isEmpty()) {
                    throw new KuboApiException("cannot return size for anything other than a DAG with a root CID");
                }
                Count count = new Count(end.target());
                counts.add(count);
                new DagWalker(blocks).walk(count.root, (cid, data) -> {
                    count.blocks++;
                    count.bytes += data.length;
                    if (all.add(cid)) {
                        unique[0]++;
                        unique[1] += data.length;
                    }
                    if (progress) {
                        out.put(PlainJson.object("TotalSize", unique[1], "DagStats", rows(counts, cids)));
                    }
                });
            }
        }
        long sum = counts.stream().mapToLong(count -> count.bytes).sum();
        Map<String, @Nullable Object> last = PlainJson.object("UniqueBlocks", unique[0], "TotalSize", unique[1]);
        if (sum > unique[1]) {
            last.put("SharedSize", sum - unique[1]);
        }
        last.put("Ratio", unique[1] == 0 ? 1 : sum == unique[1] ? (Number) 1 : (Number) ((float) sum / unique[1]));
        last.put("DagStats", rows(counts, cids));
        out.now(last);
    }

    private static List<Object> rows(List<Count> counts, CidText cids) {
        List<Object> rows = new ArrayList<>();
        counts.forEach(count -> rows.add(count.row(cids)));
        return rows;
    }

    private void export(KuboCall call) throws IOException {
        boolean localOnly = call.flag("local-only", false);
        if (localOnly && !call.flag("offline", true)) {
            throw new KuboApiException("--local-only implies --offline and cannot be combined with --offline=false;"
                    + " please drop one of them");
        }
        BlockFetcher blocks =
                call.download().keep(new BlockFetcher(node, call.deadline(), localOnly || call.flag("offline", false)));
        Cid root = PathArgument.resolve(call.path(call.arg("root")), blocks);
        blocks.get(root);
        Predicate<Cid> isNew = call.download().firstVisits();
        DagWalker walker = new DagWalker(blocks, cid -> isNew.test(cid) && (!localOnly || isLocal(cid)));
        Reply.bytes(
                call,
                CarArchive.MEDIA_TYPE,
                -1,
                CarArchive.of(walker, root, cid -> !localOnly || cid.multihash().code() != Multihash.IDENTITY));
    }

    private boolean isLocal(Cid cid) {
        return cid.multihash().code() == Multihash.IDENTITY || node.blocks().contains(cid);
    }

    private void load(KuboCall call) throws IOException {
        boolean localOnly = call.flag("local-only", false);
        if (localOnly && call.has("pin-roots") && call.flag("pin-roots", true)) {
            throw new KuboApiException("--local-only implies --pin-roots=false and cannot be combined with"
                    + " --pin-roots=true; please drop one of them");
        }
        boolean pinRoots = !localOnly && call.flag("pin-roots", true);
        boolean silent = call.flag("silent", false);
        Reply.Values out = Reply.values(call);
        MultipartReader parts = call.parts("path");
        Set<Cid> roots = new LinkedHashSet<>();
        Import loaded = new Import(limit(call));
        boolean any = false;
        try (Keep keep = node.blocks().keep()) {
            while (parts.next()) {
                any = true;
                loaded.read(new CarReader(new BufferedInputStream(parts.content(), GROUP_BYTES / 16)), keep, roots);
            }
            if (!any) {
                throw new UsageException("file argument 'path' is required");
            }
            for (Cid root : pinRoots ? roots : Set.<Cid>of()) {
                String failure = pinned(root, call);
                if (!silent) {
                    out.put(PlainJson.object("Root", PlainJson.object("Cid", link(root), "PinErrorMsg", failure)));
                }
            }
        }
        if (call.flag("stats", false) && !silent) {
            out.put(PlainJson.object(
                    "Stats", PlainJson.object("BlockCount", loaded.blocks, "BlockBytesCount", loaded.bytes)));
        }
        out.flush();
    }

    /** Pins what is complete here: an import asks nobody for blocks, as in Kubo. */
    private String pinned(Cid root, KuboCall call) throws IOException {
        try {
            PinCommands.requireLocal(node, root, true, call.deadline());
            pins.pin(root, "", call);
            return "";
        } catch (ClusterException | KuboApiException | DagWalkException e) {
            return String.valueOf(e.getMessage());
        }
    }

    /** Blocks of archives on their way into the node. */
    private final class Import {
        private final int maxBlockBytes;
        private long blocks;
        private long bytes;

        Import(int maxBlockBytes) {
            this.maxBlockBytes = maxBlockBytes;
        }

        void read(CarReader car, Keep keep, Set<Cid> roots) throws IOException {
            roots.addAll(car.roots());
            if (roots.size() > MAX_ROOTS) {
                throw new KuboApiException("the archives have more than " + MAX_ROOTS + " roots; import them in parts");
            }
            List<Block> group = new ArrayList<>();
            int groupBytes = 0;
            for (Block block = car.next(); block != null; block = car.next()) {
                int size = block.data().length;
                if (size > maxBlockBytes) {
                    throw new KuboApiException("block " + block.cid() + " has " + size + " bytes; blocks over "
                            + maxBlockBytes + " can't be exchanged with other peers");
                }
                blocks++;
                bytes += size;
                group.add(block);
                groupBytes += size;
                if (groupBytes >= GROUP_BYTES || group.size() >= GROUP_BLOCKS) {
                    node.blocks().put(group, keep);
                    group = new ArrayList<>();
                    groupBytes = 0;
                }
            }
            node.blocks().put(group, keep);
        }
    }
}
