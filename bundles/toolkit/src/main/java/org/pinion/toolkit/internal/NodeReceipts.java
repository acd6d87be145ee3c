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
package org.pinion.toolkit.internal;

import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.toolkit.internal.CopyStore.Receipt;

/**
 * The receipts of this peer's IPFS node. No garbage collection removes a block of a receipt's DAG until {@link #release}, also after an unpin or a
 * restart. Any thread; methods block on the disk.
 *
 * @spec bundles/cluster/README.md "Receipts"
 */
public interface NodeReceipts {
    /** The most receipts that a node has at once. */
    int MAX_RECEIPTS = 65_536;

    /** The ID of the receipts of {@link #keepRoot}. */
    long ROOT_ONLY = 0;

    /**
     * A DAG to store.
     *
     * @param blocks those of its blocks that the node may lack
     */
    record Dag(Receipt receipt, List<Block> blocks) {}

    /** What the holder knows about the write of a receipt. The order is stored, and a state only changes to a later one. */
    enum State {
        /** The write may still be committed. */
        OPEN,
        /** See {@link CopyStore#settle}. */
        SETTLED,
        /** See {@link CopyStore#settleCommitted}. */
        COMMITTED
    }

    /**
     * Verifies and stores DAGs, each under its receipt, with one fsync for all. Repeating it is harmless.
     *
     * @return the reason for each receipt that was not issued, with the codes of {@link CopyStore#store}
     */
    Map<Receipt, ClusterException> store(List<Dag> dags);

    /** Fetches a block if need be, and keeps it alone under a receipt that is {@link State#SETTLED}. It does not block, and completions must not. */
    CompletionStage<Void> keepRoot(Cid root);

    /** Whether a receipt keeps all blocks of a pin, none is known to be damaged, and no limit of the node refuses the pin. */
    boolean keeps(Pin pin);

    /** Records later states of receipts, and returns the receipts that it does not have. A power loss may undo it. */
    Set<Receipt> settle(Map<Receipt, State> states);

    /** All receipts, the oldest first. */
    Map<Receipt, State> list();

    /** Ends receipts, and ignores unknown ones. A power loss may undo it. */
    void release(Collection<Receipt> receipts);
}
