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
package org.pinion.itests.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;

/**
 * Nothing listens or sends beyond what the settings say. Each command runs in namespaces of its own, whose network card has an address
 * and a default route and leads nowhere. strace records the sockets, and the card counts the packets.
 */
@LongTest
class SocketsTest {
    private static final Duration LIMIT = Duration.ofMinutes(8);
    private static final Path PROJECT = Path.of("..", "..").toAbsolutePath().normalize();
    private static final String UNSHARE = "unshare --net --mount --pid --fork --kill-child --mount-proc";
    private static final String GATEWAY = "10.99.0.1";

    /** Without IPv6 on the card, the kernel sends nothing by itself. */
    private static final String NETWORK = """
            set -e
            ip link set lo up
            echo 1 >/proc/sys/net/ipv6/conf/default/disable_ipv6 || true
            ip link add eth0 type veth peer name nowhere
            ip address add 10.99.0.2/24 dev eth0
            ip link set eth0 up
            ip link set nowhere up
            ip route add default via %s
            unset IPFS_CLUSTER_PATH ${!CLUSTER_@} {http,https}_proxy {HTTP,HTTPS}_PROXY
            """.formatted(GATEWAY);

    @TempDir
    Path folder;

    @BeforeEach
    void namespacesAreAllowed() {
        Program.Result probe =
                Program.script(LIMIT, Map.of(), folder, UNSHARE + " ip link add eth0 type veth peer name nowhere");
        assumeTrue(probe.exitCode() == 0, "network namespaces are not allowed here: " + probe.err());
        assumeTrue(Program.script(LIMIT, Map.of(), folder, "command -v strace").exitCode() == 0, "needs strace");
    }

    /** The variables are those of a deployment, which the peer that makes the class archive must not use. */
    @Test
    void theInstallationOfThePackageAndInitStayOnLoopback() throws IOException {
        SocketTrace trace = trace("""
                cp -a /etc etc
                mount --bind etc /etc
                mount -t tmpfs tmpfs /var/lib
                mount -t tmpfs tmpfs /run
                mkdir /run/pinion
                mount --bind "$DISTRIBUTION" /run/pinion
                ipfs-cluster-service --config peer init --private
                export PATH=/run/pinion/bin:$PATH:/usr/sbin
                unset XDG_CACHE_HOME
                export CLUSTER_LISTENMULTIADDRESS=/ip4/0.0.0.0/tcp/9096 CLUSTER_MDNSINTERVAL=1s
                # The archive is made at a low priority, at which it would starve beside the other tests.
                nice -n -10 sh "$PROJECT/karaf-assembly/packages/src/main/deb/control/postinst" configure
                ls /var/lib/ipfs-cluster/.cache/*/*/karaf/booted
                """);
        PeerStarts.record();

        assertOnlyLoopback(trace);
    }

    @Test
    void theDemoStaysOnLoopback() throws IOException {
        SocketTrace trace = trace("echo hello >hello; \"$PROJECT/pinion\" demo --once --dir demo hello");
        IntStream.range(0, 3).forEach(peer -> PeerStarts.record());

        assertOnlyLoopback(trace);
    }

    /** This case also shows that the recording sees what leaves the machine. */
    @Test
    void aFirstStartUsesOnlyTheListenersMdnsAndPortMappingOfItsSettings() throws IOException {
        SocketTrace trace = trace("""
                export IPFS_CLUSTER_PATH=$PWD/peer
                ipfs-cluster-service init --private
                ipfs-cluster-service daemon >daemon.log 2>&1 &
                until echo hello | ipfs-cluster-ctl add --wait -; do kill -0 $!; sleep 1; done
                kill $!
                wait $!
                """);
        PeerStarts.record();

        String settings = Files.readString(folder.resolve("peer/service.json"));
        assertThat(settings).contains("/ip4/0.0.0.0/tcp/9096", "/ip4/0.0.0.0/tcp/4001", "\"mdns_interval\": \"10s\"");
        assertThat(trace.bound())
                .anyMatch(address -> address.endsWith(":9096"))
                .allMatch(address -> address.matches(".*:(9096|4001|5353|0)"));
        assertThat(trace.contacted())
                .contains("224.0.0.251:5353")
                .isSubsetOf("224.0.0.251:5353", "239.255.255.250:1900", GATEWAY + ":1900", GATEWAY + ":5351");
        assertThat(sentPackets()).isPositive();
    }

    private void assertOnlyLoopback(SocketTrace trace) throws IOException {
        assertThat(trace.onLoopback()).isPositive();
        assertThat(trace.bound()).isEmpty();
        assertThat(trace.contacted()).isEmpty();
        assertThat(sentPackets()).isZero();
    }

    private SocketTrace trace(String script) throws IOException {
        Files.writeString(folder.resolve("traced.sh"), script);
        Files.writeString(
                folder.resolve("machine.sh"),
                NETWORK + SocketTrace.COMMAND
                        + "bash -e traced.sh\nawk '/eth0:/ { print $11 }' /proc/net/dev >packets\n");
        Program.script(
                        LIMIT,
                        Map.of(
                                "PROJECT",
                                PROJECT.toString(),
                                "DISTRIBUTION",
                                Program.distribution().toString()),
                        folder,
                        "PATH=$DISTRIBUTION/bin:$PATH exec " + UNSHARE + " bash machine.sh")
                .expectSuccess();
        return SocketTrace.read(folder);
    }

    private long sentPackets() throws IOException {
        return Long.parseLong(Files.readString(folder.resolve("packets")).strip());
    }
}
