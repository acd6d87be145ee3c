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
package org.pinion.cluster.membership;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.NonBlockingCalls;
import org.pinion.cluster.common.RpcFailures;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.part.Part;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.spi.rpc.SharedSettings;

/** Compares the settings that should be equal on all members between this peer and another. */
final class SettingsComparison {
    private static final Duration TIMEOUT = Duration.ofSeconds(15);

    private final PeerId self;
    private final Part<LiveConfig> config;
    private final Part<RpcClient> rpc;
    private final NonBlockingCalls calls;

    SettingsComparison(LocalPeer peer) {
        self = peer.id();
        config = peer.part(LiveConfig.class);
        rpc = peer.part(RpcClient.class);
        calls = new NonBlockingCalls(peer, config);
    }

    CompletionStage<List<SettingDifference>> with(PeerId peer) {
        if (peer.equals(self)) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, peer + " is this peer; name another one");
        }
        return calls.call(() -> {
            SortedMap<String, String> here = config.get().shared();
            return rpc.call(client -> client.call(peer, RpcMethods.CLUSTER_SHARED_SETTINGS, null, TIMEOUT))
                    .thenApply(there -> compare(here, there))
                    .exceptionallyCompose(failure -> CompletableFuture.failedFuture(explained(peer, failure)));
        });
    }

    private static List<SettingDifference> compare(SortedMap<String, String> here, SharedSettings there) {
        TreeSet<String> keys = new TreeSet<>(here.keySet());
        keys.addAll(there.values().keySet());
        return keys.stream()
                .map(key -> new SettingDifference(
                        key, here.getOrDefault(key, ""), there.values().getOrDefault(key, "")))
                .filter(one -> !one.here().equals(one.there()))
                .toList();
    }

    private static ClusterException explained(PeerId peer, Throwable failure) {
        ClusterException cause = ClusterException.of(failure);
        return RpcFailures.isUnknownMethod(cause)
                ? new ClusterException(
                        ErrorCode.NOT_SUPPORTED,
                        "peer " + peer + " cannot report its settings: it runs IPFS Cluster",
                        cause)
                : cause;
    }
}
