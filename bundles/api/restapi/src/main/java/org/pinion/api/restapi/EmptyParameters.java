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
import java.util.Set;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/**
 * Refuses empty query parameters. A script's unset variable produces them, and a handler would take one for a missing parameter, which often
 * selects everything. Pure.
 */
final class EmptyParameters {
    /** Their empty value selects nothing more: it is the start of a list, an empty list, or a detected encoding. */
    private static final Set<String> HARMLESS = Set.of("after", "after-value", "user-allocations", "clear", "charset");

    /** The descriptions of the parameters that Pinion has added to a route of IPFS Cluster end with this. */
    private static final String ADDITION = "(Pinion)";

    private final List<String> refused;

    EmptyParameters(Endpoint endpoint) {
        refused = endpoint.parameters().stream()
                .filter(parameter ->
                        parameter.location() == Parameter.Location.QUERY && !mayBeEmpty(endpoint, parameter))
                .map(Parameter::name)
                .toList();
    }

    /** The clients of IPFS Cluster send the parameters that they know even without a value. */
    private static boolean mayBeEmpty(Endpoint endpoint, Parameter parameter) {
        return HARMLESS.contains(parameter.name())
                || parameter.equals(CommonParameters.PIN_NAME)
                || parameter.equals(CommonParameters.EXACT_NAME)
                || (endpoint.tag().equals(Tags.REFERENCE)
                        && !parameter.description().endsWith(ADDITION));
    }

    /** Throws {@code BAD_REQUEST} that names the first empty parameter. */
    void check(Exchange.Request request) {
        for (String name : refused) {
            if (request.query().getOrDefault(name, List.of()).contains("")) {
                throw PinParameters.bad("parameter " + name + " is empty; give it a value, or leave it out");
            }
        }
    }
}
