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

import static org.pinion.json.PlainJson.object;

import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.cluster.internal.Versions;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Declaration;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.EndpointRegistry;

/**
 * Generates the OpenAPI document from the declarations of the endpoints.
 *
 * @spec https://spec.openapis.org/oas/v3.1.0
 */
final class OpenApi {
    private static final String LINES_DESCRIPTION =
            "One JSON value on each line; the header Content-Type says application/json, as"
                    + " in IPFS Cluster. A failure after the first line is reported in the trailer X-Stream-Error, or aborts the"
                    + " connection behind a proxy. With the request header X-Stream-End: record, the body ends with the byte"
                    + " 0x1E and an object with the key error.";

    private final Map<String, ApiSchema> declared = new HashMap<>();
    private final Map<String, Object> components = new TreeMap<>();

    private OpenApi() {}

    static List<Declaration<EndpointRegistry>> declarations() {
        return List.of(Endpoint.get("OpenApi", "/openapi.json", "Describes this API in OpenAPI 3.1")
                .tag(Tags.PINION)
                .permission(Permission.READ)
                .callerScoped()
                .response(Payload.json(ApiSchema.OBJECT))
                .jsonOf((registry, call) -> new OpenApi().document(registry.endpoints())));
    }

    private Map<String, @Nullable Object> document(List<Endpoint> endpoints) {
        Map<String, @Nullable Object> error =
                object("description", "The request failed", "content", json(RecordSchemas.ERROR));
        Map<String, Map<String, @Nullable Object>> paths = new TreeMap<>();
        // Backwards, so that a built-in schema keeps its name if a contributed one has the same.
        for (int i = endpoints.size() - 1; i >= 0; i--) {
            Endpoint endpoint = endpoints.get(i);
            paths.computeIfAbsent(endpoint.path().replace("...}", "}"), path -> new TreeMap<>())
                    .put(endpoint.method().toLowerCase(Locale.ROOT), operation(endpoint, endpoints));
        }
        Map<String, @Nullable Object> schemes = object(
                "basic", object("type", "http", "scheme", "basic"),
                "bearer", object("type", "http", "scheme", "bearer"));
        return object(
                "openapi", "3.1.0",
                "info", object("title", "Pinion: the REST API of a cluster peer", "version", Versions.FULL),
                "security", List.of(Map.of(), Map.of("basic", List.of()), Map.of("bearer", List.of())),
                "paths", paths,
                "components",
                        object("schemas", components, "responses", Map.of("Error", error), "securitySchemes", schemes));
    }

    private Map<String, @Nullable Object> operation(Endpoint endpoint, List<Endpoint> all) {
        Map<String, @Nullable Object> operation = object(
                "operationId", operationId(endpoint, all),
                "summary", endpoint.summary(),
                "tags", List.of(endpoint.tag()),
                "x-permission", endpoint.permission(),
                "parameters",
                        endpoint.parameters().stream().map(this::parameter).toList());
        endpoint.requirement().leastRole().ifPresent(role -> operation.put("x-role", role.text()));
        if (endpoint.isSensitive()) {
            operation.put("x-sensitive", true);
        }
        if (endpoint.permission() == Permission.NONE) {
            operation.put("security", List.of());
        }
        if (!endpoint.request().isNone()) {
            operation.put("requestBody", object("required", true, "content", requestContent(endpoint.request())));
        }
        operation.put("responses", responses(endpoint.response()));
        return operation;
    }

    /** The endpoints for IPFS, IPNS and IPLD paths share one route name, as in IPFS Cluster. */
    private static String operationId(Endpoint endpoint, List<Endpoint> all) {
        boolean shared =
                all.stream().filter(one -> one.name().equals(endpoint.name())).count() > 1;
        return shared
                ? endpoint.name() + "-"
                        + PathPattern.of(endpoint.path()).segments().get(1)
                : endpoint.name();
    }

    private Map<String, @Nullable Object> parameter(Parameter parameter) {
        Map<String, @Nullable Object> json = object(
                "name", parameter.name(),
                "in", parameter.location(),
                "description", parameter.description(),
                "required", parameter.required(),
                "schema", resolve(parameter.schema()));
        if (parameter.schema().type().equals("object")) {
            json.putAll(object("style", "form", "explode", true));
        }
        return json;
    }

    /** The server ignores the media type of uploaded lines, and generators can send this one. */
    private Map<String, @Nullable Object> requestContent(Payload request) {
        return request.isLines()
                ? content("application/octet-stream", lines(ApiSchema.BINARY, request))
                : content(request.mediaType(), request.schema());
    }

    private Map<String, @Nullable Object> responses(Payload response) {
        Map<String, @Nullable Object> responses = new LinkedHashMap<>();
        if (response.isLines()) {
            // Generators that do not know NDJSON take the text; as JSON, they would fail at the second line.
            ApiSchema text = lines(ApiSchema.STRING, response);
            Map<String, @Nullable Object> content = content(Payload.LINES, text);
            content.putAll(content("text/plain", text));
            responses.put("200", object("description", LINES_DESCRIPTION, "content", content));
        } else if (!response.isNone()) {
            responses.put(
                    "200",
                    object("description", "Success", "content", content(response.mediaType(), response.schema())));
        }
        if (response.isNone() || response.isLines()) {
            responses.put("204", Map.of("description", "Success, without a body"));
        }
        responses.put("default", Map.of("$ref", "#/components/responses/Error"));
        return responses;
    }

    private static ApiSchema lines(ApiSchema text, Payload payload) {
        return text.describedAs("One JSON value on each line")
                .with("contentMediaType", Payload.LINES)
                .with("contentSchema", ApiSchema.arrayOf(payload.schema()));
    }

    private Map<String, @Nullable Object> json(ApiSchema schema) {
        return content(Payload.JSON, schema);
    }

    private Map<String, @Nullable Object> content(String mediaType, ApiSchema schema) {
        return object(mediaType, Map.of("schema", resolve(schema)));
    }

    /** Replaces named schemas by references. A schema whose name another one has taken is written inline. */
    private Object resolve(Object value) {
        if (value instanceof ApiSchema schema) {
            String name = schema.name();
            if (name.isEmpty() || !declared.computeIfAbsent(name, key -> schema).equals(schema)) {
                return resolve(schema.keywords());
            }
            if (!components.containsKey(name)) {
                components.put(name, resolve(schema.keywords()));
            }
            return Map.of("$ref", "#/components/schemas/" + name);
        }
        if (value instanceof Map<?, ?> map) {
            Map<Object, Object> resolved = new LinkedHashMap<>();
            map.forEach((key, item) -> resolved.put(key, resolve(item)));
            return resolved;
        }
        return value instanceof List<?> list ? list.stream().map(this::resolve).toList() : value;
    }
}
