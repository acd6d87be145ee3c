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

import static org.pinion.spi.endpoint.ApiSchema.INTEGER;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.document.Documents;
import org.pinion.json.model.sizes.MetadataUsage;
import org.pinion.json.model.sizes.PeerUsage;
import org.pinion.json.model.sizes.TotalUsage;
import org.pinion.spi.access.internal.ObjectCount;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.capacity.PeerSpace;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.part.Part;
import org.pinion.spi.query.PeerNames;

/** The routes and commands {@code usage}. They ask no other peer, because every peer knows all sizes and metrics. */
final class UsageEndpoints implements EndpointProvider {

    private final UsageCounter counter;
    private final PeerSpaces spaces;
    private final Part<PeerNames> names;
    private final List<UsageSource> sources;

    UsageEndpoints(UsageCounter counter, PeerSpaces spaces, Part<PeerNames> names, List<UsageSource> sources) {
        this.sources = sources;
        this.counter = counter;
        this.spaces = spaces;
        this.names = names;
    }

    @Override
    public List<Endpoint> endpoints() {
        return Declaration.bind(declarations(), this);
    }

    static List<Declaration<UsageEndpoints>> declarations() {
        ApiSchema limit = INTEGER.with("default", 100).with("minimum", 1).with("maximum", 10_000);
        return List.of(
                Endpoint.get("Usage", "/usage", "Lists the pins, capacity and fill of each peer")
                        .permission(Permission.READ)
                        .response(Documents.lines(PeerUsage.class))
                        .command(EndpointCommand.of("usage ls")
                                .alias("usage")
                                .example("{}", "shows how full each peer is")
                                .describedAs(
                                        "SIZE adds up the allocated pins, except the UNKNOWN ones, which have no size "
                                                + "yet. USED is what the IPFS node stores, including garbage. RESERVED is "
                                                + "allocated and has not arrived. AVAILABLE is left below the high-water mark. "
                                                + "FILL% counts USED and RESERVED.")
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
                        .jsonOf((self, call) -> self.peers()),
                Endpoint.get("UsageTotal", "/usage/total", "Returns the total size of the pin set")
                        .permission(Permission.READ)
                        .response(Documents.json(TotalUsage.class))
                        .command(withSums(EndpointCommand.of("usage total")
                                        .example("{}", "shows the size of one copy and of all replicas")
                                        .describedAs(
                                                "The size of a pin is the sum of its distinct blocks. A block that two pins "
                                                        + "share counts in both. OBJECTS counts those in buckets."))
                                .column("OBJECTS", "objects"))
                        .jsonOf((self, call) -> self.total()),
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
                        .response(Documents.lines(MetadataUsage.class))
                        .command(withSums(EndpointCommand.of("usage by", "key")
                                .example("{} project", "sums the pins by their metadata key \"project\"")
                                .column("VALUE", "label")))
                        .jsonOf((self, call) -> self.byMetadata(call.text("key"), (int) call.integer("limit"))));
    }

    private static EndpointCommand withSums(EndpointCommand command) {
        return command.column("PINS", "pins")
                .column("SIZE", "bytes:size")
                .column("REPLICATED", "replicated_bytes:size")
                .column("ESTIMATED", "estimated_pins")
                .column("UNKNOWN", "unknown_pins");
    }

    /** The members, and former members that pins are still allocated to. */
    List<PeerUsage> peers() {
        PeerNames members = names.get();
        Set<PeerId> current = Set.copyOf(members.members());
        UsageTotals totals = counter.totals().sums();
        return Stream.concat(current.stream(), totals.holders().stream())
                .distinct()
                .sorted(Comparator.comparing(members::name).thenComparing(PeerId::toString))
                .map(peer -> {
                    UsageSum sum = totals.of(peer, current.contains(peer));

                    Optional<PeerSpace> space = spaces.of(peer);
                    return new PeerUsage(
                            peer,
                            members.name(peer),
                            members.isAlive(peer),
                            sum.pins,
                            sum.bytes(),
                            sum.unknown,
                            space.map(PeerSpace::capacity).orElse(null),
                            space.map(PeerSpace::used).orElse(null),
                            space.map(PeerSpace::reserved).orElse(null),
                            space.map(PeerSpace::highWater).orElse(null),
                            space.map(PeerSpace::available).orElse(null),
                            space.map(UsageEndpoints::fillPercent).orElse(null));
                })
                .toList();
    }

    private static double fillPercent(PeerSpace space) {
        double fill = space.capacity() == 0 ? 1 : (double) (space.used() + space.reserved()) / space.capacity();
        return Math.rint(fill * 1000) / 10;
    }

    TotalUsage total() {
        UsageCounter.Totals totals = counter.totals();
        UsageSum sum = totals.sums().all();
        Optional<ObjectCount> objects =
                sources.stream().flatMap(source -> source.allObjects().stream()).reduce(ObjectCount::plus);
        return new TotalUsage(
                sum.pins,
                sum.bytes(),
                totals.sums().replicatedBytes(names.get().members().size()),
                sum.estimated,
                sum.unknown,
                totals.countedAt(),
                objects.map(ObjectCount::objects).orElse(null),
                objects.map(ObjectCount::bytes).orElse(null));
    }

    List<MetadataUsage> byMetadata(String key, int limit) {
        UsageCounter.Groups groups =
                counter.byMetadata(key, names.get().members().size());
        List<Map.Entry<String, UsageCounter.Sum>> values =
                new ArrayList<>(groups.byValue().entrySet());
        values.sort(Comparator.<Map.Entry<String, UsageCounter.Sum>>comparingLong(
                        entry -> -entry.getValue().once().bytes())
                .thenComparing(Map.Entry::getKey));
        List<MetadataUsage> rows = new ArrayList<>();
        for (Map.Entry<String, UsageCounter.Sum> value : values) {
            if (rows.size() < limit) {
                rows.add(group("value", value.getKey(), value.getValue()));
            } else {
                groups.other().add(value.getValue());
            }
        }
        if (groups.other().once().pins > 0) {
            rows.add(group("other", "(other values)", groups.other()));
        }
        if (groups.unset().once().pins > 0) {
            rows.add(group("unset", "(not set)", groups.unset()));
        }
        return rows;
    }

    private static MetadataUsage group(String kind, String label, UsageCounter.Sum group) {
        UsageSum sum = group.once();
        return new MetadataUsage(
                kind,
                label,
                sum.pins,
                sum.bytes(),
                group.replicated().bytes(),
                sum.estimated,
                sum.unknown,
                kind.equals("value") ? label : null);
    }
}
