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
package org.pinion.spi.pintracker.internal;

import java.util.List;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;

/** Implemented by a tracker that keeps the copies that {@link UnpinRetention} retains. Their status is {@code unpinned}. */
public interface UnpinnedCopies {
    /**
     * Unpins copies that are no longer retained. A CID that is in the pin set again, or is still retained, is left alone. The
     * tracker retries failed unpins by itself, and finds the copies at its next start if this call is never made. Any thread;
     * does not block; completions must not block.
     *
     * @param cids at most a few thousand
     * @return the number of copies that were unpinned, once the IPFS node has answered for all; fails if an unpin failed
     */
    CompletionStage<Integer> release(List<Cid> cids);

    /**
     * Like {@link #release} for pins as they were before their removal. Their allocations let the tracker find the copies that it has
     * forgotten because the pin set was replaced.
     */
    CompletionStage<Integer> releasePins(List<Pin> removed);
}
