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
package org.pinion.api.gateway;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.BlockOrigin;
import org.pinion.api.common.ClusterReads;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.RequestDeadline;
import org.pinion.api.gateway.GatewaySettings.Scope;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.state.internal.PinState;

/**
 * Where one request gets its blocks: from the node and the cache, then from the cluster's peers if the cluster pins its root, and
 * from the IPFS network if the scope allows that. For one thread.
 */
final class GatewayBlocks implements BlockOrigin, AutoCloseable {
    /** The timeout for each block; a download may take any time while blocks keep arriving. */
    static final Duration BLOCK_TIMEOUT = Duration.ofSeconds(30);

    private final GatewayServices services;
    private final GatewaySettings settings;
    private final BlockCache cache;
    private final Cid root;
    private boolean chosen;

    /** Opened by the first fetch; null if the node fetches by itself. */
    private ClusterReads.@Nullable Reader peers;

    GatewayBlocks(GatewayServices services, GatewaySettings settings, BlockCache cache, Cid root) {
        this.services = services;
        this.settings = settings;
        this.cache = cache;
        this.root = root;
    }

    @Override
    public Denylist denylist() {
        return services.node().denylist();
    }

    @Override
    public byte @Nullable [] readLocal(Cid cid) {
        byte[] data = services.node().blocks().get(cid);
        return data != null || settings.scope() == Scope.LOCAL ? data : cache.get(cid);
    }

    @Override
    public boolean isLocal(Cid cid) {
        return services.node().blocks().contains(cid) || cache.get(cid) != null;
    }

    @Override
    public CompletableFuture<byte[]> fetch(Cid cid) {
        BlockOrigin cluster = peers();
        if (cluster != null) {
            return cluster.fetch(cid);
        }
        if (settings.scope() == Scope.CLUSTER) {
            return services.retrieval().get().fetchFromMembers(cid);
        }
        return isStoredByFetch()
                ? services.node().fetching().getBlock(cid)
                : services.retrieval().get().fetchFromNetwork(cid);
    }

    private boolean isStoredByFetch() {
        return peers == null && settings.scope() == Scope.ALL && settings.cacheBytes() < 0;
    }

    private @Nullable BlockOrigin peers() {
        if (!chosen) {
            chosen = true;
            ClusterReads reads = services.clusterReads().now();
            PinState pins = services.pins().now();
            boolean isOpen = settings.scope() == Scope.ALL;
            if (reads != null && (!isOpen || (pins != null && PinnedContent.rootPin(pins, root) != null))) {
                peers = reads.open(BLOCK_TIMEOUT, isOpen);
            }
        }
        return peers;
    }

    @Override
    public byte[] await(Cid cid, CompletableFuture<byte[]> fetch, RequestDeadline deadline) {
        byte[] data = peers == null ? EmbeddedNode.await(fetch, deadline) : peers.await(cid, fetch, deadline);
        if (settings.cacheBytes() >= 0) {
            cache.put(cid, data);
        } else if (!isStoredByFetch()) {
            services.retrieval().get().cache(new Block(cid, data));
        }
        return data;
    }

    @Override
    public int maxPrefetches() {
        return peers == null ? BlockOrigin.super.maxPrefetches() : peers.maxPrefetches();
    }

    @Override
    public void close() {
        if (peers != null) {
            peers.close();
        }
    }
}
