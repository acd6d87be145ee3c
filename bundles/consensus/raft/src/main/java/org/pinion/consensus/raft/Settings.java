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
package org.pinion.consensus.raft;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.SectionValues;

/**
 * The section {@code consensus.raft}. Its {@code commit_timeout}, {@code snapshot_interval} and {@code leader_lease_timeout}
 * have no counterpart here: followers learn a commit within 50 ms, a snapshot costs no more than a sync, and a leader steps down
 * when it has not heard of a majority for {@link #heartbeatTimeout} and {@link #electionTimeout} together.
 *
 * @param dataFolder where the log is; empty = {@code raft} in the peer's folder
 * @param initPeerset the first members, this peer being one anyway; of no use once there is a log
 * @param waitForLeaderTimeout how long writes and the start wait for a leader
 * @param networkTimeout how long one call to another peer may take
 * @param commitRetries how often a write is tried again that failed for another reason than a missing leader
 * @param commitRetryDelay the pause before
 * @param backupsRotate how many old data folders are kept
 * @param heartbeatTimeout a follower that hears nothing for so long looks for another leader
 * @param electionTimeout up to so much later, by chance, so that two seldom do it at once
 * @param maxAppendEntries entries in one message to a follower
 * @param trailingLogs entries that are kept behind a snapshot, for followers that were away
 * @param snapshotThreshold entries between snapshots
 */
record Settings(
        String dataFolder,
        List<PeerId> initPeerset,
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
    Settings {
        initPeerset = List.copyOf(initPeerset);
    }

    /** Reads component properties. */
    static Settings of(Map<String, ?> properties) {
        SectionValues section = SectionValues.of(properties);
        return new Settings(
                section.text("data_folder"),
                section.texts("init_peerset").stream().map(PeerId::parse).toList(),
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
