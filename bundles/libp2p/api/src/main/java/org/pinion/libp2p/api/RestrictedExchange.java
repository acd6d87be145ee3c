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
package org.pinion.libp2p.api;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;

/** An ability of a {@link BlockExchange}: to ask only some peers for a block. Any thread. */
public interface RestrictedExchange {
    /**
     * Like {@link BlockExchange#get(Cid, Duration)}, but other peers do not learn of the request unless another caller wants the
     * same block.
     *
     * @param sources selects the peers to ask; must not block
     */
    CompletableFuture<byte[]> getFrom(Cid cid, Duration timeout, Predicate<PeerId> sources);
}
