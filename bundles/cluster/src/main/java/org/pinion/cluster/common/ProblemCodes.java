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

/** The codes of the problems that this bundle reports. Users, alerts and pings rely on them, so they never change. */
public final class ProblemCodes {
    /** The pings of a member have stopped. */
    public static final String PEER_AWAY = "peer-away";

    /** The IPFS node of a peer does not respond. */
    public static final String IPFS_AWAY = "ipfs-away";

    /** The IPFS node of a peer has no free space. */
    public static final String DISK_FULL = "disk-full";

    /** A live member lacks a metric that the allocator needs. */
    public static final String METRICS_MISSING = "metrics-missing";

    /** No peer can be chosen for a new pin. */
    public static final String ALLOCATION_IMPOSSIBLE = "allocation-impossible";

    /** Some pins have fewer complete copies than their minimum replication factor. */
    public static final String TOO_FEW_COPIES = "too-few-copies";

    /** The clocks of members differ. */
    public static final String CLOCKS_APART = "clocks-apart";

    /** A peer has the network secret of this cluster but belongs to another one. */
    public static final String CLUSTER_DIFFERS = "cluster-differs";

    /** A known peer has another network secret. */
    public static final String SECRET_DIFFERS = "secret-differs";

    /** A peer of Pinion has another protocol version. */
    public static final String PROTOCOL_DIFFERS = "protocol-differs";

    /** A member is less private than the cluster, and therefore holds no content. */
    public static final String PRIVACY_DIFFERS = "privacy-differs";

    /** Members of a CRDT cluster that accept writes do not all trust each other. */
    public static final String TRUST_MISSING = "trust-missing";

    /** A peer has other values than most members for settings that the cluster policy could set. */
    public static final String SETTINGS_DIFFER = "settings-differ";

    /** This peer has not reached a member of its cluster yet, or the members do not admit it. */
    public static final String NOT_JOINED = "not-joined";

    /** The cluster has users, and a trusted member does not enforce their roles. */
    public static final String ROLES_NOT_ENFORCED = "roles-not-enforced";

    /** A follower is a member, and every peer with the cluster secret is trusted. */
    public static final String FOLLOWERS_TRUSTED = "followers-trusted";

    /** Two processes use the same peer id. */
    public static final String IDENTITY_DUPLICATED = "identity-duplicated";

    /** Peers outside the local network cannot connect to the cluster host. */
    public static final String UNREACHABLE = "unreachable";

    /** The last backup of the pin set failed. */
    public static final String BACKUP_FAILED = "backup-failed";

    /** This peer cannot release receipts of finished writes. */
    public static final String RECEIPTS_STUCK = "receipts-stuck";

    private ProblemCodes() {}
}
