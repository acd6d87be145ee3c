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
package org.pinion.spi.consensus.internal;

import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.exec.InlinePermit;

/**
 * Implemented by a {@link Consensus} whose writes can depend on what was read. Without it, the cluster compares the pin just before
 * it writes, which leaves a short race with other peers. Any thread; completions must not block.
 */
public interface ConditionalConsensus {
    /** Reads a pin from this peer's state. May block on the disk. */
    PinVersions read(Cid cid);

    /**
     * Applies a write unless the pin has changed since it was read. Raft decides that for the whole cluster. CRDT decides it for this
     * peer, and reports the concurrent writes of others through {@link #read}. Fails as {@link Consensus#logPin} does.
     *
     * @return true once the write is durable; false if the caller has to read again. A write that was retried after a lost response can
     *     conflict with itself
     */
    CompletionStage<Boolean> write(PinWrite write);

    /** As {@link #write(PinWrite)}, but may write inline. */
    CompletionStage<Boolean> write(PinWrite write, InlinePermit permit);

    /** False while this peer knows that it lacks changes of the pin set. Never blocks. */
    boolean isCaughtUp();
}
