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
package org.pinion.spi.endpoint;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.PluginApi;
import org.pinion.spi.access.Requirement;
import org.pinion.spi.exec.MemoryUse;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.Route;

/**
 * One operation of the REST API. Immutable.
 *
 * <pre>{@code
 * Endpoint.get("Greeting", "/greetings/{name}", "Greets somebody")
 *         .permission(Permission.READ)
 *         .parameters(Parameter.path("name", "The person to greet"))
 *         .response(Payload.json(ApiSchema.OBJECT.field("text", ApiSchema.STRING)))
 *         .command(EndpointCommand.of("greet", "name").shownAs("{text}"))
 *         .json(call -> Map.of("text", "Hello, " + call.text("name")));
 * }</pre>
 */
@PluginApi
public final class Endpoint {
    private static final Pattern NAME = Pattern.compile("[A-Za-z][A-Za-z0-9]*");
    private static final Pattern PATH =
            Pattern.compile("/[\\w-][\\w.-]*(/([\\w-][\\w.-]*|\\{[\\w-]+}))*(/\\{[\\w-]+\\.\\.\\.})?");
    private static final Set<String> METHODS = Set.of("GET", "POST", "PUT", "PATCH", "DELETE");

    private final String name;
    private final String method;
    private final String path;
    private final String summary;
    private final String tag;
    private final Permission permission;
    private final boolean callerScoped;
    private final boolean isLongList;
    private final @Nullable Sensitivity sensitivity;
    private final List<Parameter> parameters;
    private final Payload request;
    private final Supplier<Payload> response;
    private final @Nullable EndpointCommand command;
    private final Object handler;

    private record Sensitivity(String reason, Predicate<Exchange.Request> condition) {}

    private Endpoint(Builder builder, Object handler) {
        this.name = builder.name;
        this.method = builder.method;
        this.path = builder.path;
        this.summary = builder.summary;
        this.tag = builder.tag;
        this.permission = builder.permission;
        this.callerScoped = builder.callerScoped;
        this.isLongList = builder.isLongList;
        this.sensitivity = builder.sensitivity;
        this.parameters = List.copyOf(builder.parameters);
        this.request = builder.request;
        Payload declared = builder.response;
        this.response = Objects.requireNonNullElse(builder.lazyResponse, () -> declared);
        this.command = builder.command;
        this.handler = handler;
        check(NAME.matcher(name).matches(), "its name must consist of letters and digits");
        check(METHODS.contains(method), "its method must be GET, POST, PUT, PATCH or DELETE");
        check(PATH.matcher(path).matches(), "its path must look like /things/{id} or /things/{rest...}");
        checkParameters();
        if (command != null) {
            checkCommand(command, declared);
        }
    }

    /** Begins a {@code GET} endpoint; see {@link #of}. */
    public static Builder get(String name, String path, String summary) {
        return of("GET", name, path, summary);
    }

    /** Begins a {@code POST} endpoint; see {@link #of}. */
    public static Builder post(String name, String path, String summary) {
        return of("POST", name, path, summary);
    }

    /** Begins a {@code DELETE} endpoint; see {@link #of}. */
    public static Builder delete(String name, String path, String summary) {
        return of("DELETE", name, path, summary);
    }

    /**
     * Begins an endpoint.
     *
     * @param method the HTTP method in upper case
     * @param name letters and digits; it is the OpenAPI operation ID and names the route in logs and metrics
     * @param path as in {@link Route}; its first segment is no variable, and every variable needs a {@link Parameter#path}
     * @param summary one line
     */
    public static Builder of(String method, String name, String path, String summary) {
        return new Builder(method, name, path, summary);
    }

    private void checkParameters() {
        Set<String> variables = new HashSet<>();
        for (String segment : path.split("/", -1)) {
            if (segment.startsWith("{")) {
                variables.add(segment.substring(1, segment.length() - 1).replace("...", ""));
            }
        }
        Set<String> names = new HashSet<>();
        for (Parameter parameter : parameters) {
            check(names.add(parameter.name()), "it has two parameters named " + parameter.name());
            check(
                    parameter.location() != Parameter.Location.PATH || variables.remove(parameter.name()),
                    "its path has no variable " + parameter.name());
        }
        check(variables.isEmpty(), "it declares no path parameter for " + variables);
    }

    private void checkCommand(EndpointCommand declared, Payload response) {
        check(
                request.isNone()
                        || parameters.stream()
                                .anyMatch(one ->
                                        "upload".equals(one.schema().keywords().get("format"))),
                "a command cannot send a request body; use query parameters, or one with the format upload for a file");
        check(
                response.isNone() || response.isLines() || response.mediaType().equals(Payload.JSON),
                "a command can only show JSON");
        for (Parameter parameter : parameters) {
            check(
                    parameter.location() != Parameter.Location.HEADER
                            && !parameter.schema().type().equals("object"),
                    "a command cannot send the header or map " + parameter.name());
        }
        boolean optionalSeen = false;
        for (int i = 0; i < declared.arguments().size(); i++) {
            String argument = declared.arguments().get(i);
            Parameter parameter = parameter(argument)
                    .orElseThrow(() -> invalid("its command's argument " + argument + " is not a parameter"));
            check(!(optionalSeen && parameter.required()), "the argument " + argument + " follows an optional one");
            check(
                    !parameter.schema().type().equals("array")
                            || i == declared.arguments().size() - 1,
                    "the repeated argument " + argument + " must be the last");
            optionalSeen |= !parameter.required();
        }
    }

    private void check(boolean condition, String fault) {
        if (!condition) {
            throw invalid(fault);
        }
    }

    private IllegalArgumentException invalid(String fault) {
        return new IllegalArgumentException("endpoint " + this + " is invalid: " + fault);
    }

    /** The operation ID, and the route's name in logs and metrics. */
    public String name() {
        return name;
    }

    /** The HTTP method in upper case. */
    public String method() {
        return method;
    }

    /** The path, with variables in braces. */
    public String path() {
        return path;
    }

    /** One line that says what it does. */
    public String summary() {
        return summary;
    }

    /** The group that it belongs to in the OpenAPI document. */
    public String tag() {
        return tag;
    }

    /** What a caller must be allowed to do. */
    public Permission permission() {
        return permission;
    }

    /** The permission, and whether the handler confines itself to what belongs to the caller. */
    public Requirement requirement() {
        return new Requirement(permission, callerScoped);
    }

    /** The memory that the server reserves for a request: an upload's for a multipart body, and a listing's after {@link Builder#longList}. */
    public Optional<MemoryUse> memoryUse() {
        if (request.mediaType().startsWith("multipart/")) {
            return Optional.of(MemoryUse.UPLOAD);
        }
        return isLongList ? Optional.of(MemoryUse.LISTING) : Optional.empty();
    }

    /** Whether it was declared with {@link Builder#sensitive} or {@link Builder#sensitiveIf}. */
    public boolean isSensitive() {
        return sensitivity != null;
    }

    /** Why a request is sensitive now; empty if it is not. May block on the disk. */
    public Optional<String> whySensitive(Exchange.Request asked) {
        return Optional.ofNullable(sensitivity)
                .filter(declared -> declared.condition.test(asked))
                .map(Sensitivity::reason);
    }

    /** The parameters in their declared order. */
    public List<Parameter> parameters() {
        return parameters;
    }

    /** The names of the parameters that may hold a secret. */
    public List<String> secretParameters() {
        return parameters.stream()
                .filter(Parameter::isSecret)
                .map(Parameter::name)
                .toList();
    }

    /** The parameter of that name. */
    public Optional<Parameter> parameter(String parameterName) {
        return parameters.stream()
                .filter(one -> one.name().equals(parameterName))
                .findFirst();
    }

    /** The body of a request. */
    public Payload request() {
        return request;
    }

    /** The body of a successful response. */
    public Payload response() {
        return response.get();
    }

    /** Its command, if it has one. */
    public Optional<EndpointCommand> command() {
        return Optional.ofNullable(command);
    }

    /** Its handler, if it was built with {@link Builder#json}. */
    public Optional<JsonHandler> jsonHandler() {
        return handler instanceof JsonHandler json ? Optional.of(json) : Optional.empty();
    }

    /** Its handler, if it was built with {@link Builder#raw}. */
    public Optional<Route.Handler> rawHandler() {
        return handler instanceof Route.Handler raw ? Optional.of(raw) : Optional.empty();
    }

    @Override
    public String toString() {
        return name + " (" + method + " " + path + ")";
    }

    /** Collects a declaration. For one thread. */
    public static final class Builder {
        private final String method;
        private final String name;
        private final String path;
        private final String summary;
        private final List<Parameter> parameters = new ArrayList<>();
        private String tag = "extensions";
        private Permission permission = Permission.ADMIN;
        private boolean callerScoped;
        private boolean isLongList;
        private @Nullable Sensitivity sensitivity;
        private Payload request = Payload.NONE;
        private Payload response = Payload.NONE;
        private @Nullable Supplier<Payload> lazyResponse;
        private @Nullable EndpointCommand command;

        private Builder(String method, String name, String path, String summary) {
            this.method = method;
            this.name = name;
            this.path = path;
            this.summary = summary;
        }

        /** Sets the group in the OpenAPI document; the default is {@code extensions}. */
        public Builder tag(String group) {
            this.tag = group;
            return this;
        }

        /** Sets what a caller must be allowed to do; the default is {@link Permission#ADMIN}. */
        public Builder permission(Permission required) {
            this.permission = required;
            return this;
        }

        /**
         * Declares that the handler reveals and changes nothing of other users, so that callers who are limited to their own pins
         * may use the endpoint.
         */
        public Builder callerScoped() {
            this.callerScoped = true;
            return this;
        }

        /**
         * Declares that the endpoint grants lasting access, or reveals a secret. An API that requires no authentication
         * then serves it only to clients on the peer's machine, and its responses are never cached.
         */
        public Builder sensitive() {
            return sensitiveIf("changes who has access or reveals a secret", any -> true);
        }

        /** As {@link #sensitive}, for the requests that meet a condition. In a refusal, the reason follows the method and the path. */
        public Builder sensitiveIf(String reason, Predicate<Exchange.Request> condition) {
            this.sensitivity = new Sensitivity(reason, condition);
            return this;
        }

        /** Declares that the response grows with the pin set or with a directory, so that slow readers cannot take all threads of the API. */
        public Builder longList() {
            this.isLongList = true;
            return this;
        }

        /** Adds parameters. */
        public Builder parameters(Parameter... more) {
            return parameters(List.of(more));
        }

        /** Adds parameters. */
        public Builder parameters(List<Parameter> more) {
            parameters.addAll(more);
            return this;
        }

        /** Sets the body of a request; the default is none. */
        public Builder request(Payload body) {
            this.request = body;
            return this;
        }

        /** Sets the body of a successful response; the default is none. */
        public Builder response(Payload body) {
            this.response = body;
            return this;
        }

        /** Sets a JSON response whose schema is derived only when it is needed, which keeps that work out of the peer's start. */
        public Builder response(Supplier<Payload> body) {
            this.lazyResponse = body;
            return this;
        }

        /** Gives the endpoint a command. */
        public Builder command(EndpointCommand declared) {
            this.command = declared;
            return this;
        }

        /**
         * Completes the endpoint with a handler that returns a value.
         *
         * @throws IllegalArgumentException if the declaration contradicts itself
         */
        public Endpoint json(JsonHandler handler) {
            return new Endpoint(this, handler);
        }

        /**
         * Completes the endpoint with a handler that checks its parameters and writes the response itself. It may be a
         * {@link org.pinion.spi.http.internal.NonBlockingHandler}.
         *
         * @throws IllegalArgumentException if the declaration contradicts itself
         */
        public Endpoint raw(Route.Handler handler) {
            return new Endpoint(this, handler);
        }

        /** As {@link #json}, with a method whose instance is bound later. */
        public <T> Declaration<T> jsonOf(Declaration.JsonMethod<T> handler) {
            return completedBy((instance, builder) -> builder.json(call -> handler.respond(instance, call)));
        }

        /** As {@link #raw}, with a method whose instance is bound later. */
        public <T> Declaration<T> rawOf(Declaration.RawMethod<T> handler) {
            return completedBy((instance, builder) -> builder.raw(exchange -> handler.handle(instance, exchange)));
        }

        /**
         * Leaves the last steps until an instance is bound, for a non-blocking handler or a condition of {@link #sensitiveIf}.
         * {@link Declaration#unbound} lacks what these steps declare.
         */
        public <T> Declaration<T> completedBy(BiFunction<T, Builder, Endpoint> completion) {
            Builder declared = copy();
            return new Declaration<>() {
                @Override
                public Endpoint boundTo(T instance) {
                    return completion.apply(instance, declared.copy());
                }

                @Override
                public Endpoint unbound() {
                    return declared.json(call -> {
                        throw new IllegalStateException(
                                "this endpoint has no instance; serve the result of Declaration.bind");
                    });
                }
            };
        }

        private Builder copy() {
            Builder copy = new Builder(method, name, path, summary).parameters(parameters);
            copy.tag = tag;
            copy.permission = permission;
            copy.callerScoped = callerScoped;
            copy.isLongList = isLongList;
            copy.sensitivity = sensitivity;
            copy.request = request;
            copy.response = response;
            copy.lazyResponse = lazyResponse;
            copy.command = command;
            return copy;
        }
    }
}
