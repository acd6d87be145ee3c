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
package org.pinion.api.kuborpc;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.spi.ipfsconnector.IpfsConnector;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.ipfsnode.NodeBlocks;
import org.pinion.spi.ipfsnode.NodeNetwork;
import org.pinion.spi.ipfsnode.NodePins;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;

/** The node in this process, which may be away for a while. Any thread. */
@Component(service = Node.class)
public final class Node {
    private final Parts parts;
    private final Part<IpfsConnector> connector;
    private final Part<IpfsBlocks> fetching;
    private final Part<IpfsRepo> repo;
    private final Part<NodeBlocks> blocks;
    private final Part<NodeNetwork> network;
    private final Part<NodePins> pins;

    /** Asks for nothing yet. */
    @Activate
    public Node(BundleContext context) {
        parts = new Parts(context);
        connector = parts.of(IpfsConnector.class);
        fetching = parts.of(IpfsBlocks.class);
        repo = parts.of(IpfsRepo.class);
        blocks = parts.of(NodeBlocks.class);
        network = parts.of(NodeNetwork.class);
        pins = parts.of(NodePins.class);
    }

    /** Who waits for the node gets an error. */
    @Deactivate
    void close() {
        parts.close();
    }

    IpfsConnector connector() {
        return there(connector);
    }

    IpfsBlocks fetching() {
        return there(fetching);
    }

    IpfsRepo repo() {
        return there(repo);
    }

    NodeBlocks blocks() {
        return there(blocks);
    }

    NodeNetwork network() {
        return there(network);
    }

    NodePins pins() {
        return there(pins);
    }

    /** Its section may be missing, which only the operator can change. */
    private static <T> T there(Part<T> part) {
        try {
            return part.get();
        } catch (ClusterException away) {
            throw new ClusterException(
                    away.code(),
                    away.getMessage() + "; this API needs the node of the section ipfs_connector.embedded",
                    away);
        }
    }

    /** Waits for a result as long as the client does; what is not waited for any more is cancelled. */
    static <T> T await(CompletableFuture<T> future, KuboCall.Deadline deadline) {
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
        } catch (KuboException over) {
            future.cancel(false);
            throw over;
        } catch (InterruptedException e) {
            future.cancel(false);
            Thread.currentThread().interrupt();
            throw new ClusterException(ErrorCode.UNAVAILABLE, "the API is closing", e);
        }
    }
}
