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
package org.pinion.client;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.IpfsId;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.consensus.QuorumState;
import org.pinion.spi.health.ClusterProblem;

/** What stands in the tables of ctl and the shell: the names of the columns, and the cells of each item. Pure. */
public final class TableRows {
    /** Columns of {@link #status}. */
    public static final List<String> STATUS = List.of("cid", "name", "peer", "status", "since", "attempts", "error");
    /** Columns of {@link #pin}. */
    public static final List<String> PIN =
            List.of("cid", "name", "type", "mode", "copies", "peers", "added", "expires", "metadata");
    /** Columns of {@link #peer}. */
    public static final List<String> PEER = List.of("name", "id", "sees", "version", "ipfs", "error");

    /** Columns of {@link #quorum}. */
    public static final List<String> QUORUM = List.of("peer", "role", "last", "applied", "lag", "snapshot", "error");

    /** Columns of {@link #problems}. */
    public static final List<String> PROBLEMS = List.of("code", "peer", "since", "until", "problem");

    private TableRows() {}

    /** A row for each problem. */
    public static List<List<String>> problems(List<ClusterProblem> problems) {
        return problems.stream()
                .map(problem -> List.of(
                        problem.code(),
                        problem.peername().isEmpty() ? problem.peer().toString() : problem.peername(),
                        time(problem.since()),
                        time(problem.until()),
                        problem.text().replaceAll("\\s+", " ")))
                .toList();
    }

    /** A row for each member. */
    public static List<List<String>> quorum(QuorumState state) {
        return state.members().stream()
                .map(member -> {
                    boolean answers = member.error().isEmpty();
                    return List.of(
                            member.peer().toString(),
                            isLeader(member.peer(), state.leader()) ? "leader" : "follower",
                            answers ? Long.toString(member.last()) : "",
                            answers ? Long.toString(member.applied()) : "",
                            answers ? Long.toString(member.lag()) : "",
                            answers ? Long.toString(member.snapshot()) : "",
                            member.error().replaceAll("\\s+", " "));
                })
                .toList();
    }

    /** A row for each peer. */
    public static List<List<String>> status(GlobalPinInfo info) {
        List<List<String>> rows = new ArrayList<>();
        info.peers()
                .forEach((peer, status) -> rows.add(List.of(
                        info.cid().toString(),
                        info.name(),
                        status.peername().isEmpty() ? peer.toString() : status.peername(),
                        status.status().text().toUpperCase(Locale.ROOT),
                        time(status.timestamp()),
                        Integer.toString(status.attemptCount()),
                        status.error().replaceAll("\\s+", " "))));
        return rows;
    }

    /** One row. */
    public static List<List<String>> pin(Pin pin) {
        PinOptions options = pin.options();
        boolean everywhere = pin.isEverywhere();
        return List.of(List.of(
                pin.cid().toString(),
                options.name(),
                pin.type().text(),
                options.mode().text(),
                everywhere ? "all" : options.replicationMin() + "-" + options.replicationMax(),
                everywhere ? "all" : Integer.toString(pin.allocations().size()),
                time(pin.timestamp()),
                time(options.expireAt()),
                options.metadata().entrySet().stream().map(Object::toString).collect(Collectors.joining(" "))));
    }

    /**
     * One row.
     *
     * @param leader is marked behind its name; null = there is none
     */
    public static List<List<String>> peer(PeerInfo peer, @Nullable PeerId leader) {
        IpfsId ipfs = peer.ipfs();
        boolean alone = !peer.error().isEmpty();
        String error = alone ? peer.error() : ipfs == null ? "" : ipfs.error();
        return List.of(List.of(
                isLeader(peer.id(), leader) ? (peer.peername() + " (leader)").strip() : peer.peername(),
                peer.id().toString(),
                alone ? "" : Integer.toString(peer.clusterPeers().size() - 1),
                peer.version(),
                ipfs == null || ipfs.id() == null ? "" : ipfs.id().toString(),
                error));
    }

    private static boolean isLeader(PeerId peer, @Nullable PeerId leader) {
        return leader != null && leader.equals(peer);
    }

    /** One row. */
    public static List<List<String>> peer(PeerInfo peer) {
        return peer(peer, null);
    }

    /** In UTC to the second: as text it sorts like the times do. */
    public static String time(@Nullable Instant when) {
        return when == null ? "" : when.truncatedTo(ChronoUnit.SECONDS).toString();
    }
}
