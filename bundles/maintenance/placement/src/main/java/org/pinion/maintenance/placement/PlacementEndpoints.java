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
package org.pinion.maintenance.placement;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.function.Function;
import org.pinion.common.Cursors;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.placement.PlacementExplanation;
import org.pinion.json.model.placement.PlacementOverview;
import org.pinion.json.model.placement.PlacementViolation;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.placement.PlacementView;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.pinion.toolkit.job.internal.Scan;

/** The routes and commands {@code explain}, {@code placement} and {@code placement violations}. */
final class PlacementEndpoints {
    private static final ApiSchema TEXT = ApiSchema.STRING;
    private static final int MAX_PEERS = 1000;

    private final MaintenanceParts parts;
    private final RuleEngine engine;
    private final PeerTags directory;
    private final Part<Placement> placement;

    PlacementEndpoints(MaintenanceParts parts, RuleEngine engine, PeerTags directory) {
        this.parts = parts;
        this.engine = engine;
        this.directory = directory;
        placement = parts.of(Placement.class);
    }

    List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<PlacementEndpoints>> declarations() {
        ApiSchema factor =
                ApiSchema.INTEGER.with("default", 0).with("minimum", -1).with("maximum", 1_000_000);
        ApiSchema terms = ApiSchema.arrayOf(TEXT.with("format", "placement-term"));
        ApiSchema limit =
                ApiSchema.INTEGER.with("default", 1000).with("minimum", 1).with("maximum", 10_000);
        return List.of(
                Endpoint.get("ExplainPlacement", "/explain/{cid}", "Explains why each peer gets a pin or does not")
                        .permission(Permission.READ)
                        .parameters(
                                Parameter.path(
                                        "cid",
                                        ApiSchema.CID,
                                        "Any content, pinned or not; with any option, a new pin is explained"),
                                Parameter.query(
                                        "replication", factor, "The number of copies, as both minimum and maximum"),
                                Parameter.query("replication-min", factor, "The fewest copies to accept"),
                                Parameter.query("replication-max", factor, "The copies to aim for"),
                                Parameter.query(Rules.REQUIRE, terms, "Only peers with TAG=VALUE or peer=NAME"),
                                Parameter.query(Rules.EXCLUDE, terms, "No peers with TAG=VALUE or peer=NAME"),
                                Parameter.query(Rules.SPREAD, TEXT, "The tag to spread the copies over"))
                        .response(Documents.json(PlacementExplanation.class))
                        .command(EndpointCommand.of("explain", "cid")
                                .describedAs("""
                                        Peers are judged as they are now, not as they were at the time of pinning. The braces hold the metrics by \
                                        which the allocator ranks them.
                                        """)
                                .example("{} photos", "explains where the pin named photos is")
                                .example("{} --copies 2 --spread region photos", "shows where other rules would put it")
                                .shownAs("{message}"))
                        .jsonOf(PlacementEndpoints::explain),
                Endpoint.get("Placement", "/placement", "Shows the default placement rules and the tags of all peers")
                        .permission(Permission.READ)
                        .response(Documents.json(PlacementOverview.class))
                        .command(EndpointCommand.of("placement status")
                                .alias("placement")
                                .example("{}", "shows the tags that rules can use")
                                .shownAs("{message}"))
                        .jsonOf((self, call) -> self.overview()),
                Endpoint.get(
                                "PlacementViolations",
                                "/placement/violations",
                                "Lists the pins that break their placement rules")
                        .permission(Permission.READ)
                        .parameters(
                                Parameter.query("limit", limit, "The most pins to list"),
                                Parameter.query("after", TEXT, "The last CID of the previous page"))
                        .response(Documents.lines(PlacementViolation.class))
                        .command(EndpointCommand.of("placement violations")
                                .describedAs("""
                                        The kind is forbidden if a holder is excluded or lacks a required tag, uneven if a group has at least two \
                                        copies more than another that could take one, and invalid if the rules cannot be read.
                                        """)
                                .example("{} --limit 20", "lists the first 20")
                                .column("CID", "cid")
                                .column("KIND", "kind")
                                .column("REASON", "reason"))
                        .jsonOf(PlacementEndpoints::violations));
    }

    private PlacementExplanation explain(EndpointCall call) {
        Map<String, String> metadata = new TreeMap<>();
        for (String kind : Rules.KINDS) {
            String text = kind.equals(Rules.SPREAD) ? call.text(kind) : String.join(",", call.texts(kind));
            if (!text.isEmpty()) {
                metadata.put(PlacementRules.METADATA_PREFIX + kind, text);
            }
        }
        int both = (int) call.integer("replication");
        PinOptions options = PinOptions.builder()
                .replication(
                        both != 0 ? both : (int) call.integer("replication-min"),
                        both != 0 ? both : (int) call.integer("replication-max"))
                .metadata(metadata)
                .build();
        return new Explainer(parts, engine, directory).explain(cid(call.text("cid")), options);
    }

    private static Cid cid(String text) {
        return PinParameters.cid(text, "error decoding Cid: ");
    }

    private PlacementOverview overview() {
        PlacementView view = placement.get().view();
        Rules defaults = engine.defaults();
        PlacementConstraint constraint = new RuleConstraint(defaults, null, directory);
        StringJoiner message = new StringJoiner("\n").add("Default rules: " + defaults + ".");
        List<PlacementOverview.TaggedPeer> peers = new ArrayList<>();
        for (PeerId peer : parts.names.get().members().stream().limit(MAX_PEERS).toList()) {
            Map<String, String> tags = directory.of(peer).orElse(Map.of());
            String refusal = view.refusal(peer, 0)
                    .or(() -> Optional.ofNullable(constraint.verdict(peer).refusal()))
                    .orElse("");
            String name = directory.name(peer);
            peers.add(new PlacementOverview.TaggedPeer(peer, name, tags, refusal));
            message.add("  " + name + " " + tags + " " + (refusal.isEmpty() ? "takes new copies" : refusal));
        }
        return new PlacementOverview(defaults.json(), peers, message.toString());
    }

    private List<PlacementViolation> violations(EndpointCall call) {
        String after = call.text("after");
        PinInspector inspector = new PinInspector(placement.get().view(), engine);
        Scan<Cid, Pin> pins = parts.scans.pinsByCid(
                group -> inspector.violation(parts.scans.template(group)).isPresent());
        pins.seek(after.isEmpty() ? null : cid(after));
        Function<Pin, Optional<PlacementViolation>> row = pin -> inspector
                .violation(pin)
                .map(found -> new PlacementViolation(
                        pin.cid(), pin.options().name(), found.kind().text(), found.describe(directory)));
        return Cursors.present(pins.remaining(Waits::pause), row).take((int) call.integer("limit"));
    }
}
