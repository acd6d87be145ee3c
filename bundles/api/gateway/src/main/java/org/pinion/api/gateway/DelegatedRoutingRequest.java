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
package org.pinion.api.gateway;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.EmbeddedNode;
import org.pinion.api.common.Exchanges;
import org.pinion.api.common.KuboApiException;
import org.pinion.api.common.ProviderStream;
import org.pinion.api.common.RequestDeadline;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.json.PlainJson;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.ipfsnode.NodeRouting;
import org.pinion.spi.ipfsnode.NodeRouting.Provider;

/**
 * A lookup of providers or peer addresses for a client that cannot query the DHT itself. For one thread.
 *
 * @spec https://specs.ipfs.tech/routing/http-routing-v1/
 */
final class DelegatedRoutingRequest {
    private static final String PREFIX = "/routing/v1/";
    private static final String NDJSON = "application/x-ndjson";
    /** Caches may serve a result for as long as the DHT keeps a provider record, 48 hours. */
    private static final String STALE = ", stale-while-revalidate=172800, stale-if-error=172800";

    private static final int MAX_JSON_RECORDS = 20;
    private static final int MAX_NDJSON_RECORDS = 100;

    private final Exchange exchange;
    private final RequestDeadline deadline;
    private final boolean streaming;
    private final List<String> addressFilter;
    private final List<String> protocolFilter;
    private final List<Object> all = new ArrayList<>();
    private boolean begun;

    private DelegatedRoutingRequest(Exchange exchange, RequestDeadline deadline) {
        this.exchange = exchange;
        this.deadline = deadline;
        streaming = exchange.request().header("accept").orElse("").contains(NDJSON);
        addressFilter = filter("filter-addrs");
        protocolFilter = filter("filter-protocols");
    }

    private List<String> filter(String name) {
        String text = exchange.request().parameter(name).toLowerCase(Locale.ROOT);
        return text.isEmpty() ? List.of() : List.of(text.split(","));
    }

    static boolean matches(Exchange exchange) {
        return exchange.request().path().startsWith(PREFIX);
    }

    /** Responds with everything that is found before the deadline. */
    static void answer(Exchange exchange, EmbeddedNode node, RequestDeadline deadline) throws IOException {
        String[] parts = exchange.request().path().substring(PREFIX.length()).split("/", -1);
        String what = parts[0];
        if (parts.length != 2 || !(what.equals("providers") || what.equals("peers") || what.equals("ipns"))) {
            Exchanges.sendText(exchange, 404, "404 page not found");
            return;
        }
        DelegatedRoutingRequest request = new DelegatedRoutingRequest(exchange, deadline);
        try {
            if (what.equals("ipns")) {
                new DelegatedIpnsRequest(exchange, node.ipns(), deadline).answer(parts[1]);
                return;
            }
            NodeRouting routing = node.network().routing().orElse(null);
            if (what.equals("providers")) {
                request.providers(routing, Cid.parse(parts[1]));
            } else {
                request.peer(routing, peer(parts[1]));
            }
        } catch (IllegalArgumentException e) {
            Exchanges.sendText(exchange, 400, String.valueOf(e.getMessage()));
        } catch (ClusterException e) {
            if (exchange.isCommitted()) {
                throw e;
            }
            Exchanges.sendText(exchange, e.code().httpStatus(), String.valueOf(e.getMessage()));
        }
    }

    /** A peer id as text, or as the CID of its key. */
    private static PeerId peer(String text) {
        return text.startsWith("b") || text.startsWith("k")
                ? PeerId.ofBytes(Cid.parse(text).multihash().bytes())
                : PeerId.parse(text);
    }

    private void providers(@Nullable NodeRouting routing, Cid cid) throws IOException {
        if (routing == null) {
            end("Providers");
            return;
        }
        try (ProviderStream search =
                new ProviderStream(routing, cid, streaming ? MAX_NDJSON_RECORDS : MAX_JSON_RECORDS)) {
            for (Provider next = search.next(deadline); next != null; next = search.next(deadline)) {
                emit(next);
            }
        } catch (KuboApiException late) {
            // A timeout is no error: the response has the providers found so far.
            end("Providers");
            return;
        }
        end("Providers");
    }

    private void peer(@Nullable NodeRouting routing, PeerId peer) throws IOException {
        if (routing == null) {
            end("Peers");
            return;
        }
        try {
            emit(new Provider(peer, EmbeddedNode.await(routing.findPeer(peer), deadline), List.of()));
        } catch (KuboApiException late) {
            end("Peers");
            return;
        } catch (ClusterException unknown) {
            if (unknown.code() != ErrorCode.NOT_FOUND) {
                throw unknown;
            }
        }
        end("Peers");
    }

    private void emit(Provider provider) throws IOException {
        List<Multiaddr> addresses = addresses(provider.addresses(), addressFilter);
        boolean isWanted = addressFilter.isEmpty()
                || !addresses.isEmpty()
                || (provider.addresses().isEmpty() && addressFilter.contains("unknown"));
        if (!isWanted || !speaks(provider.protocols(), protocolFilter)) {
            return;
        }
        Map<String, @Nullable Object> line = PlainJson.object(
                "Schema",
                "peer",
                "ID",
                provider.id().toString(),
                "Addrs",
                addresses,
                "Protocols",
                provider.protocols());
        if (streaming) {
            begin(true);
            Exchanges.await(exchange.write(ByteBuffer.wrap(PlainJson.line(line))));
        } else {
            all.add(line);
        }
    }

    /** Keeps the addresses that have one of the filter's protocols and none of those marked with {@code !}. */
    static List<Multiaddr> addresses(List<Multiaddr> addresses, List<String> filter) {
        List<String> unwanted = filter.stream()
                .filter(name -> name.startsWith("!"))
                .map(name -> name.substring(1))
                .toList();
        List<String> wanted = filter.stream()
                .filter(name -> !name.startsWith("!") && !name.equals("unknown"))
                .toList();
        return addresses.stream()
                .filter(address -> names(address).noneMatch(unwanted::contains)
                        && (wanted.isEmpty() || names(address).anyMatch(wanted::contains)))
                .toList();
    }

    private static Stream<String> names(Multiaddr address) {
        return address.components().stream().map(part -> part.protocol().text());
    }

    static boolean speaks(List<String> protocols, List<String> filter) {
        return filter.isEmpty()
                || (protocols.isEmpty() && filter.contains("unknown"))
                || protocols.stream().anyMatch(protocol -> filter.contains(protocol.toLowerCase(Locale.ROOT)));
    }

    private void begin(boolean isFound) {
        if (!begun) {
            begun = true;
            exchange.header("Content-Type", streaming ? NDJSON : "application/json")
                    .header("Vary", "Accept")
                    .header("Cache-Control", "public, max-age=" + (isFound ? 300 : 15) + STALE);
        }
    }

    private void end(String name) throws IOException {
        begin(!all.isEmpty());
        Exchanges.await(exchange.write(
                streaming ? ByteBuffer.allocate(0) : ByteBuffer.wrap(PlainJson.line(PlainJson.object(name, all)))));
    }
}
