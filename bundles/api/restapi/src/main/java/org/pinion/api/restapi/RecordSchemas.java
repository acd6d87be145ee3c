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

import static org.pinion.spi.endpoint.ApiSchema.BOOLEAN;
import static org.pinion.spi.endpoint.ApiSchema.INTEGER;
import static org.pinion.spi.endpoint.ApiSchema.NUMBER;
import static org.pinion.spi.endpoint.ApiSchema.OBJECT;
import static org.pinion.spi.endpoint.ApiSchema.STRING;
import static org.pinion.spi.endpoint.ApiSchema.TIME;
import static org.pinion.spi.endpoint.ApiSchema.arrayOf;
import static org.pinion.spi.endpoint.ApiSchema.choice;
import static org.pinion.spi.endpoint.ApiSchema.mapOf;

import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.ClusterResponses;
import org.pinion.json.RecordShape;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Metric;
import org.pinion.spi.PeerInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.cluster.internal.Bandwidth;
import org.pinion.spi.cluster.internal.Components;
import org.pinion.spi.endpoint.ApiSchema;

/** The schemas of built-in responses that are derived from records. Endpoints name them through {@link Responses}. */
final class RecordSchemas {
    static final ApiSchema STATUS = choice(
                    "undefined",
                    "cluster_error",
                    "pin_error",
                    "unpin_error",
                    "pinned",
                    "pinning",
                    "unpinning",
                    "unpinned",
                    "remote",
                    "pin_queued",
                    "unpin_queued",
                    "sharded",
                    "unexpectedly_unpinned")
            .named("Status");
    private static final Map<Type, ApiSchema> SCALARS = Map.ofEntries(
            Map.entry(String.class, STRING),
            Map.entry(int.class, INTEGER),
            Map.entry(long.class, INTEGER),
            Map.entry(Long.class, INTEGER),
            Map.entry(double.class, NUMBER),
            Map.entry(boolean.class, BOOLEAN),
            Map.entry(Boolean.class, BOOLEAN),
            Map.entry(Instant.class, TIME),
            Map.entry(Cid.class, Schemas.CID),
            Map.entry(PeerId.class, Schemas.PEER_ID),
            Map.entry(Multiaddr.class, Schemas.MULTIADDR),
            Map.entry(TrackerStatus.class, STATUS),
            Map.entry(Components.State.class, choice("active", "ready", "off", "waiting", "failed", "shadowed")));
    static final ApiSchema ERROR = of(ClusterResponses.ErrorResponse.class);
    static final ApiSchema PEER = of(PeerInfo.class);
    static final ApiSchema PIN_INFO_SHORT = of(PeerPinStatus.class)
            .optionalField(
                    "fetched_bytes",
                    INTEGER.describedAs("With size=true: the bytes so far, while the peer is fetching"))
            .optionalField("total_bytes", INTEGER.describedAs("The bytes that the fetch expects, if known"))
            .named("PinInfoShort");
    static final ApiSchema GLOBAL_PIN_INFO = of(GlobalPinInfo.class)
            .optionalField("peer_map", mapOf(PIN_INFO_SHORT))
            .optionalField(
                    "size", INTEGER.orNull().describedAs("With size=true: the bytes of one copy; null if unknown"))
            .optionalField("size_estimated", BOOLEAN)
            .named("GlobalPinInfo");
    static final ApiSchema ADDED_OUTPUT = of(AddOutput.Added.class)
            .optionalField("already_pinned", BOOLEAN)
            .optionalField("replaced", Schemas.REPLACED)
            .optionalField(
                    "version", STRING.describedAs("With replace=true, the number of the new version, such as v2"))
            .optionalField("message", STRING)
            .named("AddedOutput");
    static final ApiSchema METRIC = of(Metric.class);
    static final ApiSchema ALERT = METRIC.field("triggered_at", TIME).named("Alert");
    static final ApiSchema BANDWIDTH_BY_PROTOCOL =
            mapOf(of(Bandwidth.Usage.class)).orNull().named("BandwidthByProtocol");
    static final ApiSchema GLOBAL_REPO_GC =
            of(ClusterResponses.GlobalRepoGc.class).named("GlobalRepoGC");
    static final ApiSchema BULK_SUMMARY = of(ClusterResponses.BulkSummary.class);
    static final ApiSchema BULK_RESULT = OBJECT.optionalField(
                    "line", INTEGER.with("minimum", 1).describedAs("Absent only in a summary"))
            .optionalField("cid", Schemas.CID)
            .optionalField("pin", Schemas.PIN)
            .optionalField("change", STRING.describedAs("added, changed, unchanged or removed"))
            .optionalField("skipped", STRING)
            .optionalField("summary", BULK_SUMMARY)
            .optionalField("error", ERROR)
            .named("BulkResult");

    private RecordSchemas() {}

    static ApiSchema of(Type type) {
        if (type instanceof ParameterizedType generic) {
            Type[] arguments = generic.getActualTypeArguments();
            return generic.getRawType() == List.class ? arrayOf(of(arguments[0])) : mapOf(of(arguments[1]));
        }
        ApiSchema scalar = SCALARS.get(type);
        if (scalar != null) {
            return scalar;
        }
        RecordShape shape = RecordShape.of((Class<?>) type);
        ApiSchema object = OBJECT;
        for (RecordShape.Field field : shape.fields()) {
            ApiSchema schema = of(field.type());
            // Go writes other values that are not set as empty ones.
            if (field.nullable() && (field.type() == Cid.class || field.type() instanceof ParameterizedType)) {
                schema = schema.orNull();
            }
            schema = field.description().isEmpty() ? schema : schema.describedAs(field.description());
            object = field.optional() ? object.optionalField(field.key(), schema) : object.field(field.key(), schema);
        }
        return object.named(shape.schemaName());
    }
}
