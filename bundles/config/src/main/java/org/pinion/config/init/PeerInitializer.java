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

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.common.features.FeatureChoice;
import org.pinion.config.discovery.JarSchemas;
import org.pinion.config.file.ConfigDocument;
import org.pinion.config.file.JsonTree;
import org.pinion.config.file.PeerPaths;
import org.pinion.config.file.PendingJoin;
import org.pinion.config.file.PrivateFiles;
import org.pinion.config.file.RepinningChoice;
import org.pinion.config.file.ServiceFile;
import org.pinion.config.follower.FollowerConfig;
import org.pinion.config.identity.IdentityFile;
import org.pinion.config.listeners.FreePortFinder;
import org.pinion.config.listeners.ListenAddresses;
import org.pinion.config.load.ClusterSettingsReader;
import org.pinion.config.load.FeatureSelection;
import org.pinion.config.load.LoadedConfig;
import org.pinion.config.schema.ClusterSecretHex;
import org.pinion.config.schema.EnvironmentReader;
import org.pinion.config.schema.Schema;
import org.pinion.config.schema.Section;
import org.pinion.config.schema.SectionNames;
import org.pinion.config.schema.SettingKey;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.ConfigFiles.InitResult;
import org.pinion.spi.datastore.internal.DurableFiles;

/** Makes service.json, identity.json and peerstore as the reference's {@code init}. Nothing is written before all is checked. */
public final class PeerInitializer {
    private static final String EMBEDDED = "ipfs_connector.embedded";
    /** The bootstrap peers and the delegated router that Kubo uses beside its DHT. */
    static final Map<String, List<String>> KUBO_DEFAULTS = Map.of(
            "routing_bootstrap",
            List.of(
                    "/dnsaddr/bootstrap.libp2p.io/p2p/QmNnooDu7bfjPFoTZYxMNLWUQJyrVwtbZg5gBMjTezGAJN",
                    "/dnsaddr/bootstrap.libp2p.io/p2p/QmQCU2EcMqAqQPR2i9bChDtGNJchTbq5TbXJJ16u19uLTa",
                    "/dnsaddr/bootstrap.libp2p.io/p2p/QmbLHAnMoJPWSCR5Zhtx6BHJX9KiKNN6tpvbUcqanj75Nb",
                    "/dnsaddr/bootstrap.libp2p.io/p2p/QmcZf59bWwK5XFi76CZX8cbJ4BhTzzA3gU1ZjYZcYW3dwt",
                    "/dnsaddr/va1.bootstrap.libp2p.io/p2p/12D3KooWKnDdG3iXw9eTFijk3EWSunZcFi54Zka4wmtqtt6rPxc8",
                    "/ip4/104.131.131.82/tcp/4001/p2p/QmaCpDMGvV2BGHeYERUEnRQAwe3N8SzbUtfsmvsqQLuvuJ"),
            "routing_endpoints",
            List.of("https://cid.contact"));

    private final Path folder;
    private final InitOptions options;
    private final Schema schema;
    private final FirstStartFiles firstStart;
    private final Map<String, SettingValues> sections = new LinkedHashMap<>();
    private final List<String> lines = new ArrayList<>();
    private boolean invited;

    public PeerInitializer(Path folder, InitOptions options) {
        this.folder = folder.toAbsolutePath().normalize();
        this.options = options;
        firstStart = new FirstStartFiles(this.folder, options);
        schema = JarSchemas.of(this.folder);
    }

    /** All three files with a whole configuration. */
    public InitResult createAll() throws IOException {
        prepare();
        keepSectionsOfFeatures();
        IdentityFile identity = write(toJson());
        writePeerstore();
        firstStart.awaitsMember();
        if (get("cluster").bool("closed_until_joined")) {
            firstStart.founder(identity.id());
        }
        PendingJoin.delete(folder);
        return new InitResult(identity.id(), lines);
    }

    /** The files of an invited peer. The last one is service.json, so that the peer cannot start with some of them. */
    InitResult createMember(MemberTemplate template) throws IOException {
        invited = true;
        prepare();
        new TemplateMerge(folder, schema, options, sections, lines).apply(template);
        checkPrivate();
        keepSectionsOfFeatures();
        writePeerstore();
        firstStart.invited(template.authentication());
        if (options.consensus().equals("raft")) {
            get("consensus.raft").set("init_peerset", List.of());
            PendingJoin.write(folder, options.peers());
        } else {
            PendingJoin.delete(folder);
        }
        return new InitResult(write(toJson()).id(), lines);
    }

    private FeatureSelection features() {
        List<String> faults = new ArrayList<>();
        FeatureChoice choice = FeatureSelection.read(get("cluster"), sections.keySet(), "choosing features", faults);
        if (!faults.isEmpty()) {
            throw bad(String.join("\n", faults));
        }
        return new FeatureSelection(choice);
    }

    /** The keys that choose the features, for a file that has no other settings. */
    private ConfigDocument featureKeys() {
        ConfigDocument document = ConfigDocument.copyOf(Map.of());
        Map<String, @Nullable Object> cluster = Schema.CLUSTER.toJson(get("cluster"), false);
        ServiceFile.FEATURE_KEYS.stream()
                .filter(cluster::containsKey)
                .forEach(key -> document.set("cluster", key, cluster.get(key)));
        return document;
    }

    /** A section that the environment adds stays, with a warning: dropping an initial token would leave the APIs open. */
    private void keepSectionsOfFeatures() {
        FeatureSelection features = features();
        List<String> notes = new ArrayList<>();
        EnvironmentReader reader = new EnvironmentReader(options.environment(), folder, List.of(), notes);
        sections.keySet()
                .removeIf(label -> features.lacks(label)
                        && Schema.MANY.contains(schema.get(label).type())
                        && !reader.adds(schema.get(label)));
        if (sections.containsKey(EMBEDDED) && features.lacks("api.kuborpc")) {
            sections.remove("api.ipfsproxy"); // it would have no node to forward to
        }
        sections.keySet()
                .forEach(label ->
                        features.advice(label).ifPresent(advice -> notes.add(EnvironmentReader.WARNING + advice)));
        reader.noteIgnored(schema, sections::containsKey, features::advice);
        notes.stream()
                .filter(note -> note.startsWith(EnvironmentReader.WARNING))
                .forEach(lines::add);
    }

    private Map<String, @Nullable Object> toJson() {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        for (String type : Schema.TYPES) {
            sections.forEach((label, values) -> {
                Section section = schema.get(label);
                if (section.type().equals(type)) {
                    Section.put(json, label, section.toJson(values, false));
                }
            });
        }
        return json;
    }

    /** A configuration that only names its source. */
    public InitResult source(String url) throws IOException {
        prepare();
        InitResult result = writeSource(url, featureKeys().json());
        firstStart.awaitsMember();
        return result;
    }

    private InitResult writeSource(String url, Map<String, @Nullable Object> own) throws IOException {
        Map<String, @Nullable Object> json = new LinkedHashMap<>();
        json.put("source", url);
        json.putAll(own);
        IdentityFile identity = write(json);
        // The fetched configuration may set closed_until_joined.
        firstStart.founder(identity.id());
        PendingJoin.delete(folder);
        return new InitResult(identity.id(), lines);
    }

    /**
     * The files of a follower: its source, and local.json with the choices for this machine.
     *
     * @return notes for the user
     */
    public List<String> follower(String url, String share) throws IOException {
        prepare();
        writeSource(url, Map.of());
        ConfigDocument local = featureKeys();
        List<String> notes = new ArrayList<>();
        if (!share.isEmpty()) {
            local.set("cluster", "follower_share", share);
        }
        if (isMvStore()) {
            local.only("datastore", "mvstore", Map.of());
        }
        if (sections.containsKey(EMBEDDED)) {
            SettingValues node = get(EMBEDDED);
            for (String path : List.of("listen_multiaddresses", "routing", "routing_bootstrap", "routing_endpoints")) {
                local.set(EMBEDDED, path, node.get(path));
            }
            // Others decide what a follower pins, so it never gets the whole disk unasked.
            String limit = node.text("storage_max").equals("auto")
                    ? defaults(EMBEDDED).text("storage_max")
                    : node.text("storage_max");
            notes.add("The embedded IPFS node stores at most "
                    + FollowerConfig.storageMax(share, schema).orElse(limit) + "; set " + EMBEDDED
                    + ".storage_max in " + folder.resolve(PeerPaths.FOLLOWER_OVERRIDES) + " to change that.");
        }
        if (!local.json().isEmpty()) {
            PrivateFiles.writeAtomically(
                    folder.resolve(PeerPaths.FOLLOWER_OVERRIDES), JsonTree.pretty(local.json(), 2) + "\n");
        }
        return notes;
    }

    /** Checks the options and chooses the values; writes nothing. */
    void prepare() throws IOException {
        checkOptions();
        Path file = folder.resolve(ServiceFile.FILE);
        if (Files.exists(file) && !options.force()) {
            throw bad("overwriting " + file + ": it exists; use --force, a copy is kept");
        }
        choose();
        if (sections.containsKey(EMBEDDED)) {
            // Only the file for Kubo has to be the reference's, which has an address that neither of them listens on.
            get("cluster")
                    .set(
                            "listen_multiaddress",
                            get("cluster").texts("listen_multiaddress").stream()
                                    .filter(address -> !address.endsWith("/quic"))
                                    .toList());
        }
        if (Boolean.parseBoolean(options.environment().get("PINION_IPV6"))) {
            listenOnIpv6("cluster", "listen_multiaddress");
            listenOnIpv6(EMBEDDED, "listen_multiaddresses");
        }
        if (options.randomPorts()) {
            randomPorts();
        }
        applyEnvironment();
        features(); // refuses unknown names
        swarmKey();
        publicNetwork();
        secret();
        checkPrivate();
        peers();
        admission();
    }

    private void listenOnIpv6(String label, String key) {
        if (sections.containsKey(label)) {
            List<String> ipv4 = get(label).texts(key);
            Stream<String> ipv6 = ipv4.stream()
                    .filter(address -> ListenAddresses.isBound(Multiaddr.parse(address)))
                    .map(address -> address.replace("/ip4/0.0.0.0/", "/ip6/::/"));
            get(label).set(key, Stream.concat(ipv4.stream(), ipv6).toList());
        }
    }

    private void swarmKey() {
        String file = options.environment().getOrDefault("PINION_SWARM_KEY_FILE", "");
        if (file.isEmpty()) {
            return;
        }
        if (!sections.containsKey(EMBEDDED)) {
            throw bad("choosing ipfs: a swarm key is for --ipfs embedded; Kubo reads the one in its own repository");
        }
        try {
            get(EMBEDDED).set("swarm_key", SwarmKeyFile.read(Path.of(file)));
        } catch (IllegalArgumentException e) {
            throw bad("reading the swarm key: " + e.getMessage());
        }
    }

    private void checkPrivate() {
        if (get("cluster").bool("private")
                && (!sections.containsKey(EMBEDDED)
                        || get("cluster").text("secret").isEmpty())) {
            throw bad("making the configuration: a private cluster needs --ipfs embedded and a secret");
        }
    }

    /** An operator who says which peers are trusted means no others. An invitation then sets the cluster's value. */
    private void admission() {
        SettingValues consensus = get("consensus." + options.consensus());
        String variable = "CLUSTER_" + options.consensus().toUpperCase(Locale.ROOT) + "_ADMITBYSECRET";
        if (!consensus.texts("trusted_peers").isEmpty()
                && !options.environment().containsKey(variable)) {
            consensus.set("admit_by_secret", false);
        }
    }

    private void checkOptions() {
        if (!Set.of("crdt", "raft").contains(options.consensus())) {
            throw bad("choosing consensus: flag value must be set to 'raft' or 'crdt'");
        }
        if (!SectionNames.GO_DATASTORES.contains(options.datastore())
                && !SectionNames.ENGINES.contains(options.datastore())) {
            throw bad("choosing datastore: flag value must be set to 'leveldb', 'badger', 'badger3' or 'pebble'"
                    + " (or to 'rocksdb' or 'mvstore')");
        }
        if (!Set.of("kubo", "embedded").contains(options.ipfs())) {
            throw bad("choosing ipfs: flag value must be set to 'kubo' or 'embedded'");
        }
        for (Multiaddr address : options.peers()) {
            if (address.peerId().isEmpty()) {
                throw bad("getting AddrInfos from peer multiaddresses: invalid p2p multiaddr: " + address
                        + " must end in /p2p/PEERID");
            }
        }
    }

    private void choose() {
        boolean embedded = options.ipfs().equals("embedded");
        boolean crdt = options.consensus().equals("crdt");
        Stream.of(
                        Stream.of("cluster", "consensus." + options.consensus(), "api.ipfsproxy"),
                        embedded ? Stream.of("api.kuborpc", "api.gateway") : Stream.<String>empty(),
                        Stream.of("api.pinsvcapi", "api.restapi"),
                        embedded ? Stream.of("api.webui") : Stream.<String>empty(),
                        Stream.of(embedded ? EMBEDDED : "ipfs_connector.ipfshttp"),
                        Stream.of("pin_tracker.stateless", "monitor.pubsubmon", "allocator.balanced"),
                        Stream.of("informer.disk", "informer.pinqueue", "informer.tags"),
                        Stream.of("observations.metrics", "observations.tracing"),
                        // As in the reference, a file for Raft names no datastore; RocksDB is used then.
                        crdt || isMvStore() ? Stream.of("datastore." + options.datastore()) : Stream.<String>empty())
                .flatMap(labels -> labels)
                .forEach(label -> sections.put(label, defaults(label)));
        String profile = options.environment().getOrDefault("CLUSTER_PROFILE", "");
        get("cluster").set("follower_mode", profile.equals("follower"));
        // With this section, a later "disable_repinning": true counts.
        schema.find(RepinningChoice.SECTION).ifPresent(section -> sections.put(section.label(), section.defaults()));
        if (embedded || invited) {
            applyEmbeddedDefaults(embedded && !profile.equals("classic"));
        }
        if (embedded) {
            get(EMBEDDED).set("listen_multiaddresses", ListenAddresses.EMBEDDED_NODE);
            get(EMBEDDED).set("routing", "auto");
        }
        byte[] secret = new byte[ClusterSecretHex.BYTES];
        new SecureRandom().nextBytes(secret);
        get("cluster").set("secret", HexFormat.of().formatHex(secret));
        get("cluster").set("peername", LoadedConfig.hostName());
    }

    /** An invited peer beside Kubo gets them too, except for maintenance, since an unpin is final in IPFS Cluster. */
    private void applyEmbeddedDefaults(boolean withMaintenance) {
        for (Section section : schema.sections()) {
            if (!withMaintenance && section.type().equals("maintenance")) {
                continue;
            }
            if (Schema.runsByDefault(section.type(), section.name())
                    && !section.keys().isEmpty()) {
                sections.put(section.label(), section.defaults());
            }
            SettingValues values = sections.get(section.label());
            for (SettingKey key : section.keys()) {
                if (values != null && key.embeddedInit() != null) {
                    values.set(key.path(), key.embeddedInit());
                }
            }
        }
    }

    private SettingValues defaults(String label) {
        try {
            return schema.get(label).defaults();
        } catch (IllegalArgumentException e) {
            throw bad("making the configuration: the distribution is incomplete: " + e.getMessage());
        }
    }

    private boolean isMvStore() {
        return options.datastore().equals("mvstore");
    }

    private SettingValues get(String label) {
        SettingValues values = sections.get(label);
        if (values == null) {
            throw new IllegalArgumentException("no section " + label);
        }
        return values;
    }

    private void randomPorts() throws IOException {
        try (FreePortFinder ports = new FreePortFinder()) {
            for (Map.Entry<String, SettingValues> section : sections.entrySet()) {
                for (SettingKey key : schema.get(section.getKey()).keys()) {
                    // A variable replaces the address afterwards, so no socket is opened on it.
                    String variable = key.variable(schema.get(section.getKey()).variablePrefix());
                    if (key.listener() && !options.environment().containsKey(variable)) {
                        List<String> free = new ArrayList<>();
                        for (String address : section.getValue().texts(key.path())) {
                            free.add(ports.replace(address));
                        }
                        section.getValue().set(key.path(), List.copyOf(free));
                    }
                }
            }
        }
        if (sections.containsKey("api.kuborpc")) {
            // the proxy goes on to the node's own API, which has just moved
            get("api.ipfsproxy")
                    .set(
                            "node_multiaddress",
                            get("api.kuborpc").texts("listen_multiaddress").get(0));
        }
    }

    private void applyEnvironment() {
        List<String> faults = new ArrayList<>();
        EnvironmentReader reader = new EnvironmentReader(options.environment(), folder, faults, lines);
        schema.sections().stream()
                .filter(reader::adds)
                .forEach(section -> sections.putIfAbsent(section.label(), section.defaults()));
        sections.replaceAll((label, values) -> reader.apply(schema.get(label), values));
        if (!faults.isEmpty()) {
            throw bad("applying environment variables to configuration: " + String.join("\n", faults));
        }
    }

    /** Whom a node with routing asks first: as Kubo's defaults, unless the environment names others or nobody. */
    private void publicNetwork() {
        if (!sections.containsKey(EMBEDDED)
                || get(EMBEDDED).text("routing").equals("none")
                || !get(EMBEDDED).text("swarm_key").isEmpty()) {
            return;
        }
        KUBO_DEFAULTS.forEach((path, values) -> {
            String variable = schema.get(EMBEDDED)
                    .key(path)
                    .orElseThrow()
                    .variable(schema.get(EMBEDDED).variablePrefix());
            if (!options.environment().containsKey(variable)) {
                get(EMBEDDED).set(path, values);
            }
        });
    }

    private void secret() {
        SettingValues cluster = get("cluster");
        if (!options.secret().isEmpty()) {
            try {
                ClusterSecretHex.decode(options.secret());
            } catch (IllegalArgumentException e) {
                throw bad("parsing user-provided secret: " + e.getMessage());
            }
            cluster.set("secret", options.secret());
        }
        cluster.set("secret", cluster.text("secret").toLowerCase(Locale.ROOT));
        if (cluster.text("secret").isEmpty()) {
            lines.add("Cluster secret is empty, cluster will start on unprotected network.");
        }
    }

    private void peers() {
        if (options.peers().isEmpty()) {
            return;
        }
        List<String> ids = byPeer().keySet().stream().map(PeerId::toString).toList();
        boolean crdt = options.consensus().equals("crdt");
        get("consensus." + options.consensus()).set(crdt ? "trusted_peers" : "init_peerset", ids);
    }

    private Map<PeerId, Set<Multiaddr>> byPeer() {
        Map<PeerId, Set<Multiaddr>> peers = new LinkedHashMap<>();
        for (Multiaddr address : options.peers()) {
            Set<Multiaddr> addresses =
                    peers.computeIfAbsent(address.peerId().orElseThrow(), peer -> new LinkedHashSet<>());
            if (!address.withoutPeerId().isEmpty()) {
                addresses.add(address);
            }
        }
        return peers;
    }

    /** The folder's identity, or a new one that is not saved yet. */
    static IdentityFile identity(Path folder, Map<String, String> environment) throws IOException {
        try {
            return IdentityFile.isMissing(folder)
                    ? IdentityFile.generate().withEnvironment(environment)
                    : IdentityFile.load(folder, environment, Map.of());
        } catch (IllegalArgumentException e) {
            throw bad(LoadedConfig.text(e));
        }
    }

    private IdentityFile write(Map<String, @Nullable Object> json) throws IOException {
        Path service = folder.resolve(ServiceFile.FILE);
        boolean newIdentity = IdentityFile.isMissing(folder);
        IdentityFile identity = identity(folder, options.environment());
        PrivateFiles.createFolder(folder);
        if (Files.exists(service)) {
            lines.add("previous configuration kept as " + PrivateFiles.backUp(service) + ".");
        }
        PrivateFiles.writeAtomically(service, JsonTree.pretty(json, 2));
        lines.add("configuration written to " + service + ".");
        if (newIdentity) {
            PrivateFiles.writeAtomically(folder.resolve(IdentityFile.FILE), identity.toFile());
            lines.add("new identity written to " + folder.resolve(IdentityFile.FILE));
        }
        return identity;
    }

    private void writePeerstore() throws IOException {
        Path file = folder.resolve(ClusterSettingsReader.peerstore(get("cluster")));
        if (Files.exists(file) && Files.size(file) > 0) {
            lines.add("previous peerstore kept as " + PrivateFiles.backUp(file) + ".");
        }
        List<String> addresses = byPeer().values().stream()
                .flatMap(Set::stream)
                .map(Multiaddr::toString)
                .toList();
        Files.write(file, addresses);
        DurableFiles.sync(file);
        lines.add(
                options.peers().isEmpty()
                        ? "new empty peerstore written to " + file + "."
                        : "peerstore written to " + file + " with "
                                + options.peers().size() + " entries.");
    }

    private static ClusterException bad(String text) {
        return new ClusterException(ErrorCode.BAD_REQUEST, text);
    }
}
