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
package org.pinion.spi.ipfsnode;

import java.io.IOException;
import java.util.List;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ipfsconnector.IpfsPinStatus;

/**
 * A {@link NodeBlocks} that also implements this can verify its content. Damage that it finds is marked for repair from
 * other nodes. Any thread; blocks on the disk; never asks the network.
 */
public interface NodeIntegrity {
    /**
     * How a CID is pinned, whether or not its blocks are intact: {@code RECURSIVE}, {@code DIRECT} or {@code UNPINNED}.
     * The connector reports a damaged pin as unpinned until it is repaired.
     */
    IpfsPinStatus recordedStatus(Cid root);

    /**
     * Compares every stored block with its hash, then checks that every pin has all its blocks. Continues after damage.
     *
     * @throws IOException if the report throws it
     * @throws org.pinion.spi.ClusterException {@code STORAGE} at the end if records of pins were unreadable
     */
    void verifyBlocks(Report report) throws IOException;

    /** As {@link #verifyBlocks}, for the blocks of pins only; {@link Report#block} is not called. */
    void verifyPins(Report report) throws IOException;

    /** Receives results on the calling thread. An exception ends the verification. */
    interface Report {
        /** Called for every block of a pin, so that the caller can give up. */
        void progress();

        /** A stored block, named by its raw CIDv1, was read. */
        void block(Cid cid, boolean intact) throws IOException;

        /**
         * A pin was checked.
         *
         * @param damaged its corrupt or missing blocks, at most the first 100; empty if it is complete
         */
        void pin(Cid root, List<Cid> damaged) throws IOException;
    }
}
