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
package org.pinion.ipfsconnector.embedded.blockstore;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipfsconnector.embedded.rows.NodeRows;
import org.pinion.ipfsconnector.embedded.rows.ReceiptRow;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multihash;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.datastore.Datastore;
import org.pinion.spi.datastore.Purpose;
import org.pinion.spi.datastore.WriteBatch;
import org.pinion.spi.denylist.Denylist;
import org.pinion.toolkit.internal.CopyStore.Receipt;
import org.pinion.toolkit.internal.NodeReceipts;
import org.pinion.toolkit.internal.NodeReceipts.Dag;
import org.pinion.toolkit.internal.NodeReceipts.State;

/** Stores one batch of DAGs under their receipts, with one write for the blocks, one for the receipts, and one fsync. For one thread. */
public final class ReceiptWriter {
    private final Blockstore store;
    private final Map<Receipt, ClusterException> refusals = new HashMap<>();
    private final List<Checked> accepted = new ArrayList<>();

    private record Checked(Dag dag, List<Cid> below, long bytes) {}

    private ReceiptWriter(Blockstore store) {
        this.store = store;
    }

    /** See {@link NodeReceipts#store}. It throws if the whole batch has failed. */
    public static Map<Receipt, ClusterException> write(List<Dag> dags, Blockstore store, Denylist denylist) {
        ReceiptWriter writer = new ReceiptWriter(store);
        long epoch = store.damage().epoch();
        // A write verifies the stored copy only of a block that is new to its hold, so the check has a hold of its own.
        try (HeldBlocks found = store.holds().open();
                HeldBlocks written = store.holds().open()) {
            dags.forEach(dag -> writer.check(dag, new SentDagCheck(store, found, denylist)));
            writer.putBlocks(written);
            if (!writer.accepted.isEmpty()) {
                List<ReceiptRow> rows = writer.putRows();
                writer.sync(rows, List.of(written, found));
                rows.forEach(row -> writer.issue(row, epoch));
            }
            if (writer.refusals.isEmpty()) {
                found.handOver();
                written.handOver();
            }
        }
        return writer.refusals;
    }

    private void check(Dag dag, SentDagCheck check) {
        try {
            if (store.receipts().size() + accepted.size() >= NodeReceipts.MAX_RECEIPTS) {
                throw new ClusterException(
                        ErrorCode.NOT_SUPPORTED,
                        "the IPFS node has " + NodeReceipts.MAX_RECEIPTS + " receipts, which is its limit");
            }
            accepted.add(new Checked(dag, check.run(dag), check.bytes()));
        } catch (ClusterException refused) {
            refusals.put(dag.receipt(), refused);
        }
    }

    private void putBlocks(HeldBlocks held) {
        List<Block> all =
                accepted.stream().flatMap(one -> one.dag.blocks().stream()).toList();
        ClusterException refused = tryPut(all, held);
        if (refused == null) {
            return;
        }
        // The DAGs that fit must not fail with one that does not.
        for (Checked one : accepted) {
            ClusterException own = accepted.size() == 1 ? refused : tryPut(one.dag.blocks(), held);
            if (own != null) {
                refusals.put(one.dag.receipt(), own);
            }
        }
        accepted.removeIf(one -> refusals.containsKey(one.dag.receipt()));
    }

    private @Nullable ClusterException tryPut(List<Block> blocks, HeldBlocks held) {
        try {
            if (!blocks.isEmpty()) {
                BlockWriter.put(blocks, store, held, 0);
            }
            return null;
        } catch (ClusterException refused) {
            return refused;
        }
    }

    /** A block that is sent beside its DAG has no receipt, and awaits a pin as those of a stream do. */
    private List<ReceiptRow> putRows() {
        long add = store.pendingPins().next();
        WriteBatch batch = new WriteBatch(Purpose.RECORDS);
        List<ReceiptRow> rows = new ArrayList<>();
        Set<Multihash> awaited = new HashSet<>();
        for (Checked one : accepted) {
            Receipt receipt = one.dag.receipt();
            State state = receipt.id() == NodeReceipts.ROOT_ONLY ? State.SETTLED : State.OPEN;
            ReceiptRow row = new ReceiptRow(receipt, state, add, one.bytes, one.below);
            rows.add(row);
            batch.put(NodeRows.RECEIPT, row.receipt(), row.value());
            if (row.isRecursive()) {
                Set<Multihash> listed =
                        row.blocks().stream().map(Cid::multihash).collect(Collectors.toSet());
                one.dag.blocks().stream()
                        .map(block -> block.cid().multihash())
                        .filter(hash -> !listed.contains(hash))
                        .forEach(awaited::add);
            }
        }
        awaited.removeIf(hash -> hash.code() == Multihash.IDENTITY);
        store.pendingPins().hold(awaited, add, batch);
        return rows;
    }

    /** After a failure no review would know the new rows, which would keep their blocks until the next start. */
    private void sync(List<ReceiptRow> rows, List<HeldBlocks> holds) {
        try {
            holds.forEach(store::syncUnlogged);
            store.datastore().syncLogged(Duration.ZERO);
        } catch (ClusterException failed) {
            WriteBatch batch = new WriteBatch(Purpose.MAKING_ROOM);
            rows.stream()
                    .map(ReceiptRow::receipt)
                    .filter(receipt -> !store.receipts().isIssued(receipt))
                    .forEach(receipt -> batch.delete(NodeRows.RECEIPT, receipt));
            store.datastore().write(batch, Datastore.Durability.LATER);
            throw failed;
        }
    }

    /** A receipt that is not acknowledged is listed all the same, so that the review releases it. */
    private void issue(ReceiptRow row, long epoch) {
        store.receipts().add(row, epoch);
        if (epoch != store.damage().epoch()
                && store.receipts().complete(row.receipt().root(), row.isRecursive()) == null) {
            refusals.put(
                    row.receipt(),
                    new ClusterException(
                            ErrorCode.STORAGE,
                            "a block of " + row.receipt().root()
                                    + " was lost while it was being stored; add the content again"));
        }
    }
}
