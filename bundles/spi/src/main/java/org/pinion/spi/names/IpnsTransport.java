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
package org.pinion.spi.names;

import java.util.concurrent.CompletableFuture;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.PeerId;

/**
 * The IPFS node's access to IPNS records in the network, which an IPFS connector provides. Components use {@link
 * IpnsRouting} instead. Any thread; never blocks. The futures end within two minutes, and fail with a {@link
 * org.pinion.spi.ClusterException}.
 */
public interface IpnsTransport {
    /**
     * Returns the best valid record that other nodes have. Fails with {@code NOT_FOUND} if those that answered have
     * none, and with {@code UNAVAILABLE} or {@code TIMEOUT} if none answered.
     */
    CompletableFuture<IpnsRecord> fetchRecord(PeerId name);

    /** Sends a record to other nodes. Fails with {@code UNAVAILABLE} if none accepted it. */
    CompletableFuture<Void> sendRecord(IpnsRecord record);
}
