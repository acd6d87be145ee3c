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

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;

/** A started peer for several users, with the REST API, the pinning service, the IPFS proxy and the Kubo RPC API. */
public final class TeamPeer implements AutoCloseable {
    private static final HttpClient HTTP =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    private final int servicePort = TestPeer.freePort();
    private final int proxyPort = TestPeer.freePort();
    private final int rpcPort = TestPeer.freePort();
    private final TestPeer peer;

    /** Starts the peer in a folder, which need not exist. It has no users yet. */
    public TeamPeer(Path folder) {
        peer = new TestPeer("team", folder).init(TestCluster.SECRET, json -> {
            ObjectNode api = (ObjectNode) json.get("api");
            api.putObject("pinsvcapi").put("http_listen_multiaddress", address(servicePort));
            api.putObject("kuborpc").put("listen_multiaddress", address(rpcPort));
            api.putObject("ipfsproxy")
                    .put("listen_multiaddress", address(proxyPort))
                    .put("node_multiaddress", address(rpcPort));
        });
        peer.start();
    }

    /** The multiaddress of a port on loopback. */
    public static String address(int port) {
        return "/ip4/127.0.0.1/tcp/" + port;
    }

    /** Adds a user through the local shell, and returns a new token with that role. */
    public String addUser(String name, String role) {
        List<String> lines = shell("cluster:users-add " + name + "; cluster:tokens-create --user " + name + " --role "
                        + role + " --name " + name)
                .lines()
                .toList();
        return lines.get(lines.size() - 1).strip();
    }

    /** Runs commands in the local shell, which have to succeed, and returns their output. */
    public String shell(String commands) {
        return peer.service("shell", "-c", commands).expectSuccess();
    }

    /** A request with a token to one of the peer's ports. */
    public static HttpRequest.Builder request(String token, int port, String target) {
        return HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + target))
                .timeout(Duration.ofSeconds(60))
                .header("Authorization", "Bearer " + token);
    }

    /** Sends a request and reads the whole response. */
    public static HttpResponse<String> send(HttpRequest.Builder request) throws IOException, InterruptedException {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    /** Sends a request and returns as soon as the response begins. */
    public static HttpResponse<Stream<String>> stream(HttpRequest.Builder request)
            throws IOException, InterruptedException {
        return HTTP.send(request.build(), HttpResponse.BodyHandlers.ofLines());
    }

    public TestPeer peer() {
        return peer;
    }

    public int servicePort() {
        return servicePort;
    }

    public int proxyPort() {
        return proxyPort;
    }

    public int rpcPort() {
        return rpcPort;
    }

    @Override
    public void close() {
        peer.close();
    }
}
