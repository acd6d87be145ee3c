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
import java.util.List;
import java.util.concurrent.CompletionStage;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.osgi.annotation.versioning.ConsumerType;
import org.pinion.spi.http.Exchange;

/**
 * An endpoint whose handler has no instance yet, so that a build or a test can read it without a peer. Immutable.
 *
 * <pre>{@code
 * static List<Declaration<Greeter>> declarations() {
 *     return List.of(Endpoint.get("Greeting", "/greeting", "Greets").jsonOf(Greeter::greet));
 * }
 *
 * public List<Endpoint> endpoints() {
 *     return Declaration.bind(declarations(), this);
 * }
 * }</pre>
 *
 * @param <T> the class that handles the requests
 */
public final class Declaration<T> {
    private final Endpoint.Builder builder;
    private final BiFunction<T, Endpoint.Builder, Endpoint> completion;

    /**
     * A {@link JsonHandler} that is a method of {@code T}.
     *
     * @param <T> the class that handles the requests
     */
    @ConsumerType
    @FunctionalInterface
    public interface JsonMethod<T> {
        /** See {@link JsonHandler#respond}. */
        @Nullable
        Object respond(T instance, EndpointCall call) throws Exception;
    }

    /**
     * A {@link org.pinion.spi.http.Route.Handler} that is a method of {@code T}.
     *
     * @param <T> the class that handles the requests
     */
    @ConsumerType
    @FunctionalInterface
    public interface RawMethod<T> {
        /** See {@link org.pinion.spi.http.Route.Handler#handle}. */
        CompletionStage<Void> handle(T instance, Exchange exchange) throws Exception;
    }

    Declaration(Endpoint.Builder builder, BiFunction<T, Endpoint.Builder, Endpoint> completion) {
        this.builder = builder.copy();
        this.completion = completion;
    }

    /**
     * The endpoints that an instance serves, in the order of their declarations.
     *
     * @throws IllegalArgumentException if a declaration contradicts itself
     */
    public static <T> List<Endpoint> bind(List<Declaration<T>> declarations, T instance) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (Declaration<T> declaration : declarations) {
            endpoints.add(declaration.completion.apply(instance, declaration.builder.copy()));
        }
        return List.copyOf(endpoints);
    }

    /**
     * The endpoint as a description. Its handler fails.
     *
     * @throws IllegalArgumentException if the declaration contradicts itself
     */
    public Endpoint unbound() {
        return builder.json(call -> {
            throw new IllegalStateException("this endpoint has no instance; serve the result of Declaration.bind");
        });
    }
}
