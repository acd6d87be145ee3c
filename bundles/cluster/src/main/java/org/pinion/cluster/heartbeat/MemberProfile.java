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
package org.pinion.cluster.heartbeat;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.zip.CRC32;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.PolicySettings;
import org.pinion.toolkit.internal.RemovalState;

/**
 * What a peer announces in its pings about its role in the cluster. Peers of IPFS Cluster
 * announce nothing, and neither does a peer whose consensus component is not running.
 *
 * @param cluster {@value #RAFT}, or {@value #CRDT} and the cluster's name; empty if not announced
 * @param role whether the peer writes to the pin set
 * @param repins whether the peer reallocates the pins of failed peers
 * @param authenticates whether the peer's APIs enforce users and roles; announced under any consensus
 * @param jobs the shared jobs that the peer offers to run
 * @param settings a digest of the settings that members compare; empty if not announced
 * @param run differs after every start of the peer; empty if not announced
 * @param removals the {@linkplain RemovalState#digest digest of the removals} under CRDT; empty if not announced
 * @param issuesReceipts whether the peer stores copies under receipts
 */
public record MemberProfile(
        String cluster,
        Role role,
        boolean repins,
        boolean authenticates,
        List<String> jobs,
        String settings,
        String run,
        String removals,
        boolean issuesReceipts) {
    public static final MemberProfile UNKNOWN = new MemberProfile("", Role.UNKNOWN, false);

    static final String RAFT = "raft";
    static final String CRDT = "crdt:";

    public MemberProfile {
        jobs = List.copyOf(jobs);
    }

    /** The profile of a peer that has no users. */
    public MemberProfile(String cluster, Role role, boolean repins) {
        this(cluster, role, repins, false, List.of(), "", "", "", false);
    }

    public MemberProfile withAuthentication(boolean inUse) {
        return new MemberProfile(cluster, role, repins, inUse, jobs, settings, run, removals, issuesReceipts);
    }

    public MemberProfile withJobs(List<String> offers) {
        return new MemberProfile(cluster, role, repins, authenticates, offers, settings, run, removals, issuesReceipts);
    }

    MemberProfile withSettings(String digest) {
        return new MemberProfile(cluster, role, repins, authenticates, jobs, digest, run, removals, issuesReceipts);
    }

    MemberProfile withReceipts(boolean issues) {
        return new MemberProfile(cluster, role, repins, authenticates, jobs, settings, run, removals, issues);
    }

    MemberProfile withRun(String id) {
        return new MemberProfile(cluster, role, repins, authenticates, jobs, settings, id, removals, issuesReceipts);
    }

    MemberProfile withRemovals(String digest) {
        return new MemberProfile(cluster, role, repins, authenticates, jobs, settings, run, digest, issuesReceipts);
    }

    /** The digest of a peer's settings, which only has to reveal accidental differences; empty for null. */
    public static String digest(@Nullable PolicySettings settings) {
        if (settings == null) {
            return "";
        }
        CRC32 digest = new CRC32();
        digest.update(settings.compared().toString().getBytes(StandardCharsets.UTF_8));
        return Long.toHexString(digest.getValue());
    }

    /** Whether a peer changes the pin set. */
    public enum Role {
        WRITER("writer"),
        FOLLOWER("follower"),
        UNKNOWN("");

        private final String text;

        Role(String text) {
            this.text = text;
        }

        String text() {
            return text;
        }

        static Role of(String text) {
            return Arrays.stream(values())
                    .filter(role -> role.text.equals(text))
                    .findFirst()
                    .orElse(UNKNOWN);
        }
    }

    /** The profile of a peer with these settings; {@code cluster} is as in the record. */
    static MemberProfile of(String cluster, ClusterSettings settings) {
        if (cluster.isEmpty()) {
            return UNKNOWN;
        }
        return settings.followerMode()
                ? new MemberProfile(cluster, Role.FOLLOWER, false)
                : new MemberProfile(cluster, Role.WRITER, !settings.disableRepinning());
    }
}
