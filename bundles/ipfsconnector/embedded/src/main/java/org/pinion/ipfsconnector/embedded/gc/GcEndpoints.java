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
package org.pinion.ipfsconnector.embedded.gc;

import java.util.Comparator;
import java.util.List;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.gc.PeerGcStatus;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.toolkit.query.PeerOutcome;
import org.pinion.toolkit.query.Queries;
import org.pinion.toolkit.query.Query;

/** Shows the garbage collection of all peers, and ends their leases. It needs no embedded node on this peer. */
@Component(service = EndpointProvider.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class GcEndpoints implements EndpointProvider {

    private final Parts parts;
    private final Queries queries;
    private final Part<PeerNames> names;

    @Activate
    public GcEndpoints(BundleContext context) {
        parts = new Parts(context);
        queries = new Queries(parts);
        names = parts.of(PeerNames.class);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<GcEndpoints>> declarations() {
        return List.of(
                Endpoint.get("GcStatus", "/gc/status", "Shows the garbage collection of each peer's IPFS node")
                        .permission(Permission.READ)
                        .response(Documents.array(PeerGcStatus.class))
                        .command(EndpointCommand.of("gc status")
                                .example("{}", "shows when each node last freed space")
                                .describedAs("The state above_watermark means that pinned content alone is above the "
                                        + "watermark. A blocked node cannot tell what is garbage: follow the note, then "
                                        + "run \"ipfs gc\". Kubo is shown as unsupported.")
                                .column("PEER", "peername")
                                .column("STATE", "state")
                                .column("USED", "used_bytes:size")
                                .column("CAPACITY", "capacity_bytes:size")
                                .column("USED %", "used_percent")
                                .column("WATERMARK %", "watermark_percent")
                                .column("LAST RUN", "last.finished")
                                .column("FREED", "last.removed_bytes:size")
                                .column("NOTE", "message"))
                        .jsonOf((self, call) -> self.status()),
                Endpoint.delete(
                                "GcEndLeases",
                                "/gc/leases/{peer}",
                                "Ends the leases that keep the blocks of unpinned uploads on a peer")
                        .permission(Permission.ADMIN)
                        .parameters(
                                Parameter.path("peer", ApiSchema.PEER, "The name or ID of the peer"),
                                Parameter.query(
                                        "force",
                                        ApiSchema.BOOLEAN,
                                        "Includes the adds whose pins may still follow, which can lose their content"))
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("gc end-leases", "peer")
                                .example("{} peer1", "lets the next collection remove abandoned uploads")
                                .describedAs("A running upload that relies on a lease fails, and can be repeated. The "
                                        + "parts that were added with --no-pin have to be added again.")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.endLeases(call.text("peer"), call.flag("force"))));
    }

    private CommandResult endLeases(String idOrName, boolean force) {
        PeerId peer = names.get().resolve(idOrName);
        PeerOutcome<CommandResult> outcome = queries.ask(peer, LeaseRelease.QUERY, new LeaseRelease.Request(force));
        if (outcome.kind() == PeerOutcome.Kind.UNSUPPORTED) {
            throw new ClusterException(
                    ErrorCode.NOT_SUPPORTED, names.get().name(peer) + " uses Kubo, which has no leases");
        }
        return outcome.orThrow();
    }

    /** One row for each member, sorted by name. */
    List<PeerGcStatus> status() {
        PeerNames members = names.get();
        return queries.askAll(members.members(), GcStatus.QUERY, Query.EMPTY).stream()
                .map(outcome -> row(outcome, members.name(outcome.peer())))
                .sorted(Comparator.comparing(PeerGcStatus::peername))
                .toList();
    }

    private static PeerGcStatus row(PeerOutcome<GcStatus.Report> outcome, String name) {
        GcStatus.Report report = outcome.response().orElse(null);
        if (report == null) {
            String state = outcome.isUnknown() ? "unreachable" : "unsupported";
            String message = outcome.isUnknown() ? outcome.error() : "it uses Kubo or IPFS Cluster";
            return new PeerGcStatus(outcome.peer(), name, state, null, null, null, null, null, null, null, message);
        }
        return new PeerGcStatus(
                outcome.peer(),
                name,
                report.state(),
                report.usedBytes(),
                report.capacityBytes(),
                report.usedPercent(),
                report.watermarkPercent(),
                report.runs(),
                report.removedBytes(),
                report.last(),
                report.message());
    }
}
