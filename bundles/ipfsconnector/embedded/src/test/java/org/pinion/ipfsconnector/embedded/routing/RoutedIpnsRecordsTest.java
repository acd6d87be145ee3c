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
package org.pinion.ipfsconnector.embedded.routing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import com.sun.net.httpserver.HttpServer;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.ipns.IpnsNames;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;

/** IPNS records through delegated routers that misbehave. A real router is tested with Kubo. */
class RoutedIpnsRecordsTest {
    private static final PrivateKey KEY = PrivateKey.generate(KeyType.ED25519);
    private static final PeerId NAME = PeerId.of(KEY);

    private final ManualExecutors executors = new ManualExecutors();
    private final List<String> endpoints = new ArrayList<>();
    private final List<byte[]> received = new CopyOnWriteArrayList<>();
    private HttpServer server;

    @BeforeEach
    void open() throws IOException {
        server = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        server.start();
    }

    @AfterEach
    void close() {
        server.stop(0);
    }

    private void router(int status, String mediaType, byte[] body) {
        String prefix = "/" + endpoints.size();
        server.createContext(prefix + "/routing/v1/ipns/" + IpnsNames.text(NAME), exchange -> {
            if (exchange.getRequestMethod().equals("PUT") && status == 200) {
                received.add(exchange.getRequestBody().readAllBytes());
            }
            exchange.getResponseHeaders().add("Content-Type", mediaType);
            exchange.sendResponseHeaders(status, body.length);
            exchange.getResponseBody().write(body);
            exchange.close();
        });
        endpoints.add("http://127.0.0.1:" + server.getAddress().getPort() + prefix);
    }

    /** Without a DHT the routing needs no host. */
    @SuppressWarnings("NullAway")
    private RoutedIpnsRecords records() {
        RoutingChoice choice = RoutingChoice.of("delegated", List.of(), endpoints, false);
        return new RoutedIpnsRecords(
                ContentRouting.open(null, choice, Path.of("unused"), null, executors), executors.clock());
    }

    private IpnsRecord record(PrivateKey key, long sequence, long validSeconds) {
        return IpnsRecord.create(
                key, "/ipfs/bafkqaaa", sequence, executors.clock().instant().plusSeconds(validSeconds), Duration.ZERO);
    }

    private static ClusterException failure(CompletableFuture<?> future) {
        return ClusterException.of(catchThrowable(future::join));
    }

    @Test
    void theBestValidRecordOfAllRoutersWins() {
        router(200, IpnsRecord.MEDIA_TYPE, record(KEY, 9, -1).bytes());
        router(
                200,
                IpnsRecord.MEDIA_TYPE,
                record(PrivateKey.generate(KeyType.ED25519), 9, 60).bytes());
        router(200, IpnsRecord.MEDIA_TYPE, Arrays.copyOf(record(KEY, 9, 60).bytes(), 20_000));
        router(200, "text/plain", record(KEY, 9, 60).bytes());
        router(500, "text/plain", new byte[1]);
        ClusterException none = failure(records().fetchRecord(NAME));
        assertThat(none.code()).isEqualTo(ErrorCode.NOT_FOUND);
        assertThat(none).hasMessageContainingAll("expired", "signature is wrong", "limit 10240", "status 500");

        router(200, IpnsRecord.MEDIA_TYPE, record(KEY, 2, 60).bytes());
        router(200, IpnsRecord.MEDIA_TYPE, record(KEY, 1, 60).bytes());
        assertThat(records().fetchRecord(NAME).join().sequence()).isEqualTo(2);
    }

    @Test
    void routersThatFailOrLackIpnsSayNothingAboutAName() {
        router(500, "text/plain", new byte[1]);
        router(501, "text/plain", new byte[1]);
        assertThat(failure(records().fetchRecord(NAME)).code()).isEqualTo(ErrorCode.UNAVAILABLE);
    }

    @Test
    void aRecordIsPublishedOnceOneRouterAcceptsIt() {
        IpnsRecord record = record(KEY, 1, 60);
        router(404, "text/plain", new byte[1]);
        router(400, "text/plain", new byte[1]);
        assertThat(failure(records().sendRecord(record)).code()).isEqualTo(ErrorCode.UNAVAILABLE);

        router(200, "text/plain", new byte[1]);
        records().sendRecord(record).join();
        assertThat(received).containsExactly(record.bytes());
    }
}
