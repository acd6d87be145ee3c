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
package org.pinion.config.view;

import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;
import org.pinion.config.listeners.ListenAddresses;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ActiveSection;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.config.FollowerTemplate;

/**
 * Builds the template for followers from a running configuration. Only the keys listed here are copied, so a credential cannot
 * get into a published file by being added to a section later. Sections are written whole, because IPFS Cluster's follower
 * requires most keys of a section that is present.
 */
public final class FollowerTemplateBuilder {
    private static final String CLUSTER = "cluster";
    private static final String CRDT = "consensus.crdt";
    private static final String TAGS = "informer.tags";
    private static final String ONLY_TRUSTED = "pin_only_on_trusted_peers";

    /** The keys that followers take from the cluster, by section, in the order of the file. */
    private static final List<Map.Entry<String, List<String>>> COPIED = List.of(
            Map.entry(
                    CLUSTER,
                    List.of(
                            "secret",
                            "pubsub.seen_messages_ttl",
                            "pubsub.heartbeat_interval",
                            "state_sync_interval",
                            "replication_factor_min",
                            "replication_factor_max",
                            "monitor_ping_interval",
                            "mdns_interval",
                            "disable_repinning")),
            Map.entry(CRDT, List.of("cluster_name", "rebroadcast_interval", "peerset_metric", "compaction_interval")),
            Map.entry("monitor.pubsubmon", List.of("check_interval")),
            Map.entry("allocator.balanced", List.of("allocate_by")),
            Map.entry("informer.disk", List.of("metric_ttl", "metric_type")),
            Map.entry("informer.numpin", List.of("metric_ttl")),
            Map.entry("informer.pinqueue", List.of("metric_ttl", "weight_bucket_size")),
            Map.entry(TAGS, List.of("metric_ttl")));

    private final ConfigRevision running;
    private final LoadedConfig loaded;
    private final Schema schema;
    private final Map<PeerId, Boolean> invited;

    /** {@code invited} says whether each peer that joined by invitation is still trusted. */
    public FollowerTemplateBuilder(ConfigRevision running, Map<PeerId, Boolean> invited) {
        this.invited = invited;
        this.running = running;
        this.loaded = running.loaded();
        this.schema = loaded.schema();
    }

    /** As {@link org.pinion.spi.config.internal.FollowerTemplates#create}. */
    public CompletionStage<FollowerTemplate> create(Peers peers) {
        return peers.id().thenCompose(self -> {
            List<PeerId> trusted = trustedPeers(self.id());
            List<CompletableFuture<List<String>>> checks = trusted.stream()
                    .map(peer -> peer.equals(self.id())
                            ? CompletableFuture.completedFuture(check(peer, List.of()))
                            : checkRemote(peers, peer))
                    .toList();
            return CompletableFuture.allOf(checks.toArray(CompletableFuture<?>[]::new))
                    .thenApply(done -> {
                        List<String> warnings = new ArrayList<>();
                        checks.forEach(check -> warnings.addAll(check.join()));
                        List<String> addresses = addresses(self, trusted, warnings);
                        warnOfThirdPartyComponents(warnings);
                        if (loaded.values(CLUSTER).bool("private")) {
                            warnings.add(
                                    "the cluster is private, so followers get the pin set but no content; \"config set cluster.private false\" makes all content public");
                        }
                        return new FollowerTemplate(json(trusted, addresses), warnings);
                    });
        });
    }

    private List<PeerId> trustedPeers(PeerId self) {
        if (!running.runs(CRDT)) {
            throw refusal(
                    "only a cluster with crdt consensus can be followed; under raft only members get the pin set");
        }
        List<String> listed = loaded.values(CRDT).texts("trusted_peers");
        if (listed.contains(SettingValues.ANY_PEER)) {
            throw trustsEverybody(self);
        }
        Set<PeerId> trusted = new LinkedHashSet<>();
        // A peer trusts itself whether or not it is listed.
        if (!loaded.values(CLUSTER).bool("follower_mode")) {
            trusted.add(self);
        }
        listed.forEach(peer -> trusted.add(PeerId.parse(peer)));
        trusted.addAll(invited.keySet());
        trusted.removeIf(peer -> !invited.getOrDefault(peer, true));
        if (trusted.isEmpty()) {
            throw refusal("this peer is a follower and trusts no other peer; ask a peer that writes");
        }
        return List.copyOf(trusted);
    }

    private CompletableFuture<List<String>> checkRemote(Peers peers, PeerId peer) {
        return peers.compareSettings(peer)
                .handle((differences, failure) -> failure == null
                        ? check(peer, differences)
                        : List.of("the settings of trusted peer " + peer + " could not be checked ("
                                + ClusterException.of(failure).getMessage()
                                + "); before you publish the template, make sure that its trusted_peers has no \"*\" and that it sets "
                                + ONLY_TRUSTED))
                .toCompletableFuture();
    }

    /** Warnings about a trusted peer whose settings differ from this peer's as given. */
    private List<String> check(PeerId peer, List<SettingDifference> differences) {
        boolean onlyTrusted = loaded.values(CLUSTER).bool(ONLY_TRUSTED);
        for (SettingDifference difference : differences) {
            if (difference.key().equals(CRDT + ".trusted_peers")
                    && difference.there().contains("\"*\"")) {
                throw trustsEverybody(peer);
            }
            if (difference.key().equals(CLUSTER + "." + ONLY_TRUSTED)) {
                onlyTrusted = Boolean.parseBoolean(difference.there());
            }
        }
        return onlyTrusted
                ? List.of()
                : List.of("peer " + peer + " does not set cluster." + ONLY_TRUSTED
                        + ", so it can allocate the only copies of a pin to followers; set it to true on that peer");
    }

    private List<String> addresses(PeerInfo self, List<PeerId> trusted, List<String> warnings) {
        List<Multiaddr> known = Stream.of(
                        self.addresses().stream(),
                        loaded.values(CLUSTER).texts("peer_addresses").stream().map(Multiaddr::parse),
                        self.clusterPeerAddresses().stream())
                .flatMap(addresses -> addresses)
                .distinct()
                .toList();
        List<Multiaddr> chosen = new ArrayList<>();
        for (PeerId peer : trusted) {
            List<Multiaddr> all = known.stream()
                    .filter(address -> address.peerId().equals(Optional.of(peer)))
                    .toList();
            // Only the addresses with the widest reach: the others would make followers dial their own network.
            Scope widest = all.stream()
                    .map(FollowerTemplateBuilder::scope)
                    .max(Scope::compareTo)
                    .orElse(Scope.LOOPBACK);
            all.stream().filter(address -> scope(address) == widest).forEach(chosen::add);
        }
        if (chosen.stream().noneMatch(address -> scope(address) == Scope.PUBLIC)) {
            warnings.add(
                    "no trusted peer has a public address, so followers outside your network cannot connect;"
                            + " run \"config set --peer NAME cluster.announce_multiaddress ADDRESS\" for a peer that they can reach");
        }
        return chosen.stream().map(Multiaddr::toString).toList();
    }

    private enum Scope {
        LOOPBACK,
        PRIVATE,
        PUBLIC
    }

    private static Scope scope(Multiaddr address) {
        if (ListenAddresses.isLoopback(address)) {
            return Scope.LOOPBACK;
        }
        Optional<String> literal = address.value("ip4").or(() -> address.value("ip6"));
        if (literal.isEmpty()) {
            return Scope.PUBLIC;
        }
        try {
            InetAddress ip = InetAddress.getByName(literal.get());
            byte[] bytes = ip.getAddress();
            // Carrier-grade NAT is 100.64.0.0/10, unique local addresses are fc00::/7.
            boolean shared = bytes.length == 4 ? bytes[0] == 100 && (bytes[1] & 0xc0) == 64 : (bytes[0] & 0xfe) == 0xfc;
            return shared || ip.isSiteLocalAddress() || ip.isLinkLocalAddress() ? Scope.PRIVATE : Scope.PUBLIC;
        } catch (UnknownHostException e) {
            throw new IllegalArgumentException("no IP address: " + address, e);
        }
    }

    private void warnOfThirdPartyComponents(List<String> warnings) {
        running.selection().active().values().stream()
                .map(ActiveSection::label)
                .filter(label ->
                        COPIED.stream().noneMatch(copied -> copied.getKey().equals(label)))
                .filter(label -> label.startsWith("informer.") || label.startsWith("allocator."))
                .forEach(label -> warnings.add("the third-party component " + label
                        + " is not in the template; add it if your followers have its bundle"));
    }

    private String json(List<PeerId> trusted, List<String> addresses) {
        Map<String, SettingValues> sections = new LinkedHashMap<>();
        for (Map.Entry<String, List<String>> copied : COPIED) {
            String label = copied.getKey();
            if (running.runs(label) && schema.find(label).isPresent()) {
                SettingValues values = schema.get(label).defaults();
                copied.getValue()
                        .forEach(path -> values.set(path, loaded.values(label).get(path)));
                sections.put(label, values);
            }
        }
        SettingValues cluster = Objects.requireNonNull(sections.get(CLUSTER));
        cluster.set("listen_multiaddress", List.of("/ip4/0.0.0.0/tcp/0"));
        cluster.set("peer_addresses", addresses);
        cluster.set("follower_mode", true);
        cluster.set(ONLY_TRUSTED, true);
        Objects.requireNonNull(sections.get(CRDT))
                .set("trusted_peers", trusted.stream().map(PeerId::toString).toList());
        // A peer needs one informer, and the tags informer needs nothing else.
        boolean hasTags =
                running.runs(TAGS) || sections.keySet().stream().noneMatch(label -> label.startsWith("informer."));
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        sections.forEach(
                (label, values) -> Section.put(json, label, schema.get(label).toJson(values, false)));
        if (hasTags) {
            if (!sections.containsKey(TAGS)) {
                Section.put(json, TAGS + ".metric_ttl", "30s");
            }
            Section.put(json, TAGS + ".tags", tags());
        }
        json.put("datastore", Map.of("pebble", Map.of()));
        return JsonTree.pretty(json, 2);
    }

    /** The tags that the allocator needs. This peer's values describe its own location, so followers get a neutral one. */
    private Map<String, String> tags() {
        Map<String, String> tags = new LinkedHashMap<>();
        for (String metric : loaded.values("allocator.balanced").texts("allocate_by")) {
            if (metric.startsWith("tag:")) {
                tags.put(metric.substring("tag:".length()), "default");
            }
        }
        return tags.isEmpty() ? Map.of("group", "default") : tags;
    }

    private static ClusterException trustsEverybody(PeerId peer) {
        return refusal(
                "peer " + peer + " trusts everybody (consensus.crdt.trusted_peers has \"*\"), so every reader of the"
                        + " template could unpin your content; list the ids of your own peers there, on each of them");
    }

    private static ClusterException refusal(String reason) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "no follower template: " + reason);
    }
}
