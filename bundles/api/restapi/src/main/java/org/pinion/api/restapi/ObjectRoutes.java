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

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletionStage;
import org.pinion.ipld.dag.path.ContentReferences;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.PeerPinStatus;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.names.ObjectNames;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.SearchText;

/**
 * Shows objects of buckets as pins with the name {@code BUCKET/KEY}. The pin set has no keys, and a user's view of it has no objects. The name
 * and the metadata of the stored pin may be another owner's, so they are left out.
 */
final class ObjectRoutes {

    private static final String NAME = "name";
    private static final String SEARCH = "search";
    private static final String CID = "cid";
    private static final String LIMIT = "limit";
    private static final int MAX_LIMIT = 999;

    private final Part<ObjectNames> objects;
    private final Part<Pinset> pinset;
    private final Part<PinStatuses> statuses;
    private final Executors executors;

    ObjectRoutes(Parts parts, Executors executors) {
        objects = parts.of(ObjectNames.class);
        pinset = parts.of(Pinset.class);
        statuses = parts.of(PinStatuses.class);
        this.executors = executors;
    }

    static List<Declaration<ObjectRoutes>> declarations() {
        Parameter name = Parameter.query(NAME, ApiSchema.STRING, "The object BUCKET/KEY or s3://BUCKET/KEY");
        return List.of(
                endpoint(
                                "ObjectPins",
                                "/objects",
                                "Lists the objects of your buckets as pins that are named BUCKET/KEY")
                        .longList()
                        .parameters(
                                name,
                                Parameter.query(
                                        SEARCH,
                                        ApiSchema.STRING,
                                        "Those whose name contains this in any case, or begins with it if it begins with a bucket and a slash"),
                                Parameter.query(CID, ApiSchema.CID, "Those with this content"),
                                Parameter.query(
                                        LIMIT,
                                        ApiSchema.INTEGER.with("minimum", 0).with("maximum", MAX_LIMIT),
                                        "The greatest number of objects; 0 for all"))
                        .response(Payload.lines(Schemas.PIN))
                        .rawOf(ObjectRoutes::list),
                endpoint(
                                "ObjectStatus",
                                "/objects/status",
                                "Returns the status of an object; an empty one is on no peer")
                        .parameters(name.asRequired(), CommonParameters.LOCAL)
                        .response(Responses.STATUS)
                        .rawOf(ObjectRoutes::status));
    }

    private static Endpoint.Builder endpoint(String name, String path, String summary) {
        return Endpoint.get(name, path, summary)
                .tag("Buckets")
                .permission(Permission.READ)
                .callerScoped();
    }

    private CompletionStage<Void> list(Exchange exchange) {
        String limit = exchange.request().parameter(LIMIT);
        if (!limit.matches("[0-9]{0,3}")) {
            throw PinParameters.bad("parameter limit invalid: give a number from 0 to " + MAX_LIMIT);
        }
        int max = limit.isEmpty() ? 0 : Integer.parseInt(limit);
        ObjectNames names = objects.now();
        Cursor<ObjectNames.Entry> found =
                names == null ? Cursor.empty() : select(names, exchange.caller(), exchange.request());
        return Replies.lines(
                executors,
                exchange,
                (max == 0 ? found : Cursor.of(found.take(max))).map(entry -> sized(toPin(entry), entry)),
                (out, pin) -> out.value(json -> out.pins().sizedPin(json, pin)));
    }

    private static Cursor<ObjectNames.Entry> select(ObjectNames names, Caller caller, Exchange.Request request) {
        if (!request.parameter(CID).isEmpty()) {
            return names.withCid(caller, Cid.parse(request.parameter(CID)));
        }
        if (!request.parameter(NAME).isEmpty()) {
            return Cursor.of(
                    find(names, caller, request.parameter(NAME)).stream().toList());
        }
        String text = request.parameter(SEARCH).strip();
        String name = withoutScheme(text);
        // Only a search within one bucket can use the order of the keys.
        if (!name.equals(text)
                || (name.contains("/") && names.hasBucket(caller, name.substring(0, name.indexOf('/'))))) {
            return names.startingWith(caller, name);
        }
        String folded = SearchText.fold(text);
        return names.startingWith(caller, "")
                .filter(entry -> SearchText.fold(entry.name()).contains(folded));
    }

    /** The name of a pin is no reason to wait for a majority. */
    private static Optional<ObjectNames.Entry> find(ObjectNames names, Caller caller, String text) {
        String[] parts = withoutScheme(text).split("/", 2);
        return parts.length == 2 && (text.startsWith(ObjectNames.SCHEME) || names.hasBucket(caller, parts[0]))
                ? names.find(caller, parts[0], parts[1])
                : Optional.empty();
    }

    private static String withoutScheme(String text) {
        return text.startsWith(ObjectNames.SCHEME) ? text.substring(ObjectNames.SCHEME.length()) : text;
    }

    private Pin toPin(ObjectNames.Entry entry) {
        Cid cid = Objects.requireNonNull(entry.cid());
        Optional<Pin> stored =
                cid.equals(ObjectNames.EMPTY) ? Optional.empty() : pinset.get().get(cid);
        PinOptions.Builder options = PinOptions.builder().name(entry.name());
        stored.map(Pin::options)
                .ifPresent(terms -> options.replication(terms.replicationMin(), terms.replicationMax()));
        List<PeerId> holders = stored.map(Pin::allocations).orElse(List.of());
        return new Pin(cid, PinType.DATA, holders, PinMode.RECURSIVE.depth(), null, entry.modified(), options.build());
    }

    private CompletionStage<Void> status(Exchange exchange) {
        String name = exchange.request().parameter(NAME);
        ObjectNames.Entry entry = find(objects.get(), exchange.caller(), name)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.NOT_FOUND,
                        "you have no object " + ContentReferences.quote(name) + "; \"ls BUCKET\" lists a bucket"));
        Cid cid = Objects.requireNonNull(entry.cid());
        List<PeerId> holders = List.of();
        SortedMap<PeerId, PeerPinStatus> peers = new TreeMap<>();
        if (!cid.equals(ObjectNames.EMPTY)) {
            GlobalPinInfo stored = PinParameters.local(exchange.request())
                    ? GlobalPinInfo.of(Replies.await(statuses.get().statusLocal(cid)))
                    : Replies.await(statuses.get().status(cid));
            holders = stored.allocations();
            peers = stored.peers();
        }
        GlobalPinInfo info =
                new GlobalPinInfo(cid, entry.name(), holders, List.of(), entry.modified(), new TreeMap<>(), peers);
        return Replies.document(
                exchange, 200, out -> out.value(json -> out.pins().sizedStatus(json, sized(info, entry))));
    }

    private static <T> Sized<T> sized(T item, ObjectNames.Entry entry) {
        return new Sized<>(item, new PinSize(entry.bytes(), false), Map.of());
    }
}
