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
package org.pinion.maintenance.sizes;

import static org.pinion.spi.endpoint.ApiSchema.BOOLEAN;
import static org.pinion.spi.endpoint.ApiSchema.INTEGER;
import static org.pinion.spi.endpoint.ApiSchema.NUMBER;
import static org.pinion.spi.endpoint.ApiSchema.OBJECT;
import static org.pinion.spi.endpoint.ApiSchema.STRING;
import static org.pinion.spi.endpoint.ApiSchema.TIME;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;

/** The routes and commands {@code usage}. They ask no other peer, because every peer knows all sizes and metrics. */
final class UsageEndpoints implements EndpointProvider {
    private static final ApiSchema PEER = OBJECT.field("peer", STRING)
            .field("peername", STRING)
            .field("online", BOOLEAN)
            .field("pins", INTEGER.describedAs("The pins that are allocated to the peer"))
            .field("bytes", INTEGER.describedAs("The sum of their known sizes"))
            .field("unknown_pins", INTEGER.describedAs("How many of them have no known size"))
            .optionalField(
                    "capacity", INTEGER.describedAs("Absent, as are the next fields, if the peer reports no space"))
            .optionalField("used", INTEGER)
            .optionalField("reserved", INTEGER.describedAs("Bytes that are allocated to the peer and have not arrived"))
            .optionalField("high_water", INTEGER.describedAs("The high-water mark in bytes, or else the capacity"))
            .optionalField("available", INTEGER.describedAs("Bytes that are left below the mark"))
            .optionalField("fill_percent", NUMBER.describedAs("Used and reserved bytes as a share of the capacity"))
            .named("PeerUsage");

    private static final ApiSchema SUM = OBJECT.field("pins", INTEGER)
            .field("bytes", INTEGER.describedAs("One copy of each pin whose size is known"))
            .field("replicated_bytes", INTEGER.describedAs("All allocated copies of those pins"))
            .field("estimated_pins", INTEGER)
            .field("unknown_pins", INTEGER);

    private static final ApiSchema TOTAL = SUM.field("counted_at", TIME).named("TotalUsage");

    private static final ApiSchema GROUP = SUM.field("group", ApiSchema.choice("value", "other", "unset"))
            .optionalField("value", STRING)
            .field("label", STRING.describedAs("The value, or words for the group"))
            .named("MetadataUsage");

    private final UsageCounter counter;
    private final PeerSpaces spaces;
    private final Part<PeerNames> names;

    UsageEndpoints(UsageCounter counter, PeerSpaces spaces, Part<PeerNames> names) {
        this.counter = counter;
        this.spaces = spaces;
        this.names = names;
    }

    @Override
    public List<Endpoint> endpoints() {
        ApiSchema limit = INTEGER.with("default", 100).with("minimum", 1).with("maximum", 10_000);
        return List.of(
                Endpoint.get("Usage", "/usage", "Lists the pins, capacity and fill of each peer")
                        .permission(Permission.READ)
                        .response(Payload.lines(PEER))
                        .command(EndpointCommand.of("usage")
                                .column("PEER", "peername")
                                .column("ONLINE", "online")
                                .column("PINS", "pins")
                                .column("SIZE", "bytes:size")
                                .column("UNKNOWN", "unknown_pins")
                                .column("CAPACITY", "capacity:size")
                                .column("USED", "used:size")
                                .column("RESERVED", "reserved:size")
                                .column("AVAILABLE", "available:size")
                                .column("FILL%", "fill_percent"))
                        .json(call -> peers()),
                Endpoint.get("UsageTotal", "/usage/total", "Returns the total size of the pin set")
                        .permission(Permission.READ)
                        .response(Payload.json(TOTAL))
                        .command(withSums(EndpointCommand.of("usage total")))
                        .json(call -> total()),
                Endpoint.get(
                                "UsageByMetadata",
                                "/usage/metadata/{key}",
                                "Lists the sizes of pins by the value of a metadata key")
                        .permission(Permission.READ)
                        .parameters(
                                Parameter.path("key", "The metadata key"),
                                Parameter.query(
                                        "limit",
                                        limit,
                                        "How many of the largest values to list; the others share one row"))
                        .response(Payload.lines(GROUP))
                        .command(withSums(EndpointCommand.of("usage by", "key").column("VALUE", "label")))
                        .json(call -> byMetadata(call.text("key"), (int) call.integer("limit"))));
    }

    private static EndpointCommand withSums(EndpointCommand command) {
        return command.column("PINS", "pins")
                .column("SIZE", "bytes:size")
                .column("REPLICATED", "replicated_bytes:size")
                .column("ESTIMATED", "estimated_pins")
                .column("UNKNOWN", "unknown_pins");
    }

    /** The members, and former members that pins are still allocated to. */
    List<Map<String, Object>> peers() {
        PeerNames members = names.get();
        Set<PeerId> current = Set.copyOf(members.members());
        UsageCounter.Totals totals = counter.totals(current.size());
        List<Map<String, Object>> rows = new ArrayList<>();
        Stream.concat(current.stream(), totals.byPeer().keySet().stream())
                .distinct()
                .sorted(Comparator.comparing(members::name).thenComparing(PeerId::toString))
                .forEach(peer -> {
                    UsageCounter.Sum sum = new UsageCounter.Sum();
                    sum.add(totals.byPeer().getOrDefault(peer, new UsageCounter.Sum()));
                    if (current.contains(peer)) {
                        sum.add(totals.everywhere());
                    }
                    Map<String, Object> row = new LinkedHashMap<>();
                    row.put("peer", peer.toString());
                    row.put("peername", members.name(peer));
                    row.put("online", members.isAlive(peer));
                    row.put("pins", sum.pins);
                    row.put("bytes", sum.bytes);
                    row.put("unknown_pins", sum.unknown);
                    spaces.of(peer).ifPresent(space -> addSpace(row, space));
                    rows.add(row);
                });
        return rows;
    }

    private static void addSpace(Map<String, Object> row, PeerSpace space) {
        row.put("capacity", space.capacity());
        row.put("used", space.used());
        row.put("reserved", space.reserved());
        row.put("high_water", space.highWater());
        row.put("available", space.available());
        double fill = space.capacity() == 0 ? 1 : (double) (space.used() + space.reserved()) / space.capacity();
        row.put("fill_percent", Math.rint(fill * 1000) / 10);
    }

    Map<String, Object> total() {
        UsageCounter.Totals totals = counter.totals(names.get().members().size());
        Map<String, Object> row = addSums(new LinkedHashMap<>(), totals.all());
        row.put("counted_at", totals.countedAt().toString());
        return row;
    }

    List<Map<String, Object>> byMetadata(String key, int limit) {
        UsageCounter.Groups groups =
                counter.byMetadata(key, names.get().members().size());
        List<Map.Entry<String, UsageCounter.Sum>> values =
                new ArrayList<>(groups.byValue().entrySet());
        values.sort(Comparator.<Map.Entry<String, UsageCounter.Sum>>comparingLong(entry -> -entry.getValue().bytes)
                .thenComparing(Map.Entry::getKey));
        List<Map<String, Object>> rows = new ArrayList<>();
        for (Map.Entry<String, UsageCounter.Sum> value : values) {
            if (rows.size() < limit) {
                Map<String, Object> row = group("value", value.getKey(), value.getValue());
                row.put("value", value.getKey());
                rows.add(row);
            } else {
                groups.other().add(value.getValue());
            }
        }
        if (groups.other().pins > 0) {
            rows.add(group("other", "(other values)", groups.other()));
        }
        if (groups.unset().pins > 0) {
            rows.add(group("unset", "(not set)", groups.unset()));
        }
        return rows;
    }

    private static Map<String, Object> group(String kind, String label, UsageCounter.Sum sum) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("group", kind);
        row.put("label", label);
        return addSums(row, sum);
    }

    private static Map<String, Object> addSums(Map<String, Object> row, UsageCounter.Sum sum) {
        row.put("pins", sum.pins);
        row.put("bytes", sum.bytes);
        row.put("replicated_bytes", sum.replicatedBytes);
        row.put("estimated_pins", sum.estimated);
        row.put("unknown_pins", sum.unknown);
        return row;
    }
}
