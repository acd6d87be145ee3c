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
package org.pinion.client.catalogue;

import java.io.PrintStream;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.client.ApiException;
import org.pinion.client.TableRows;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.command.Option;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.SettingDifference;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.flow.Cursor;

/** Identity, version, membership. */
final class PeerCommands {
    private PeerCommands() {}

    static List<Command<CommandRun>> all() {
        return List.of(
                new Command<>(
                        "id",
                        List.of(),
                        "Shows the identity of the peer",
                        "Shows the ID, name and addresses of the peer and of its IPFS node.",
                        List.of(Example.of("{}", "shows the identity of the peer and of its IPFS node")),
                        List.of(),
                        PeerCommands::id),
                new Command<>(
                        "version",
                        List.of(),
                        "Shows the version of the peer",
                        "Shows the compatible IPFS Cluster version, followed by a plus sign and the Pinion version.",
                        List.of(Example.of("{}", "shows the peer's version")),
                        List.of(),
                        PeerCommands::version),
                new Command<>(
                        "peers ls",
                        List.of(),
                        "Lists all peers",
                        """
                        Requests the identity of every peer and prints the responses as they arrive. Unreachable peers \
                        come last, each with its error.
                        """,
                        List.of(Example.of("{} --sort name", "lists all peers, unreachable ones with their error")),
                        ListFormat.options("id", "name", "version"),
                        call -> listing(call).showAll(call, call.client().peers())),
                new Command<>(
                        "peers rm",
                        List.of(Argument.one("peer ID|name", Source.PEER)),
                        "Removes a peer from the cluster",
                        """
                        A peer that is running is drained first: its pins are moved to other peers, and the command waits \
                        until they are pinned there. If they cannot be, it fails with the number of pins at risk. A peer that \
                        is unreachable is removed at once, and the pins left with too few copies are counted. The command \
                        also fails while moves are paused or outside their hours; running it again continues the drain.

                        The peer is then distrusted, erases its configuration and the cluster's secrets, and stops. With --force, or if \
                        it does not confirm that, the members replace them instead, which also cuts off S3 clients, share links \
                        and the receivers of webhooks. The command says what those have to do. Under crdt, half of the members must be reachable, rounded up and not counting \
                        that peer, or the command refuses. A peer of IPFS Cluster is only drained, and the command fails.
                        """,
                        List.of(Example.of("{} 12D3KooW…", "drains a peer and ends its membership")),
                        List.of(
                                Option.flag(
                                        "do not wait for the pins to move or for other members, and replace the cluster's secrets; content can be lost",
                                        "force"),
                                Option.flag(
                                        "replace no secrets, because the peer's disks are destroyed or in safe hands",
                                        "keep-secrets")),
                        PeerCommands::remove),
                new Command<>(
                        "config diff",
                        List.of(Argument.one("peer ID|name", Source.PEER)),
                        "Lists cluster-wide settings that differ on another peer",
                        """
                        Compares the settings that should be the same throughout a cluster, such as replication \
                        factors, trusted peers and allocation metrics, between the contacted peer and another one. \
                        Secrets are neither compared nor shown. Pinion peers only.
                        """,
                        List.of(Example.of(
                                "{} 12D3KooW…", "lists the cluster-wide settings that differ between two peers")),
                        List.of(),
                        PeerCommands::compare),
                new Command<>(
                        "follower-template",
                        List.of(),
                        "Prints the configuration to publish for followers",
                        """
                        Prints a service.json for ipfs-cluster-follow, and warnings on standard error. It contains the \
                        cluster secret, but no private keys and no API credentials. Refused under raft and when a trusted \
                        peer trusts everybody. Unless the REST API has credentials, run it on the peer's machine. For Pinion \
                        peers only.
                        """,
                        List.of(Example.of("{}", "prints the service.json that followers of this cluster need")),
                        List.of(),
                        PeerCommands::followerTemplate));
    }

    private static void followerTemplate(CommandRun call) {
        FollowerTemplate template = call.client().followerTemplate();
        call.print(template.json() + "\n");
        call.output().flush();
        // A warning can quote another peer's error, which must not control the terminal.
        template.warnings()
                .forEach(warning ->
                        call.surroundings().progress().println("warning: " + warning.replaceAll("\\p{Cc}", " ")));
    }

    /** Reports on standard error only, because scripts expect no output from this command. */
    private static void remove(CommandRun call) {
        String peer = call.argument(0);
        PrintStream err = call.surroundings().progress();
        PeerRemoval.Progress last = new PeerRemoval.Progress(0, 0, 0, false);
        try (Cursor<PeerRemoval.Progress> removal = startRemoval(call, peer)) {
            for (PeerRemoval.Progress now = removal.next(); now != null; now = removal.next()) {
                if (now.moved() != last.moved() || now.remaining() != last.remaining()) {
                    err.println("pins moved: " + now.moved() + ", remaining: " + now.remaining());
                }
                last = call.unlessInterrupted(now);
            }
        } finally {
            if (!last.notice().isEmpty()) {
                err.println(peer + ": " + last.notice());
            }
            if (last.underReplicated() > 0) {
                err.println(
                        "pins left with fewer complete copies than replication_factor_min: " + last.underReplicated()
                                + "; \"status --filter queued,pinning,error\" lists those that other peers are trying to fetch");
            }
        }
    }

    /** The peer resolves names, because it also knows the members that are offline. */
    private static Cursor<PeerRemoval.Progress> startRemoval(CommandRun call, String peer) {
        if (peer.isEmpty()) {
            return call.client().removePeer(call.peer(peer, "parsing peer ID"), call.flag("force"));
        }
        try {
            return call.client().removePeer(peer, call.flag("force"), call.flag("keep-secrets"));
        } catch (ApiException e) {
            throw e.code() == 400 && String.valueOf(e.getMessage()).contains("error decoding")
                    ? call.wrong(
                            "parsing peer ID", String.valueOf(e.getMessage()).replace("error decoding peer ID: ", ""))
                    : e;
        }
    }

    private static void compare(CommandRun call) {
        List<SettingDifference> differences =
                call.client().compareSettings(call.peer(call.argument(0), "parsing peer ID"));
        if (call.encoding().isJson()) {
            call.print(call.json().of(differences));
        } else if (differences.isEmpty()) {
            call.print("no differences\n");
        } else {
            call.table(
                    List.of("setting", "here", "there"),
                    differences.stream()
                            .map(one -> List.of(one.key(), shown(one.here()), shown(one.there())))
                            .toList());
        }
    }

    private static String shown(String value) {
        return value.isEmpty() ? "-" : value;
    }

    private static void id(CommandRun call) {
        print(call, call.client().id());
    }

    /** Prints one peer. */
    static void print(CommandRun call, PeerInfo peer) {
        call.print(call.encoding().isJson() ? call.json().of(peer) : call.text().peer(peer));
    }

    private static ListFormat<PeerInfo> listing(CommandRun call) {
        PeerId leader = call.encoding() == Encoding.TABLE || call.isForPeople() ? leader(call) : null;
        return new ListFormat<>(
                call.text()::peer,
                call.json()::of,
                TableRows.PEER,
                peer -> TableRows.peer(peer, leader),
                Map.of("id", peer -> peer.id().toString(), "name", PeerInfo::peername, "version", PeerInfo::version));
    }

    /** Null where there is none: most clusters have no use for one, and some peers do not know the question. */
    private static @Nullable PeerId leader(CommandRun call) {
        try {
            return call.client().quorum().leader();
        } catch (RuntimeException noRaft) {
            return null;
        }
    }

    private static void version(CommandRun call) {
        String version = call.client().version();
        call.print(call.encoding().isJson() ? call.json().of(Map.of("version", version)) : version + "\n");
    }
}
