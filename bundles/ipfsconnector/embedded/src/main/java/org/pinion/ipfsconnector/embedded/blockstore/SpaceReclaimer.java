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

import org.pinion.spi.RepoStat;

/** Frees space for a blockstore. Called on the writer's thread, without the blockstore's lock. */
public interface SpaceReclaimer {
    /** Frees nothing. */
    SpaceReclaimer NONE = new SpaceReclaimer() {
        @Override
        public void stored(long totalBytes) {}

        @Override
        public boolean awaitSpace(long bytes, boolean isForRepair) {
            return false;
        }

        @Override
        public boolean allowsCaching(RepoStat stat) {
            return true;
        }

        @Override
        public String withAdvice(String message) {
            return message;
        }
    };

    /** Reports the size of all blocks after a write. Must not block. */
    void stored(long totalBytes);

    /**
     * Frees space for a write that was refused, and waits a bounded time for that.
     *
     * @param isForRepair whether the write belongs to the repair of a live pin; only those displace the trash
     * @return whether the write fits now
     */
    boolean awaitSpace(long bytes, boolean isForRepair);

    /** Whether a blockstore of that size may keep blocks that were only read. */
    boolean allowsCaching(RepoStat stat);

    /** Appends to a message about a lack of space how much the trash holds. Must not block. */
    String withAdvice(String message);
}
