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
package org.pinion.ipfsconnector.embedded;

import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.pinion.ipfsconnector.embedded.network.IpfsNetwork;
import org.pinion.ipfsconnector.embedded.network.NetworkReader;
import org.pinion.ipfsconnector.embedded.network.UnstoredFetches;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore.Root;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.ipfsnode.NodeRetrieval;

/** The node's {@link NodeRetrieval}. Thread-safe. */
final class RetrievalService implements NodeRetrieval {
    private final IpfsNetwork network;
    private final CurrentRepo repos;
    private final Duration timeout;
    private final UnstoredFetches fetches;
    private final Executors executors;

    RetrievalService(IpfsNetwork network, CurrentRepo repos, Duration timeout, Executors executors) {
        this.network = network;
        this.repos = repos;
        this.timeout = timeout;
        fetches = new UnstoredFetches(network, timeout);
        this.executors = executors;
    }

    @Override
    public CompletableFuture<byte[]> fetchFromMembers(Cid cid) {
        return fetches.fromMembers(cid);
    }

    @Override
    public CompletableFuture<byte[]> fetchFromNetwork(Cid cid) {
        return fetches.fromNetwork(cid);
    }

    @Override
    public void cache(Block block) {
        new NetworkReader(repos.get().blocks(), network, timeout).keep(block);
    }

    @Override
    public boolean isConnectedMember(PeerId node) {
        return fetches.isConnectedMember(node);
    }

    @Override
    public Optional<Cid> findPin(Cid block, Predicate<Cid> candidates, Duration limit) {
        NodeRepo repo = repos.get();
        long began = executors.nanoTime();
        // Both are read first, because the build or the pin may end during the lookup.
        boolean complete = repo.pins().index().isComplete();
        boolean pinning = repo.pinner().mayBePinning(block);
        Optional<Root> found = repo.pins().index().findPin(block, root -> {
            if (executors.nanoTime() - began > limit.toNanos()) {
                throw unknown(block, "the lookup took longer than " + limit.toMillis() + " ms");
            }
            return candidates.test(root.cid());
        });
        if (found.isEmpty() && pinning) {
            throw unknown(block, "a pin is still being made");
        }
        if (found.isEmpty() && !complete && repo.blocks().recordedEntry(block.multihash()) != null) {
            throw unknown(block, "the job ipfs.index has not indexed all pins");
        }
        return found.map(Root::cid);
    }

    private static ClusterException unknown(Cid block, String reason) {
        return new ClusterException(
                ErrorCode.UNAVAILABLE,
                "the IPFS node cannot tell whether a pin contains " + block + ", because " + reason
                        + "; try again later");
    }
}
