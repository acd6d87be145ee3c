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
package org.pinion.itests.simulator;

import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.dag.DagLinks;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.NodeReceipts;

/** The receipts of a {@link SimulatedNode}. A block without data stands for all the content of its CID, which need not be a real hash. */
public final class SimulatedReceipts implements NodeReceipts {
    /** The number of batches that it has fsynced. */
    public int batches;

    private final Map<Receipt, State> states = new LinkedHashMap<>();

    /** The content that an unpin would have deleted. */
    private final Set<Cid> spared = new HashSet<>();

    private final SimulatedPeer peer;
    private final SimulatedNode node;

    SimulatedReceipts(SimulatedPeer peer, SimulatedNode node) {
        this.peer = peer;
        this.node = node;
    }

    /** Whether there is a receipt for a whole DAG. */
    public boolean has(Cid root) {
        return states.keySet().stream().anyMatch(receipt -> receipt.root().equals(root) && receipt.id() != ROOT_ONLY);
    }

    boolean hasRoot(Cid root) {
        return states.containsKey(new Receipt(ROOT_ONLY, root));
    }

    @Override
    public CompletionStage<Void> keepRoot(Cid root) {
        Pin direct = Pin.of(root, PinOptions.builder().mode(PinMode.DIRECT).build());
        CompletableFuture<Void> kept = new CompletableFuture<>();
        peer.process().schedule(peer.cluster.latency(), () -> {
            if (node.up && !peer.diskFull && node.failure.isEmpty() && peer.cluster.content.canFetch(peer, direct)) {
                states.put(new Receipt(ROOT_ONLY, root), State.SETTLED);
                kept.complete(null);
            } else {
                kept.completeExceptionally(new ClusterException(ErrorCode.TIMEOUT, "cannot fetch " + root));
            }
        });
        return kept;
    }

    /** Whether a copy that was unpinned has to stay for now. */
    boolean spares(Cid root) {
        if (has(root)) {
            spared.add(root);
        }
        return has(root);
    }

    @Override
    public Map<Receipt, ClusterException> store(List<Dag> dags) {
        node.checkUp();
        Map<Receipt, ClusterException> refusals = new HashMap<>();
        for (Dag dag : dags) {
            try {
                store(dag);
            } catch (ClusterException refused) {
                refusals.put(dag.receipt(), refused);
            }
        }
        batches++;
        return refusals;
    }

    private void store(Dag dag) {
        Cid root = dag.receipt().root();
        Map<Cid, byte[]> sent = new HashMap<>();
        for (Block block : dag.blocks()) {
            if (block.data().length > 0 && !block.cid().multihash().matches(block.data())) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, "the bytes of " + block.cid() + " do not match it");
            }
            sent.put(block.cid(), block.data());
        }
        requireComplete(root, sent);
        if (!node.copies.contains(root) && !node.hasRoomFor(root)) {
            throw new ClusterException(ErrorCode.STORAGE, "disk full");
        }
        node.copies.add(root);
        states.put(dag.receipt(), State.OPEN);
    }

    private void requireComplete(Cid cid, Map<Cid, byte[]> sent) {
        byte[] data = sent.get(cid);
        if (data == null && (!node.copies.contains(cid) || node.unavailable.contains(cid))) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, "block " + cid + " is missing or damaged");
        }
        if (data != null && data.length > 0) {
            DagLinks.of(cid, data).forEach(link -> requireComplete(link, sent));
        }
    }

    @Override
    public boolean keeps(Pin pin) {
        node.checkUp();
        peer.cluster.content.onCheck.accept(peer, pin.cid());
        boolean isKept =
                (has(pin.cid()) && node.copies.contains(pin.cid())) || (pin.maxDepth() == 0 && hasRoot(pin.cid()));
        return isKept && !node.unavailable.contains(pin.cid());
    }

    @Override
    public Set<Receipt> settle(Map<Receipt, State> later) {
        later.forEach((receipt, state) ->
                states.computeIfPresent(receipt, (same, known) -> known.compareTo(state) < 0 ? state : known));
        return later.keySet().stream()
                .filter(receipt -> !states.containsKey(receipt))
                .collect(Collectors.toSet());
    }

    @Override
    public Map<Receipt, State> list() {
        return new LinkedHashMap<>(states);
    }

    /** As an unpin does, it collects at once what no hold of the real node would keep. */
    @Override
    public void release(Collection<Receipt> receipts) {
        for (Receipt receipt : receipts) {
            Cid root = receipt.root();
            if (states.remove(receipt) == State.COMMITTED) {
                spared.add(root);
            }
            if (!has(root) && spared.remove(root) && node.pins.get(root) != IpfsPinStatus.RECURSIVE) {
                peer.cluster.content.beforeLoss.accept(peer, root);
                node.delete(root);
            }
        }
    }
}
