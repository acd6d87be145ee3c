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
package org.pinion.maintenance.repair;

import java.util.List;
import org.pinion.json.document.Documents;
import org.pinion.json.model.repair.PeerState;
import org.pinion.json.model.repair.RepairPause;
import org.pinion.json.model.repair.RepairStatus;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;

/** The routes and commands of this bundle. */
final class RepairEndpoints {
    private static final String TAG = "Repair";
    private static final String ROW = "{name} is {state}: {message}";
    private static final Parameter PEER = Parameter.path("peer", ApiSchema.PEER, "A peer ID or name");
    private static final Parameter WAIT = Parameter.query(
            "wait", ApiSchema.BOOLEAN, "Reports the progress about once a second until the peer is safe to remove");

    private RepairEndpoints() {}

    static List<Endpoint> of(RepairCommands commands) {
        return Declaration.bind(declarations(), commands);
    }

    static List<Declaration<RepairCommands>> declarations() {
        return List.of(
                Endpoint.get("RepairStatus", "/repair", "Shows what the replica controller is doing")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .response(Documents.json(RepairStatus.class))
                        .command(EndpointCommand.of("repair status")
                                .example("{}", "shows whether copies are being replaced")
                                .describedAs("One peer at a time, the controller, carries out repairs, drains and "
                                        + "rebalances. A move drops its source only after the target has pinned. The pins"
                                        + " with the fewest copies go first.")
                                .shownAs("{message}"))
                        .jsonOf((commands, call) -> commands.status()),
                Endpoint.post("RepairPause", "/repair/pause", "Starts no more repairs, drains or rebalance moves")
                        .tag(TAG)
                        .response(Documents.json(RepairPause.class))
                        .command(EndpointCommand.of("repair pause")
                                .example("{}", "holds all moves until \"repair resume\"")
                                .shownAs("{message}"))
                        .jsonOf((commands, call) -> commands.setPaused(true)),
                Endpoint.post("RepairResume", "/repair/resume", "Ends a pause of the moves")
                        .tag(TAG)
                        .response(Documents.json(RepairPause.class))
                        .command(EndpointCommand.of("repair resume")
                                .example("{}", "lets the moves continue")
                                .shownAs("{message}"))
                        .jsonOf((commands, call) -> commands.setPaused(false)),
                Endpoint.get("PeerStates", "/repair/peers", "Lists the states of the peers and the progress of drains")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .response(Documents.lines(PeerState.class))
                        .command(EndpointCommand.of("peers states")
                                .example("{}", "shows whether a peer is safe to remove")
                                .describedAs(
                                        "A peer is safe to remove when no pin is allocated to it, its former pins have "
                                                + "their minimum of complete copies elsewhere, and each pin that is allocated "
                                                + "everywhere has a copy on a peer that stays. Its trash is not moved.")
                                .column("NAME", "name")
                                .column("ID", "peer")
                                .column("STATE", "state")
                                .column("DETAILS", "message"))
                        .jsonOf((commands, call) -> commands.peers()),
                leave(
                        "PeerDrain",
                        "drain",
                        "Moves a peer's pins to other peers and allocates no new ones to it",
                        "empties peer3, and waits until it is safe to remove"),
                leave(
                        "PeerRetire",
                        "retire",
                        "Gives a peer up for good and replaces its copies at once",
                        "replaces the copies of peer3, whose machine is lost"),
                Endpoint.post(
                                "PeerResume",
                                "/repair/peers/{peer}/resume",
                                "Makes a draining or retired peer active again")
                        .tag(TAG)
                        .parameters(PEER)
                        .response(Documents.json(PeerState.class))
                        .command(EndpointCommand.of("peers resume", "peer")
                                .example("{} peer3", "allocates pins to peer3 again")
                                .shownAs(ROW))
                        .jsonOf((commands, call) -> commands.resume(call.text("peer"))));
    }

    private static Declaration<RepairCommands> leave(String name, String verb, String summary, String remark) {
        return Endpoint.post(name, "/repair/peers/{peer}/" + verb, summary)
                .tag(TAG)
                .parameters(PEER, WAIT)
                .response(Documents.lines(PeerState.class))
                .command(EndpointCommand.of("peers " + verb, "peer")
                        .example("{} --wait peer3", remark)
                        .shownAs(ROW))
                .jsonOf((commands, call) ->
                        commands.leave(call.text("peer"), verb.equals("retire"), call.flag("wait")));
    }
}
