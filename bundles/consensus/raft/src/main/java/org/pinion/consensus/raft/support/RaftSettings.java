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
package org.pinion.consensus.raft.support;

import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pinion.consensus.common.TrustedPeers;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.consensus.internal.TrustInForce;

/**
 * The section {@code consensus.raft}. Its {@code commit_timeout}, {@code snapshot_interval} and
 * {@code leader_lease_timeout} have no effect: followers learn of a commit within 50 ms, a snapshot costs only an
 * fsync, and a leader steps down when it has not heard from a quorum for {@link #heartbeatTimeout} plus
 * {@link #electionTimeout}.
 *
 * @param dataFolder the folder of the log; empty for {@code raft} in the peer's folder
 * @param initPeerset the initial members besides this peer; ignored once there is a log
 * @param trust the value of {@code trusted_peers}
 * @param waitForLeaderTimeout how long writes and the start wait for a leader
 * @param networkTimeout the timeout of one request to another peer
 * @param commitRetries how often a write is retried after a failure other than a missing leader
 * @param commitRetryDelay the delay before such a retry
 * @param backupsRotate how many old data folders are kept
 * @param heartbeatTimeout how long a follower waits for the leader before it starts an election
 * @param electionTimeout the maximum random delay added to that, so that split votes are rare
 * @param maxAppendEntries the maximum number of entries in one request to a follower
 * @param trailingLogs how many entries are kept before a snapshot, for followers that were offline
 * @param snapshotThreshold the number of entries between snapshots
 */
public record RaftSettings(
        String dataFolder,
        List<PeerId> initPeerset,
        TrustInForce trust,
        Duration waitForLeaderTimeout,
        Duration networkTimeout,
        int commitRetries,
        Duration commitRetryDelay,
        int backupsRotate,
        Duration heartbeatTimeout,
        Duration electionTimeout,
        int maxAppendEntries,
        long trailingLogs,
        long snapshotThreshold) {
    /** The key of this consensus in service.json. */
    public static final String ENGINE = "raft";

    public RaftSettings {
        initPeerset = List.copyOf(initPeerset);
    }

    /** The folder of the log. */
    public Path folderIn(Path peerFolder) {
        return dataFolder.isEmpty() ? peerFolder.resolve("raft") : Path.of(dataFolder);
    }

    /** Reads component properties. */
    public static RaftSettings of(Map<String, ?> properties) {
        SectionValues section = SectionValues.of(properties);
        return new RaftSettings(
                section.text("data_folder"),
                section.texts("init_peerset").stream().map(PeerId::parse).toList(),
                TrustedPeers.listedIn(section),
                section.duration("wait_for_leader_timeout"),
                section.duration("network_timeout"),
                section.count("commit_retries"),
                section.duration("commit_retry_delay"),
                section.count("backups_rotate"),
                section.duration("heartbeat_timeout"),
                section.duration("election_timeout"),
                section.count("max_append_entries"),
                section.number("trailing_logs"),
                section.number("snapshot_threshold"));
    }
}
