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
import java.net.SocketTimeoutException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.launcher.CommandFailed;
import org.pinion.client.ExternalApi;
import org.pinion.spi.config.internal.ConfigFiles.Setting;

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
    private static final Duration PATIENCE = Duration.ofSeconds(5);
    /** A large pin takes Kubo a while. */
    private static final Duration UNPIN_TIMEOUT = Duration.ofMinutes(10);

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
        try (ExternalApi api = client(PATIENCE)) {
            api.request("POST", "/api/v0/id").close();
            return true;
        } catch (IOException away) {
            return false;
        }
    }

    /** A client for {@link #unpin}, which keeps its connection until it is closed. */
    ExternalApi client() {
        return client(UNPIN_TIMEOUT);
    }

    ExternalApi client(Duration idleTimeout) {
        return new ExternalApi(Objects.requireNonNull(address), "", idleTimeout, Map.of());
    }

    /**
     * Takes a pin from the node; false if it has none.
     *
     * @throws CommandFailed if the node refuses
     */
    boolean unpin(ExternalApi client, String cid) throws IOException {
        try (ExternalApi.Response response = client.request("POST", "/api/v0/pin/rm?arg=" + cid)) {
            String body = new String(response.readNBytes(MAX_ANSWER_BYTES), StandardCharsets.UTF_8);
            if (response.status() == 200) {
                return true;
            }
            if (body.contains("not pinned") || body.contains("pinned indirectly")) {
                return false;
            }
            throw new CommandFailed("unpinning " + cid + ": the IPFS node at " + address + " answered "
                    + response.status() + " " + body.strip());
        } catch (SocketTimeoutException e) {
            throw new CommandFailed("unpinning " + cid + ": the IPFS node at " + address + " did not answer", e);
        }
    }
}
