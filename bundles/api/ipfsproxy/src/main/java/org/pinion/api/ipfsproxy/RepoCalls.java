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
package org.pinion.api.ipfsproxy;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.KuboReplies;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.RepoGc;
import org.pinion.spi.RepoStat;
import org.pinion.spi.cluster.Health;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;

/** Commands for the repositories of all peers' nodes. */
final class RepoCalls {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);
    /** Of those that a trailer tells. */
    private static final int MAX_ERRORS = 20;

    private static final RepoStat NOTHING = new RepoStat(0, 0);

    private final PeerId self;
    private final Part<Consensus> consensus;
    private final Part<Health> health;
    private final Part<IpfsRepo> repo;
    private final Part<RpcClient> rpc;

    RepoCalls(PeerId self, Parts parts) {
        this.self = self;
        consensus = parts.of(Consensus.class);
        health = parts.of(Health.class);
        repo = parts.of(IpfsRepo.class);
        rpc = parts.of(RpcClient.class);
    }

    /** The sums; a peer that does not answer counts nothing. */
    CompletionStage<Void> stat(Exchange exchange) {
        List<CompletableFuture<RepoStat>> asked = new ArrayList<>();
        for (PeerId peer : consensus.get().peers()) {
            asked.add(stat(peer).exceptionally(failure -> {
                Replies.LOG.warn("peer={} repo/stat: {}", peer, failure.toString());
                return NOTHING;
            }));
        }
        return CompletableFuture.allOf(asked.toArray(CompletableFuture<?>[]::new))
                .thenCompose(done -> {
                    long size = 0;
                    long limit = 0;
                    for (CompletableFuture<RepoStat> answer : asked) {
                        size += answer.join().repoBytes();
                        limit = sum(limit, answer.join().storageMaxBytes());
                    }
                    return sums(exchange, new RepoStat(size, limit));
                });
    }

    /** Of unsigned numbers: with a node without a limit there is none. */
    private static long sum(long a, long b) {
        return Long.compareUnsigned(a + b, a) < 0 ? -1 : a + b;
    }

    private CompletableFuture<RepoStat> stat(PeerId peer) {
        CompletionStage<RepoStat> answer = peer.equals(self)
                ? repo.call(IpfsRepo::stat)
                : rpc.call(client -> client.call(peer, RpcMethods.IPFS_REPO_STAT, null, TIMEOUT))
                        .thenApply(told -> told == null ? NOTHING : told);
        return answer.toCompletableFuture();
    }

    private static CompletionStage<Void> sums(Exchange exchange, RepoStat sums) {
        PlainJson.Raw limit = new PlainJson.Raw(Long.toUnsignedString(sums.storageMaxBytes()));
        // Objects are not counted, but Kubo's JavaScript client fails without the key.
        return KuboReplies.document(
                exchange, 200, PlainJson.object("RepoSize", sums.repoBytes(), "StorageMax", limit, "NumObjects", 0));
    }

    CompletionStage<Void> collect(Exchange exchange) {
        boolean stream = exchange.request().parameter("stream-errors").equals("true");
        exchange.announceTrailer(KuboReplies.STREAM_ERROR);
        List<RepoGc> results = KuboReplies.await(health.call(Health::collectGarbage));
        List<String> errors = new ArrayList<>();
        for (RepoGc peer : results) {
            for (RepoGc.Removed key : peer.keys()) {
                line(exchange, key, stream);
                errors.add(key.error());
            }
            if (!peer.error().isEmpty()) {
                String who = peer.peername().isEmpty() ? peer.peer().toString() : peer.peername();
                RepoGc.Removed failure = new RepoGc.Removed(null, who + ": " + peer.error());
                line(exchange, failure, stream);
                errors.add(failure.error());
            }
        }
        String all = errors.stream()
                .filter(error -> !error.isEmpty())
                .limit(MAX_ERRORS)
                .map(error -> error + ";")
                .collect(Collectors.joining(" "));
        if (!stream && !all.isEmpty()) {
            exchange.trailer(KuboReplies.STREAM_ERROR, all);
        }
        return CompletableFuture.completedFuture(null);
    }

    /** An error without a block is a line only for those who asked for errors: others take each line for a block. */
    private static void line(Exchange exchange, RepoGc.Removed key, boolean withError) {
        if (key.cid() == null && !withError) {
            return;
        }
        Map<String, @Nullable Object> line = PlainJson.object("Key", key.cid() == null ? null : Map.of("/", key.cid()));
        if (withError && !key.error().isEmpty()) {
            line.put("Error", key.error());
        }
        KuboReplies.line(exchange, line);
    }
}
