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
package org.pinion.api.webui;

import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.consensus.Consensus;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/** Lists the members with their names, including stopped ones, and the Raft leader. It asks no other peer. Any thread. */
final class MembersRoute {
    private final Part<PeerNames> names;
    private final Part<Consensus> consensus;

    MembersRoute(Parts parts) {
        names = parts.of(PeerNames.class);
        consensus = parts.of(Consensus.class);
    }

    /** Handles {@code GET /ui/api/members}. */
    CompletionStage<Void> answer(Exchange exchange) {
        PeerNames known = names.get();
        Consensus running = consensus.now();
        Optional<PeerId> leader = running == null ? Optional.empty() : running.leader();
        List<?> members = known.members().stream()
                .map(member -> PlainJson.object("id", member, "name", known.name(member)))
                .toList();
        return ConsoleBodies.answer(
                exchange,
                PlainJson.object("leader", leader.map(PeerId::toString).orElse(""), "members", members));
    }
}
