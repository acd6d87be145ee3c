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
package org.pinion.api.restapi;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.spi.ClusterException;
import org.pinion.spi.cluster.PeerRemoval;
import org.pinion.spi.cluster.internal.Peers;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/** Identity, version and membership. */
final class PeerRoutes {
    private static final int MAX_BODY_BYTES = 64 << 10;

    private final Part<Peers> peers;
    private final Part<PeerRemoval> removals;
    private final Part<PeerNames> names;
    private final Executors executors;

    PeerRoutes(Parts parts, Executors executors) {
        peers = parts.of(Peers.class);
        removals = parts.of(PeerRemoval.class);
        names = parts.of(PeerNames.class);
        this.executors = executors;
    }

    static List<Declaration<PeerRoutes>> declarations() {
        return List.of(
                Endpoint.get("ID", "/id", "Returns the identity of this peer")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .response(Responses.PEER)
                        .rawOf((self, exchange) ->
                                Replies.later(exchange, self.peers.call(all -> all.id()), JsonBuffer::json)),
                Endpoint.get("Version", "/version", "Returns the version of this peer")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .response(Payload.json(Schemas.VERSION))
                        .rawOf((self, exchange) -> Replies.json(exchange, Map.of("version", Versions.FULL))),
                Endpoint.get("Peers", "/peers", "Lists the peers of the cluster")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.READ)
                        .callerScoped()
                        .response(Responses.PEERS)
                        .rawOf((self, exchange) -> Replies.lines(
                                self.executors, exchange, self.peers.get().list(), JsonBuffer::json)),
                Endpoint.get(
                                "SettingDifferences",
                                "/config/diff/{peer}",
                                "Lists cluster-wide settings that differ on another peer")
                        .tag(Tags.PINION)
                        .permission(Permission.ADMIN)
                        .parameters(Parameter.path("peer", ApiSchema.PEER, "The name or ID of a peer"))
                        .response(Responses.SETTING_DIFFERENCES)
                        .rawOf(PeerRoutes::compare),
                Endpoint.post("PeerAdd", "/peers", "Adds a peer to the cluster")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.ADMIN)
                        .request(Payload.json(Schemas.PEER_ADD))
                        .response(Responses.PEER)
                        .rawOf(PeerRoutes::add),
                Endpoint.delete("PeerRemove", "/peers/{peer}", "Moves a peer's pins to other peers, then removes it")
                        .tag(Tags.REFERENCE)
                        .permission(Permission.ADMIN)
                        .parameters(
                                Parameter.path("peer", "A peer ID, or a member's name (Pinion)"),
                                Parameter.query(
                                        "force",
                                        ApiSchema.BOOLEAN,
                                        "Does not wait for the pins to move; content can be lost (Pinion)"),
                                Parameter.query(
                                        "keep-secrets",
                                        ApiSchema.BOOLEAN,
                                        "Replaces no secrets, because the peer's disks are destroyed or in safe hands (Pinion)"),
                                Parameter.query(
                                        "progress",
                                        ApiSchema.BOOLEAN,
                                        "Reports progress about once a second instead of status 204 (Pinion)"))
                        .response(Responses.REMOVAL_PROGRESS)
                        .rawOf(PeerRoutes::remove),
                Endpoint.post(
                                "PeersRecover",
                                "/peers/recover",
                                "Goes on with the surviving Raft members when the majority is gone for good")
                        .tag(Tags.PINION)
                        .permission(Permission.ADMIN)
                        .parameters(Parameter.query(
                                "force",
                                ApiSchema.BOOLEAN,
                                "Confirms that the members that do not respond will never run again"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("peers recover")
                                .example("{}", "names the members that would be removed, and changes nothing")
                                .example("{} --force", "removes them, so that the survivors elect a leader")
                                .describedAs(
                                        "Run it at any survivor, with all survivors running. It keeps every write that one of them has. Writes that only the lost members had are gone, even if they were acknowledged.")
                                .shownAs("{message}"))
                        .jsonOf((self, call) ->
                                new CommandResult(self.removals.get().recover(call.flag("force")))));
    }

    private CompletionStage<Void> add(Exchange exchange) throws IOException {
        byte[] body = exchange.body().readNBytes(MAX_BODY_BYTES + 1);
        if (body.length > MAX_BODY_BYTES) {
            throw PinParameters.bad("body is larger than " + MAX_BODY_BYTES + " bytes");
        }
        // Go matches keys in any case.
        Map<String, @Nullable Object> fields = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        fields.putAll(CheckedCall.readObject(body));
        PeerId peer = peer(fields.get("peer_id") instanceof String text ? text : "");
        return Replies.later(exchange, peers.call(all -> all.add(peer)), JsonBuffer::json);
    }

    private CompletionStage<Void> compare(Exchange exchange) {
        PeerId peer = peer(exchange.request().variable("peer"));
        return Replies.later(exchange, peers.call(all -> all.compareSettings(peer)), JsonBuffer::json);
    }

    private CompletionStage<Void> remove(Exchange exchange) {
        PeerId peer = member(exchange.request().variable("peer"));
        boolean force = StateRoutes.flag(exchange.request(), "force");
        boolean keepSecrets = StateRoutes.flag(exchange.request(), "keep-secrets");
        if (StateRoutes.flag(exchange.request(), "progress")) {
            return Replies.lines(executors, exchange, removals.get().start(peer, force, keepSecrets), JsonBuffer::json);
        }
        if (!force && !keepSecrets) {
            return peers.call(all -> all.remove(peer)).thenCompose(done -> Replies.empty(exchange));
        }
        // reading the cursor does the work
        removals.get().start(peer, force, keepSecrets).forEach(progress -> {});
        return Replies.empty(exchange);
    }

    private PeerId member(String idOrName) {
        PeerNames members = names.now();
        if (members == null) {
            return peer(idOrName);
        }
        try {
            return members.resolve(idOrName);
        } catch (ClusterException e) {
            throw PinParameters.bad("error decoding peer ID: " + e.getMessage());
        }
    }

    private static PeerId peer(String text) {
        try {
            return PeerId.parse(text);
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad("error decoding peer ID: " + e.getMessage());
        }
    }
}
