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

import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/** The parameters that concern an existing pin, in the routes that pin. */
final class MergeParameters {
    /** The response header that says that a merge found the CID in the pin set. */
    static final String ALREADY_PINNED = "X-Pinion-Already-Pinned";

    static final List<Parameter> ALL = List.of(
            Parameter.query(
                    "merge",
                    ApiSchema.BOOLEAN,
                    "If the CID is pinned, keeps its creation time and each option that is left empty (Pinion)"),
            Parameter.query(
                    "clear",
                    ApiSchema.STRING,
                    "With merge, the options to remove, separated by commas: name, expire-at, replication, origins,"
                            + " meta, meta-KEY, require, exclude, spread (Pinion)"),
            Parameter.query(
                    "report",
                    ApiSchema.BOOLEAN,
                    "Without merge, returns the former values of the caller's replaced options in the field replaced (Pinion)"));

    static final Parameter EDIT = Parameter.query(
            "edit",
            ApiSchema.BOOLEAN,
            "As merge, but the pin must exist, and the caller does not become one of its owners (Pinion)");

    private MergeParameters() {}

    static boolean wantsReport(Exchange.Request request) {
        return PinParameters.bool(request, "report", false);
    }

    static boolean isEdit(Exchange.Request request) {
        return PinParameters.bool(request, "edit", false);
    }

    /** Null unless the request asks for a merge. */
    static @Nullable PinMerge of(Exchange.Request request) {
        List<String> lists = request.query().getOrDefault("clear", List.of());
        if (!PinParameters.bool(request, "merge", false) && !isEdit(request)) {
            if (!lists.isEmpty()) {
                throw PinParameters.bad("parameter clear needs merge=true");
            }
            return null;
        }
        Set<String> cleared = new HashSet<>();
        lists.forEach(list -> cleared.addAll(Arrays.asList(list.split(",", -1))));
        cleared.remove("");
        return new PinMerge(cleared, request.parameter("mode").isEmpty());
    }
}
