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
package org.pinion.ipfsconnector.embedded.providing;

import java.time.Duration;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.providing.ProvideRows.Strategy;
import org.pinion.ipfsconnector.embedded.routing.ContentRouting;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.internal.LastingProblem;
import org.pinion.spi.ipfsnode.NodeRouting;
import org.pinion.spi.part.Parts;

/** Offers the node's routing to other bundles, and owns the jobs that provide its content. Thread-safe. */
public final class NodeRoutingService implements NodeRouting, AutoCloseable {
    /** How long providing may fail before it is reported: longer than a start, a short outage or a relay search. */
    private static final Duration FAILURE_GRACE = Duration.ofMinutes(15);

    private final ContentRouting routing;
    private final LastingProblem notProviding;
    private final ProvideJobs provider;
    private final Supplier<Denylist> denylist;

    /** Starts providing according to the plan, if the routing includes the DHT. */
    public NodeRoutingService(
            ContentRouting routing,
            ProvideJobs.Plan wanted,
            Supplier<@Nullable ProvideSource> repo,
            Supplier<Denylist> denylist,
            Parts parts,
            Executors executors) {
        this.denylist = denylist;
        this.routing = routing;
        notProviding = new LastingProblem("ipfs-not-providing", FAILURE_GRACE, executors);
        ProvideJobs.Plan plan = routing.canProvide() ? wanted : new ProvideJobs.Plan(Strategy.NONE, wanted.interval());
        provider = new ProvideJobs(plan, this::provideUnblocked, repo, parts, executors);
    }

    /** A blocked key counts as accepted, so that it leaves the queue. The next reprovide looks at it again. */
    private CompletableFuture<List<Integer>> provideUnblocked(List<byte[]> keys) {
        // While a guard is absent the future fails, so the keys stay queued.
        return CompletableFuture.completedFuture(denylist.get()).thenCompose(rules -> provideAllowed(keys, rules));
    }

    private CompletableFuture<List<Integer>> provideAllowed(List<byte[]> keys, Denylist rules) {
        if (rules.isEmpty()) {
            return routing.provide(keys);
        }
        List<Boolean> blocked = keys.stream()
                .map(key -> rules.blocks(Cid.v1(Cid.RAW, Multihash.ofBytes(key))))
                .toList();
        List<byte[]> allowed = IntStream.range(0, keys.size())
                .filter(i -> !blocked.get(i))
                .mapToObj(keys::get)
                .toList();
        CompletableFuture<List<Integer>> sent =
                allowed.isEmpty() ? CompletableFuture.completedFuture(List.of()) : routing.provide(allowed);
        return sent.thenApply(accepted -> {
            Iterator<Integer> counts = accepted.iterator();
            return blocked.stream().map(skipped -> skipped ? 1 : counts.next()).toList();
        });
    }

    public ProvideJobs provider() {
        return provider;
    }

    /** Reports provides that keep failing. */
    public List<Problem> problems() {
        String failure = announced().failure();
        return notProviding.look(
                failure.isEmpty()
                        ? null
                        : "other IPFS nodes may not find this node's content: " + failure
                                + "; check its connectivity and ipfs_connector.embedded.routing_bootstrap");
    }

    /** Returns this service, or empty if routing is disabled. */
    public Optional<NodeRouting> offered() {
        return routing.isOn() ? Optional.of(this) : Optional.empty();
    }

    @Override
    public CompletableFuture<Void> findProviders(Cid cid, int most, Consumer<Provider> found) {
        return routing.findProviders(cid, most, found);
    }

    @Override
    public CompletableFuture<List<Multiaddr>> findPeer(PeerId peer) {
        return routing.findPeer(peer);
    }

    @Override
    public CompletableFuture<Void> provide(List<Cid> cids) {
        cids.forEach(denylist.get()::check);
        return routing.provide(cids.stream().map(cid -> cid.multihash().bytes()).toList())
                .thenAccept(taken -> {
                    if (taken.contains(0)) {
                        throw new ClusterException(
                                ErrorCode.UNAVAILABLE,
                                "too few of the closest DHT peers accepted the provider record of "
                                        + cids.get(taken.indexOf(0)));
                    }
                });
    }

    @Override
    public String type() {
        return routing.type();
    }

    @Override
    public Announced announced() {
        return provider.announced();
    }

    @Override
    public void close() {
        provider.close();
    }
}
