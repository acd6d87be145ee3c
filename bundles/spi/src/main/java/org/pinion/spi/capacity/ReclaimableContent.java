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
package org.pinion.spi.capacity;

import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.flow.Cursor;

/**
 * Registered as a service by a bundle that keeps content pinned on the IPFS node although the cluster does not need it, such as
 * the trash. Only the repair of a live pin may take its space. Any thread that holds no lock that an unpin needs. All methods but
 * {@link #advice} block on the disk, and throw {@link org.pinion.spi.ClusterException} while the datastore is unavailable.
 */
public interface ReclaimableContent {
    /**
     * Unpins the oldest content for a repair, and returns when it can be collected.
     *
     * @param bytes about how much to unpin; positive
     * @return whether anything was unpinned
     */
    boolean release(long bytes);

    /** The roots that {@link #release} may unpin, each once. The node need not have them. The caller closes the cursor. */
    Cursor<Cid> roots();

    /** Whether a CID is one of the {@link #roots}. */
    boolean isReclaimable(Cid root);

    /** Says how much content there is and how to give it up; empty if there is none. Never blocks. */
    String advice();

    /** Appends the {@link #advice}, if there is any, to a message about a lack of space. */
    static String withAdvice(String message, @Nullable ReclaimableContent content) {
        String advice = content == null ? "" : content.advice();
        return advice.isEmpty() ? message : message + "; " + advice;
    }
}
