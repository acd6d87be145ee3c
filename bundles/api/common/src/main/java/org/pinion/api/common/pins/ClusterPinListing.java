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

import com.fasterxml.jackson.core.io.JsonStringEncoder;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Parts;

/** {@code pin/ls}: the caller's pins in the cluster, in Kubo's format. */
public final class ClusterPinListing {
    private static final int CHUNK_CHARS = 32 << 10;

    private final CallerPart<Pinset> pinset;
    private final CommandPaths resolver;

    /** Creates the command. */
    public ClusterPinListing(Parts parts) {
        pinset = new CallerPart<>(parts, Pinset.class);
        resolver = new CommandPaths(parts);
    }

    /**
     * What is listed, and how.
     *
     * @param cids how CIDs are written
     * @param type a type that Kubo knows; "" = not asked for
     * @param part of the names; "" = any
     * @param names whether names are told
     * @param stream whether each pin is a document of its own
     */
    private record Query(CidText cids, String type, String part, boolean names, boolean stream) {
        static Query of(Exchange.Request request) {
            String type = request.parameter(request.query().containsKey("t") ? "t" : "type");
            switch (type) {
                case "", "all", "recursive", "direct", "indirect" -> {}
                default ->
                    throw PinParameters.bad(
                            "invalid type '" + type + "', must be one of {direct, indirect, recursive, all}");
            }
            String part = ClusterPinCommands.name(request, request.query().containsKey("n") ? "n" : "name");
            return new Query(
                    CidText.of(request),
                    type,
                    part,
                    !part.isEmpty() || PinParameters.bool(request, "names", false),
                    PinParameters.bool(request, request.query().containsKey("s") ? "s" : "stream", false));
        }

        boolean wants(Pin pin) {
            boolean isOfType = type.isEmpty() || type.equals("all") || type.equals(mode(pin));
            return isOfType && pin.options().name().contains(part);
        }

        /** A key of the one document. Who does not ask for types knows every pin as recursive, as in the reference. */
        String key(Pin pin) {
            String shown = type.isEmpty() ? PinMode.RECURSIVE.text() : mode(pin);
            return "\"" + cids.of(pin.cid()) + "\":{\"Type\":\"" + shown + "\"" + name(pin) + "}";
        }

        String line(Pin pin) {
            return "{\"Cid\":\"" + cids.of(pin.cid()) + "\",\"Type\":\"" + mode(pin) + "\"" + name(pin) + "}";
        }

        private String name(Pin pin) {
            String name = pin.options().name();
            return names && !name.isEmpty()
                    ? ",\"Name\":\""
                            + String.valueOf(JsonStringEncoder.getInstance().quoteAsString(name)) + "\""
                    : "";
        }

        private static String mode(Pin pin) {
            return pin.options().mode().text();
        }
    }

    /**
     * Lists the arguments, or all pins if there are none. Blocks while the client reads.
     *
     * @param segment an argument that was given as the last segment of the path; null if there is none
     */
    public CompletionStage<Void> list(Exchange exchange, @Nullable String segment) {
        Query query = Query.of(exchange.request());
        List<String> arguments =
                segment == null ? exchange.request().query().getOrDefault("arg", List.of()) : List.of(segment);
        if (arguments.stream().anyMatch(argument -> !argument.isEmpty())) {
            return some(exchange, query, arguments);
        }
        return query.stream ? lines(exchange, query) : all(exchange, query);
    }

    /** All of these, or an error for the first that is not pinned. */
    private CompletionStage<Void> some(Exchange exchange, Query query, List<String> arguments) {
        List<String> found = new ArrayList<>();
        for (String argument : arguments) {
            Pin pin = pinset.get(exchange.caller())
                    .get(resolver.resolve(path(argument), exchange.caller()))
                    .filter(query::wants)
                    .orElseThrow(() ->
                            new ClusterException(ErrorCode.NOT_FOUND, "Error: path '" + argument + "' is not pinned"));
            found.add(query.stream ? query.line(pin) : query.key(pin));
        }
        String text = query.stream ? String.join("\n", found) : "{\"Keys\":{" + String.join(",", found) + "}}";
        ByteBuffer bytes = StandardCharsets.UTF_8.encode(text);
        exchange.header("Content-Length", Integer.toString(bytes.remaining()));
        return exchange.write(bytes);
    }

    private static IpfsPath path(String text) {
        try {
            return CommandPaths.parse(text);
        } catch (IllegalArgumentException e) {
            throw PinParameters.bad(String.valueOf(e.getMessage()));
        }
    }

    /** Pulled as the client takes it; a failure in the middle leaves the document without its end. */
    private CompletionStage<Void> all(Exchange exchange, Query query) {
        try (Cursor<Pin> pins = pinset.get(exchange.caller()).list(null).filter(query::wants)) {
            StringBuilder out = new StringBuilder("{\"Keys\":{");
            boolean first = true;
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                out.append(first ? "" : ",").append(query.key(pin));
                first = false;
                flush(exchange, out, CHUNK_CHARS);
            }
            flush(exchange, out.append("}}"), 1);
        }
        return CompletableFuture.completedFuture(null);
    }

    private CompletionStage<Void> lines(Exchange exchange, Query query) {
        if (!CallerPart.isOperator(exchange.caller())) {
            // Fails with status 503 while that can still be sent.
            pinset.get(exchange.caller());
        }
        exchange.announceTrailer(KuboReplies.STREAM_ERROR);
        try (Cursor<Pin> pins = pinset.get(exchange.caller()).list(null).filter(query::wants)) {
            StringBuilder out = new StringBuilder();
            for (Pin pin = pins.next(); pin != null; pin = pins.next()) {
                flush(exchange, out.append(query.line(pin)).append('\n'), CHUNK_CHARS);
            }
            flush(exchange, out, 1);
        } catch (ClusterException failed) {
            exchange.trailer(KuboReplies.STREAM_ERROR, failed.getMessage());
        }
        return CompletableFuture.completedFuture(null);
    }

    private static void flush(Exchange exchange, StringBuilder out, int atLeast) {
        if (out.length() >= atLeast) {
            KuboReplies.await(exchange.write(StandardCharsets.UTF_8.encode(out.toString())));
            out.setLength(0);
        }
    }
}
