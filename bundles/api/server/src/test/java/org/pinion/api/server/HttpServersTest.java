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
package org.pinion.api.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.pinion.api.server.Surroundings.get;
import static org.pinion.api.server.Surroundings.socket;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.internal.HttpListening;

class HttpServersTest {
    private final Surroundings around = new Surroundings();
    private final List<Object> services = around.services;

    @Test
    void opensApisAsTheyComeAndClosesThemAsTheyGo() throws IOException {
        HttpServers servers = new HttpServers(around.context(), around, around.access());
        EchoApi one = new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0"));
        servers.addApi(one);
        HttpListening listening = (HttpListening) services.get(0);
        assertThat(listening.api()).isEqualTo("echo");
        assertThat(listening.failure()).isEmpty();
        Multiaddr address = listening.addresses().get(0);
        int port = Integer.parseInt(address.value("tcp").orElseThrow());
        new Socket("127.0.0.1", port).close();
        EchoApi same = new EchoApi(EchoApi.settings(address.toString()));
        servers.addApi(same);
        assertThat(((HttpListening) services.get(1)).failure().orElse(""))
                .startsWith("listen " + address + ": echo listens there and serves GET /id");
        servers.removeApi(same);
        servers.removeApi(one);
        assertThat(services).isEmpty();
        servers.addApi(same);
        assertThat(((HttpListening) services.get(0)).failure()).isEmpty();
        servers.close();
        assertThat(services).isEmpty();
    }

    @Test
    void changedSettingsCountForTheNextRequestAndOpenRequestsOutliveTheirListener() throws Exception {
        HttpServers servers = new HttpServers(around.context(), around, around.access());
        EchoApi api = new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0"));
        servers.addApi(api);
        Multiaddr before = ((HttpListening) services.get(0)).addresses().get(0);
        assertThat(get(before, "/id")).startsWith("HTTP/1.1 200");

        HttpSettings closed = EchoApi.with(api.settings(), Optional.empty(), Map.of("u", "p"), Optional.empty());
        api.change(closed);
        servers.apiChanged(api);
        assertThat(((HttpListening) services.get(0)).addresses().get(0)).isEqualTo(before);
        assertThat(get(before, "/id")).startsWith("HTTP/1.1 401");

        api.change(EchoApi.settings(before.toString()));
        try (Socket endless = socket(before)) {
            endless.getOutputStream().write("GET /endless HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
            api.streaming.await();
            api.change(withHeaderBytes(EchoApi.settings(before.toString()), 8192));
            servers.apiChanged(api);
            assertThat(((HttpListening) services.get(0)).addresses().get(0)).isEqualTo(before);
            assertThat(get(before, "/id")).startsWith("HTTP/1.1 200");
            assertThat(endless.getInputStream().read()).isEqualTo('H');
            assertThat(api.failed.getCount()).as("it goes on").isEqualTo(1);
        }
        servers.close();
    }

    @Test
    @Tag("slow")
    void removingAnApiAlsoEndsTheRequestsThatHaveOutlivedAnEarlierListener() throws Exception {
        HttpServers servers = new HttpServers(around.context(), around, around.access());
        EchoApi api = new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0"));
        servers.addApi(api);
        Multiaddr address = around.listening("echo").addresses().get(0);
        try (Socket endless = socket(address)) {
            endless.getOutputStream().write("GET /endless HTTP/1.1\r\nHost: x\r\n\r\n".getBytes(US_ASCII));
            api.streaming.await();
            api.change(withHeaderBytes(EchoApi.settings(address.toString()), 8192));
            servers.apiChanged(api);

            servers.removeApi(api);

            assertThat(api.failed.await(20, TimeUnit.SECONDS)).isTrue();
        } finally {
            servers.close();
        }
    }

    @Test
    void theOldListenerStaysUntilTheNewOneCanBeOpened() throws Exception {
        HttpServers servers = new HttpServers(around.context(), around, around.access());
        EchoApi api = new EchoApi(EchoApi.settings("/ip4/127.0.0.1/tcp/0"));
        servers.addApi(api);
        Multiaddr old = around.listening("echo").addresses().get(0);
        Multiaddr taken;
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            taken = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + other.getLocalPort());
            api.change(EchoApi.settings(taken.toString()));
            servers.apiChanged(api);
            assertThat(around.listening("echo").addresses()).containsExactly(old);
            assertThat(around.listening("echo").failure().orElse(""))
                    .startsWith("listen " + taken + ": bind: address already in use");
            assertThat(servers.problems())
                    .singleElement()
                    .satisfies(problem -> assertThat(problem.text()).contains("echo", taken.toString(), old.toString()))
                    .satisfies(problem -> assertThat(problem.code()).isEqualTo("api-not-listening"));
            assertThat(get(old, "/id")).startsWith("HTTP/1.1 200");
        }
        around.timers.remove().run();
        assertThat(around.listening("echo")).isEqualTo(new HttpListening("echo", List.of(taken), Optional.empty()));
        assertThat(servers.problems()).isEmpty();
        assertThat(get(taken, "/id")).startsWith("HTTP/1.1 200");
        assertThatThrownBy(() -> get(old, "/id")).isInstanceOf(ConnectException.class);
        servers.close();
    }

    @Test
    void anAddressGrowsFromIpv4ToBothWithoutALoss() throws Exception {
        HttpServers servers = new HttpServers(around.context(), around, around.access());
        EchoApi api = new EchoApi(EchoApi.settings("/ip4/0.0.0.0/tcp/0"));
        servers.addApi(api);
        String port = around.listening("echo").addresses().get(0).value("tcp").orElseThrow();
        api.change(EchoApi.settings("/ip4/0.0.0.0/tcp/" + port, "/ip6/::/tcp/" + port));
        servers.apiChanged(api);
        assertThat(around.listening("echo").failure()).isEmpty();
        for (String host : List.of("127.0.0.1", "::1")) {
            try (Socket socket = new Socket(host, Integer.parseInt(port))) {
                socket.getOutputStream().write("GET /id HTTP/1.0\r\n\r\n".getBytes(US_ASCII));
                assertThat(new String(socket.getInputStream().readAllBytes(), US_ASCII))
                        .endsWith("id");
            }
        }
        servers.close();
    }

    private static HttpSettings withHeaderBytes(HttpSettings base, int bytes) {
        return new HttpSettings(
                base.listen(),
                base.tls(),
                base.credentials(),
                base.timeouts(),
                bytes,
                base.cors(),
                base.headers(),
                base.requestLog());
    }
}
