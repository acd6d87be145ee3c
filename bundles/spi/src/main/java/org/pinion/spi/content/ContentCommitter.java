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
package org.pinion.spi.content;

import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.records.DerivedPin;

/**
 * Completes the write of content that was added {@linkplain ContentUpload.Builder#withoutPin without a pin}, for an API with its own kind of
 * owner. Any thread that may block.
 *
 * <p>If enough holders have proven their copies, the owner is committed at once. Its pin is in that commit, or follows in the background. Otherwise the owner is
 * recorded and the content is pinned and stored before the commit.
 *
 * @spec bundles/cluster/pin-owners.md "A write"
 */
public interface ContentCommitter {
    /**
     * Returns when the content has the owner's minimum of fsynced copies, and the owner is committed. It takes up to 30 minutes.
     *
     * @throws org.pinion.spi.ClusterException if the copies are lacking, or as the owner's methods throw
     */
    void commit(Content content, NewOwner owner);

    /**
     * The content of a write.
     *
     * @param dagBytes the cumulative size of its DAG
     * @param holders the peers that have or should get its blocks; empty for any
     * @param isDelivered whether they have been sent the blocks, and need not fetch them
     */
    record Content(Cid root, long dagBytes, List<PeerId> holders, boolean isDelivered) {
        /** Copies the list. */
        public Content {
            holders = List.copyOf(holders);
        }
    }

    /** The records of one write. Its methods run on the writing thread, and may block. */
    interface NewOwner {
        /** The owner with its terms, as its source would list it now. The ID may change between two calls. */
        PinOwner describe();

        /** Writes the owner's record ahead of the commit, so that the pin can be claimed. It is not called if the commit comes first. */
        void record();

        /** Ends the owner after {@link #record}, because the content was not stored. No commit follows. */
        void abandon();

        /** Runs every few seconds while the copies are awaited. An exception ends the wait. */
        void whileWaiting();

        /**
         * Commits the owner's record, and whatever shows the content to its users, at a majority. It must not take more than ten minutes.
         *
         * @throws org.pinion.spi.ClusterException with an HTTP status below 500 only if the commit can no longer take effect
         */
        void commit();

        /**
         * As {@link #commit}, but it may add the new pin of the content to the commit.
         *
         * @param isInTrash whether the content may count as a user's trash, which only a review of the owner ends
         * @return whether the pin has been written
         */
        default boolean commit(DerivedPin pin, boolean isInTrash) {
            commit();
            return false;
        }
    }
}
