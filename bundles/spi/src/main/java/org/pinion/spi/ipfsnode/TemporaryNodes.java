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

import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.names.IpnsTransport;

/** Opens IPFS nodes for programs that have no running peer. Found by {@code ServiceLoader}. Any thread. */
public interface TemporaryNodes {
    /**
     * Opens a node that joins the network as the section says, but listens nowhere and stores no blocks.
     *
     * @param section the properties of the section {@code ipfs_connector.embedded}
     * @param folder where the node keeps its key
     */
    TemporaryNode open(Map<String, Object> section, Path folder, Executors executors);

    /** A node that only reads from the network. Any thread. */
    interface TemporaryNode extends IpnsTransport, AutoCloseable {
        /** Fetches a block from the connected nodes or from its providers, and fails when the timeout ends. */
        CompletableFuture<byte[]> fetchBlock(Cid cid, Duration timeout);

        @Override
        void close();
    }
}
