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
package org.pinion.names.resolver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;
import static org.pinion.names.resolver.ResolverFixture.A;
import static org.pinion.names.resolver.ResolverFixture.B;

import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.common.ResolvConf;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.itests.testkit.DnsServer;
import org.pinion.names.resolver.NameCache.Timed;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.xbill.DNS.CNAMERecord;
import org.xbill.DNS.DClass;
import org.xbill.DNS.Flags;
import org.xbill.DNS.Message;
import org.xbill.DNS.Name;
import org.xbill.DNS.Section;

/** DNSLinks from a real DNS server on loopback. */
class DnsLinkClientTest {
    private static final String LONG_PATH = A + "/" + "x".repeat(300);

    @TempDir
    private static Path folder;

    private static DnsServer dns;

    @BeforeAll
    static void start() throws IOException {
        dns = new DnsServer(folder);
        assumeTrue(DnsServer.isInstalled(), "dnsmasq is not installed");
        String[] crowd = IntStream.rangeClosed(0, 30)
                .mapToObj(i -> i == 15 ? "dnslink=" + B : i + "y".repeat(200))
                .toArray(String[]::new);
        dns.ttl(Duration.ofSeconds(77))
                .txt("_dnslink.site.test", "v=spf1 -all", "dnslink=/ipfs/broken", "dnslink=" + A + "/docs")
                .cname("_dnslink.alias.test", "_dnslink.site.test")
                .dnsLink("long.test", LONG_PATH)
                .txt("_dnslink.crowd.test", crowd)
                .txt("_dnslink.two.test", "dnslink=" + A, "dnslink=" + B)
                .txt("_dnslink.other.test", "dnslink=/dns/other.test")
                .start();
    }

    @AfterAll
    static void stop() {
        dns.close();
        DnsLinkClient.stopSelector();
    }

    private static DnsLinkClient client(Duration timeout, int... ports) {
        return new DnsLinkClient(
                IntStream.of(ports)
                        .mapToObj(port -> new InetSocketAddress(InetAddress.getLoopbackAddress(), port))
                        .toList(),
                new ResolvConf(folder.resolve("unused"), dns.port()),
                timeout);
    }

    private static Timed<IpfsPath> lookUp(String domain) {
        return client(Duration.ofSeconds(5), dns.port()).lookUp(domain);
    }

    private static ClusterException failure(String domain) {
        return ClusterException.of(catchThrowable(() -> lookUp(domain)));
    }

    @Test
    void theOnlyValidDnsLinkIsReturnedWithItsTtlAlsoBehindAnAlias() {
        for (String domain : List.of("site.test", "alias.test")) {
            assertThat(lookUp(domain).value()).hasToString(A + "/docs");
            assertThat(lookUp(domain).ttl()).hasSeconds(77);
        }
    }

    @Test
    void longTextsAndResponsesThatNeedTcpAreRead() {
        assertThat(lookUp("long.test").value()).hasToString(LONG_PATH);
        assertThat(lookUp("crowd.test").value()).hasToString(B);
        // In the foreground, dnsmasq serves nobody else while a TCP connection is open.
        DnsLinkClient.stopSelector();
    }

    @Test
    void noneSeveralAndARefusalAreDifferentErrors() {
        assertThat(failure("unknown.test").code()).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(failure("other.test").code()).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(failure("two.test")).hasMessageContaining("has 2 DNSLinks");
        assertThat(failure("site.example").code()).isEqualTo(ErrorCode.UNAVAILABLE);
        assertThat(failure("site.example")).hasMessageContaining("responded with REFUSED");
    }

    @Test
    void aSilentServerIsSkipped() throws IOException {
        try (DatagramSocket silent = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            assertThat(client(Duration.ofMillis(300), silent.getLocalPort(), dns.port())
                            .lookUp("site.test")
                            .value())
                    .hasToString(A + "/docs");
        }
    }

    /** dnsmasq refuses to start with such records. */
    @Test
    void aLoopOfAliasesEnds() throws Exception {
        try (DatagramSocket server = new DatagramSocket(0, InetAddress.getLoopbackAddress())) {
            server.setSoTimeout(20_000);
            CompletableFuture<Timed<IpfsPath>> lookup = CompletableFuture.supplyAsync(
                    () -> client(Duration.ofSeconds(5), server.getLocalPort()).lookUp("loop.test"));
            DatagramPacket query = new DatagramPacket(new byte[512], 512);
            server.receive(query);
            Message response = new Message(Arrays.copyOf(query.getData(), query.getLength()));
            Name name = response.getQuestion().getName();
            response.getHeader().setFlag(Flags.QR);
            response.addRecord(new CNAMERecord(name, DClass.IN, 60, name), Section.ANSWER);
            byte[] wire = response.toWire();
            server.send(new DatagramPacket(wire, wire.length, query.getSocketAddress()));
            assertThatThrownBy(lookup::join).hasMessageContaining("or they form a loop");
        }
    }

    @Test
    void aChangedResolvConfAppliesToTheNextLookup() throws IOException {
        Path file = Files.writeString(folder.resolve("resolv.conf"), "nameserver 127.0.0.2");
        DnsLinkClient client = new DnsLinkClient(List.of(), new ResolvConf(file, dns.port()), Duration.ofSeconds(1));
        assertThatThrownBy(() -> client.lookUp("site.test")).hasMessageContaining("127.0.0.2");

        Files.writeString(file, "nameserver 127.0.0.1");
        assertThat(client.lookUp("site.test").value()).hasToString(A + "/docs");
    }
}
