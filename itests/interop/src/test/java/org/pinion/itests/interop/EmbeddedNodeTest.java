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
package org.pinion.itests.interop;

import java.nio.file.Path;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.ClassOrderer;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.TestClassOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * One embedded node with Kubo, Helia and their clients. The groups of cases are nested here, so that they take turns on its
 * peer and on a second one beside Kubo.
 *
 * <p>Each group also runs alone. The first three expect a node without connections or an empty pin set, so they precede those
 * that leave some behind.
 */
@TestClassOrder(ClassOrderer.OrderAnnotation.class)
class EmbeddedNodeTest {
    @BeforeAll
    static void prepare(@TempDir Path folder) {
        SharedNode.open(folder);
    }

    @AfterAll
    static void stopPeers() {
        SharedNode.close();
    }

    @Nested
    @Order(1)
    class KuboRpc extends KuboRpcComparison {}

    @Nested
    @Order(2)
    class Gateway extends GatewayComparison {}

    @Nested
    @Order(3)
    class NodeClients extends NodeClientCases {}

    @Nested
    @Order(4)
    class Quic extends QuicCases {}

    @Nested
    @Order(5)
    class Helia extends HeliaCases {}

    @Nested
    @Order(6)
    class PeeringAndApi extends PeeringAndApiCases {}

    @Nested
    @Order(7)
    class Codecs extends CodecComparison {}

    @Nested
    @Order(8)
    class Names extends NamesWithKuboCases {}

    @Nested
    @Order(9)
    class Publishing extends PublishingWithKuboCases {}
}
