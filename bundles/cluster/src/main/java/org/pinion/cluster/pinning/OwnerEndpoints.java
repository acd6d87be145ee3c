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
package org.pinion.cluster.pinning;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.BlockingWaits;
import org.pinion.cluster.owners.Ownership;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.json.document.Documents;
import org.pinion.json.model.CommandResult;
import org.pinion.json.model.owners.PinOwner;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinTerms;

/** The routes and commands for the owners of a pin. */
final class OwnerEndpoints implements EndpointProvider {
    private static final String TAG = "owners";

    private final PinsetService pinset;
    private final PinWriter pins;

    OwnerEndpoints(PinsetService pinset, PinWriter pins) {
        this.pinset = pinset;
        this.pins = pins;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<OwnerEndpoints>> declarations() {
        Parameter cid = Parameter.path("cid", ApiSchema.CID, "The CID or name of a pin");
        return List.of(
                Endpoint.get("PinOwners", "/owners/{cid}", "Lists who wants a pin, and on which terms")
                        .tag(TAG)
                        .permission(Permission.READ)
                        .parameters(cid)
                        .response(Documents.lines(PinOwner.class))
                        .command(EndpointCommand.of("pin owners", "cid")
                                .example("{} photos", "lists who keeps the pin named photos")
                                .column("KIND", "kind")
                                .column("OWNER", "owner")
                                .column("MIN", "replication_factor_min")
                                .column("MAX", "replication_factor_max")
                                .column("MODE", "mode")
                                .column("EXPIRES", "expire_at")
                                .column("NAME", "name"))
                        .jsonOf((self, call) -> self.list(cid(call))),
                Endpoint.post(
                                "AdoptPin",
                                "/owners/{cid}/adopt",
                                "Puts the operator in the place of a pin's owners whose records or bundle are lost")
                        .tag(TAG)
                        .parameters(cid)
                        .response(Documents.json(CommandResult.class))
                        .command(EndpointCommand.of("pin adopt", "cid")
                                .example("{} photos", "takes over the pin named photos, so that it can be unpinned")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> new CommandResult("the operator now owns "
                                + BlockingWaits.awaitWrite(self.pinset.adopt(cid(call)))
                                        .cid() + " in place of its unknown owners")));
    }

    private static Cid cid(EndpointCall call) {
        return PinParameters.cid(call.text("cid"), "parameter cid invalid: ");
    }

    private List<PinOwner> list(Cid cid) {
        Ownership ownership = pins.read(cid);
        Pin stored = ownership.stored();
        if (stored == null && ownership.isEmpty()) {
            throw PinRules.notPinned();
        }
        if (stored != null && ShardedPins.isPart(stored)) {
            return pinset.shards().roots(stored).stream()
                    .map(root -> line(
                            new OwnerId("root", root.cid().toString()),
                            root.cid().toString(),
                            OwnerMarks.strip(root).options()))
                    .toList();
        }
        List<PinOwner> lines = new ArrayList<>();
        Optional.ofNullable(ownership.operators())
                .ifPresent(own -> lines.add(line(new OwnerId("operator", ""), "", own.options())));
        ownership.owners().forEach(owner -> lines.add(line(owner.id(), owner.label(), owner.terms())));
        ownership
                .unknown()
                .forEach((id, standIn) ->
                        lines.add(line(id, null, OwnerMarks.strip(standIn).options())));
        return lines;
    }

    private static PinOwner line(OwnerId id, @Nullable String label, PinOptions terms) {
        return new PinOwner(
                id.kind(),
                id.id(),
                label == null ? "(no record)" : label,
                label != null,
                terms.replicationMin(),
                terms.replicationMax(),
                terms.mode() == PinMode.DIRECT ? "direct" : "recursive",
                PinTerms.of(terms).end(),
                terms.name(),
                terms.metadata());
    }
}
