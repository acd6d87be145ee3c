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

import static org.pinion.itests.testkit.fakes.Stubs.stub;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.osgi.framework.ServiceRegistration;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.simulator.SimulatedCluster;
import org.pinion.itests.simulator.SimulatedPeer;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.access.ApiAuthentication;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.toolkit.internal.RemoteAccess;

/** Simulated peers with remote access. The simulator has no sockets, so each peer has a REST API without routes, and a server that only reports. */
final class RemoteCluster implements AutoCloseable {
    final SimulatedCluster cluster;

    /** The ports that other programs have, by the index of the peer. */
    final Map<Integer, String> takenPorts = new HashMap<>();

    boolean authenticationIsOn = true;

    RemoteCluster(SimulatedCluster.Mode mode, int peers) {
        cluster = new SimulatedCluster(mode, 1);
        cluster.start(peers).peers.forEach(this::startBundles);
        cluster.settle();
    }

    static String address(int peer) {
        return "192.0.2." + (peer + 1);
    }

    void move(int peer, String address) {
        cluster.peer(peer).announced = List.of(Multiaddr.parse("/ip4/" + address + "/tcp/9096"));
    }

    void start(SimulatedPeer peer) {
        peer.start();
        startBundles(peer);
        pass();
    }

    private void startBundles(SimulatedPeer peer) {
        move(peer.index, address(peer.index));
        TestServices services = peer.process().services;
        services.put(
                ApiAuthentication.class,
                stub(
                        ApiAuthentication.class,
                        Map.of("isInUse", none -> authenticationIsOn, "isRequired", none -> authenticationIsOn)));
        addApi(peer, "restapi");
        Map<String, ServiceRegistration<HttpListening>> published = new HashMap<>();
        AtomicReference<List<HttpApi>> apis = new AtomicReference<>(List.of());
        apis.set(peer.process().parts.all(HttpApi.class, () -> {
            published.values().forEach(ServiceRegistration::unregister);
            published.clear();
            for (HttpApi api : apis.get()) {
                HttpListening state = listen(peer, api);
                published.put(api.name(), services.add(HttpListening.class, () -> state, Map.of()));
            }
        }));
        var unused = new RemoteComponent(services.context(), peer.process().executors());
    }

    private HttpListening listen(SimulatedPeer peer, HttpApi api) {
        List<Multiaddr> wanted = api.settings().listen();
        return wanted.stream()
                        .anyMatch(address -> address.value("tcp").orElseThrow().equals(takenPorts.get(peer.index)))
                ? new HttpListening(api.name(), List.of(), Optional.of("address already in use"))
                : new HttpListening(api.name(), wanted, Optional.empty());
    }

    static void addApi(SimulatedPeer peer, String name) {
        Duration none = Duration.ZERO;
        HttpSettings settings = new HttpSettings(
                List.of(),
                Optional.empty(),
                Map.of(),
                new HttpSettings.Timeouts(none, none, none, none),
                4096,
                new HttpSettings.Cors(List.of(), List.of(), List.of(), List.of(), false, none),
                Map.of(),
                Optional.empty());
        HttpApi api = new PlainApi(name, settings);
        peer.process().services.add(HttpApi.class, () -> api, Map.of());
    }

    private record PlainApi(String name, HttpSettings settings) implements HttpApi {
        @Override
        public AccessSettings access() {
            return AccessSettings.DEFAULT.publicByDefault();
        }

        @Override
        public List<Route> routes() {
            return List.of();
        }

        @Override
        public void fail(Exchange exchange, int status, String message) {}
    }

    /** Runs a command, and returns its message. */
    String call(int peer, String operation, String... parameters) {
        return cluster.peer(peer)
                .operator()
                .column("message", operation, parameters)
                .get(0);
    }

    void pass() {
        cluster.run(Duration.ofSeconds(40));
    }

    /** The listeners that remote access has registered. */
    List<HttpApi> listeners(int peer) {
        return cluster.peer(peer).process().all(HttpApi.class).stream()
                .filter(TlsListener.class::isInstance)
                .toList();
    }

    ServedCertificate certificate(int peer) throws IOException {
        return ServedCertificate.read(listeners(peer).get(0).settings().tls().orElseThrow());
    }

    String fingerprint(int peer) throws IOException {
        return CertificateAuthority.fingerprint(certificate(peer).authority().getPublicKey());
    }

    Optional<String> url(int peer, String api) {
        return cluster.peer(peer).get(RemoteAccess.class).url(api, "");
    }

    /** The code and text of each problem of remote access that lasts. */
    List<String> problems(int peer) {
        var unused = cluster.peer(peer).problems();
        pass();
        return cluster.peer(peer).process().all(ProblemSource.class).stream()
                .flatMap(source -> source.problems().stream())
                .filter(problem -> problem.code().startsWith("remote-"))
                .map(problem -> problem.code() + ": " + problem.text())
                .toList();
    }

    @Override
    public void close() {
        cluster.close();
    }
}
