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

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.dag.Block;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/**
 * Stores copies at their holders, whose acknowledgements are the proof of those copies. Any thread; nothing blocks, and completions must not block.
 *
 * @spec bundles/cluster/README.md "Receipts"
 */
public interface CopyStore {
    /** The most data that one call of {@link #store} may have, in bytes. */
    int MAX_BYTES = 4 << 20;

    /** The most blocks of a DAG that gets a receipt. */
    int MAX_BLOCKS = 4096;

    /**
     * A holder's promise to keep a complete DAG for one write, until its pin has taken over or nobody wants it.
     *
     * @param id random, and the same at all holders of the write
     */
    record Receipt(long id, Cid root) {}

    /** Whether a peer, which may be this one, is known to issue receipts. Go peers and peers beside Kubo do not. */
    boolean issuesReceipts(PeerId peer);

    /**
     * Has a holder verify and fsync a DAG, and keep it under a receipt.
     *
     * @param blocks the blocks of the DAG that the holder has not been sent in another way, which may be none
     * @return fails with {@code NOT_SUPPORTED} if the holder issues no receipt for it, with {@code STORAGE} if it is full, with
     *     {@code BAD_REQUEST} if a block is wrong, blocked or missing, and with {@code UNAVAILABLE} if it is unreachable or too far behind
     */
    CompletionStage<Void> store(PeerId holder, Receipt receipt, List<Block> blocks);

    /**
     * Tells a holder that a write is over, and that no owner was committed on the evidence of its receipt. The holder then reviews the receipt at
     * once instead of after an hour. Without a pin, the blocks await one for an hour as those of a stream do. The message may be lost.
     */
    void settle(PeerId holder, Receipt receipt);

    /**
     * As {@link #settle}, for a write whose owner a majority has committed. The holder keeps the receipt until the pin has taken over, or until the
     * records show that nobody wants the content, which it then frees at once.
     */
    void settleCommitted(PeerId holder, Receipt receipt);
}
