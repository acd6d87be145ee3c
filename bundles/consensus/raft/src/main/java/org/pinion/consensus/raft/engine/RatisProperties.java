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
package org.pinion.consensus.raft.engine;

import static org.apache.ratis.util.SizeInBytes.valueOf;

import java.io.File;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.apache.ratis.RaftConfigKeys;
import org.apache.ratis.conf.RaftProperties;
import org.apache.ratis.server.RaftServerConfigKeys;
import org.apache.ratis.server.RaftServerConfigKeys.Log;
import org.apache.ratis.util.TimeDuration;
import org.pinion.consensus.raft.log.SegmentScanner;
import org.pinion.consensus.raft.replication.Libp2pRpcType;
import org.pinion.consensus.raft.support.RaftSettings;

/** Builds the Ratis properties. Buffer and segment sizes suit a pin set in a small process. */
public final class RatisProperties {
    /** The maximum size of a log entry. One request can carry several entries. */
    public static final int MAX_ENTRY_BYTES = 1 << 20;

    private static final int MAX_MESSAGE_BYTES = 2 << 20;
    private static final Duration MIN_FIRST_ELECTION = Duration.ofMillis(50);
    private static final Duration ELECTION_ALONE = Duration.ofMillis(10);

    private RatisProperties() {}

    static RaftProperties of(RaftSettings settings, Path folder, boolean isAlone) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new Libp2pRpcType());
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(properties, new File(folder.toFile(), "removed"));
        // After a long pause of the process, step down and continue instead of shutting down.
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
        times(settings, isAlone, properties);
        log(settings, properties);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, settings.snapshotThreshold());
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 4);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 8);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 4);
        return properties;
    }

    private static void times(RaftSettings settings, boolean isAlone, RaftProperties properties) {
        Duration least = settings.heartbeatTimeout();
        Duration most = least.plus(settings.electionTimeout());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(least));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(most));
        // At the start there is no leader to wait for, so the first election can come sooner.
        Duration first = least.dividedBy(5).compareTo(MIN_FIRST_ELECTION) > 0 ? least.dividedBy(5) : MIN_FIRST_ELECTION;
        if (isAlone) {
            first = ELECTION_ALONE;
        }
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, time(first));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, time(first.multipliedBy(3)));
        // Threads wake up late on a busy machine. A needless candidate is rejected by the peers that still hear the
        // leader.
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, time(most));
        // A former leader lets the others go first, but only briefly, because they may be unable to win.
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, time(most));
        // A new member that does not respond for this long is not added.
        RaftServerConfigKeys.setStagingTimeout(properties, time(settings.networkTimeout()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, time(settings.networkTimeout()));
        // A write can be retried for as long as a leader is awaited, and must not be applied twice.
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties,
                time(settings.waitForLeaderTimeout()
                        .plus(settings.networkTimeout())
                        .multipliedBy(3)));
    }

    private static void log(RaftSettings settings, RaftProperties properties) {
        // The two newest segments stay in memory.
        Log.setSegmentSizeMax(properties, valueOf("4MB"));
        Log.setPreallocatedSize(properties, valueOf("1MB"));
        Log.setWriteBufferSize(properties, valueOf(MAX_MESSAGE_BYTES + 1024L));
        Log.setSegmentCacheNumMax(properties, 1);
        Log.setSegmentCacheSizeMax(properties, valueOf("4MB"));
        Log.setQueueByteLimit(properties, valueOf("16MB"));
        // A metadata entry for each advance of the commit index would double the fsyncs.
        Log.setLogMetadataEnabled(properties, false);
        // SerialAppends does this with fewer threads.
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgePreservationLogNum(properties, settings.trailingLogs());
        Log.setForceSyncNum(properties, SegmentScanner.MAX_UNSYNCED_ENTRIES);
        Log.setCorruptionPolicy(properties, Log.CorruptionPolicy.EXCEPTION);
        Log.Appender.setBufferByteLimit(properties, valueOf(String.valueOf(MAX_MESSAGE_BYTES)));
        Log.Appender.setBufferElementLimit(properties, settings.maxAppendEntries());
        Log.Appender.setSnapshotChunkSizeMax(properties, valueOf("512KB"));
        Log.Appender.setWaitTimeMin(properties, TimeDuration.ZERO);
    }

    private static TimeDuration time(Duration duration) {
        return TimeDuration.valueOf(duration.toMillis(), TimeUnit.MILLISECONDS);
    }
}
