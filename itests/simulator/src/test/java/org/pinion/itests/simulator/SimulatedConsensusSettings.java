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
package org.pinion.itests.simulator;

import java.io.IOException;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.config.internal.ConsensusSettings;

/** The consensus section of a simulated peer. Only a saved one outlasts the process. */
record SimulatedConsensusSettings(SimulatedProcess process) implements ConsensusSettings {
    @Override
    public String engine() {
        return process.consensus.engine();
    }

    @Override
    public Optional<String> obstacle(String target) {
        return Optional.empty();
    }

    @Override
    public Map<String, Object> load(String engine) {
        return process.section("consensus." + engine);
    }

    @Override
    public void activate(String target, List<PeerId> members, String clusterName) {
        if (!engine().equals(target)) {
            process.replaceEngine(SimulatedCluster.Mode.valueOf(target.toUpperCase(Locale.ROOT)));
        }
    }

    @Override
    public void save() throws IOException {
        if (process.peer.diskFull) {
            throw new IOException("No space left on device");
        }
        process.peer.savedEngine = process.consensus.mode;
    }
}
