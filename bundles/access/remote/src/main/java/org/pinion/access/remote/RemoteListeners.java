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
package org.pinion.access.remote;

import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.pinion.common.LocalAddresses;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.part.Parts;

/** Registers a {@link TlsListener} for each API of this peer, and knows what the server has made of them. Thread-safe. */
final class RemoteListeners {
    private final BundleContext context;
    private final List<HttpApi> apis;
    private final List<HttpListening> listening;
    private final Map<RemoteApi, Registered> registered = new ConcurrentHashMap<>();
    private final Map<RemoteApi, Wanted> current = new ConcurrentHashMap<>();
    private boolean stopped;

    /**
     * How an API is to be served.
     *
     * @param hosts those for its URL, the best first
     */
    record Wanted(HttpApi source, TlsListener.Socket socket, ServedCertificate certificate, List<String> hosts) {}

    /** {@code announced} are the settings of which the server was last notified. */
    private record Registered(
            TlsListener listener,
            AtomicReference<TlsListener.Socket> socket,
            ServiceRegistration<HttpApi> service,
            AtomicReference<HttpSettings> announced) {}

    /** Calls {@code changed} when an API or a listener comes or goes. */
    RemoteListeners(BundleContext context, Parts parts, Runnable changed) {
        this.context = context;
        apis = parts.all(HttpApi.class, changed);
        listening = parts.all(HttpListening.class, changed);
        parts.untilClosed(this::stop);
    }

    /** The APIs that this peer runs. */
    Map<RemoteApi, HttpApi> sources() {
        Map<RemoteApi, HttpApi> sources = new EnumMap<>(RemoteApi.class);
        apis.forEach(api -> RemoteApi.named(api.name()).ifPresent(kind -> sources.put(kind, api)));
        return sources;
    }

    /** The wildcard addresses of a port. */
    static List<Multiaddr> allInterfaces(int port) {
        Multiaddr ipv4 = Multiaddr.parse("/ip4/0.0.0.0/tcp/" + port);
        return LocalAddresses.hasIpv6() ? List.of(ipv4, Multiaddr.parse("/ip6/::/tcp/" + port)) : List.of(ipv4);
    }

    /** Serves exactly these APIs. A changed listener is reopened, and its running requests continue. */
    synchronized void serve(Map<RemoteApi, Wanted> wanted) {
        if (stopped) {
            return;
        }
        current.keySet().retainAll(wanted.keySet());
        current.putAll(wanted);
        // The console goes first, or it would inherit the socket of the REST API.
        for (RemoteApi kind : List.of(RemoteApi.CONSOLE, RemoteApi.REST, RemoteApi.GATEWAY, RemoteApi.S3)) {
            Registered present = registered.get(kind);
            Wanted next = wanted.get(kind);
            if (present == null) {
                continue;
            }
            if (next == null || !next.source().equals(present.listener().source)) {
                registered.remove(kind);
                present.service().unregister();
            } else {
                // All sockets change before any is reopened, because those of a shared port have to agree.
                present.socket().set(next.socket());
            }
        }
        for (RemoteApi kind : RemoteApi.values()) {
            Wanted next = wanted.get(kind);
            Registered present = registered.get(kind);
            if (present != null) {
                announce(present);
            } else if (next != null
                    && (kind != RemoteApi.CONSOLE || port(RemoteApi.REST).isPresent())) {
                register(kind, next);
            }
        }
    }

    private void register(RemoteApi kind, Wanted wanted) {
        AtomicReference<TlsListener.Socket> socket = new AtomicReference<>(wanted.socket());
        TlsListener listener = TlsListener.of(kind, wanted.source(), () -> Objects.requireNonNull(socket.get()));
        AtomicReference<HttpSettings> announced = new AtomicReference<>(listener.settings());
        registered.put(
                kind,
                new Registered(listener, socket, context.registerService(HttpApi.class, listener, null), announced));
    }

    /** The server reads the settings of a listener again when its service properties change. */
    private static void announce(Registered present) {
        HttpSettings settings = present.listener().settings();
        if (!settings.equals(present.announced().getAndSet(settings))) {
            present.service()
                    .setProperties(FrameworkUtil.asDictionary(
                            Map.of("pinion.listen", settings.listen().toString())));
        }
    }

    private synchronized void stop() {
        serve(Map.of());
        stopped = true;
    }

    /** Whether any listener is registered. */
    boolean isServing() {
        return !registered.isEmpty();
    }

    /** Empty unless the API listens. {@code preferredHost} is used if the certificate names it. */
    Optional<String> url(String api, String preferredHost) {
        return RemoteApi.named(api).flatMap(kind -> {
            Wanted wanted = current.get(kind);
            if (wanted == null) {
                return Optional.empty();
            }
            List<String> candidates = new ArrayList<>(List.of(preferredHost));
            candidates.addAll(wanted.hosts());
            return port(kind)
                    .flatMap(port -> wanted.certificate().host(candidates).map(host -> HostSyntax.url(host, port)));
        });
    }

    /** Why an API does not listen as it should. */
    Optional<String> failure(RemoteApi kind) {
        return state(kind).flatMap(HttpListening::failure);
    }

    /** Whether the server has tried to open every listener. */
    boolean isSettled() {
        return current.keySet().stream()
                .allMatch(kind -> state(kind).isPresent()
                        || (kind == RemoteApi.CONSOLE && port(RemoteApi.REST).isEmpty()));
    }

    /** Whether this peer's gateway serves anybody, or will once it is opened. */
    boolean isGatewayPublic() {
        HttpApi gateway = sources().get(RemoteApi.GATEWAY);
        return gateway != null && TlsListener.isPublic(gateway);
    }

    private Optional<Integer> port(RemoteApi kind) {
        return state(kind).stream()
                .flatMap(state -> state.addresses().stream())
                .flatMap(address -> address.value("tcp").stream())
                .map(Integer::valueOf)
                .findFirst();
    }

    private Optional<HttpListening> state(RemoteApi kind) {
        String name = kind.apiName + "." + TlsListener.SUFFIX;
        return listening.stream().filter(state -> state.api().equals(name)).reduce((older, newer) -> newer);
    }
}
