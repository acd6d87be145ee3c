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

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.access.Caller;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CidText;
import org.pinion.spi.http.internal.CommandArguments;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Parts;

/** Kubo's {@code pin/add}, {@code pin/rm} and {@code pin/update} on the caller's pins in the cluster. Its methods block. */
public final class ClusterPinCommands {
    private static final String PATH_ERROR = "Error parsing IPFS Path: ";
    /** Kubo's limit. */
    private static final int MAX_NAME_BYTES = 255;

    private static final int AUDITED_CIDS = 3;

    private final CallerPart<Pinset> pinset;
    private final CommandPaths resolver;

    /** Creates the commands. */
    public ClusterPinCommands(Parts parts) {
        pinset = new CallerPart<>(parts, Pinset.class);
        resolver = new CommandPaths(parts);
    }

    /**
     * Pins all arguments, and responds when the pins are durable.
     *
     * @param segment an argument that was given as the last segment of the path; null if there is none
     */
    public CompletionStage<Void> add(Exchange exchange, @Nullable String segment) throws IOException {
        PinOptions options = options(exchange.request());
        CidText text = CidText.of(exchange.request());
        List<Cid> cids = resolved(exchange.caller(), arguments(exchange, segment), PATH_ERROR);
        audit(exchange, cids);
        Pinset pins = pinset.get(exchange.caller());
        new PinChange(
                        "pinned",
                        cid -> pins.get(cid)
                                .filter(old -> isAnotherKind(old, options.mode()))
                                .isPresent(),
                        cid -> pins.pin(Pin.of(cid, options)))
                .of(cids);
        return pins(exchange, text, cids);
    }

    /** Name and mode, in Kubo's terms; {@code type} is the reference's. */
    private static PinOptions options(Exchange.Request request) {
        boolean isRecursive = PinParameters.bool(request, request.query().containsKey("r") ? "r" : "recursive", true);
        boolean isDirect = !isRecursive || request.parameter("type").equals(PinMode.DIRECT.text());
        return PinOptions.builder()
                .name(name(request, request.query().containsKey("n") ? "n" : "name"))
                .mode(isDirect ? PinMode.DIRECT : PinMode.RECURSIVE)
                .build();
    }

    /** A pin's name from a query, refused when Kubo refuses it. */
    static String name(Exchange.Request request, String parameter) {
        String name = request.parameter(parameter);
        int bytes = name.getBytes(StandardCharsets.UTF_8).length;
        if (bytes > MAX_NAME_BYTES) {
            throw PinParameters.bad("pin name is " + bytes + " bytes (max " + MAX_NAME_BYTES + ")");
        }
        return name;
    }

    /** Whether the cluster will not pin it like that unless it is unpinned first. */
    private static boolean isAnotherKind(Pin old, PinMode wanted) {
        return old.type() != PinType.DATA
                || (wanted == PinMode.DIRECT && PinMode.ofDepth(old.maxDepth()) == PinMode.RECURSIVE);
    }

    /** Unpins all arguments, or none if one is not pinned. */
    public CompletionStage<Void> remove(Exchange exchange, @Nullable String segment) throws IOException {
        CidText text = CidText.of(exchange.request());
        List<Cid> cids = resolved(exchange.caller(), arguments(exchange, segment), PATH_ERROR);
        audit(exchange, cids);
        Pinset pins = pinset.get(exchange.caller());
        new PinChange(
                        "unpinned",
                        cid -> pins.get(cid)
                                .filter(pin -> pin.type() != PinType.SHARD && pin.type() != PinType.CLUSTER_DAG)
                                .isEmpty(),
                        pins::unpin)
                .of(cids);
        return pins(exchange, text, cids);
    }

    /** Replaces a pin. The new pin is durable before the old one is removed. */
    public CompletionStage<Void> update(Exchange exchange) {
        List<String> paths = exchange.request().query().getOrDefault("arg", List.of());
        if (paths.size() < 2) {
            String missing = paths.isEmpty() ? "from-path" : "to-path";
            return KuboReplies.error(exchange, 400, "argument \"" + missing + "\" is required");
        }
        CidText text = CidText.of(exchange.request());
        boolean unpin = !exchange.request().parameter("unpin").equals("false");
        Cid from = resolved(exchange.caller(), paths.subList(0, 1), "error parsing \"from-path\" argument: ")
                .get(0);
        Cid to = resolved(exchange.caller(), paths.subList(1, 2), "error parsing \"to-path\" argument: ")
                .get(0);
        audit(exchange, List.of(from, to));
        Pinset pins = pinset.get(exchange.caller());
        if (!from.equals(to)) {
            KuboReplies.await(
                    pins.pin(Pin.of(to, PinOptions.builder().pinUpdate(from).build())));
            if (unpin) {
                KuboReplies.await(pins.unpin(from));
            }
        } else if (pins.get(from).isEmpty()) {
            throw new ClusterException(ErrorCode.NOT_FOUND, "'from' cid was not recursively pinned already");
        }
        return pins(exchange, text, List.of(from, to));
    }

    private static void audit(Exchange exchange, List<Cid> cids) {
        String named = cids.stream().limit(AUDITED_CIDS).map(Cid::toString).collect(Collectors.joining(" "));
        exchange.auditTarget(cids.size() > AUDITED_CIDS ? cids.size() + " CIDs, starting with " + named : named);
    }

    private static List<String> arguments(Exchange exchange, @Nullable String segment) throws IOException {
        List<String> given = segment == null ? CommandArguments.of(exchange) : List.of(segment);
        return given.isEmpty() ? List.of("") : given;
    }

    /** What the paths lead to; all of them are read before the first one is followed. */
    private List<Cid> resolved(Caller caller, List<String> texts, String prefix) {
        List<IpfsPath> paths = new ArrayList<>();
        for (String text : texts) {
            try {
                paths.add(CommandPaths.parse(text));
            } catch (IllegalArgumentException e) {
                throw new ClusterException(ErrorCode.BAD_REQUEST, prefix + e.getMessage(), e);
            }
        }
        return paths.stream().map(path -> resolver.resolve(path, caller)).toList();
    }

    private static CompletionStage<Void> pins(Exchange exchange, CidText text, List<Cid> cids) {
        return KuboReplies.document(
                exchange, 200, Map.of("Pins", cids.stream().map(text::of).toList()));
    }
}
