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
package org.pinion.ipfsconnector.embedded.routing;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.libp2p.api.Host;
import org.pinion.libp2p.api.Routing;
import org.pinion.libp2p.api.RoutingSettings;
import org.pinion.libp2p.api.RoutingSettings.Mode;
import org.pinion.libp2p.api.Routings;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/** Queries the DHT and the delegated routers in parallel. Thread-safe. */
public final class ContentRouting implements AutoCloseable {
    private static final String BUSY = "too many concurrent requests to delegated routers";
    private static final int QUERIES = 16;
    private static final int WAITING_QUERIES = 256;
    private static final Duration REQUEST = Duration.ofSeconds(10);
    /** As in Kubo. */
    private static final Duration SEARCH = Duration.ofMinutes(1);

    private static final Duration REFRESH = Duration.ofMinutes(10);

    private final RoutingChoice.Type type;
    private final @Nullable Routing dht;
    private final @Nullable DhtBootstrap joining;
    private final List<DelegatedRouter> routers;
    private final @Nullable Workers workers;

    private ContentRouting(
            RoutingChoice.Type type,
            @Nullable Routing dht,
            @Nullable DhtBootstrap joining,
            List<DelegatedRouter> routers,
            @Nullable Workers workers) {
        this.type = type;
        this.dht = dht;
        this.joining = joining;
        this.routers = routers;
        this.workers = workers;
    }

    /**
     * Opens the configured routing on a host. The caller closes it before the host.
     *
     * @param peersFile where DHT peers are saved for the next start
     */
    public static ContentRouting open(
            Host host, RoutingChoice choice, Path peersFile, Routings routings, Executors executors) {
        Routing dht = null;
        DhtBootstrap joining = null;
        if (choice.type().dht() != Mode.OFF) {
            RoutingSettings usual = RoutingSettings.CLUSTER;
            dht = routings.open(
                    host,
                    new RoutingSettings(
                            choice.type().lan(),
                            choice.type().dht(),
                            usual.bucketSize(),
                            usual.concurrency(),
                            usual.resiliency(),
                            REQUEST,
                            SEARCH,
                            REFRESH));
            joining = new DhtBootstrap(
                    host, dht, choice.bootstrap(), peersFile, executors.lane("ipfsconnector.embedded.joining", 16));
        }
        List<DelegatedRouter> routers = choice.endpoints().stream()
                .map(endpoint -> new DelegatedRouter(endpoint, choice.gateways(), executors::nanoTime))
                .toList();
        Workers workers = routers.isEmpty()
                ? null
                : executors.workers("ipfsconnector.embedded.routers", QUERIES, WAITING_QUERIES);
        return new ContentRouting(choice.type(), dht, joining, routers, workers);
    }

    /** The value of the setting {@code routing}. */
    public String type() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /** Whether there is a DHT or a delegated router to query. */
    public boolean isOn() {
        return dht != null || !routers.isEmpty();
    }

    /** Whether there is a DHT, and none of its peers is known yet. */
    public boolean isJoining() {
        return dht != null && dht.peers().isEmpty();
    }

    /** Why the node cannot find content: it has not joined its DHT, or has none and all its routers fail. Otherwise empty. */
    public String isolation() {
        if (joining != null) {
            return joining.isolation();
        }
        return routers.isEmpty()
                        || routers.stream()
                                .anyMatch(router -> router.lastFailure().isEmpty())
                ? ""
                : "the last request to each of the IPFS node's routers has failed ("
                        + routers.get(0).lastFailure() + ")";
    }

    /** Whether provider records can be published, which requires the DHT. */
    public boolean canProvide() {
        return dht != null;
    }

    /** Deduplicates the providers from several sources until there are enough. */
    private static final class Collected {
        private final int most;
        private final Consumer<Provider> found;
        private final CompletableFuture<Void> result;
        private final Set<PeerId> known = new HashSet<>();

        Collected(int most, Consumer<Provider> found, CompletableFuture<Void> result) {
            this.most = most;
            this.found = found;
            this.result = result;
        }

        /** Returns false when no more providers are wanted. */
        boolean add(Provider provider) {
            boolean isNew;
            boolean isEnough;
            synchronized (this) {
                isNew = known.size() < most && !result.isDone() && known.add(provider.id());
                isEnough = known.size() >= most;
            }
            if (isNew) {
                found.accept(provider);
            }
            if (isEnough) {
                result.complete(null);
            }
            return !result.isDone();
        }
    }

    /** See {@link org.pinion.spi.ipfsnode.NodeRouting#findProviders}. */
    public CompletableFuture<Void> findProviders(Cid cid, int most, Consumer<Provider> found) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Collected all = new Collected(most, found, result);
        List<CompletableFuture<Void>> queries = providerSources().stream()
                .map(source -> source.find(cid, most, all::add))
                .toList();
        result.whenComplete((none, failure) -> queries.forEach(query -> query.cancel(false)));
        end(queries, result);
        return result;
    }

    /** The DHT or one delegated router. Thread-safe. */
    public interface ProviderSource {
        /**
         * Searches for providers; cancelling the future ends the search.
         *
         * @param most the maximum number of providers to report
         * @param found receives each provider, on any thread; must not block
         */
        CompletableFuture<Void> find(Cid cid, int most, Consumer<Provider> found);
    }

    /** The sources of providers, for callers that repeat each at its own pace. */
    public List<ProviderSource> providerSources() {
        List<ProviderSource> sources = new ArrayList<>();
        Routing kad = dht;
        if (kad != null) {
            sources.add((cid, most, found) -> kad.findProviders(
                    cid.multihash().bytes(),
                    most,
                    peer -> found.accept(new Provider(peer.id(), peer.addresses(), List.of()))));
        }
        routers.forEach(router -> sources.add((cid, most, found) -> findProviders(router, cid, most, found)));
        return sources;
    }

    private CompletableFuture<Void> findProviders(DelegatedRouter router, Cid cid, int most, Consumer<Provider> found) {
        CompletableFuture<Void> result = new CompletableFuture<>();
        Collected named = new Collected(most, found, result);
        return ask(result, () -> {
            router.findProviders(cid, named::add);
            return null;
        });
    }

    /** A blocking request to a delegated router. */
    private interface Query<T> {
        @Nullable
        T ask() throws IOException;
    }

    private <T> CompletableFuture<T> ask(CompletableFuture<T> result, Query<T> query) {
        if (workers == null) {
            throw new IllegalStateException("there are no delegated routers");
        }
        return workers.call(BUSY, result, () -> {
            try {
                return query.ask();
            } catch (IOException e) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
            }
        });
    }

    /** Completes a search when all queries have ended; it fails only if all of them failed. */
    private static <T> void end(List<CompletableFuture<T>> queries, CompletableFuture<T> result) {
        CompletableFuture.allOf(queries.toArray(CompletableFuture[]::new)).whenComplete((none, failure) -> {
            boolean allFailed =
                    !queries.isEmpty() && queries.stream().allMatch(CompletableFuture::isCompletedExceptionally);
            if (failure != null && allFailed) {
                result.completeExceptionally(ClusterException.of(failure));
            } else {
                result.complete(null);
            }
        });
    }

    /** See {@link org.pinion.spi.ipfsnode.NodeRouting#findPeer}. */
    public CompletableFuture<List<Multiaddr>> findPeer(PeerId peer) {
        CompletableFuture<List<Multiaddr>> result = new CompletableFuture<>();
        // "not found" is decided only after every response was examined
        CompletableFuture<?>[] answers = lookUp(peer).stream()
                .map(query -> query.thenAccept(addresses -> {
                    if (!addresses.isEmpty()) {
                        result.complete(addresses);
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers)
                .whenComplete((none, failure) -> result.completeExceptionally(peerNotFound(peer, failure)));
        return result;
    }

    /** The error of a lookup in which no source knew a peer; {@code failure} is that of a source, if one failed. */
    public static ClusterException peerNotFound(PeerId peer, @Nullable Throwable failure) {
        return new ClusterException(
                ErrorCode.NOT_FOUND,
                "no routing source knows the address of " + peer
                        + (failure == null
                                ? ""
                                : ": " + ClusterException.of(failure).getMessage()));
    }

    /** Queries each source for a peer's addresses. One may know only an old address while another has the new one. */
    public List<CompletableFuture<List<Multiaddr>>> lookUp(PeerId peer) {
        List<CompletableFuture<List<Multiaddr>>> queries = new ArrayList<>();
        if (dht != null) {
            queries.add(dht.findPeer(peer).toCompletableFuture());
        }
        routers.forEach(router -> queries.add(ask(new CompletableFuture<>(), () -> router.findPeer(peer))));
        return queries;
    }

    /** Publishes provider records in the DHT; see {@link Routing#provide}. */
    public CompletableFuture<List<Integer>> provide(List<byte[]> multihashes) {
        return dht == null
                ? CompletableFuture.failedFuture(new ClusterException(
                        ErrorCode.NOT_SUPPORTED,
                        "providing requires the DHT, which ipfs_connector.embedded.routing does not include"))
                : dht.provide(multihashes);
    }

    /** Asks each source for the unverified IPNS record of a name. */
    List<CompletableFuture<Optional<byte[]>>> getIpnsRecord(PeerId name) {
        List<CompletableFuture<Optional<byte[]>>> queries = new ArrayList<>();
        if (dht != null) {
            queries.add(dht.getIpnsRecord(name));
        }
        for (DelegatedRouter router : routers) {
            queries.add(ask(new CompletableFuture<>(), () -> Optional.ofNullable(router.getIpnsRecord(name))));
        }
        return queries;
    }

    /** Sends an IPNS record to each source. */
    List<CompletableFuture<Void>> putIpnsRecord(IpnsRecord record) {
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        if (dht != null) {
            writes.add(dht.putIpnsRecord(record.name(), record.bytes()));
        }
        for (DelegatedRouter router : routers) {
            writes.add(ask(new CompletableFuture<>(), () -> {
                router.putIpnsRecord(record);
                return null;
            }));
        }
        return writes;
    }

    @Override
    public void close() {
        routers.forEach(DelegatedRouter::close);
        if (workers != null) {
            workers.close();
        }
        if (joining != null) {
            joining.close();
        }
        if (dht != null) {
            dht.close();
        }
    }
}
