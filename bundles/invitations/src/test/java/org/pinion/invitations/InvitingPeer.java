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
package org.pinion.invitations;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Function;
import org.pinion.config.PeerFiles;
import org.pinion.config.identity.PeerSecrets;
import org.pinion.config.init.MemberTemplate;
import org.pinion.config.load.ClusterSettingsReader;
import org.pinion.config.load.ConfigRevision;
import org.pinion.config.load.DaemonFlags;
import org.pinion.config.load.LoadedConfig;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.fakes.MemoryClusterRecords;
import org.pinion.itests.testkit.fakes.TestFolder;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.HostSettings;
import org.pinion.libp2p.api.NetworkSecret;
import org.pinion.libp2p.host.NettyHostFactory;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.config.internal.ClusterSecrets;
import org.pinion.spi.config.internal.ConfigFiles.InitOptions;
import org.pinion.spi.config.internal.MemberTemplates;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.consensus.TrustPolicy;
import org.pinion.spi.consensus.internal.NamedCluster;
import org.pinion.spi.consensus.internal.Quorum;
import org.pinion.spi.events.Event;
import org.pinion.spi.events.EventLog;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.records.ClusterRecords;
import org.pinion.toolkit.credential.Creator;

/** A peer with real files, a real host on loopback and the invitations component, but without a consensus engine. */
final class InvitingPeer implements AutoCloseable {
    final MemoryClusterRecords records = new MemoryClusterRecords();
    final Path folder;
    final ConfigRevision config;
    final PeerSecrets secrets;
    final List<PeerId> members = new CopyOnWriteArrayList<>();
    final Set<PeerId> listedAsTrusted = ConcurrentHashMap.newKeySet();
    final List<String> eventTypes = new CopyOnWriteArrayList<>();
    private final TestServices services = new TestServices();
    Host host;
    Invitations invitations;

    InvitingPeer(Path folder, String consensus, String ipfs, Map<String, String> settings) throws IOException {
        this.folder = folder;
        new PeerFiles().init(folder, new InitOptions(consensus, "pebble", ipfs, "", false, List.of(), false, settings));
        Files.createDirectories(folder.resolve("pinion"));
        config = load(folder);
        secrets = new PeerSecrets(
                Objects.requireNonNull(config.loaded().identity()), new ClusterSecrets(secret(), "", ""));
        Class<?>[] types = consensus.equals("crdt")
                ? new Class<?>[] {Consensus.class, NamedCluster.class}
                : new Class<?>[] {Consensus.class, Quorum.class};
        services.put(Consensus.class, answering(Consensus.class, arguments -> members, types));
        services.put(
                TrustPolicy.class,
                answering(TrustPolicy.class, peer -> listedAsTrusted.contains((PeerId) peer[0]), TrustPolicy.class));
        if (consensus.equals("raft")) {
            services.put(Quorum.class, answering(Quorum.class, arguments -> null, Quorum.class));
        }
        services.put(ClusterRecords.class, records);
        services.put(
                ClusterConfig.class,
                answering(
                        ClusterConfig.class,
                        arguments -> ClusterSettingsReader.joining(config, DaemonFlags.NONE),
                        ClusterConfig.class));
        services.put(
                MemberTemplates.class,
                (trust, peers) -> MemberTemplate.of(config, trust, peers).toJson());
        host = openHost(List.of(Multiaddr.parse("/ip4/127.0.0.1/tcp/0")));
        invitations = activate();
    }

    private static <T> T answering(Class<T> type, Function<Object[], ?> answer, Class<?>... types) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), types, (proxy, method, arguments) -> switch (method.getName()) {
                    case "equals" -> proxy == arguments[0];
                    case "hashCode" -> System.identityHashCode(proxy);
                    default -> answer.apply(arguments);
                }));
    }

    /** Loads a folder as a daemon does, and fails if it has faults. */
    static ConfigRevision load(Path folder) {
        ConfigRevision loaded = ConfigRevision.first(LoadedConfig.of(folder, Map.of()), DaemonFlags.NONE);
        if (!loaded.faults().isEmpty()) {
            throw new AssertionError(loaded.faults());
        }
        return loaded;
    }

    String secret() {
        return config.loaded().values("cluster").text("secret");
    }

    private Host openHost(List<Multiaddr> listen) throws IOException {
        Host opened = new NettyHostFactory()
                .open(HostSettings.of(Objects.requireNonNull(config.loaded().identity())
                                .key())
                        .withSecret(secret().isEmpty() ? null : NetworkSecret.ofHex(secret()))
                        .withListen(listen));
        services.remove(Host.class);
        services.add(Host.class, () -> opened, Map.of("pinion.host", "cluster"));
        return opened;
    }

    private Invitations activate() {
        EventLog events = answering(EventLog.class, event -> eventTypes.add(((Event) event[0]).type()), EventLog.class);
        return new Invitations(services.context(), new TestFolder(folder), secrets, events, Executors.onClassPath());
    }

    String invite() {
        return invitations.create("1h", "", Creator.OPERATOR).invitation();
    }

    /** Connects as a member with the identity in a folder does, and returns when this peer has stored that. */
    void connectFrom(Path member) throws IOException {
        PrivateKey key =
                Objects.requireNonNull(load(member).loaded().identity()).key();
        try (Host other = new NettyHostFactory()
                .open(HostSettings.of(key)
                        .withSecret(NetworkSecret.ofHex(secret()))
                        .withListen(List.of()))) {
            other.connect(host.id(), host.listenAddresses())
                    .toCompletableFuture()
                    .join();
            Await.until(
                    "the join is stored",
                    Duration.ofSeconds(30),
                    () -> Files.readString(folder.resolve("pinion/invitations")).contains("joined") ? "" : "not yet",
                    () -> "");
        }
    }

    /** Replaces the host, as a change of the cluster section does. */
    void restartHost() throws IOException {
        List<Multiaddr> listen = host.listenAddresses();
        host.close();
        host = openHost(listen);
    }

    void restart() throws IOException {
        invitations.close();
        restartHost();
        invitations = activate();
    }

    @Override
    public void close() {
        invitations.close();
        host.close();
    }
}
