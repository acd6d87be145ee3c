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

import org.osgi.annotation.versioning.ConsumerType;

/**
 * Registered as a service by a bundle that keeps content pinned on the IPFS node although the cluster does not need it, such as
 * the trash. Garbage collection calls it on a thread that may block, and holds no lock that an unpin needs.
 */
@ConsumerType
public interface ReclaimableContent {
    /**
     * Unpins the oldest content because space is needed, and returns when it can be collected.
     *
     * @param bytes about how much to unpin; positive
     * @return whether anything was unpinned
     */
    boolean release(long bytes);

    /** Unpins all of it because an operator asked for garbage collection, and returns when it can be collected. */
    void releaseAll();
}
