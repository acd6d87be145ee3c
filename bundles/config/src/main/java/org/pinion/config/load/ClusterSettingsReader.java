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
package org.pinion.config.load;

import java.util.List;
import org.pinion.config.schema.SettingValues;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.BackupSettings;
import org.pinion.spi.config.internal.ClusterSettings;
import org.pinion.spi.config.internal.ClusterSettings.Connections;
import org.pinion.spi.config.internal.ClusterSettings.PinOnly;
import org.pinion.spi.config.internal.ClusterSettings.Pubsub;
import org.pinion.spi.config.internal.ClusterSettings.Resources;
import org.pinion.spi.config.internal.FollowerShare;
import org.pinion.spi.config.internal.JoinSettings;

/** Makes the record of the checked {@code cluster} section. */
public final class ClusterSettingsReader {
    private ClusterSettingsReader() {}

    public static BackupSettings backups(SettingValues cluster) {
        return new BackupSettings(
                cluster.duration("backup.interval"), cluster.small("backup.keep"), cluster.text("backup.folder"));
    }

    /** Only followers have one: else pins would lack copies that somebody counts on. */
    public static FollowerShare share(SettingValues cluster) {
        return cluster.bool("follower_mode") ? FollowerShare.parse(cluster.text("follower_share")) : FollowerShare.ALL;
    }

    public static ClusterSettings of(SettingValues cluster, DaemonFlags flags) {
        return new ClusterSettings(
                cluster.text("peername"),
                cluster.bool("leave_on_shutdown") || flags.leave(),
                addresses(cluster, "listen_multiaddress"),
                addresses(cluster, "announce_multiaddress"),
                addresses(cluster, "no_announce_multiaddress"),
                new Connections(
                        cluster.small("connection_manager.high_water"),
                        cluster.small("connection_manager.low_water"),
                        cluster.duration("connection_manager.grace_period")),
                new Resources(
                        cluster.bool("resource_manager.enabled"),
                        cluster.integer("resource_manager.memory_limit_bytes"),
                        cluster.integer("resource_manager.file_descriptors_limit")),
                new Pubsub(
                        cluster.duration("pubsub.seen_messages_ttl"),
                        cluster.duration("pubsub.heartbeat_interval"),
                        cluster.small("pubsub.d_factor"),
                        cluster.small("pubsub.history_gossip"),
                        cluster.small("pubsub.history_length"),
                        cluster.bool("pubsub.flood_publish")),
                cluster.duration("dial_peer_timeout"),
                cluster.duration("state_sync_interval"),
                cluster.duration("pin_recover_interval"),
                cluster.small("replication_factor_min"),
                cluster.small("replication_factor_max"),
                cluster.duration("monitor_ping_interval"),
                cluster.duration("peer_watch_interval"),
                cluster.duration("mdns_interval"),
                pinOnly(cluster),
                cluster.bool("disable_repinning"),
                cluster.bool("follower_mode"),
                addresses(cluster, "peer_addresses"),
                peerstore(cluster),
                flags.bootstrap());
    }

    /** Name of the peerstore file, always below the peer's folder, as in the reference. */
    public static String peerstore(SettingValues cluster) {
        String name = cluster.text("peerstore_file");
        while (name.startsWith("/")) {
            name = name.substring(1);
        }
        return name.isEmpty() ? "peerstore" : name;
    }

    private static List<Multiaddr> addresses(SettingValues cluster, String path) {
        return cluster.texts(path).stream().map(Multiaddr::parse).toList();
    }

    private static PinOnly pinOnly(SettingValues cluster) {
        if (cluster.bool("pin_only_on_trusted_peers")) {
            return PinOnly.TRUSTED;
        }
        return cluster.bool("pin_only_on_untrusted_peers") ? PinOnly.UNTRUSTED : PinOnly.ALL;
    }

    /** How the peer of a revision joins its cluster. */
    public static JoinSettings joining(ConfigRevision revision, DaemonFlags flags) {
        SettingValues cluster = revision.loaded().values("cluster");
        String consensus = revision.runs("consensus.raft") ? "consensus.raft" : "consensus.crdt";
        if (cluster.bool("follower_mode") || !revision.runs(consensus)) {
            return JoinSettings.NONE;
        }
        boolean isInstalled = revision.loaded().schema().find(consensus).isPresent();
        List<String> listed = isInstalled ? revision.wanted(consensus).texts("trusted_peers") : List.of();
        return new JoinSettings(
                cluster.bool("closed_until_joined"),
                isInstalled
                        && revision.wanted(consensus).bool("admit_by_secret")
                        && !listed.contains(SettingValues.ANY_PEER),
                !listed.isEmpty(),
                !flags.noTrust());
    }
}
