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
package org.pinion.itests.architecture;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.lang.reflect.WildcardType;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.pinion.itests.architecture.ClientRequests.Request;
import org.pinion.json.document.Document;
import org.pinion.json.document.Documents;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;

/** Compares the requests that the typed methods of the Java client send with the declarations of the shipped endpoints. */
class ClientCoverageTest {
    /** The parameters that need no method, as patterns of the endpoint's name and the parameter. */
    private static final List<String> NOT_SENT = List.of(
            // Short forms of what the client sends in full: both factors, expire-at, metadata and the options of an
            // import.
            "(Add|BulkPin|Pin|PinPath) (replication|expire-in|require|exclude|spread)",
            "ExplainPlacement replication",
            "Add profile",
            // The same is sent to PinPath or RebalancePlan, or as the parameter after.
            "Pin (merge|report)",
            "StartRebalance (plan|moves)",
            "Events Last-Event-ID",
            // The client adds these once a lookup has found blocks, which UploadsTest covers.
            "NameUpload (format|user-allocations)",
            // The client waits at the route Stored, because IPFS Cluster would ignore these.
            "(Add|Pin|PinPath) (wait|wait-timeout)",
            // The client sends this in place of an empty user, which no sample has.
            "Trash(List|Restore|Empty) operator",
            // The client sends the last part that stands for it, because it knows only after the upload.
            "Add incomplete",
            // These are for browsers and terminals.
            "ObjectPins (cid|limit)",
            "Content(Cat|Tar|Car) filename",
            ".* ask");

    private static final List<Endpoint> ENDPOINTS = ShippedEndpoints.all();
    private static Map<Method, List<Request>> sent;
    private static Map<Optional<Endpoint>, List<Request>> byEndpoint;

    @BeforeAll
    static void callEveryMethod() throws Exception {
        sent = ClientRequests.record();
        byEndpoint =
                sent.values().stream().flatMap(List::stream).collect(Collectors.groupingBy(ClientCoverageTest::route));
    }

    @Test
    void everyShippedRouteHasATypedMethod() {
        assertThat(ENDPOINTS).hasSizeGreaterThan(100);
        assertThat(ENDPOINTS.stream().filter(endpoint -> requests(endpoint).isEmpty()))
                .as("routes that no method of ClusterClient or of its topics calls")
                .isEmpty();
    }

    @Test
    void everyMethodCallsAShippedRoute() {
        sent.forEach((method, requests) -> assertThat(requests).as("%s", method).isNotEmpty());
        assertThat(byEndpoint.get(Optional.<Endpoint>empty()))
                .as("requests without a route")
                .isNull();
    }

    @Test
    void everyDeclaredParameterCanBeSent() {
        List<String> unsent = ENDPOINTS.stream()
                .flatMap(endpoint -> endpoint.parameters().stream()
                        .filter(parameter -> requests(endpoint).stream().noneMatch(request -> has(request, parameter)))
                        .map(parameter -> endpoint.name() + " " + parameter.name()))
                .toList();

        assertThat(unsent.stream().filter(name -> NOT_SENT.stream().noneMatch(name::matches)))
                .as("parameters that no method of the Java client sends")
                .isEmpty();
        assertThat(NOT_SENT)
                .as("each exception is still needed")
                .allMatch(pattern -> unsent.stream().anyMatch(name -> name.matches(pattern)));
    }

    @Test
    void requestsHaveTheRequiredParametersAndOnlyDeclaredOnesWithValidValues() {
        Set<String> faults = new TreeSet<>();
        for (Endpoint endpoint : ENDPOINTS) {
            for (Request request : requests(endpoint)) {
                endpoint.parameters().stream()
                        .filter(parameter -> parameter.required() && !has(request, parameter))
                        .forEach(parameter -> faults.add(endpoint + " needs " + parameter.name()));
                request.query().forEach((key, values) -> {
                    if (endpoint.parameters().stream()
                            .noneMatch(parameter -> isKeyOf(parameter, key) && accepts(parameter.schema(), values))) {
                        faults.add(endpoint + " does not take " + key + "=" + values);
                    }
                });
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    void jsonBodiesHaveTheDeclaredFields() throws IOException {
        ObjectMapper json = new ObjectMapper();
        for (Endpoint endpoint : ENDPOINTS) {
            if (!endpoint.request().mediaType().equals(Payload.JSON)) {
                continue;
            }
            Map<String, Object> schema = endpoint.request().schema().keywords();
            Set<Object> all = new HashSet<>();
            for (Request request : requests(endpoint)) {
                List<Object> fields = new ArrayList<>();
                json.readTree(request.body()).fieldNames().forEachRemaining(fields::add);
                assertThat((List<?>) schema.getOrDefault("required", List.of()))
                        .as("%s", endpoint)
                        .allMatch(fields::contains);
                all.addAll(fields);
            }
            assertThat(all).as("%s", endpoint).isEqualTo(((Map<?, ?>) schema.get("properties")).keySet());
        }
    }

    @Test
    void methodsReturnTheRecordsThatTheEndpointsDeclare() {
        sent.forEach((method, requests) -> {
            Stream<Type> consumers = Stream.of(method.getGenericParameterTypes())
                    .filter(type -> type.getTypeName().startsWith(Consumer.class.getName()));
            Stream.concat(Stream.of(method.getGenericReturnType()), consumers)
                    .flatMap(ClientCoverageTest::documents)
                    .forEach(document -> {
                        Endpoint endpoint =
                                route(requests.get(requests.size() - 1)).orElseThrow();
                        assertThat(rows(endpoint.response().schema()))
                                .as("%s", method)
                                .contains(Documents.schema(document).keywords());
                    });
        });
    }

    private static Stream<Class<? extends Record>> documents(Type type) {
        if (type instanceof ParameterizedType container) {
            return documents(container.getActualTypeArguments()[0]);
        }
        if (type instanceof WildcardType wildcard) {
            return Stream.of(wildcard.getLowerBounds()).flatMap(ClientCoverageTest::documents);
        }
        return type instanceof Class<?> plain && Document.class.isAssignableFrom(plain)
                ? Stream.of(plain.asSubclass(Record.class))
                : Stream.empty();
    }

    private static Stream<Map<String, Object>> rows(Object schema) {
        Map<String, Object> keywords = ((ApiSchema) schema).keywords();
        if (keywords.get("oneOf") instanceof List<?> alternatives) {
            return alternatives.stream().flatMap(ClientCoverageTest::rows);
        }
        return keywords.containsKey("items") ? rows(keywords.get("items")) : Stream.of(keywords);
    }

    private static List<Request> requests(Endpoint endpoint) {
        return byEndpoint.getOrDefault(Optional.of(endpoint), List.of());
    }

    /** As on a peer, {@code /pins/recover} comes before {@code /pins/{hash}}. */
    private static Optional<Endpoint> route(Request request) {
        return ENDPOINTS.stream()
                .filter(endpoint -> endpoint.method().equals(request.method()))
                .filter(endpoint -> request.path()
                        .matches(endpoint.path()
                                .replaceAll("\\{\\w+\\.{3}}", ".+")
                                .replaceAll("\\{[^}]+}", "[^/]+")))
                .min(Comparator.comparing(endpoint -> endpoint.path().contains("{")));
    }

    private static boolean has(Request request, Parameter parameter) {
        return switch (parameter.location()) {
            case PATH -> true;
            case HEADER -> request.headers().contains(parameter.name().toLowerCase(Locale.ROOT));
            case QUERY -> request.query().keySet().stream().anyMatch(key -> isKeyOf(parameter, key));
        };
    }

    private static boolean isKeyOf(Parameter parameter, String key) {
        return parameter.location() == Parameter.Location.QUERY
                && (parameter.schema().type().equals("object")
                        ? key.startsWith(parameter.name() + "-")
                        : key.equals(parameter.name()));
    }

    private static boolean accepts(ApiSchema schema, List<String> values) {
        if (schema.keywords().get("items") instanceof ApiSchema item) {
            return values.stream().allMatch(value -> accepts(item, List.of(value)));
        }
        if (values.size() > 1) {
            return false;
        }
        if (schema.keywords().get("enum") instanceof List<?> choices) {
            return choices.containsAll(values);
        }
        String form =
                switch (schema.keywords().getOrDefault("format", schema.type()).toString()) {
                    case "boolean" -> "true|false";
                    case "integer" -> "-?\\d+";
                    case "duration" -> "([\\d.]+[hms]+)+";
                    case "date-time" -> "[\\d-]+T[\\d:.]+Z";
                    default -> ".*";
                };
        return values.get(0).matches(form);
    }
}
