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
import org.jspecify.annotations.Nullable;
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
public interface Declaration<T> {
    /**
     * A {@link JsonHandler} that is a method of {@code T}.
     *
     * @param <T> the class that handles the requests
     */
    @FunctionalInterface
    interface JsonMethod<T> {
        /** See {@link JsonHandler#respond}. */
        @Nullable
        Object respond(T instance, EndpointCall call) throws Exception;
    }

    /**
     * A {@link org.pinion.spi.http.Route.Handler} that is a method of {@code T}.
     *
     * @param <T> the class that handles the requests
     */
    @FunctionalInterface
    interface RawMethod<T> {
        /** See {@link org.pinion.spi.http.Route.Handler#handle}. */
        CompletionStage<Void> handle(T instance, Exchange exchange) throws Exception;
    }

    /**
     * The endpoint that an instance serves.
     *
     * @throws IllegalArgumentException if the declaration contradicts itself
     */
    Endpoint boundTo(T instance);

    /**
     * The endpoints that an instance serves, in the order of their declarations.
     *
     * @throws IllegalArgumentException if a declaration contradicts itself
     */
    static <T> List<Endpoint> bind(List<Declaration<T>> declarations, T instance) {
        List<Endpoint> endpoints = new ArrayList<>();
        for (Declaration<T> declaration : declarations) {
            endpoints.add(declaration.boundTo(instance));
        }
        return List.copyOf(endpoints);
    }

    /**
     * The endpoint as a description. Its handler fails.
     *
     * @throws IllegalArgumentException if the declaration contradicts itself
     */
    Endpoint unbound();
}
