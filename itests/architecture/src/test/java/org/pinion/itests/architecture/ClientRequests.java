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
package org.pinion.itests.architecture;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.URLDecoder;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.cluster.internal.Versions;

/** Calls every typed method of the Java client, and records the requests that reach a server. */
final class ClientRequests {
    /** These take the route from their caller, or send nothing. */
    private static final String UNTYPED =
            "Object.*|ClusterClient.(request|upload|documents|offsets|close|requirePinion)";

    /** No method falls back to another route after this status. */
    private static final int REFUSED = 409;

    private final BlockingQueue<Request> arrived = new LinkedBlockingQueue<>();
    private final Map<Method, List<Request>> requests = new LinkedHashMap<>();

    /** A request with its decoded path and query, and the names of its headers in lower case. */
    record Request(String method, String path, Map<String, List<String>> query, Set<String> headers, String body) {}

    private ClientRequests() {}

    /** The server refuses every request but that for its version. */
    static Map<Method, List<Request>> record() throws IOException, ReflectiveOperationException {
        ClientRequests recording = new ClientRequests();
        byte[] version = ("{\"version\":\"" + Versions.FULL + "\"}").getBytes(StandardCharsets.UTF_8);
        HttpServer server = HttpServer.create(new InetSocketAddress(InetAddress.getByName("127.0.0.1"), 0), 0);
        server.createContext("/", exchange -> {
            try (exchange) {
                Request request = read(exchange);
                recording.arrived.add(request);
                if (request.path.equals("/version")) {
                    exchange.sendResponseHeaders(200, version.length);
                    exchange.getResponseBody().write(version);
                } else {
                    exchange.sendResponseHeaders(REFUSED, -1);
                }
            }
        });
        server.start();
        Multiaddr address =
                Multiaddr.parse("/ip4/127.0.0.1/tcp/" + server.getAddress().getPort());
        try (ClusterClient client = new ClusterClient(ClientSettings.of(address).withTimeout(Duration.ofSeconds(30)))) {
            recording.callAll(client, new SampleArguments(true));
            recording.callAll(client, new SampleArguments(false));
        } finally {
            server.stop(0);
        }
        return recording.requests;
    }

    private static Request read(HttpExchange exchange) throws IOException {
        URI target = exchange.getRequestURI();
        Map<String, List<String>> query = Stream.ofNullable(target.getRawQuery())
                .flatMap(Pattern.compile("&")::splitAsStream)
                .filter(pair -> !pair.isEmpty())
                .map(pair -> pair.split("=", 2))
                .collect(Collectors.groupingBy(
                        pair -> decode(pair[0]), Collectors.mapping(pair -> decode(pair[1]), Collectors.toList())));
        Set<String> headers = exchange.getRequestHeaders().keySet().stream()
                .map(name -> name.toLowerCase(Locale.ROOT))
                .collect(Collectors.toSet());
        return new Request(
                exchange.getRequestMethod(),
                target.getPath(),
                query,
                headers,
                new String(exchange.getRequestBody().readAllBytes(), StandardCharsets.UTF_8));
    }

    private static String decode(String text) {
        return URLDecoder.decode(text, StandardCharsets.UTF_8);
    }

    private void callAll(Object calls, SampleArguments samples) throws IOException, ReflectiveOperationException {
        for (Method method : calls.getClass().getMethods()) {
            if (SampleArguments.name(method).matches(UNTYPED) || method.getReturnType() == calls.getClass()) {
                continue;
            }
            if (method.getReturnType().getName().endsWith("Calls")) {
                callAll(method.invoke(calls), samples);
                continue;
            }
            for (Object[] arguments : samples.of(method)) {
                call(calls, method, arguments);
            }
            arrived.drainTo(requests.computeIfAbsent(method, first -> new ArrayList<>()));
        }
    }

    private static void call(Object calls, Method method, Object[] arguments)
            throws IOException, IllegalAccessException {
        try {
            if (method.invoke(calls, arguments) instanceof InputStream stream) {
                try (stream) {
                    stream.transferTo(OutputStream.nullOutputStream());
                }
            }
        } catch (InvocationTargetException | ApiException e) {
            Throwable failure = e instanceof ApiException ? e : e.getCause();
            if (!(failure instanceof ApiException refusal && refusal.code() == REFUSED)) {
                throw new AssertionError(SampleArguments.name(method) + " failed with the SampleArguments", failure);
            }
        }
    }
}
