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

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.common.http.ForwardingExchange;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.names.ContentResolver;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;

/** Resolves the parameters that are declared as {@link ApiSchema#CID} or {@link ApiSchema#PEER} before their handler runs. */
final class ReferenceBinder {
    private static final Set<String> FORMATS = Set.of("cid", "peer", "peers");

    private final Part<ContentResolver> content;
    private final Part<PeerNames> peers;

    ReferenceBinder(Parts parts) {
        content = parts.of(ContentResolver.class);
        peers = parts.of(PeerNames.class);
    }

    /** The routes of IPFS Cluster stay unbound, so that they keep their errors and a pin request never blocks. */
    Route.Handler bind(Endpoint endpoint, Route.Handler handler) {
        List<Parameter> bound = endpoint.parameters().stream()
                .filter(parameter -> FORMATS.contains(format(parameter)))
                .toList();
        if (bound.isEmpty() || endpoint.tag().equals(Tags.REFERENCE)) {
            return handler;
        }
        return exchange -> handler.handle(resolve(bound, exchange));
    }

    private static String format(Parameter parameter) {
        return CheckedCall.itemSchema(parameter)
                .keywords()
                .getOrDefault("format", "")
                .toString();
    }

    private Exchange resolve(List<Parameter> bound, Exchange exchange) {
        Exchange.Request request = exchange.request();
        Caller caller = exchange.caller();
        Map<String, String> variables = new LinkedHashMap<>(request.variables());
        Map<String, List<String>> query = new LinkedHashMap<>(request.query());
        for (Parameter parameter : bound) {
            variables.computeIfPresent(parameter.name(), (name, text) -> value(parameter, text, caller));
            query.computeIfPresent(
                    parameter.name(),
                    (name, texts) -> texts.stream()
                            .map(text -> value(parameter, text, caller))
                            .toList());
        }
        return new ForwardingExchange(exchange, variables, query, request.headers());
    }

    private String value(Parameter parameter, String text, Caller caller) {
        if (text.isEmpty()) {
            return text;
        }
        return switch (format(parameter)) {
            case "cid" ->
                cid(
                        text,
                        caller,
                        parameter.location() == Parameter.Location.PATH
                                ? "error decoding Cid: "
                                : "parameter " + parameter.name() + " invalid: ");
            case "peer" -> peer(text);
            default ->
                Stream.of(text.split(",", -1))
                        .filter(item -> !item.isBlank())
                        .map(item -> peer(item.strip()))
                        .collect(Collectors.joining(","));
        };
    }

    private String cid(String text, Caller caller, String invalid) {
        try {
            var unused = Cid.parse(text);
            return text;
        } catch (IllegalArgumentException notACid) {
            ContentResolver resolver = content.now();
            if (resolver == null) {
                throw PinParameters.bad(invalid + notACid.getMessage()
                        + "; names, paths and URLs need the feature pinion-api-content, which is not running");
            }
            try {
                return resolver.cid(text, caller).toString();
            } catch (ClusterException e) {
                // To the clients of these routes, 404 means that a valid CID is not pinned.
                throw e.code() == ErrorCode.NOT_FOUND ? PinParameters.bad(invalid + e.getMessage()) : e;
            }
        }
    }

    private String peer(String text) {
        try {
            return PeerId.parse(text).toString();
        } catch (IllegalArgumentException notAnId) {
            return peers.get().resolve(text).toString();
        }
    }
}
