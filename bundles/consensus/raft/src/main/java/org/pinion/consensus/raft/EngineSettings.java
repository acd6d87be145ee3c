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

/** What the engine is told. Sizes are for a pin set in a small process, not for files. */
final class EngineSettings {
    /** Longest entry; a message may hold some. */
    static final int MAX_ENTRY_BYTES = 1 << 20;

    private static final int MAX_MESSAGE_BYTES = 2 << 20;
    private static final Duration SOONEST = Duration.ofMillis(50);

    private EngineSettings() {}

    static RaftProperties of(Settings settings, Path folder) {
        RaftProperties properties = new RaftProperties();
        RaftConfigKeys.Rpc.setType(properties, new HostRpcType());
        RaftServerConfigKeys.setStorageDir(properties, List.of(folder.toFile()));
        RaftServerConfigKeys.setRemovedGroupsDir(properties, new File(folder.toFile(), "removed"));
        // a process that was stopped for long is no reason to end: it steps down and goes on
        RaftServerConfigKeys.setCloseThreshold(properties, TimeDuration.valueOf(1, TimeUnit.DAYS));
        times(settings, properties);
        log(settings, properties);
        RaftServerConfigKeys.Snapshot.setAutoTriggerEnabled(properties, true);
        RaftServerConfigKeys.Snapshot.setAutoTriggerThreshold(properties, settings.snapshotThreshold());
        RaftServerConfigKeys.ThreadPool.setProxySize(properties, 4);
        RaftServerConfigKeys.ThreadPool.setServerSize(properties, 8);
        RaftServerConfigKeys.ThreadPool.setClientSize(properties, 4);
        return properties;
    }

    private static void times(Settings settings, RaftProperties properties) {
        Duration least = settings.heartbeatTimeout();
        Duration most = least.plus(settings.electionTimeout());
        RaftServerConfigKeys.Rpc.setTimeoutMin(properties, time(least));
        RaftServerConfigKeys.Rpc.setTimeoutMax(properties, time(most));
        // at the start nobody has heard of a leader yet, so there is less to wait for
        Duration first = least.dividedBy(5).compareTo(SOONEST) > 0 ? least.dividedBy(5) : SOONEST;
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMin(properties, time(first));
        RaftServerConfigKeys.Rpc.setFirstElectionTimeoutMax(properties, time(first.multipliedBy(3)));
        // on a busy machine threads wake up late; whoever then takes the leader for lost is refused by those who hear
        // it
        RaftServerConfigKeys.setSleepDeviationThreshold(properties, time(most));
        // the others go first, but when they cannot, nobody else is left
        RaftServerConfigKeys.LeaderElection.setLeaderStepDownWaitTime(properties, time(most));
        // a new member that answers nothing for so long is given up
        RaftServerConfigKeys.setStagingTimeout(properties, time(settings.networkTimeout()));
        RaftServerConfigKeys.Rpc.setRequestTimeout(properties, time(settings.networkTimeout()));
        // a write may be tried again for as long as a leader is waited for, and must not be done twice
        RaftServerConfigKeys.RetryCache.setExpiryTime(
                properties,
                time(settings.waitForLeaderTimeout()
                        .plus(settings.networkTimeout())
                        .multipliedBy(3)));
    }

    private static void log(Settings settings, RaftProperties properties) {
        // the newest two files stay in memory
        Log.setSegmentSizeMax(properties, valueOf("4MB"));
        Log.setPreallocatedSize(properties, valueOf("1MB"));
        Log.setWriteBufferSize(properties, valueOf(MAX_MESSAGE_BYTES + 1024L));
        Log.setSegmentCacheNumMax(properties, 1);
        Log.setSegmentCacheSizeMax(properties, valueOf("4MB"));
        Log.setQueueByteLimit(properties, valueOf("16MB"));
        // an entry for each step of what is committed would be another sync for each change
        Log.setLogMetadataEnabled(properties, false);
        // see Appends
        Log.setAppendEntriesComposeEnabled(properties, false);
        Log.setPurgeUptoSnapshotIndex(properties, true);
        Log.setPurgePreservationLogNum(properties, settings.trailingLogs());
        Log.setForceSyncNum(properties, TornTail.MAX_UNSYNCED_ENTRIES);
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
