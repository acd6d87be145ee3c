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
package org.pinion.api.common;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.BundleContext;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.denylist.Denylist;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsnode.LocalPins;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeNetwork;
import org.pinion.spi.ipfsnode.NodePins;
import org.pinion.spi.names.IpnsRouting;
import org.pinion.spi.names.NameResolver;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.guard.ReadGuard;

/**
 * The services of the embedded IPFS node, which can be restarted or replaced while an API runs. Each accessor waits a
 * bounded time for its service and then throws a {@link ClusterException}. Any thread.
 */
public final class EmbeddedNode implements AutoCloseable {
    private final Parts parts;
    private final Part<IpfsConnector> connector;
    private final Part<IpfsBlocks> fetching;
    private final Part<IpfsRepo> repo;
    private final Part<NodeBlocks> blocks;
    private final Part<NodeNetwork> network;
    private final Part<NodePins> pins;
    private final Part<LocalPins> localPins;
    private final Denylist denylist;
    private final ReadGuard reads;
    private final Part<NameResolver> names;
    private final Part<IpnsRouting> ipns;

    /** Tracks the services in the context of the API's bundle, without activating them yet. */
    public EmbeddedNode(BundleContext context) {
        parts = new Parts(context);
        connector = parts.of(IpfsConnector.class);
        fetching = parts.of(IpfsBlocks.class);
        repo = parts.of(IpfsRepo.class);
        blocks = parts.of(NodeBlocks.class);
        network = parts.of(NodeNetwork.class);
        pins = parts.of(NodePins.class);
        localPins = parts.of(LocalPins.class);
        denylist = new Guards(parts).denylist();
        reads = new ReadGuard(parts);
        names = parts.of(NameResolver.class);
        ipns = parts.of(IpnsRouting.class);
    }

    /** Releases the services; callers that wait for one fail. */
    @Override
    public void close() {
        parts.close();
    }

    /** Pins and unpins. */
    public IpfsConnector connector() {
        return require(connector);
    }

    /** Fetches blocks from the network. */
    public IpfsBlocks fetching() {
        return require(fetching);
    }

    /** Reports disk usage and collects garbage. */
    public IpfsRepo repo() {
        return require(repo);
    }

    /** The local blockstore. */
    public NodeBlocks blocks() {
        return require(blocks);
    }

    /** Connections and routing. */
    public NodeNetwork network() {
        return require(network);
    }

    /** Names and verifies pins. */
    public NodePins pins() {
        return require(pins);
    }

    /** The pins that applications have made on the node. */
    public LocalPins localPins() {
        return require(localPins);
    }

    /** Resolves IPNS names and DNSLinks. */
    public NameResolver names() {
        return names.get();
    }

    /** Gets and publishes IPNS records. */
    public IpnsRouting ipns() {
        return ipns.get();
    }

    /** The content that must not be served, as {@link Guards#denylist} gives it. */
    public Denylist denylist() {
        return denylist;
    }

    /** Decides what a caller may read. */
    public ReadGuard reads() {
        return reads;
    }

    /** The message names the node's section, because the operator may not have configured it. */
    private static <T> T require(Part<T> part) {
        try {
            return part.get();
        } catch (ClusterException unavailable) {
            throw new ClusterException(
                    unavailable.code(),
                    unavailable.getMessage() + "; this API needs the node of the section ipfs_connector.embedded",
                    unavailable);
        }
    }

    /**
     * Waits for a result, and cancels the operation when the deadline ends first.
     *
     * @throws KuboApiException when the deadline ends
     * @throws ClusterException if the operation fails
     */
    public static <T> T await(CompletableFuture<T> future, RequestDeadline deadline) {
        try {
            while (true) {
                try {
                    return future.get(deadline.nextWaitNanos(), TimeUnit.NANOSECONDS);
                } catch (TimeoutException notYet) {
                    continue;
                }
            }
        } catch (ExecutionException e) {
            throw ClusterException.of(e);
        } catch (RuntimeException over) {
            future.cancel(false);
            throw over;
        } catch (InterruptedException e) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the API is closing", e);
        }
    }
}
