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
package org.pinion.config.listeners;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ConfigFiles.Listener;

class BindCheckTest {
    @TempDir
    Path dir;

    /** Each is a section and an address in it; a port P is free. */
    private static List<Listener> listeners(String... wanted) throws IOException {
        String port = String.valueOf(freePort());
        return Stream.of(wanted)
                .map(one -> one.split(" "))
                .map(one -> new Listener(one[0], Multiaddr.parse(one[1].replace("PORT", port))))
                .toList();
    }

    private static int freePort() throws IOException {
        try (ServerSocket socket = new ServerSocket(0)) {
            return socket.getLocalPort();
        }
    }

    private static List<String> find(String... wanted) throws IOException {
        return BindCheck.find(listeners(wanted), List.of());
    }

    @ParameterizedTest
    @CsvSource({
        "api.restapi /ip4/0.0.0.0/tcp/PORT, api.restapi /ip6/::/tcp/PORT, true",
        "cluster /ip6/::/tcp/PORT, cluster /ip4/0.0.0.0/tcp/PORT, true",
        "cluster /ip4/127.0.0.1/tcp/PORT, api.restapi /ip6/::1/tcp/PORT, true",
        "cluster /ip4/127.0.0.1/tcp/0, api.restapi /ip4/127.0.0.1/tcp/0, true",
        "cluster /ip4/127.0.0.1/tcp/PORT, api.restapi /ip4/0.0.0.0/tcp/PORT, false",
        "cluster /ip4/127.0.0.1/tcp/PORT, api.restapi /ip6/::/tcp/PORT, false",
        "api.restapi /ip4/127.0.0.1/tcp/PORT, api.restapi /ip4/127.0.0.1/tcp/PORT, false"
    })
    void onePortIsForBothFamiliesOfASectionAndForNoOther(String one, String other, boolean possible)
            throws IOException {
        List<String> found = find(one, other);
        assertThat(found).hasSize(possible ? 0 : 1);
        assertThat(found).allMatch(line -> line.contains(one.substring(0, 7)) && line.contains("already"));
    }

    @Test
    void aPortOfAnotherProgramIsTakenAndOneOfThisPeerIsNot() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Listener taken = new Listener("api.restapi", Multiaddr.parse("/ip4/127.0.0.1/tcp/" + other.getLocalPort()));

            assertThat(BindCheck.find(List.of(taken), List.of()))
                    .containsExactly("creating REST API component: listen tcp4 127.0.0.1:" + other.getLocalPort()
                            + ": bind: address already in use; stop the other program or change the address in section"
                            + " api.restapi of service.json, or of a follower's local.json");
            assertThat(BindCheck.find(List.of(taken), List.of(taken))).isEmpty();
        }
    }

    @Test
    void aSectionCanMoveFromItsLoopbackAddressToBothWildcards() throws IOException {
        try (ServerSocket own = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            List<Listener> all = Stream.of("/ip4/127.0.0.1", "/ip4/0.0.0.0", "/ip6/::")
                    .map(host -> new Listener("api.restapi", Multiaddr.parse(host + "/tcp/" + own.getLocalPort())))
                    .toList();

            assertThat(BindCheck.find(all.subList(1, 3), all.subList(0, 1))).isEmpty();
        }
    }

    @Test
    void aTakenPortOfTheGatewayStopsAChangeButNotTheStart() throws IOException {
        try (ServerSocket other = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
            Multiaddr taken = Multiaddr.parse("/ip4/127.0.0.1/tcp/" + other.getLocalPort());
            List<Listener> gateway = List.of(new Listener("api.gateway", taken));

            assertThat(BindCheck.findAtStart(gateway, List.of())).isEmpty();
            assertThat(BindCheck.find(gateway, List.of())).hasSize(1);
            assertThat(BindCheck.findAtStart(List.of(new Listener("api.restapi", taken)), List.of()))
                    .hasSize(1);
        }
    }

    @Test
    void anAddressOfAnotherMachineIsNoneForAnApiButAHostGoesOnWithTheRest() throws IOException {
        String elsewhere = "/ip4/192.0.2.7/tcp/PORT";
        assertThat(find("api.restapi " + elsewhere)).singleElement().asString().contains("cannot assign");
        assertThat(find("cluster " + elsewhere)).singleElement().asString().contains("cannot assign");
        assertThat(find("cluster " + elsewhere, "cluster /ip4/127.0.0.1/tcp/PORT"))
                .isEmpty();
    }

    @Test
    void aUnixSocketNeedsAFolderAndAShortPathAndNoOtherFileThere() throws IOException {
        Files.writeString(dir.resolve("notes"), "mine");
        assertThat(find("api.restapi /unix" + dir + "/a.sock")).isEmpty();
        assertThat(find("api.restapi /unix" + dir + "/none/a.sock"))
                .singleElement()
                .asString()
                .contains("no folder " + dir + "/none");
        assertThat(find("api.restapi /unix" + dir + "/notes"))
                .singleElement()
                .asString()
                .contains("not a socket");
        assertThat(find("api.restapi /unix" + dir + "/" + "x".repeat(110)))
                .singleElement()
                .asString()
                .contains("too long");
    }
}
