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

import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.osgi.framework.BundleContext;
import org.osgi.service.component.annotations.Activate;
import org.osgi.service.component.annotations.Component;
import org.osgi.service.component.annotations.ConfigurationPolicy;
import org.osgi.service.component.annotations.Deactivate;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.query.PeerQueries;

/** Shows the garbage collection of all peers. It needs no embedded node on this peer. */
@Component(service = EndpointProvider.class, configurationPolicy = ConfigurationPolicy.IGNORE)
public final class GcEndpoints implements EndpointProvider {
    static final String QUERY = "gc.status";

    private static final Duration TIMEOUT = Duration.ofSeconds(5);

    private final Parts parts;
    private final Part<PeerQueries> queries;
    private final Part<PeerNames> names;

    @Activate
    public GcEndpoints(BundleContext context) {
        parts = new Parts(context);
        queries = parts.of(PeerQueries.class);
        names = parts.of(PeerNames.class);
    }

    @Deactivate
    void close() {
        parts.close();
    }

    @Override
    public List<Endpoint> endpoints() {
        return List.of(Endpoint.get("GcStatus", "/gc/status", "Shows the garbage collection of each peer's IPFS node")
                .permission(Permission.READ)
                .response(Payload.json(ApiSchema.arrayOf(schema())))
                .command(EndpointCommand.of("gc status")
                        .column("PEER", "peername")
                        .column("STATE", "state")
                        .column("USED", "used_bytes:size")
                        .column("CAPACITY", "capacity_bytes:size")
                        .column("USED %", "used_percent")
                        .column("WATERMARK %", "watermark_percent")
                        .column("LAST RUN", "last.finished")
                        .column("FREED", "last.removed_bytes:size")
                        .column("NOTE", "message"))
                .json(call -> status()));
    }

    private static ApiSchema schema() {
        ApiSchema run = ApiSchema.OBJECT
                .field("trigger", ApiSchema.choice("operator", "watermark", "full"))
                .field("finished", ApiSchema.TIME)
                .field("seconds", ApiSchema.NUMBER)
                .field("removed_blocks", ApiSchema.INTEGER)
                .field("removed_bytes", ApiSchema.INTEGER)
                .named("GcRun");
        return ApiSchema.OBJECT
                .field("peer", ApiSchema.STRING)
                .field("peername", ApiSchema.STRING)
                .field(
                        "state",
                        ApiSchema.choice(
                                "idle", "collecting", "above_watermark", "blocked", "unsupported", "unreachable"))
                .optionalField("used_bytes", ApiSchema.INTEGER)
                .optionalField("capacity_bytes", ApiSchema.INTEGER)
                .optionalField("used_percent", ApiSchema.INTEGER)
                .optionalField("watermark_percent", ApiSchema.INTEGER.describedAs("0 if there is no watermark"))
                .optionalField("runs", ApiSchema.INTEGER.describedAs("Collections since the node started"))
                .optionalField("removed_bytes", ApiSchema.INTEGER.describedAs("Since the node started"))
                .optionalField("last", run)
                .optionalField("message", ApiSchema.STRING)
                .named("PeerGcStatus");
    }

    /** One row for each member, sorted by name. */
    CompletableFuture<List<Map<String, Object>>> status() {
        PeerNames members = names.get();
        PeerQueries peers = queries.get();
        List<CompletableFuture<Map<String, Object>>> rows = members.members().stream()
                .sorted(Comparator.comparing(members::name))
                .map(peer -> peers.call(peer, QUERY, Map.of(), TIMEOUT)
                        .exceptionally(failure -> absent(ClusterException.of(failure)))
                        .thenApply(answer -> row(peer, members.name(peer), answer)))
                .toList();
        return CompletableFuture.allOf(rows.toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> rows.stream().map(CompletableFuture::join).toList());
    }

    private static Map<String, Object> absent(ClusterException failure) {
        return failure.code() == ErrorCode.NOT_SUPPORTED
                ? Map.of("state", "unsupported", "message", "it uses Kubo, IPFS Cluster or an earlier release")
                : Map.of("state", "unreachable", "message", String.valueOf(failure.getMessage()));
    }

    private static Map<String, Object> row(PeerId peer, String name, Map<String, Object> answer) {
        Map<String, Object> row = new LinkedHashMap<>();
        row.put("peer", peer.toString());
        row.put("peername", name);
        answer.forEach(row::putIfAbsent);
        return row;
    }
}
