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
package org.pinion.cluster.health;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.ProblemSources;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.cluster.heartbeat.PeerDirectory;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Alert;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Metric;
import org.pinion.spi.RepoGc;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.Reach;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsconnector.internal.GarbageRun;
import org.pinion.spi.monitor.Monitor;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** Implements {@link Health}: readiness, problems, metrics, alerts and garbage collection. */
final class HealthService implements Health {
    /** A collection of a very large repository takes days. The call ends sooner if the connection does. */
    private static final Duration GC_TIMEOUT = Duration.ofDays(30);

    /** The most removed blocks that one response lists for all peers together. */
    private static final int MAX_LISTED_BLOCKS = 2 * RepoGc.MOST_NAMED;

    private final PeerId self;
    private final ProblemSources problems;
    private final Part<ClusterConfig> config;
    private final Part<RpcClient> rpc;
    private final Part<Consensus> consensus;
    private final Part<Monitor> monitor;
    private final Part<IpfsRepo> repo;

    private final PeerReadiness readiness;
    private final AlertHistory alerts;
    private final PeerDirectory directory;
    private final Workers workers;

    HealthService(LocalPeer peer, PeerReadiness readiness, AlertHistory alerts) {
        self = peer.id();
        problems = peer.problems();
        config = peer.part(ClusterConfig.class);
        rpc = peer.part(RpcClient.class);
        consensus = peer.part(Consensus.class);
        monitor = peer.part(Monitor.class);
        repo = peer.part(IpfsRepo.class);

        this.readiness = readiness;
        this.alerts = alerts;
        directory = new PeerDirectory(peer);
        workers = peer.workers();
    }

    @Override
    public boolean isReady() {
        return missing().isEmpty();
    }

    @Override
    public List<String> missing() {
        return readiness.missing();
    }

    @Override
    public List<Problem> problems() {
        return problems.all();
    }

    @Override
    public SortedMap<String, Reach> reach() {
        return problems.reach();
    }

    @Override
    public List<Metric> metrics(String name) {
        return monitor.get().latest(name);
    }

    @Override
    public List<String> metricNames() {
        return monitor.get().names();
    }

    @Override
    public List<Alert> alerts() {
        return alerts.latest();
    }

    @Override
    public CompletionStage<RepoGc> collectGarbageLocal() {
        return workers.call("too many concurrent calls", this::collect);
    }

    private RepoGc collect() {
        List<RepoGc.Removed> keys = new ArrayList<>();
        long more = 0;
        long heldBack = 0;
        String error = "";
        try (Cursor<RepoGc.Removed> removed = repo.get().collectGarbage()) {
            for (RepoGc.Removed next = removed.next(); next != null; next = removed.next()) {
                if (keys.size() < RepoGc.MOST_NAMED) {
                    keys.add(next);
                } else if (next.error().isEmpty()) {
                    more++;
                } else {
                    error = next.error();
                }
            }
            heldBack = removed instanceof GarbageRun run ? run.heldBack() : 0;
        } catch (ClusterException broken) {
            if (keys.isEmpty()) {
                throw broken;
            }
            error = String.valueOf(
                    broken.getMessage()); // the blocks that were removed before the failure are still reported
        }
        return new RepoGc(self, config.get().settings().peername(), keys, error, more, heldBack);
    }

    @Override
    public CompletionStage<List<RepoGc>> collectGarbage() {
        return consensus.call(members -> {
            CompletionStage<List<RepoGc>> all = CompletableFuture.completedFuture(new ArrayList<>());
            for (PeerId member : members.peers()) {
                all = all.thenCompose(done -> collect(member, done));
            }
            return all;
        });
    }

    private CompletionStage<List<RepoGc>> collect(PeerId member, List<RepoGc> results) {
        CompletionStage<RepoGc> one = member.equals(self)
                ? collectGarbageLocal()
                : rpc.call(client -> client.call(member, RpcMethods.CLUSTER_REPO_GC_LOCAL, null, GC_TIMEOUT))
                        .thenApply(answer -> answer == null ? failed(member, "empty response") : answer);
        return one.handle((result, failure) -> {
            if (failure == null) {
                int named = results.stream()
                        .mapToInt(earlier -> earlier.keys().size())
                        .sum();
                results.add(result.naming(Math.max(0, MAX_LISTED_BLOCKS - named)));
                return results;
            }
            ClusterException cause = ClusterException.of(failure);
            if (!RpcFailures.isUnauthorized(cause)) {
                results.add(failed(member, String.valueOf(cause.getMessage())));
            }
            return results;
        });
    }

    private RepoGc failed(PeerId member, String error) {
        return new RepoGc(member, directory.lastPing(member).peername(), List.of(), error);
    }
}
