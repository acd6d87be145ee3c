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
package org.pinion.config.schema;

import static org.pinion.config.schema.SettingKey.addresses;
import static org.pinion.config.schema.SettingKey.bool;
import static org.pinion.config.schema.SettingKey.duration;
import static org.pinion.config.schema.SettingKey.integer;
import static org.pinion.config.schema.SettingKey.of;
import static org.pinion.config.schema.SettingKey.text;

import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.pinion.config.schema.SettingKey.Applies;
import org.pinion.spi.config.ByteSize;

/** The {@code cluster} section. */
final class ClusterSection {
    static final Section SECTION = Section.of(
                    "cluster",
                    "",
                    text("id", "")
                            .about("the peer's id in files older than identity.json")
                            .neverWritten(),
                    text("peername", "")
                            .about("this peer's name; the machine's when empty")
                            .zeroIsDefaultToo(),
                    text("private_key", "")
                            .about("the peer's key in files older than identity.json")
                            .hidden()
                            .neverWritten(),
                    text("secret", "")
                            .about("64 hex digits that all peers of a cluster share; empty: everybody may connect")
                            .hidden(),
                    bool("leave_on_shutdown", false).about("leave the cluster whenever the peer stops"),
                    addresses("listen_multiaddress", "/ip4/0.0.0.0/tcp/9096", "/ip4/0.0.0.0/udp/9096/quic")
                            .about("where the cluster host listens: TCP, WebSocket and, without a secret, quic-v1")
                            .required()
                            .notEmpty("cluster.listen_multiaddress is undefined")
                            .hasTcp("cluster.listen_multiaddress has no address that can be listened on"),
                    addresses("announce_multiaddress").about("addresses told to others instead of the real ones"),
                    addresses("no_announce_multiaddress").about("addresses never told to others"),
                    bool("enable_relay_hop", true)
                            .about("relay for others while the peer is publicly reachable")
                            .orZero(),
                    bool("port_mapping", true)
                            .about("ask the router to let the cluster's port in, by PCP, NAT-PMP or UPnP")
                            .unlessDefault(),
                    integer("connection_manager.high_water", 400)
                            .about("connections above which idle ones are closed")
                            .required()
                            .positive("cluster.connection_manager.high_water is invalid"),
                    integer("connection_manager.low_water", 100)
                            .about("how many are left then")
                            .required()
                            .positive("cluster.connection_manager.low_water is invalid"),
                    duration("connection_manager.grace_period", "2m")
                            .about("younger connections are spared")
                            .required()
                            .notEmpty("cluster.connection_manager.grace_period is invalid"),
                    bool("resource_manager.enabled", true)
                            .about("bound received data and connections")
                            .orZero(),
                    of("resource_manager.memory_limit_bytes", ValueType.UINT, 0L)
                            .about("most memory for received data; 0: chosen by the host"),
                    of("resource_manager.file_descriptors_limit", ValueType.UINT, 0L)
                            .about("most connections at once; 0: chosen by the host"),
                    duration("pubsub.seen_messages_ttl", "30m")
                            .about("how long the ids of messages are remembered")
                            .positive("cluster.pubsub.seen_message_ttl is invalid"),
                    duration("pubsub.heartbeat_interval", "10s")
                            .about("time between heartbeats of gossipsub")
                            .positive("cluster.pubsub.heartbeat_interval is invalid"),
                    integer("pubsub.d_factor", 4)
                            .about("multiplies the sizes of the mesh")
                            .required()
                            .positive("cluster.pubsub.d_factor is invalid"),
                    integer("pubsub.history_gossip", 2)
                            .about("of how many heartbeats messages are gossiped")
                            .required()
                            .positive("cluster.pubsub.history_gossip is invalid"),
                    integer("pubsub.history_length", 6)
                            .about("for how many heartbeats messages are kept")
                            .required()
                            .positive("cluster.pubsub.history_length is invalid"),
                    bool("pubsub.flood_publish", false)
                            .about("send own messages to all peers and not only to the mesh"),
                    interval("dial_peer_timeout", "3s").about("how long one dial may take"),
                    interval("state_sync_interval", "5m").about("time between looks for pins that expired"),
                    interval("pin_recover_interval", "12m").about("time between new tries of pins that failed"),
                    integer("replication_factor_min", -1)
                            .about("fewest copies of a pin that does not say; -1: on every peer")
                            .zeroIsDefaultToo(),
                    integer("replication_factor_max", -1)
                            .about("most copies of a pin that does not say; -1: on every peer")
                            .zeroIsDefaultToo(),
                    duration("monitor_ping_interval", "15s")
                            .about("time between the pings that tell others that this peer lives")
                            .positive("cluster.monitoring_interval is invalid"),
                    interval("peer_watch_interval", "5s").about("time between looks at the set of peers"),
                    duration("mdns_interval", "10s").about("look for peers in the local network; 0s: do not"),
                    bool("pin_only_on_trusted_peers", false).about("give pins only to peers that the consensus trusts"),
                    bool("pin_only_on_untrusted_peers", false).about("give pins only to peers that it does not trust"),
                    bool("disable_repinning", true)
                            .about("leave the pins of dead peers where they are")
                            .orZero(),
                    bool("follower_mode", false)
                            .about("follow the pin set and change nothing in it")
                            .unlessDefault(),
                    text("follower_share", "")
                            .about(
                                    "what a follower takes of the pins that every peer holds: a number of pins, or a size like 100GB; empty: all; not in the reference")
                            .must(
                                    value -> ((String) value).isEmpty() || ByteSize.isOne((String) value),
                                    "a number of pins, or a size like 100GB",
                                    "cluster.follower_share is invalid")
                            .unlessDefault(),
                    text("peerstore_file", "")
                            .about("the file with addresses of peers, below the peer's folder; empty: peerstore")
                            .unlessDefault(),
                    of("peer_addresses", ValueType.ADDRESS_LIST, List.of()).about("peers to stay connected to"),
                    duration("backup.interval", "0s")
                            .about("time between copies of the pin set; 0s: none; not in the reference")
                            .notNegative("cluster.backup.interval is invalid")
                            .unlessDefault(),
                    integer("backup.keep", 7)
                            .about("how many copies are kept")
                            .positive("cluster.backup.keep is invalid")
                            .unlessDefault(),
                    text("backup.folder", "backups")
                            .about("where they are, below the peer's folder")
                            .notEmpty("cluster.backup.folder is empty")
                            .unlessDefault())
            .with(ClusterSection::check)
            .applies(Applies.RESTART, "id", "private_key", "secret")
            .applies(
                    Applies.AGAIN,
                    "listen_multiaddress",
                    "announce_multiaddress",
                    "no_announce_multiaddress",
                    "resource_manager.",
                    "peerstore_file");

    private ClusterSection() {}

    private static SettingKey interval(String path, String fallback) {
        return duration(path, fallback).positive("cluster." + path + " is invalid");
    }

    private static void check(SettingValues values, Map<String, Object> given, Path folder, Section.Complaints out) {
        try {
            ClusterSecretHex.decode(values.text("secret"));
        } catch (IllegalArgumentException e) {
            out.add("secret", "64 hex digits, or empty for an open network", ClusterSecretHex.CONFIG + e.getMessage());
        }
        if (values.integer("connection_manager.low_water") > values.integer("connection_manager.high_water")) {
            out.add(
                    "connection_manager.low_water",
                    "at most high_water = " + values.integer("connection_manager.high_water"),
                    "cluster.connection_manager.low_water is greater than high_water",
                    "connection_manager.high_water");
        }
        String replication =
                replication(values.integer("replication_factor_min"), values.integer("replication_factor_max"));
        if (!replication.isEmpty()) {
            out.add(
                    "replication_factor_min",
                    "-1 like replication_factor_max, or from 1 up to replication_factor_max = "
                            + values.integer("replication_factor_max"),
                    replication,
                    "replication_factor_max");
        }
        if (values.bool("pin_only_on_trusted_peers") && values.bool("pin_only_on_untrusted_peers")) {
            out.add(
                    "pin_only_on_untrusted_peers",
                    "false while pin_only_on_trusted_peers is true",
                    "cluster.pin_only_on_trusted_peers and pin_only_on_untrusted_peers cannot both be true",
                    "pin_only_on_trusted_peers");
        }
    }

    /** The reference's message; empty = fine. Neither is 0: that means the default. */
    private static String replication(long min, long max) {
        if (min > max) {
            return "cluster.replication_factor_min is larger than max";
        }
        if (min < -1) {
            return "cluster.replication_factor_min is wrong";
        }
        return (min == -1) != (max == -1)
                ? "cluster.replication_factor_min and max must be -1 when one of them is"
                : "";
    }
}
