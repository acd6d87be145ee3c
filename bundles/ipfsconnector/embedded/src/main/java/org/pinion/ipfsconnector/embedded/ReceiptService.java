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

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.pinion.ipfsconnector.embedded.blockstore.ReceiptWriter;
import org.pinion.ipfsconnector.embedded.pinstore.PinStore;
import org.pinion.ipfsconnector.embedded.repo.CurrentRepo;
import org.pinion.ipfsconnector.embedded.repo.NodeRepo;
import org.pinion.ipfsconnector.embedded.rows.ReceiptRow;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.ipfsconnector.IpfsBlocks;
import org.pinion.toolkit.guard.Guards;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.NodeReceipts;

/** Implements {@link NodeReceipts} on the current repository. Thread-safe. */
final class ReceiptService implements NodeReceipts {
    private final CurrentRepo repos;
    private final Guards guards;
    private final BlockIntake intake;
    private final IpfsBlocks blocks;

    ReceiptService(CurrentRepo repos, Guards guards, BlockIntake intake, IpfsBlocks blocks) {
        this.blocks = blocks;
        this.repos = repos;
        this.guards = guards;
        this.intake = intake;
    }

    @Override
    public Map<Receipt, ClusterException> store(List<Dag> dags) {
        Map<Receipt, ClusterException> refusals =
                ReceiptWriter.write(dags, repos.get().blocks(), guards.denylist());
        dags.stream()
                .filter(dag -> !dag.blocks().isEmpty())
                .forEach(dag -> intake.count(dag.blocks(), refusals.get(dag.receipt())));
        return refusals;
    }

    @Override
    public CompletionStage<Void> keepRoot(Cid root) {
        Receipt receipt = new Receipt(ROOT_ONLY, root);
        return blocks.getBlock(root)
                .thenCompose(data -> intake.onWorker(() -> {
                    Dag dag = new Dag(receipt, List.of(new Block(root, data)));
                    ClusterException refusal = ReceiptWriter.write(
                                    List.of(dag), repos.get().blocks(), guards.denylist())
                            .get(receipt);
                    if (refusal != null) {
                        throw refusal;
                    }
                }));
    }

    @Override
    public boolean keeps(Pin pin) {
        ReceiptRow row = repos.get().blocks().receipts().complete(pin.cid(), pin.maxDepth() != 0);
        return row != null && row.bytes() <= guards.sizeLimit(pin).maxBytes();
    }

    @Override
    public Set<Receipt> settle(Map<Receipt, State> states) {
        return repos.get().blocks().receipts().settle(states);
    }

    @Override
    public Map<Receipt, State> list() {
        return repos.get().blocks().receipts().states();
    }

    @Override
    public void release(Collection<Receipt> receipts) {
        NodeRepo repo = repos.get();
        repo.blocks()
                .receipts()
                .release(receipts, root -> Objects.equals(repo.pins().depth(root), PinStore.ALL));
    }
}
