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
package org.pinion.api.common.pins;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.pinion.spi.adder.AddParams;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;

/**
 * Kubo's options of {@code add} as parameters of the cluster's, which are accepted too. What the cluster cannot do is
 * refused by name; what only Kubo's client looks at has no effect here. Pure.
 *
 * @spec https://docs.ipfs.tech/reference/kubo/rpc/#api-v0-add Kubo RPC API, add
 */
final class ClusterAddOptions {
    private static final Map<String, String> SHORT = Map.of(
            "p", "progress",
            "w", "wrap-with-directory",
            "s", "chunker",
            "t", "trickle",
            "E", "empty-dirs",
            "H", "hidden");
    /** Kubo's names of what has another name in the cluster. */
    private static final Map<String, String> RENAMED = Map.of("pin-name", "name", "mode", "file-mode");
    /** Of the pin, which is always recursive here. */
    private static final Set<String> PIN_MODES = Set.of("recursive", "direct");
    /** They are kept in the root of a file, which raw blocks do not have. */
    private static final List<String> ATTRIBUTES = List.of("preserve-mode", "preserve-mtime", "file-mode", "mtime");
    /** Announcing is up to the nodes that pin. */
    private static final List<String> REFUSED = List.of("fast-provide-dag", "fast-provide-wait");

    private final Map<String, List<String>> query = new LinkedHashMap<>();
    private final Exchange.Request request;

    private ClusterAddOptions(Exchange.Request request) {
        this.request = request;
    }

    /**
     * The request with the cluster's parameters.
     *
     * @param imports parameters that count where the request has none: the settings of the IPFS node
     * @throws org.pinion.spi.ClusterException {@code BAD_REQUEST} that names the option
     */
    static Exchange.Request translated(Exchange.Request request, Map<String, String> imports) {
        return new ClusterAddOptions(request).translate(imports);
    }

    /** Whether the node alone does it: nothing is stored, or what is stored refers to the node's own files. */
    static boolean isNodes(Exchange.Request request) {
        return Stream.of("nocopy", "only-hash", "n").map(request::parameter).anyMatch(ClusterAddOptions::isTrue);
    }

    /** Whether the request leaves blocks unpinned, or changes the node's own files. A malformed flag counts as doing so. */
    static boolean writesOutsidePinset(Exchange.Request request) {
        Map<String, List<String>> query = request.query();
        return query.containsKey("to-files")
                || query.getOrDefault("pin", List.of()).stream().anyMatch(value -> !value.isEmpty() && !isTrue(value))
                || Stream.of("no-pin", "nocopy")
                        .flatMap(name -> query.getOrDefault(name, List.<String>of()).stream())
                        .anyMatch(value -> !value.equals("false"));
    }

    private Exchange.Request translate(Map<String, String> imports) {
        request.query().forEach((name, values) -> {
            if (!name.equals("mode") || !PIN_MODES.contains(request.parameter("mode"))) {
                String full = SHORT.getOrDefault(name, name);
                query.putIfAbsent(RENAMED.getOrDefault(full, full), new ArrayList<>(values));
            }
        });
        for (String name : REFUSED) {
            if (isSet(name)) {
                throw PinParameters.bad(name + " is not supported when adding to cluster: the IPFS nodes that pin the"
                        + " content announce it as they are configured");
            }
        }
        pin();
        if (isSet("trickle")) {
            set("layout", "trickle");
        }
        if (!has("profile")) {
            imports.forEach((name, value) -> query.putIfAbsent(name, List.of(value)));
        }
        if (!has("cid-version") && has("hash") && !text("hash").equalsIgnoreCase(AddParams.DEFAULT.hash())) {
            set("cid-version", "1"); // version 0 knows one hash function
        }
        attributes();
        return new Exchange.Request(
                request.method(),
                request.path(),
                request.variables(),
                query,
                request.headers(),
                request.rawTarget(),
                request.remote());
    }

    private void pin() {
        boolean isPinned = PinParameters.bool(request, "pin", true);
        if (!isPinned) {
            if (request.query().containsKey("pin-name")) {
                throw PinParameters.bad("pin-name option requires pin to be set");
            }
            set("no-pin", "true");
        }
        ClusterPinCommands.name(request, "pin-name");
    }

    private void attributes() {
        if (has("mtime-nsecs") && !has("mtime")) {
            throw PinParameters.bad("option \"mtime-nsecs\" requires \"mtime\" to be provided as well");
        }
        if (ATTRIBUTES.stream().noneMatch(name -> has(name) && !text(name).equals("false"))) {
            return;
        }
        if (isSet("raw-leaves")) {
            throw PinParameters.bad("raw-leaves can't be used with UnixFS metadata like mode or modification time");
        }
        // As in Kubo, the raw leaves of a profile count as asked for.
        if (!has("profile")) {
            set("raw-leaves", "false");
        }
    }

    private boolean has(String name) {
        return !text(name).isEmpty();
    }

    private boolean isSet(String name) {
        return isTrue(text(name));
    }

    private static boolean isTrue(String text) {
        return switch (text) {
            case "1", "t", "T", "true", "TRUE", "True" -> true;
            default -> false; // what is no boolean is refused when the parameters are read
        };
    }

    private String text(String name) {
        List<String> values = query.getOrDefault(name, List.of());
        return values.isEmpty() ? "" : values.get(0);
    }

    private void set(String name, String value) {
        query.put(name, List.of(value));
    }
}
