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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.PinParameters;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.Placement;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;
import org.pinion.spi.placement.PlacementView;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.PinState;

/** The routes and commands {@code explain}, {@code placement} and {@code placement violations}. */
final class PlacementEndpoints implements EndpointProvider {
    private static final ApiSchema TEXT = ApiSchema.STRING;
    private static final ApiSchema RULES = ApiSchema.OBJECT
            .field("require", ApiSchema.arrayOf(TEXT))
            .field("exclude", ApiSchema.arrayOf(TEXT))
            .field("spread", TEXT)
            .named("PlacementRules");
    private static final ApiSchema PEER_EXPLANATION = ApiSchema.OBJECT
            .field("peer", TEXT)
            .field("name", TEXT)
            .field("chosen", ApiSchema.BOOLEAN)
            .field("reason", TEXT)
            .field("group", TEXT)
            .field("metrics", ApiSchema.mapOf(TEXT))
            .named("PeerExplanation");
    private static final ApiSchema EXPLANATION = ApiSchema.OBJECT
            .field("cid", TEXT)
            .field("stored", ApiSchema.BOOLEAN)
            .field("replication_min", ApiSchema.INTEGER)
            .field("replication_max", ApiSchema.INTEGER)
            .field("rules", RULES)
            .field("violation", TEXT)
            .field("refusal", TEXT)
            .field("peers", ApiSchema.arrayOf(PEER_EXPLANATION))
            .field("message", TEXT)
            .named("PlacementExplanation");
    private static final ApiSchema TAGGED_PEER = ApiSchema.OBJECT
            .field("peer", TEXT)
            .field("name", TEXT)
            .field("tags", ApiSchema.mapOf(TEXT))
            .field("refusal", TEXT)
            .named("TaggedPeer");
    private static final ApiSchema OVERVIEW = ApiSchema.OBJECT
            .field("defaults", RULES)
            .field("peers", ApiSchema.arrayOf(TAGGED_PEER))
            .field("message", TEXT)
            .named("PlacementOverview");
    private static final ApiSchema VIOLATION = ApiSchema.OBJECT
            .field("cid", TEXT)
            .field("name", TEXT)
            .field("kind", ApiSchema.choice("forbidden", "uneven", "invalid"))
            .field("reason", TEXT)
            .named("PlacementViolation");
    private static final int MAX_PEERS = 1000;

    private final RuleEngine engine;
    private final PeerTags directory;
    private final Explainer explainer;
    private final Part<Placement> placement;
    private final Part<PinState> state;
    private final Part<PeerNames> names;

    PlacementEndpoints(Parts parts, RuleEngine engine, PeerTags directory) {
        this.engine = engine;
        this.directory = directory;
        explainer = new Explainer(parts, engine, directory);
        placement = parts.of(Placement.class);
        state = parts.of(PinState.class);
        names = parts.of(PeerNames.class);
    }

    @Override
    public List<Endpoint> endpoints() {
        ApiSchema factor =
                ApiSchema.INTEGER.with("default", 0).with("minimum", -1).with("maximum", 1_000_000);
        ApiSchema terms = ApiSchema.arrayOf(TEXT);
        ApiSchema limit =
                ApiSchema.INTEGER.with("default", 1000).with("minimum", 1).with("maximum", 10_000);
        return List.of(
                Endpoint.get("ExplainPlacement", "/explain/{cid}", "Explains why each peer gets a pin or does not")
                        .permission(Permission.READ)
                        .parameters(
                                Parameter.path("cid", "A CID, pinned or not; with any option, a new pin is explained"),
                                Parameter.query("replication", factor, "Sets both replication factors"),
                                Parameter.query("replication-min", factor, "The minimum replication factor"),
                                Parameter.query("replication-max", factor, "The maximum replication factor"),
                                Parameter.query(Rules.REQUIRE, terms, "Only peers with TAG=VALUE or peer=NAME"),
                                Parameter.query(Rules.EXCLUDE, terms, "No peers with TAG=VALUE or peer=NAME"),
                                Parameter.query(Rules.SPREAD, TEXT, "The tag to spread the copies over"))
                        .response(Payload.json(EXPLANATION))
                        .command(EndpointCommand.of("explain", "cid").shownAs("{message}"))
                        .json(this::explain),
                Endpoint.get("Placement", "/placement", "Shows the default placement rules and the tags of all peers")
                        .permission(Permission.READ)
                        .response(Payload.json(OVERVIEW))
                        .command(EndpointCommand.of("placement").shownAs("{message}"))
                        .json(call -> overview()),
                Endpoint.get(
                                "PlacementViolations",
                                "/placement/violations",
                                "Lists the pins that break their placement rules")
                        .permission(Permission.READ)
                        .parameters(
                                Parameter.query("limit", limit, "The most pins to list"),
                                Parameter.query("after", TEXT, "The last CID of the previous page"))
                        .response(Payload.lines(VIOLATION))
                        .command(EndpointCommand.of("placement violations")
                                .column("CID", "cid")
                                .column("KIND", "kind")
                                .column("REASON", "reason"))
                        .json(this::violations));
    }

    private Map<String, Object> explain(EndpointCall call) {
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
        return explainer.explain(cid(call.text("cid")), options);
    }

    private static Cid cid(String text) {
        return PinParameters.cid(text, "error decoding Cid: ");
    }

    private Map<String, Object> overview() {
        PlacementView view = placement.get().view();
        Rules defaults = engine.defaults();
        PlacementConstraint constraint = new RuleConstraint(defaults, null, directory);
        StringJoiner message = new StringJoiner("\n").add("Default rules: " + defaults + ".");
        List<Map<String, Object>> peers = new ArrayList<>();
        for (PeerId peer : names.get().members().stream().limit(MAX_PEERS).toList()) {
            Map<String, String> tags = directory.of(peer).orElse(Map.of());
            String refusal = view.refusal(peer, 0)
                    .or(() -> Optional.ofNullable(constraint.verdict(peer).refusal()))
                    .orElse("");
            String name = directory.name(peer);
            peers.add(Map.of("peer", peer.toString(), "name", name, "tags", tags, "refusal", refusal));
            message.add("  " + name + " " + tags + " " + (refusal.isEmpty() ? "takes new copies" : refusal));
        }
        return Map.of("defaults", defaults.json(), "peers", peers, "message", message.toString());
    }

    private List<Map<String, String>> violations(EndpointCall call) {
        String after = call.text("after");
        long limit = call.integer("limit");
        PinInspector inspector = new PinInspector(placement.get().view(), engine);
        List<Map<String, String>> rows = new ArrayList<>();
        try (Cursor<Pin> pins = state.get().list(after.isEmpty() ? null : cid(after))) {
            for (Pin pin = pins.next(); pin != null && rows.size() < limit; pin = pins.next()) {
                Violation violation = inspector.violation(pin).orElse(null);
                if (violation != null) {
                    rows.add(Map.of(
                            "cid", pin.cid().toString(),
                            "name", pin.options().name(),
                            "kind", violation.kind().text(),
                            "reason", violation.describe(directory)));
                }
            }
        }
        return rows;
    }
}
