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
package org.pinion.consensus.crdt;

import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.itests.testkit.contract.TrustListContract;
import org.pinion.itests.testkit.fakes.TrackerFakes;
import org.pinion.spi.consensus.internal.TrustSource;

class CrdtTrustContractTest extends TrustListContract {
    @TempDir
    Path folder;

    @AutoClose
    private final MemoryNetwork network = new MemoryNetwork();

    @AutoClose
    private TestPeer peer;

    @Override
    protected TrustSource start(Optional<PeerId> listed) {
        String[] trusted = {listed.map(PeerId::toString).orElse("*")};
        peer = TestPeer.start(
                network, TrackerFakes.peer(1), folder, TestPeer.settings(Map.of("trusted.peers", trusted)));
        return peer.consensus;
    }
}
