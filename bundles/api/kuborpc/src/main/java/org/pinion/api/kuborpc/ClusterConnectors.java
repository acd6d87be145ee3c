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
package org.pinion.api.kuborpc;

import org.pinion.spi.http.Exchange;

/**
 * Recognizes the requests of cluster peers that use this API as their IPFS node, as a follower on this machine does. Their own cluster
 * decides about the copies, so their pins must stay on this node. Thread-safe.
 */
final class ClusterConnectors {
    private volatile boolean hasSeenGoPeer;

    /** Call it for every command. */
    boolean hasSent(String command, Exchange.Request request) {
        String agent = request.header("user-agent").orElse("");
        if (agent.startsWith("pinion/")) {
            return true;
        }
        // IPFS Cluster has no agent of its own. Unlike Kubo's libraries, it sends an empty type and names no encoding.
        if (!agent.startsWith("Go-http-client/")
                || request.header("content-type").filter(String::isEmpty).isEmpty()
                || request.query().containsKey("encoding")) {
            return false;
        }
        // So may any program in Go, but only a peer polls the free space and watches its pins in these ways.
        if ((command.equals("repo/stat") && request.parameter("size-only").equals("true"))
                || (command.equals("pin/add")
                        && request.parameter("progress").equals("true")
                        && request.query().containsKey("recursive"))) {
            hasSeenGoPeer = true;
        }
        return hasSeenGoPeer;
    }
}
