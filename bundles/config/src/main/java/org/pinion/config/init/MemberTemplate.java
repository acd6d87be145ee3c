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
package org.pinion.config.init;

import java.nio.file.Files;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.ApiAuthentication;

/**
 * What an invited peer takes from its cluster. Only the keys of {@link #isCopied} are sent and accepted, so passwords,
 * listeners and paths never pass from one peer to another.
 *
 * @param consensus {@code crdt} or {@code raft}
 * @param embedded whether the inviting peer has an embedded IPFS node
 * @param authentication whether the inviting peer requires authentication
 * @param peers the members' addresses
 * @param sections JSON values by section and key; every informer that runs is present
 * @spec bundles/invitations/README.md "The join protocol"
 */
public record MemberTemplate(
        String consensus,
        boolean embedded,
        boolean authentication,
        List<Multiaddr> peers,
        Map<String, Map<String, Object>> sections) {
    static final String EMBEDDED = "ipfs_connector.embedded";
    static final String OIDC = "access.oidc";
    private static final String CRDT = "consensus.crdt";
    private static final String RAFT = "consensus.raft";
    private static final String TRUSTED_PEERS = "trusted_peers";

    /** The keys that decide whether and how the IPFS node takes part in the public network. */
    private static final Set<String> NODE_PRIVACY = Set.of(
            "routing",
            "routing_bootstrap",
            "routing_endpoints",
            "http_retrieval",
            "port_mapping",
            "provide_strategy",
            "swarm_key");

    /** Sent only if they are set, so that a public cluster does not lift the restrictions of the invited peer. */
    private static final Set<String> RESTRICTIONS = Set.of("private", "swarm_key");

    /** The keys that decide whether the cluster's host announces itself to the local network and its router. */
    private static final Set<String> HOST_PRIVACY = Set.of("mdns_interval", "port_mapping");

    /** Any peer can allocate a pin or become the controller, and then applies its own values of these sections. */
    private static final Set<String> POLICIES =
            Set.of("maintenance.placement", "maintenance.repair", "maintenance.rebalance");

    /** As {@link org.pinion.spi.config.internal.MemberTemplates#create}. */
    public static MemberTemplate of(ConfigRevision running, Map<PeerId, Boolean> trust, List<Multiaddr> peers) {
        if (running.loaded().values("cluster").bool("follower_mode")) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "this peer is in follower mode and cannot invite; use a trusted peer");
        }
        boolean crdt = running.runs(CRDT);
        if (!crdt && !running.runs(RAFT)) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "invitations need the consensus crdt or raft; add the peer with the cluster secret and --bootstrap");
        }
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        for (Section section : running.loaded().schema().sections()) {
            if (running.runs(section.label())) {
                SettingValues values = running.loaded().values(section.label()).copy();
                if (section.label().equals(crdt ? CRDT : RAFT)) {
                    values.set(TRUSTED_PEERS, trusted(values.texts(TRUSTED_PEERS), trust));
                }
                Map<String, Object> copied = copied(section, values);
                if (!copied.isEmpty() || section.type().equals("informer")) {
                    sections.put(section.label(), copied);
                }
            }
        }
        return new MemberTemplate(
                crdt ? "crdt" : "raft",
                running.runs(EMBEDDED),
                !Files.notExists(PeerPaths.own(running.loaded().folder()).resolve(ApiAuthentication.FILE)),
                peers,
                sections);
    }

    private static Map<String, Object> copied(Section section, SettingValues values) {
        Map<String, Object> copied = new LinkedHashMap<>();
        for (SettingKey key : section.keys()) {
            Object json = isCopied(section, key) ? key.kind().toJson(values.get(key.path())) : null;
            if (json != null
                    && !(RESTRICTIONS.contains(key.path())
                            && json.equals(key.kind().toJson(key.fallback())))) {
                copied.put(key.path(), json);
            }
        }
        return copied;
    }

    private static List<String> trusted(List<String> configured, Map<PeerId, Boolean> changes) {
        if (configured.contains(SettingValues.ANY_PEER)) {
            return configured;
        }
        Map<PeerId, Boolean> trust = new LinkedHashMap<>();
        configured.forEach(peer -> trust.put(PeerId.parse(peer), true));
        trust.putAll(changes);
        return trust.entrySet().stream()
                .filter(Map.Entry::getValue)
                .map(peer -> peer.getKey().toString())
                .toList();
    }

    /** Whether a new peer starts with the inviting peer's value. */
    static boolean isCopied(Section section, SettingKey key) {
        return mustAgree(section, key)
                || POLICIES.contains(section.label())
                || section.label().equals(OIDC)
                || (section.label().equals(CRDT) && key.path().equals("compaction_interval"))
                || (section.label().equals(EMBEDDED) && NODE_PRIVACY.contains(key.path()))
                || (section.equals(Schema.CLUSTER) && HOST_PRIVACY.contains(key.path()));
    }

    /** Whether the cluster's value takes precedence over the new peer's environment. */
    static boolean mustAgree(Section section, SettingKey key) {
        return key.shared() || (section.equals(Schema.CLUSTER) && key.path().endsWith("secret"));
    }

    /**
     * Reads the result of {@link #toJson}.
     *
     * @throws IllegalArgumentException if the text is no such document
     */
    static MemberTemplate parse(String text) {
        Map<String, @Nullable Object> json = JsonTree.parseObject(text);
        if (!(json.get("consensus") instanceof String consensus
                && json.get("peers") instanceof List<?> peers
                && json.get("sections") instanceof Map<?, ?> given)) {
            throw new IllegalArgumentException("the consensus, the peers or the sections are missing");
        }
        Map<String, Map<String, Object>> sections = new LinkedHashMap<>();
        given.forEach((label, section) -> {
            Map<String, Object> values = new LinkedHashMap<>();
            if (section instanceof Map<?, ?> keys) {
                keys.forEach((path, value) -> values.put(String.valueOf(path), value));
            }
            sections.put(String.valueOf(label), values);
        });
        return new MemberTemplate(
                consensus,
                Boolean.TRUE.equals(json.get("embedded")),
                Boolean.TRUE.equals(json.get("authentication")),
                peers.stream()
                        .map(peer -> Multiaddr.parse(String.valueOf(peer)))
                        .toList(),
                sections);
    }

    /** The document that is sent to the invited peer. */
    public String toJson() {
        List<String> addresses = peers.stream().map(Multiaddr::toString).toList();
        return JsonTree.compact(Map.of(
                "consensus",
                consensus,
                "embedded",
                embedded,
                "authentication",
                authentication,
                "peers",
                addresses,
                "sections",
                sections));
    }

    /** The cluster secret in hexadecimal; empty for an open network. */
    String secret() {
        return String.valueOf(sections.getOrDefault("cluster", Map.of()).getOrDefault("secret", ""));
    }

    /** Hides the secret. */
    @Override
    public String toString() {
        return "MemberTemplate[" + consensus + "]";
    }
}
