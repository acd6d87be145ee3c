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
package org.pinion.rpc;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.BiFunction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.QueryHandler;
import org.pinion.spi.rpc.RpcClient;

class QueriesTest {
    private Rig rig;
    private RpcServer local;
    private QueryClient queries;

    private record Handler(String name, BiFunction<PeerId, Map<String, Object>, Cursor<Map<String, Object>>> body)
            implements QueryHandler {
        @Override
        public Cursor<Map<String, Object>> answer(PeerId caller, Map<String, Object> request) {
            return body.apply(caller, request);
        }
    }

    @BeforeEach
    void start() throws IOException {
        rig = new Rig();
        local = new RpcServer(rig.services.context(), rig.here, rig.executors);
        rig.services.put(RpcServer.class, local);
        rig.services.put(RpcClient.class, rig.client);
        queries = new QueryClient(rig.services.context(), rig.executors);
        local.queryHandlers = List.of(
                new Handler("echo", (caller, request) -> Cursor.of(List.of(request, Map.of("caller", caller)))),
                new Handler("fail", (caller, request) -> {
                    throw new ClusterException(ErrorCode.NOT_FOUND, "no such thing");
                }));
        rig.server.queryHandlers = local.queryHandlers;
    }

    @AfterEach
    void stop() {
        queries.close();
        local.close();
        rig.close();
    }

    private PeerId peer(boolean self) {
        return self ? rig.here.id() : rig.there.id();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void documentsArriveWithTheSameTypesAtEveryPeer(boolean self) {
        Map<String, Object> request =
                Map.of("n", 7, "f", 0.5, "cid", Rig.cid(1), "list", List.of(Map.of("on", true)), "raw", new byte[] {1});
        try (Cursor<Map<String, Object>> response = queries.stream(peer(self), "echo", request, Rig.LIMIT)) {
            assertThat(response.next())
                    .containsEntry("n", 7L)
                    .containsEntry("f", 0.5)
                    .containsEntry("cid", Rig.cid(1).toString())
                    .containsEntry("list", List.of(Map.of("on", true)))
                    .containsEntry("raw", new byte[] {1});
            assertThat(response.next()).containsEntry("caller", rig.here.id().toString());
            assertThat(response.next()).isNull();
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void failuresKeepTheirCodes(boolean self) {
        assertFails(peer(self), "fail", ErrorCode.NOT_FOUND);
        assertFails(peer(self), "absent", ErrorCode.NOT_SUPPORTED);
    }

    @Test
    void anUntrustedPeerGetsNoAnswer() {
        rig.trust(false);
        assertFails(peer(false), "echo", ErrorCode.UNAVAILABLE);
    }

    @Test
    void anOversizedDocumentIsRefused() {
        assertThatThrownBy(() -> queries.stream(peer(false), "echo", Map.of("raw", new byte[2 << 20]), Rig.LIMIT))
                .hasMessageContaining("the limit is 1 MiB");
    }

    private void assertFails(PeerId peer, String name, ErrorCode code) {
        assertThatThrownBy(() -> queries.call(peer, name, Map.of(), Rig.LIMIT).join())
                .cause()
                .isInstanceOfSatisfying(
                        ClusterException.class, e -> assertThat(e.code()).isEqualTo(code));
    }
}
