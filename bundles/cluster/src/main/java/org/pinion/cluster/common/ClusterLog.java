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

import java.time.Duration;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import org.pinion.common.PeerSize;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.config.GoDuration;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The log lines that operators and programs rely on. Those that the reference also writes keep its wording. */
public final class ClusterLog {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.cluster");

    private ClusterLog() {}

    public static void listening(List<Multiaddr> addresses) {
        StringBuilder lines = new StringBuilder();
        addresses.forEach(address -> lines.append("\n        ").append(address));
        LOG.info("sized for {}", PeerSize.describe());
        LOG.info("IPFS Cluster v{} listening on:{}\n", Versions.FULL, lines);
    }

    public static void openNetwork() {
        LOG.warn("Cluster secret is empty, cluster will start on unprotected network.");
    }

    public static void members(PeerId self, Collection<PeerId> members) {
        LOG.info("Cluster Peers (without including ourselves):");
        List<PeerId> others =
                members.stream().filter(member -> !member.equals(self)).toList();
        if (others.isEmpty()) {
            LOG.info("    - No other peers");
        }
        others.forEach(other -> LOG.info("    - {}", other));
    }

    public static void waitingForIpfs() {
        LOG.info("Waiting for IPFS to be ready...");
    }

    public static void ipfsReady(PeerId node) {
        LOG.info("IPFS is ready. Peer ID: {}", node);
    }

    public static void ready() {
        LOG.info("** IPFS Cluster is READY **");
    }

    public static void consensusFailed(String reason) {
        LOG.error("consensus failed to become ready: {}", reason);
    }

    public static void bootstrapping(Multiaddr address) {
        LOG.info("Bootstrapping to {}", address);
    }

    public static void bootstrapFailed(Multiaddr address, String reason) {
        LOG.error("bootstrap to {} failed: {}", address, reason);
    }

    public static void removed() {
        LOG.info("peer no longer in peerset. Initiating shutdown");
    }

    public static void problemBegan(String code, String text) {
        LOG.warn("problem {}: {}", code, text);
    }

    public static void problemLasts(String code, Duration lasted, String text) {
        LOG.warn("problem {} persists after {}: {}", code, format(lasted), text);
    }

    public static void problemEnded(String code, Duration lasted) {
        LOG.info("problem {} resolved after {}", code, format(lasted));
    }

    private static String format(Duration lasted) {
        return GoDuration.format(lasted.truncatedTo(ChronoUnit.SECONDS));
    }

    public static void problemOf(PeerId peer, String code, String text) {
        LOG.warn("{} has problem {}: {}", peer, code, text);
    }

    public static void leaving() {
        LOG.info("attempting to leave the cluster. This may take some seconds");
    }

    public static void leavingFailed(String reason) {
        LOG.error("leaving cluster: {}", reason);
    }
}
