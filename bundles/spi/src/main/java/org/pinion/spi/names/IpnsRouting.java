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
 * Gets and publishes IPNS records through the peer's IPFS node, whether that is embedded or Kubo. The peer remembers
 * the best record of each name across restarts and never returns an older one. Any thread; never blocks. The futures
 * fail with a {@link org.pinion.spi.ClusterException}.
 */
public interface IpnsRouting {
    /**
     * Returns the best valid record of a name: from the {@link LocalNames} if it is one of them, else from the cache
     * until the record's TTL ends, else as {@link #lookUp} does.
     */
    CompletableFuture<IpnsRecord> get(PeerId name);

    /**
     * Returns the best valid record that the network has or this peer remembers, ignoring the cache and the {@link
     * LocalNames}. Fails with {@code NOT_FOUND} if there is none, and with {@code TIMEOUT} or {@code UNAVAILABLE} if
     * none is remembered and the network gave no answer.
     */
    CompletableFuture<IpnsRecord> lookUp(PeerId name);

    /**
     * Stores a record on this peer and sends it to the network. It is not republished. Fails with {@code BAD_REQUEST}
     * if the record has expired or a better one is known; the same record may be put again.
     *
     * @param allowOffline whether storing it on this peer is enough; if not, the future fails with {@code UNAVAILABLE}
     *     when no other node accepted the record
     */
    CompletableFuture<Void> put(IpnsRecord record, boolean allowOffline);
}
