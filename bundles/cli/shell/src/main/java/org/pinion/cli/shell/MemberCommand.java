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
package org.pinion.cli.shell;

import java.util.List;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.catalogue.Source;
import org.pinion.spi.PeerInfo;

/** {@code peers add}, which the reference's program does not have. */
final class MemberCommand {
    private MemberCommand() {}

    static Command<ShellCall> add() {
        return new Command<>(
                "peers add",
                List.of(Argument.one("peer", Source.PEER)),
                "Adds a peer to the cluster",
                "The peer is given by its ID and must already be reachable from this peer.",
                List.of(Example.of("{} 12D3KooW…", "adds a peer to the cluster")),
                List.of(Encoding.option()),
                call -> {
                    PeerInfo peer = call.client().addPeer(call.peer(call.argument(0), "parsing peer ID"));
                    call.print(
                            call.encoding().isJson()
                                    ? call.json().of(peer)
                                    : call.text().peer(peer));
                });
    }
}
