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
package org.pinion.api.ipfsproxy;

import java.io.IOException;
import java.net.URLEncoder;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.pinion.common.http.ForwardingExchange;
import org.pinion.ipld.dag.path.InvalidPathException;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.access.Caller;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.CommandArguments;
import org.pinion.toolkit.guard.ReadGuard;

/**
 * Checks the paths of a read that goes to the IPFS node for a caller who may not read everything. The node gets a request that is
 * built from the checked values and has no body, so it cannot find other arguments in it.
 */
final class CheckedRead {
    private static final Set<String> WITHOUT_PATHS = Set.of("version", "id");
    private static final Set<String> WITH_SEGMENT = Set.of("cat", "get", "ls");
    private static final Set<String> BODY_HEADERS = Set.of("content-type", "content-length", "transfer-encoding");

    private CheckedRead() {}

    /** Whether a forwarded request has to go through {@link #pass}. */
    static boolean isNeeded(Exchange exchange, ReadGuard reads) {
        Exchange.Request request = exchange.request();
        return !request.method().equals("OPTIONS")
                && reads.restricts(exchange.caller())
                && !WITHOUT_PATHS.contains(command(request));
    }

    private static String command(Exchange.Request request) {
        return request.path().substring(ProxyCommand.PREFIX.length());
    }

    /** As {@link Passing#pass}, but it blocks for the check, and throws its refusal. */
    static CompletableFuture<Void> pass(Exchange exchange, ReadGuard reads, Node node) throws IOException {
        Exchange.Request request = exchange.request();
        String[] names = command(request).split("/", 2);
        boolean hasSegment = names.length == 2 && WITH_SEGMENT.contains(names[0]);
        List<String> arguments = new ArrayList<>(hasSegment ? List.of(names[1]) : List.of());
        arguments.addAll(CommandArguments.of(exchange));

        Map<String, List<String>> query = new LinkedHashMap<>(request.query());
        query.put(
                "arg",
                arguments.stream()
                        .map(text -> checked(text, exchange.caller(), reads))
                        .toList());
        String target = (hasSegment ? ProxyCommand.PREFIX + names[0] : request.path())
                + query.entrySet().stream()
                        .flatMap(option ->
                                option.getValue().stream().map(value -> encode(option.getKey()) + "=" + encode(value)))
                        .collect(Collectors.joining("&", "?", ""));
        Map<String, List<String>> headers = new LinkedHashMap<>(request.headers());
        headers.keySet().removeAll(BODY_HEADERS);
        return Passing.pass(new ForwardingExchange(exchange, request.variables(), headers), node, target);
    }

    /** A name is replaced by its CID, because it may point elsewhere by the time that the node resolves it. */
    private static String checked(String text, Caller caller, ReadGuard reads) {
        IpfsPath path;
        try {
            path = IpfsPath.parse(text);
        } catch (InvalidPathException e) {
            throw new ClusterException(ErrorCode.BAD_REQUEST, String.valueOf(e.getMessage()), e);
        }
        if (path.namespace() == IpfsPath.Namespace.IPNS) {
            IpfsPath name = IpfsPath.parse(IpfsPath.Namespace.IPNS.prefix() + path.rootText());
            path = IpfsPath.parse(reads.follow(caller, name).orElseThrow().toString())
                    .append(path.names());
        }
        reads.require(caller, path.root());
        // Responses repeat an argument as it was given.
        return path.toString().equals(IpfsPath.Namespace.IPFS.prefix() + text) ? text : path.toString();
    }

    private static String encode(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }
}
