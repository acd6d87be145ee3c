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
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockFetcher;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.ProviderStream;
import org.pinion.ipld.dag.walk.DagWalker;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ipfsnode.NodeRouting;
import org.pinion.spi.ipfsnode.NodeRouting.Announced;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/** Who has content, where nodes are, and what this one tells others to have. */
final class RoutingCommands {
    private static final int USUAL_PROVIDERS = 20;
    private static final int MOST_PROVIDERS = 1000;
    /** CIDs that are announced together. */
    private static final int TOGETHER = 1024;
    /** Numbers of Kubo's events. */
    private static final int FINAL_PEER = 2;

    private static final int PROVIDER = 4;

    private final EmbeddedNode node;

    RoutingCommands(EmbeddedNode node) {
        this.node = node;
    }

    List<Command> commands() {
        return List.of(
                Command.of("routing/findprovs", this::findProviders, "verbose", "num-providers"),
                Command.of("routing/findpeer", this::findPeer, "verbose"),
                Command.of("routing/provide", this::provide, "verbose", "recursive"),
                Command.of("provide/once", this::provideOnce, "recursive"),
                Command.of("provide/stat", this::stat, "all"),
                Command.of("stats/provide", this::stat, "all"));
    }

    private NodeRouting routing() {
        return node.network().routing().orElseThrow(() -> UnsupportedCommands.routing());
    }

    private static Map<String, @Nullable Object> event(int type, PeerId peer, List<Multiaddr> addresses) {
        return PlainJson.object(
                "Extra",
                "",
                "ID",
                "",
                "Responses",
                List.of(PlainJson.object("Addrs", NodeCommands.texts(addresses), "ID", peer.toString())),
                "Type",
                type);
    }

    private static Cid cid(String text) {
        String bare = text.startsWith("/ipfs/") ? text.substring("/ipfs/".length()) : text;
        try {
            return Cid.parse(bare);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("invalid CID \"" + text + "\": " + e.getMessage(), e);
        }
    }

    private void findProviders(KuboCall call) throws IOException {
        int most = call.integer("num-providers", USUAL_PROVIDERS);
        if (most < 1) {
            throw new KuboApiException("number of providers must be greater than 0");
        }
        Cid cid = cid(call.queryArg("key"));
        try (ProviderStream search = new ProviderStream(routing(), cid, Math.min(most, MOST_PROVIDERS))) {
            Reply.Values out = Reply.values(call);
            for (Provider next = search.next(call.deadline()); next != null; next = search.next(call.deadline())) {
                out.now(event(PROVIDER, next.id(), next.addresses()));
            }
            out.flush();
        }
    }

    private void findPeer(KuboCall call) throws IOException {
        String text = call.queryArg("peerID");
        PeerId peer;
        try {
            peer = PeerId.parse(text);
        } catch (IllegalArgumentException e) {
            throw new KuboApiException("failed to parse peer ID: " + e.getMessage(), e);
        }
        PeerId own = EmbeddedNode.await(node.connector().id(), call.deadline()).id();
        if (own != null && own.equals(peer)) {
            throw new KuboApiException("cannot query DHT for the node's own peer ID");
        }
        List<Multiaddr> addresses = EmbeddedNode.await(routing().findPeer(peer), call.deadline());
        Reply.single(call, event(FINAL_PEER, peer, addresses));
    }

    private void provide(KuboCall call) throws IOException {
        announce(call, cids -> {});
        Reply.values(call).flush();
    }

    private void provideOnce(KuboCall call) throws IOException {
        Reply.Values out = Reply.values(call);
        announce(call, cids -> {
            for (Cid cid : cids) {
                out.put(PlainJson.object("Queued", cid.toString()));
            }
        });
        out.flush();
    }

    /** Hears what was announced. */
    private interface Done {
        void accept(List<Cid> cids) throws IOException;
    }

    /** Looks at all of them first: one that is not here is an error before anything is announced. */
    private void announce(KuboCall call, Done done) throws IOException {
        NodeRouting routing = routing();
        List<Cid> roots = new ArrayList<>();
        for (String text : call.args("key")) {
            Cid cid = cid(text);
            if (!node.blocks().contains(cid)) {
                throw new KuboApiException("block " + cid + " not found locally, cannot provide");
            }
            roots.add(cid);
        }
        List<Cid> some = new ArrayList<>();
        DagWalker.Visitor visitor = (cid, data) -> {
            some.add(cid);
            if (some.size() == TOGETHER) {
                announce(call, routing, some, done);
            }
        };
        try (BlockFetcher blocks = new BlockFetcher(node, call.deadline(), true)) {
            DagWalker walker = new DagWalker(blocks);
            for (Cid root : roots) {
                if (call.flag("recursive", false)) {
                    walker.walk(root, visitor);
                } else {
                    visitor.block(root, new byte[0]);
                }
            }
        }
        announce(call, routing, some, done);
    }

    private static void announce(KuboCall call, NodeRouting routing, List<Cid> some, Done done) throws IOException {
        if (some.isEmpty()) {
            return;
        }
        List<Cid> now = List.copyOf(some);
        some.clear();
        try {
            EmbeddedNode.await(routing.provide(now), call.deadline());
        } catch (ClusterException e) {
            throw new KuboApiException("cannot provide: " + e.getMessage(), e);
        }
        done.accept(now);
    }

    /** In the form that Kubo has for its simpler provider. */
    private void stat(KuboCall call) throws IOException {
        Announced announced = routing().announced();
        Instant last = announced.last();
        Reply.single(
                call,
                PlainJson.object(
                        "Sweep",
                        null,
                        "Legacy",
                        PlainJson.object(
                                "TotalReprovides", announced.total(),
                                "LastReprovideBatchSize", announced.together(),
                                "ReprovideInterval", announced.interval().toNanos(),
                                "AvgReprovideDuration", announced.average().toNanos(),
                                "LastReprovideDuration", announced.took().toNanos(),
                                "LastRun", last == null ? "0001-01-01T00:00:00Z" : last.toString(),
                                "LastError", announced.failure()),
                        "FullRT",
                        false));
    }
}
