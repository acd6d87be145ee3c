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

import org.pinion.ipld.multiformats.Cid;

/**
 * Registered as a service by a bundle that keeps unpinned content, such as the trash. A tracker that implements
 * {@link UnpinnedCopies} asks it before it unpins a CID that left the pin set.
 *
 * <p>While the trash is switched on and the service is absent, such a tracker postpones those unpins.
 */
@FunctionalInterface
public interface UnpinRetention {

    /**
     * Whether the IPFS node keeps its pin of a CID that was unpinned. Called in the tracker's lane: it may read a few rows, and
     * must not wait for the tracker.
     */
    boolean retains(Cid cid);
}
