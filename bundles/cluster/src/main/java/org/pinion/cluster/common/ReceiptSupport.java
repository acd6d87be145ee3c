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
package org.pinion.cluster.common;

import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.part.Part;
import org.pinion.spi.records.RecordCommits;
import org.pinion.toolkit.internal.NodeReceipts;

/** Whether this peer issues receipts. Any thread; never blocks. */
public final class ReceiptSupport {
    private final Part<NodeReceipts> node;
    private final Part<RecordCommits> commits;
    private final Part<ClusterConfig> config;

    /** Follows the peer's components. */
    public ReceiptSupport(LocalPeer peer) {
        node = peer.part(NodeReceipts.class);
        commits = peer.part(RecordCommits.class);
        config = peer.part(ClusterConfig.class);
    }

    /** It needs an IPFS node that can keep them, and the records by which to release them. A follower has no records. */
    public boolean isIssuing() {
        ClusterConfig current = config.now();
        return current != null && !current.settings().followerMode() && node.now() != null && commits.now() != null;
    }
}
