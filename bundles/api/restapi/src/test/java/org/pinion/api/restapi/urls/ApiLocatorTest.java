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
package org.pinion.api.restapi.urls;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.NetworkInterface;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.itests.testkit.OwnAuthority;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.http.AccessSettings;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.toolkit.internal.ApiUrls;
import org.pinion.toolkit.internal.PublicGateway;
import org.pinion.toolkit.internal.RemoteAccess;

/** Which URL a caller gets for the listeners and settings of a peer. No socket is opened. */
class ApiLocatorTest {
    private final TestServices services = new TestServices();
    private final ApiLocator urls = new ApiLocator(services.context());

    private record Api(String name, HttpSettings settings, AccessSettings access) implements HttpApi {
        @Override
        public List<Route> routes() {
            return List.of();
        }

        @Override
        public void fail(Exchange exchange, int status, String message) {
            throw new AssertionError("no request is sent");
        }
    }

    /** Remote access whose certificate names a.example first, and b.example. */
    private record Remote(Set<String> openApis) implements RemoteAccess {
        @Override
        public Optional<String> url(String api, String preferredHost) {
            return Optional.of("https://" + (preferredHost.equals("b.example") ? preferredHost : "a.example") + ":8443")
                    .filter(url -> openApis.contains(api));
        }

        @Override
        public Optional<String> authority() {
            return Optional.empty();
        }
    }

    @AfterEach
    void close() {
        urls.close();
    }

    private static List<Multiaddr> addresses(String text) {
        return Stream.of(text.split(" ", -1)).map(Multiaddr::parse).toList();
    }

    private void serve(String name, String listeners, Optional<HttpSettings.Tls> tls) {
        Api api = new Api(
                name,
                new HttpSettings(
                        addresses(listeners),
                        tls,
                        Map.of(),
                        new HttpSettings.Timeouts(Duration.ZERO, Duration.ZERO, Duration.ZERO, Duration.ZERO),
                        4096,
                        new HttpSettings.Cors(List.of(), List.of(), List.of(), List.of(), false, Duration.ZERO),
                        Map.of(),
                        Optional.empty()),
                new AccessSettings(AccessSettings.Authentication.AUTO, addresses("/ip4/127.0.0.1 /ip4/192.0.2.50")));
        services.add(HttpApi.class, () -> api, Map.of("component.name", "org.pinion.api." + name));
        HttpListening state = new HttpListening(name, addresses(listeners), Optional.empty());
        services.add(HttpListening.class, () -> state, Map.of("pinion.api", name));
    }

    private void serve(String name, String listeners) {
        serve(name, listeners, Optional.empty());
    }

    private static Exchange.Request from(String sender, String host, String... headers) {
        Map<String, List<String>> all = new HashMap<>(Map.of("host", List.of(host)));
        for (int i = 0; i < headers.length; i += 2) {
            all.put(headers[i], List.of(headers[i + 1]));
        }
        return new Exchange.Request("GET", "/urls", Map.of(), Map.of(), all, "/urls", sender);
    }

    private static Exchange.Request laptop(String host) {
        return from("192.0.2.9", host);
    }

    @ParameterizedTest
    @CsvSource({
        "/ip4/0.0.0.0/tcp/8080, peer.example:9094, http://peer.example:8080, no TLS",
        "/ip4/0.0.0.0/tcp/80, peer.example:9094, http://peer.example, no TLS",
        "/ip6/::/tcp/8443, '[2001:db8::1]:9094', 'http://[2001:db8::1]:8443', no TLS",
        "/ip4/127.0.0.1/tcp/2 /ip4/192.0.2.1/tcp/1, localhost, http://192.0.2.1:1, no TLS",
        "/ip4/127.0.0.1/tcp/8080, peer.example, http://localhost:8080, only on the peer's machine",
        "/ip4/0.0.0.0/tcp/8080, localhost:9094, http://localhost:8080, only on the peer's machine",
        "/unix/gateway.sock, peer.example, '', has no gateway"
    })
    void aLinkLeadsToAnAddressThatTheCallerReachesOrSaysWhyNot(
            String listeners, String host, String url, String advice) {
        serve("gateway", listeners);

        assertThat(urls.locate("gateway", laptop(host)).url()).isEqualTo(url);
        assertThat(urls.locate("gateway", laptop(host)).advice()).contains(advice);
    }

    @Test
    void withoutAUsableHostAListenerOnAllInterfacesGetsAnAddressOfTheMachine() throws IOException {
        serve("s3", "/ip4/0.0.0.0/tcp/9098");
        String url = urls.locate("s3", null).url();

        InetAddress address = InetAddress.getByName(URI.create(url).getHost());
        assertThat(NetworkInterface.getByInetAddress(address)).isNotNull();
        assertThat(urls.locate("s3", null).advice())
                .contains(address.isLoopbackAddress() ? "only on the peer's machine" : "no TLS");
        assertThat(List.of(
                        from("127.0.0.1", "127.0.0.1:9094"),
                        from("", "socket"),
                        from("12D3KooWpeer", "libp2p"),
                        laptop("evil.example/path?")))
                .allSatisfy(
                        request -> assertThat(urls.locate("s3", request).url()).isEqualTo(url));
    }

    @Test
    void theConfiguredGatewayComesBeforeRemoteAccessAndThatBeforeAListener() {
        serve("gateway", "/ip4/0.0.0.0/tcp/8080");
        services.put(RemoteAccess.class, new Remote(Set.of("gateway", "s3")));
        assertThat(urls.locate("gateway", laptop("B.example:9494")))
                .isEqualTo(new ApiUrls.Location("https://b.example:8443", ""));

        services.put(PublicGateway.class, () -> "http://127.0.0.1:81");
        assertThat(urls.locate("gateway", laptop("b.example")).url()).isEqualTo("http://127.0.0.1:81");
        assertThat(urls.locate("s3", null).url()).isEqualTo("https://a.example:8443");
    }

    @Test
    void theAdviceNamesOnlyAStepThatThisPeerCanTake() {
        serve("s3", "/ip4/127.0.0.1/tcp/9098");
        assertThat(urls.locate("s3", null).url()).isEqualTo("http://127.0.0.1:9098");
        assertThat(urls.locate("s3", null).advice()).contains("api.s3").doesNotContain("remote open");

        services.put(RemoteAccess.class, new Remote(Set.of()));
        assertThat(urls.locate("s3", null).advice()).contains("\"remote open\"");

        services.put(RemoteAccess.class, new Remote(Set.of("restapi")));
        assertThat(urls.locate("s3", null).advice())
                .contains("\"remote status\"")
                .doesNotContain("remote open");
    }

    private static Exchange.Request throughProxy(String proxy) {
        return from(proxy, "upstream:9094", "x-forwarded-host", "example.org, inner", "x-forwarded-proto", "https");
    }

    @Test
    void theForwardedHostCountsOnlyFromATrustedProxyAndForOtherPortsOnlyIfThatIsOnThisMachine() {
        serve("restapi", "/ip4/0.0.0.0/tcp/9094");
        serve("gateway", "/ip4/0.0.0.0/tcp/8080");

        assertThat(urls.locate("restapi", throughProxy("127.0.0.1")).url()).isEqualTo("https://example.org");
        assertThat(urls.locate("gateway", throughProxy("127.0.0.1")).url()).isEqualTo("http://example.org:8080");

        assertThat(urls.locate("webui", throughProxy("192.0.2.50")).url()).isEqualTo("https://example.org");
        assertThat(urls.locate("gateway", throughProxy("192.0.2.50"))).isEqualTo(urls.locate("gateway", null));

        assertThat(urls.locate("restapi", throughProxy("192.0.2.9")).url()).isEqualTo("http://upstream:9094");
        assertThat(urls.locate("gateway", throughProxy("192.0.2.9")).url()).isEqualTo("http://upstream:8080");
    }

    @Test
    @Tag("slow")
    void aListenerWithTlsGetsAHostThatItsCertificateNames(@TempDir Path folder) throws Exception {
        Path certificate = OwnAuthority.in(folder).file();
        serve("s3", "/ip4/0.0.0.0/tcp/443", Optional.of(new HttpSettings.Tls(certificate, certificate)));
        serve("gateway", "/ip4/0.0.0.0/tcp/8443", Optional.of(HttpSettings.Tls.acme(folder)));

        assertThat(urls.locate("s3", laptop("peer.example")).url()).isEqualTo("https://127.0.0.1");
        assertThat(urls.locate("gateway", laptop("peer.example")))
                .as("before the certificate is issued")
                .isEqualTo(new ApiUrls.Location("https://peer.example:8443", ""));

        CertificateNames names = new CertificateNames(List.of("localhost", "*.example.org", "s3.example.org"));
        assertThat(Stream.of("a.example.org", "a.b.example.org", "192.0.2.1").map(names::choose))
                .containsExactly("a.example.org", "s3.example.org", "s3.example.org");
    }
}
