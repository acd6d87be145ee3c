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
package org.pinion.consensus.crdt.support;

import java.time.Duration;
import java.util.Map;
import java.util.Set;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.consensus.internal.TrustInForce;

/**
 * The section {@code consensus.crdt}. Its {@code datastore_namespace} has no effect, because the CRDT has its own key
 * spaces.
 *
 * @param clusterName determines the topic; peers with another name form another cluster
 * @param trustAll whether every peer is trusted
 * @param trustedPeers the peers that are trusted otherwise, besides this one
 * @param maxBatchSize the number of operations per node; 0 disables batching
 * @param maxBatchAge the longest time that an operation waits for its node; zero disables batching
 * @param maxQueueSize how many operations may wait to be written; more are rejected
 * @param repairInterval the time between attempts to fetch missing nodes; zero for only at the start
 * @param rebroadcastInterval the time between announcements of the heads, with 30% jitter
 * @param peersetMetric the metric that makes a peer a member while it is valid
 * @param compactionInterval the time between automatic compactions; zero for none
 */
public record CrdtSettings(
        String clusterName,
        boolean trustAll,
        Set<PeerId> trustedPeers,
        int maxBatchSize,
        Duration maxBatchAge,
        int maxQueueSize,
        Duration repairInterval,
        Duration rebroadcastInterval,
        String peersetMetric,
        Duration compactionInterval) {

    /** The key of this consensus in service.json. */
    public static final String ENGINE = "crdt";

    public CrdtSettings {
        trustedPeers = Set.copyOf(trustedPeers);
    }

    /** Reads component properties. */
    public static CrdtSettings of(Map<String, ?> properties) {
        SectionValues section = SectionValues.of(properties);
        TrustInForce trusted = TrustedPeers.listedIn(section);
        return new CrdtSettings(
                section.text("cluster_name"),
                trusted.everybody(),
                trusted.peers(),
                section.count("batching.max_batch_size"),
                section.duration("batching.max_batch_age"),
                section.count("batching.max_queue_size"),
                section.duration("repair_interval"),
                section.duration("rebroadcast_interval"),
                section.text("peerset_metric"),
                section.duration("compaction_interval"));
    }

    /** The value of {@code trusted_peers}. */
    public TrustInForce trust() {
        return new TrustInForce(trustAll, trustedPeers);
    }

    /** Returns true if operations are collected in the log before they form a node. */
    public boolean isBatching() {
        return maxBatchSize > 0 && !maxBatchAge.isZero();
    }
}
