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
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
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

/** Asks the DHT and the delegated routers at the same time. Any thread. */
public final class ContentRouting implements AutoCloseable {
    private static final String BUSY = "too many questions to delegated routers at once";
    private static final int QUESTIONS = 16;
    private static final int WAITING_QUESTIONS = 256;
    private static final Duration REQUEST = Duration.ofSeconds(10);
    /** As in Kubo. */
    private static final Duration SEARCH = Duration.ofMinutes(1);

    private static final Duration REFRESH = Duration.ofMinutes(10);

    private final RoutingChoice.Type type;
    private final @Nullable Routing dht;
    private final @Nullable Joining joining;
    private final List<DelegatedRouter> routers;
    private final @Nullable Workers workers;

    private ContentRouting(
            RoutingChoice.Type type,
            @Nullable Routing dht,
            @Nullable Joining joining,
            List<DelegatedRouter> routers,
            @Nullable Workers workers) {
        this.type = type;
        this.dht = dht;
        this.joining = joining;
        this.routers = routers;
        this.workers = workers;
    }

    /**
     * Opens what the settings want on a host; the caller closes it before the host.
     *
     * @param peersFile where DHT peers are saved for the next start
     */
    public static ContentRouting open(
            Host host, RoutingChoice choice, Path peersFile, Routings routings, Executors executors) {
        Routing dht = null;
        Joining joining = null;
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
            joining = new Joining(
                    host, dht, choice.bootstrap(), peersFile, executors.lane("ipfsconnector.embedded.joining", 16));
        }
        List<DelegatedRouter> routers = choice.endpoints().stream()
                .map(endpoint -> new DelegatedRouter(endpoint, choice.gateways(), executors::nanoTime))
                .toList();
        Workers workers = routers.isEmpty()
                ? null
                : executors.workers("ipfsconnector.embedded.routers", QUESTIONS, WAITING_QUESTIONS);
        return new ContentRouting(choice.type(), dht, joining, routers, workers);
    }

    /** Who is asked, as the settings say it. */
    public String type() {
        return type.name().toLowerCase(Locale.ROOT);
    }

    /** Whether there is anybody to ask. */
    public boolean isOn() {
        return dht != null || !routers.isEmpty();
    }

    /** Whether there is anybody who can be told what this node has. */
    public boolean canProvide() {
        return dht != null;
    }

    /** Providers that several sources name, each once, until there are enough. */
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

        /** False when no more are wanted. */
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
        List<CompletableFuture<Void>> questions = providerSources().stream()
                .map(source -> source.find(cid, most, all::add))
                .toList();
        result.whenComplete((none, failure) -> questions.forEach(question -> question.cancel(false)));
        end(questions, result);
        return result;
    }

    /** The DHT or one delegated router. Any thread. */
    public interface ProviderSource {
        /**
         * Looks for providers; cancelling the future ends the search.
         *
         * @param most how many providers to report at most
         * @param found gets each provider, on any thread; must not block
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

    /** What a delegated router is asked. */
    private interface Question<T> {
        @Nullable
        T ask() throws IOException;
    }

    private <T> CompletableFuture<T> ask(CompletableFuture<T> result, Question<T> question) {
        if (workers == null) {
            throw new IllegalStateException("there are no delegated routers");
        }
        return workers.call(BUSY, result, () -> {
            try {
                return question.ask();
            } catch (IOException e) {
                throw new ClusterException(ErrorCode.UNAVAILABLE, String.valueOf(e.getMessage()), e);
            }
        });
    }

    /** Ends a search when all questions have: well if one of them did. */
    private static <T> void end(List<CompletableFuture<T>> questions, CompletableFuture<T> result) {
        CompletableFuture.allOf(questions.toArray(CompletableFuture[]::new)).whenComplete((none, failure) -> {
            boolean allFailed =
                    !questions.isEmpty() && questions.stream().allMatch(CompletableFuture::isCompletedExceptionally);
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
        // the end is judged after every answer was looked at
        CompletableFuture<?>[] answers = lookUp(peer).stream()
                .map(question -> question.thenAccept(addresses -> {
                    if (!addresses.isEmpty()) {
                        result.complete(addresses);
                    }
                }))
                .toArray(CompletableFuture[]::new);
        CompletableFuture.allOf(answers)
                .whenComplete((none, failure) -> result.completeExceptionally(new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "nobody who was asked knows where " + peer + " is"
                                + (failure == null
                                        ? ""
                                        : ": " + ClusterException.of(failure).getMessage()))));
        return result;
    }

    /** Asks each source where a peer is. One may know only an old address while another has the new one. */
    public List<CompletableFuture<List<Multiaddr>>> lookUp(PeerId peer) {
        List<CompletableFuture<List<Multiaddr>>> questions = new ArrayList<>();
        if (dht != null) {
            questions.add(dht.findPeer(peer).toCompletableFuture());
        }
        routers.forEach(router -> questions.add(ask(new CompletableFuture<>(), () -> router.findPeer(peer))));
        return questions;
    }

    /** Tells the DHT what we have; see {@link Routing#provide}. */
    public CompletableFuture<List<Integer>> provide(List<byte[]> multihashes) {
        return dht == null
                ? CompletableFuture.failedFuture(new ClusterException(
                        ErrorCode.NOT_SUPPORTED,
                        "only the DHT can be told what this node has; ipfs_connector.embedded.routing has none"))
                : dht.provide(multihashes);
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
