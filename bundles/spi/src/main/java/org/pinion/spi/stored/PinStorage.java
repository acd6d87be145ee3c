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
package org.pinion.spi.stored;

import java.time.Duration;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.Cid;

/**
 * Decides whether a pin is stored, which it is when its minimum of complete, fsynced copies is on peers that count. Any thread;
 * completions must not block.
 */
public interface PinStorage {
    /**
     * Follows the copies of a pin until the watch is closed. A CID that is not in the pin set has no copies, and has failed once
     * it is removed or has not arrived for 90 seconds. Sharded content has the status of its first part that is not stored.
     *
     * @throws org.pinion.spi.ClusterException {@code UNAVAILABLE} if too many watches are open
     */
    StorageWatch watch(Cid cid);

    /** As {@link #watch(Cid)}, but the pin is stored as soon as it meets the terms of one owner, and not before. */
    StorageWatch watch(Cid cid, OwnTerms terms);

    /**
     * Completes once a pin meets the terms of one owner. The stage fails with a {@link org.pinion.spi.ClusterException} that names the peers and their
     * reasons when the timeout has passed or the pin {@linkplain StorageStatus#hasFailed has failed}. Cancelling the
     * stage ends the wait.
     */
    CompletionStage<StorageStatus> whenStored(Cid cid, OwnTerms terms, Duration timeout);

    /** The copies that a success needs unless its user has chosen a minimum: two, or one in a cluster of one member. */
    int safeCopies();
}
