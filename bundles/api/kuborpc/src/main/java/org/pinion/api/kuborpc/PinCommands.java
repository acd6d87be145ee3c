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
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.dag.BlockSource;
import org.pinion.ipld.dag.walk.DagWalkException;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/** The {@code pin} commands of administrators. */
final class PinCommands {
    private static final long PROGRESS_NANOS = 500_000_000;
    private static final int MAX_NAME_BYTES = 255;

    private final EmbeddedNode node;
    private final PinBackend pins;

    PinCommands(EmbeddedNode node, PinBackend pins) {
        this.node = node;
        this.pins = pins;
    }

    List<Command> commands(PinListing listing) {
        return List.of(
                Command.of("pin/add", this::add, "recursive", "name", "progress", "offline"),
                Command.of("pin/rm", this::remove, "recursive"),
                Command.of("pin/update", this::update, "unpin", "offline"),
                Command.of("pin/ls", listing::list, "type", "quiet", "name", "stream", "names"),
                Command.of("pin/verify", call -> VerifyCommands.pins(node, call), "verbose", "quiet"));
    }

    private static Pin pin(Cid cid, boolean recursive, String name) {
        return Pin.of(
                cid,
                PinOptions.builder()
                        .name(name)
                        .mode(recursive ? PinMode.RECURSIVE : PinMode.DIRECT)
                        .build());
    }

    /** How the node holds a CID, looked up in one way. */
    static IpfsPinStatus status(EmbeddedNode node, Cid cid, boolean recursive, KuboCall call) {
        return EmbeddedNode.await(node.connector().pinStatus(pin(cid, recursive, "")), call.deadline());
    }

    /** Refuses a name that is too long for a pin. */
    static void checkName(String name) {
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_NAME_BYTES) {
            throw new KuboApiException("pin name is " + bytes + " bytes (max " + MAX_NAME_BYTES + " bytes)");
        }
    }

    private void add(KuboCall call) throws IOException, InterruptedException {
        boolean recursive = call.flag("recursive", true);
        String name = call.option("name", "");
        checkName(name);
        CidText cids = call.cids();
        Progress out = new Progress(call, call.flag("progress", false));
        List<String> pinned = new ArrayList<>();
        try (BlockFetcher blocks = call.blocks(node)) {
            List<Cid> roots = PathArgument.resolve(call.paths(call.args("ipfs-path")), blocks);
            for (Cid root : roots) {
                checkOffline(root, recursive, call);
            }
            check(roots, recursive, call, out);
            for (Cid root : roots) {
                try {
                    Pin pin = pin(root, recursive, name);
                    out.await(pins.store(pin, call));
                    pins.commit(pin, call);
                } catch (KuboApiException | ClusterException e) {
                    String before = pinned.isEmpty() ? "" : "; pinned before it: " + String.join(" ", pinned);
                    throw new KuboApiException("pin: " + e.getMessage() + before, e);
                }
                pinned.add(cids.of(root));
            }
        }
        out.end(PlainJson.object("Pins", pinned));
    }

    /** With {@code offline=true}, refuses a pin whose blocks are not all here, because pinning would wait for them. */
    private void checkOffline(Cid root, boolean recursive, KuboCall call) throws IOException {
        if (!call.flag("offline", false)) {
            return;
        }
        try {
            requireLocal(node, root, recursive, call.deadline());
        } catch (KuboApiException | DagWalkException e) {
            throw new KuboApiException("pin: " + e.getMessage(), e);
        }
    }

    /** Fails unless the node stores a block and, if {@code recursive}, every block below it. Asks no other node. */
    static void requireLocal(EmbeddedNode node, Cid root, boolean recursive, RequestDeadline deadline)
            throws IOException {
        try (BlockFetcher blocks = new BlockFetcher(node, deadline, true)) {
            // A raw block has no links, so it need not be read.
            BlockSource local =
                    cid -> cid.codec() == Cid.RAW && node.blocks().contains(cid) ? new byte[0] : blocks.get(cid);
            if (recursive) {
                new DagWalker(local).walk(root, (cid, data) -> deadline.left());
            } else {
                local.get(root);
            }
        }
    }

    /** Refuses what cannot be pinned before anything is; with several, one that nobody has is such a thing. */
    private void check(List<Cid> roots, boolean recursive, KuboCall call, Progress out)
            throws IOException, InterruptedException {
        for (Cid root : roots) {
            if (!recursive && pins.recorded(root, call) == IpfsPinStatus.RECURSIVE) {
                throw new KuboApiException("pin: " + root + " already pinned recursively");
            }
        }
        for (Cid root : roots.size() > 1 ? roots : List.<Cid>of()) {
            if (root.multihash().code() != Multihash.IDENTITY && !node.blocks().contains(root)) {
                try {
                    out.await(node.fetching().getBlock(root));
                } catch (ClusterException e) {
                    throw new KuboApiException("pin: " + e.getMessage() + "; nothing was pinned", e);
                }
            }
        }
    }

    /** Waits for work, and tells a client that asked for it that something happens. */
    private final class Progress {
        private final KuboCall call;
        private final boolean wanted;
        private final Reply.Values out;

        Progress(KuboCall call, boolean wanted) {
            this.call = call;
            this.wanted = wanted;
            this.out = Reply.values(call);
        }

        void await(CompletableFuture<?> work) throws IOException, InterruptedException {
            try {
                if (wanted) {
                    report(work);
                }
                EmbeddedNode.await(work, call.deadline());
            } finally {
                work.cancel(false);
            }
        }

        /** One line each half second, with the blocks that have come to the node since; clients take it as a sign of life. */
        private void report(CompletableFuture<?> work) throws IOException, InterruptedException {
            long before = node.network().traffic().blocksReceived();
            long bytesBefore = node.network().traffic().bytesReceived();
            while (true) {
                try {
                    work.get(
                            Math.min(PROGRESS_NANOS, Math.max(1, call.deadline().left())), TimeUnit.NANOSECONDS);
                    return;
                } catch (ExecutionException failed) {
                    return; // whoever waits for the work tells it
                } catch (TimeoutException notYet) {
                    long blocks = node.network().traffic().blocksReceived() - before;
                    long bytes = node.network().traffic().bytesReceived() - bytesBefore;
                    out.now(blocks <= 0 ? PlainJson.object() : PlainJson.object("Progress", blocks, "Bytes", bytes));
                }
            }
        }

        void end(Map<String, @Nullable Object> result) throws IOException {
            if (wanted) {
                out.now(result);
            } else {
                Reply.single(call, result);
            }
        }
    }

    private void remove(KuboCall call) throws IOException {
        boolean recursive = call.flag("recursive", true);
        CidText cids = call.cids();
        List<Cid> roots;
        try (BlockFetcher blocks = call.blocks(node)) {
            roots = PathArgument.resolve(call.pathsOfPins(call.args("ipfs-path")), blocks);
        }
        for (Cid root : roots) {
            boolean whole = pins.recorded(root, call) == IpfsPinStatus.RECURSIVE;
            if (whole && !recursive) {
                throw new KuboApiException(root + " is pinned recursively");
            }
            if (!whole && pins.recorded(root, call) != IpfsPinStatus.DIRECT) {
                String which = roots.size() == 1 ? "" : ": " + root + "; nothing was unpinned";
                throw new KuboApiException("not pinned or pinned indirectly" + which);
            }
        }
        for (Cid root : new LinkedHashSet<>(roots)) {
            pins.unpin(root, call);
        }
        Reply.single(call, PlainJson.object("Pins", roots.stream().map(cids::of).toList()));
    }

    private void update(KuboCall call) throws IOException {
        List<String> args = call.queryArgs("from-path");
        if (args.size() < 2) {
            throw new UsageException("argument \"to-path\" is required");
        }
        CidText cids = call.cids();
        try (BlockFetcher blocks = call.blocks(node)) {
            Cid from = PathArgument.resolve(call.pathsOfPins(args.subList(0, 1)).get(0), blocks);
            Cid to = PathArgument.resolve(call.path(args.get(1)), blocks);
            if (pins.recorded(from, call) != IpfsPinStatus.RECURSIVE) {
                throw new KuboApiException("'from' cid was not recursively pinned already");
            }
            if (!from.equals(to)) {
                if (pins.recorded(to, call) == IpfsPinStatus.RECURSIVE
                        && pins.isListed(to, IpfsPinStatus.RECURSIVE, call)) {
                    throw new KuboApiException("'to' cid was already recursively pinned");
                }
                checkOffline(to, true, call);
                pins.pin(to, pins.name(from, call), call);
                if (call.flag("unpin", true)) {
                    pins.unpin(from, call);
                }
            }
            Reply.single(call, PlainJson.object("Pins", List.of(cids.of(from), cids.of(to))));
        }
    }
}
