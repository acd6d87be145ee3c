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
package org.pinion.client;

import java.io.IOException;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.ConnectGraph;
import org.pinion.spi.IpfsId;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.PeerRemoval;

/** Reads peers, metrics and who is connected to whom. */
final class PeerRecords {
    private PeerRecords() {}

    static PeerInfo peer(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<@Nullable PeerId> id = fields.optional("id", in::peer);
        Supplier<List<Multiaddr>> addresses = fields.list("addresses", in::address);
        Supplier<List<PeerId>> peers = fields.list("cluster_peers", in::peer);
        Supplier<List<Multiaddr>> peerAddresses = fields.list("cluster_peers_addresses", in::address);
        Supplier<String> version = fields.text("version");
        Supplier<String> commit = fields.text("commit");
        Supplier<String> rpc = fields.text("rpc_protocol_version");
        Supplier<String> error = fields.text("error");
        Supplier<@Nullable IpfsId> ipfs = fields.optional("ipfs", () -> ipfs(in));
        Supplier<String> name = fields.text("peername");
        Supplier<List<String>> problems = fields.list("problems", in::text);
        Supplier<String> reachability = fields.text("reachability");
        fields.read();
        return new PeerInfo(
                ApiRecords.required(id.get(), "the peer's id"),
                addresses.get(),
                peers.get(),
                peerAddresses.get(),
                version.get(),
                commit.get(),
                rpc.get(),
                error.get(),
                ipfs.get(),
                name.get(),
                problems.get(),
                reachability.get());
    }

    private static @Nullable IpfsId ipfs(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<@Nullable PeerId> id = fields.optional("id", in::peer);
        Supplier<List<Multiaddr>> addresses = fields.list("addresses", in::address);
        Supplier<String> error = fields.text("error");
        fields.read();
        return id.get() == null && error.get().isEmpty() ? null : new IpfsId(id.get(), addresses.get(), error.get());
    }

    static Alert alert(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<String> name = fields.text("name");
        Supplier<@Nullable PeerId> peer = fields.optional("peer", in::peer);
        Supplier<String> value = fields.text("value");
        Supplier<Long> expire = fields.number("expire");
        Supplier<Boolean> valid = fields.bool("valid");
        Supplier<Long> weight = fields.number("weight");
        Supplier<Boolean> partitionable = fields.bool("partitionable");
        Supplier<Long> received = fields.number("received_at");
        Supplier<@Nullable Instant> triggered = fields.optional("triggered_at", in::time);
        fields.read();
        Metric metric = new Metric(
                name.get(),
                ApiRecords.required(peer.get(), "the metric's peer"),
                value.get(),
                expire.get(),
                valid.get(),
                weight.get(),
                partitionable.get(),
                received.get());
        return new Alert(metric, Objects.requireNonNullElse(triggered.get(), Instant.EPOCH));
    }

    static Metric metric(JsonIn in) throws IOException {
        return alert(in).metric();
    }

    static ConnectGraph graph(JsonIn in) throws IOException {
        var it = new Object() {
            @Nullable
            PeerId self;

            SortedMap<PeerId, String> names = new TreeMap<>();
            SortedMap<PeerId, List<PeerId>> ipfs = new TreeMap<>();
            SortedMap<PeerId, List<PeerId>> cluster = new TreeMap<>();
            SortedMap<PeerId, Boolean> trust = new TreeMap<>();
            SortedMap<PeerId, PeerId> nodes = new TreeMap<>();
        };
        in.object(field -> {
            switch (field) {
                case "cluster_id", "clusterid" -> it.self = in.peer();
                case "id_to_peername" -> it.names = in.byPeer(in::text);
                case "ipfs_links" -> it.ipfs = in.byPeer(in::peers);
                case "cluster_links" -> it.cluster = in.byPeer(in::peers);
                case "cluster_trust_links" -> it.trust = in.byPeer(in::bool);
                case "cluster_to_ipfs" -> it.nodes = in.byPeer(in::peer);
                default -> {}
            }
        });
        return new ConnectGraph(
                ApiRecords.required(it.self, "the asked peer's id"), it.names, it.ipfs, it.cluster, it.trust, it.nodes);
    }

    static PeerRemoval.Progress removal(JsonIn in) throws IOException {
        JsonFields fields = new JsonFields(in);
        Supplier<Long> moved = fields.number("moved");
        Supplier<Long> remaining = fields.number("remaining");
        Supplier<Long> underReplicated = fields.number("under_replicated");
        Supplier<Boolean> done = fields.bool("done");
        Supplier<String> notice = fields.text("notice");
        fields.read();
        return new PeerRemoval.Progress(moved.get(), remaining.get(), underReplicated.get(), done.get(), notice.get());
    }
}
