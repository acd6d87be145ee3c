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
package org.pinion.itests.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A real DNS server, Debian's dnsmasq, on a free port of loopback. It answers only from its own records and forwards
 * nothing: an unknown name under {@code .test} does not exist, and any other name is refused.
 *
 * <pre>{@code
 * assumeTrue(DnsServer.isInstalled());
 * try (DnsServer dns = new DnsServer(folder).dnsLink("site.test", "/ipfs/" + cid).start()) {
 *     peer.with(DnsServer.VARIABLE, dns.address()).start();
 * }
 * }</pre>
 */
public final class DnsServer implements AutoCloseable {
    /** The environment variable that makes a peer ask this server and no other. */
    public static final String VARIABLE = "CLUSTER_RESOLVER_DNSSERVERS";

    private final Path folder;
    private final int port = TestPeer.freePort();
    private final Map<String, List<String>> records = new LinkedHashMap<>();
    private Duration ttl = Duration.ofMinutes(1);
    private @Nullable ForeignProcess process;

    /** A server without records that keeps its files in a folder; {@link #start} starts it. */
    public DnsServer(Path folder) {
        this.folder = folder;
    }

    /** Whether dnsmasq is installed, or {@code DNSMASQ_BIN} names it. */
    public static boolean isInstalled() {
        return binary().isPresent();
    }

    private static Optional<Path> binary() {
        // Not ForeignProcess.find, because the tests of bundles run before the distribution exists.
        return Optional.of(Path.of(System.getenv().getOrDefault("DNSMASQ_BIN", "/usr/sbin/dnsmasq")))
                .filter(Files::isExecutable);
    }

    /** Sets the DNSLink of a domain to a path. */
    public DnsServer dnsLink(String domain, String path) {
        return txt("_dnslink." + domain, "dnslink=" + path);
    }

    /** Replaces the records of a name with one TXT record for each text. */
    public DnsServer txt(String name, String... texts) {
        records.put(
                name,
                Stream.of(texts)
                        .map(text -> "txt-record=" + name + ",\"" + text + "\"")
                        .toList());
        return this;
    }

    /** Makes a name an alias of another. */
    public DnsServer cname(String name, String target) {
        records.put(name, List.of("cname=" + name + "," + target));
        return this;
    }

    /** Gives a name an IP address. */
    public DnsServer host(String name, String ip) {
        records.put(name, List.of("host-record=" + name + "," + ip));
        return this;
    }

    /** Sets the TTL of all records, which is one minute by default. */
    public DnsServer ttl(Duration value) {
        ttl = value;
        return this;
    }

    /** Starts the server, or restarts it on the same port so that changes take effect. */
    public DnsServer start() throws IOException {
        close();
        List<String> lines = new ArrayList<>(List.of(
                "port=" + port,
                "listen-address=127.0.0.1",
                "bind-interfaces",
                "no-resolv",
                "no-hosts",
                "local=/test/",
                "local-ttl=" + ttl.toSeconds(),
                "log-queries"));
        records.values().forEach(lines::addAll);
        Path file = Files.write(Files.createDirectories(folder).resolve("dnsmasq.conf"), lines);
        process = ForeignProcess.start(
                folder, Map.of(), List.of(binary().orElseThrow().toString(), "--no-daemon", "--conf-file=" + file));
        process.awaitLine("started, version", Duration.ofSeconds(20));
        return this;
    }

    /** The address as the setting {@code names.resolver.dns_servers} takes it. */
    public String address() {
        return "/ip4/127.0.0.1/udp/" + port;
    }

    /** The UDP and TCP port on 127.0.0.1. */
    public int port() {
        return port;
    }

    /** How many queries for the TXT records of a name it has logged, in all its runs. */
    public long queries(String name) {
        return ForeignProcess.read(ForeignProcess.logIn(folder))
                .lines()
                .filter(line -> line.contains("query[TXT] " + name + " "))
                .count();
    }

    /** Stops the server. */
    @Override
    public void close() {
        if (process != null) {
            process.close();
            process = null;
        }
    }
}
