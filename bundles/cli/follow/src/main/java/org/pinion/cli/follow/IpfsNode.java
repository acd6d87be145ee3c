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
package org.pinion.cli.follow;

import java.io.IOException;
import java.io.InputStream;
import java.net.HttpURLConnection;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import javax.net.ssl.HttpsURLConnection;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.internal.ConfigFiles.Setting;
import org.pinion.spi.ipfsconnector.internal.RpcEndpoint;
import org.pinion.spi.tls.SystemTrust;

/**
 * The IPFS node that pins for a follower.
 *
 * @param address of its RPC API; null = the node is inside the peer
 */
record IpfsNode(@Nullable String address) {
    private static final String EMBEDDED = "ipfs_connector.embedded.";
    private static final String ADDRESS = "ipfs_connector.ipfshttp.node_multiaddress";
    private static final String VARIABLE = "CLUSTER_IPFSHTTP_NODEMULTIADDRESS";
    private static final String USUAL = "/ip4/127.0.0.1/tcp/5001";
    private static final int PATIENCE_MILLIS = 5000;
    /** A large pin takes Kubo a while. */
    private static final int UNPIN_MILLIS = 600_000;

    private static final int MAX_ANSWER_BYTES = 1 << 16;

    /** The one that the configuration names. */
    static IpfsNode of(List<Setting> settings) {
        if (settings.stream().anyMatch(setting -> setting.key().startsWith(EMBEDDED))) {
            return new IpfsNode(null);
        }
        return new IpfsNode(settings.stream()
                .filter(setting -> setting.key().equals(ADDRESS))
                .map(setting -> setting.value().replace("\"", ""))
                .findFirst()
                .orElse(USUAL));
    }

    /** Where one is on most machines, while the configuration cannot be had. */
    static IpfsNode usual(Map<String, String> environment) {
        return new IpfsNode(environment.getOrDefault(VARIABLE, USUAL));
    }

    boolean isEmbedded() {
        return address == null;
    }

    /** Whether a node answers there, if only that it wants a password. */
    boolean isOnline() {
        if (address == null) {
            return false;
        }
        RpcEndpoint endpoint = RpcEndpoint.of(Multiaddr.parse(address));
        String socket = endpoint.socket();
        try {
            return socket != null ? connects(socket) : answers(endpoint);
        } catch (IOException away) {
            return false;
        }
    }

    /**
     * Takes a pin from the node; false if it has none.
     *
     * @throws CommandFailed if the node refuses
     */
    boolean unpin(String cid) throws IOException {
        RpcEndpoint endpoint = RpcEndpoint.of(Multiaddr.parse(Objects.requireNonNull(address)));
        String socket = endpoint.socket();
        try {
            SocketCall answer = socket == null
                    ? unpin(endpoint, cid)
                    : SocketCall.post(socket, "/api/v0/pin/rm?arg=" + cid, UNPIN_MILLIS);
            if (answer.status() == HttpURLConnection.HTTP_OK) {
                return true;
            }
            if (answer.body().contains("not pinned") || answer.body().contains("pinned indirectly")) {
                return false;
            }
            throw new CommandFailed("unpinning " + cid + ": the IPFS node at " + address + " answered "
                    + answer.status() + " " + answer.body().strip());
        } catch (SocketTimeoutException e) {
            throw new CommandFailed("unpinning " + cid + ": the IPFS node at " + address + " did not answer", e);
        }
    }

    private static SocketCall unpin(RpcEndpoint endpoint, String cid) throws IOException {
        HttpURLConnection http = post(endpoint, "pin/rm?arg=" + cid);
        http.setReadTimeout(UNPIN_MILLIS);
        int status = http.getResponseCode();
        boolean done = status == HttpURLConnection.HTTP_OK;
        // read to its end, or the connection cannot be used for the next one
        try (InputStream body = done ? http.getInputStream() : http.getErrorStream()) {
            String text = body == null ? "" : new String(body.readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8);
            return new SocketCall(status, text);
        }
    }

    private static boolean connects(String socket) throws IOException {
        try (SocketChannel channel = SocketChannel.open(UnixDomainSocketAddress.of(socket))) {
            return channel.isConnected();
        }
    }

    private static boolean answers(RpcEndpoint endpoint) throws IOException {
        HttpURLConnection http = post(endpoint, "id");
        try {
            return http.getResponseCode() > 0;
        } finally {
            http.disconnect();
        }
    }

    private static HttpURLConnection post(RpcEndpoint endpoint, String call) throws IOException {
        String host = endpoint.host().indexOf(':') < 0 ? endpoint.host() : "[" + endpoint.host() + "]";
        URI address = URI.create(
                (endpoint.secure() ? "https://" : "http://") + host + ":" + endpoint.port() + "/api/v0/" + call);
        HttpURLConnection http = (HttpURLConnection) address.toURL().openConnection();
        if (http instanceof HttpsURLConnection secure) {
            try {
                secure.setSSLSocketFactory(SystemTrust.context(System.getenv()).getSocketFactory());
            } catch (GeneralSecurityException e) {
                throw new IOException("this Java has no TLS", e);
            }
        }
        http.setRequestMethod("POST");
        http.setConnectTimeout(PATIENCE_MILLIS);
        http.setReadTimeout(PATIENCE_MILLIS);
        return http;
    }
}
