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
package org.pinion.cli.service;

import java.util.Map;
import picocli.CommandLine.Option;

/** The flag of version 0.11 that names the consensus: accepted when it agrees with service.json, or picks among its sections. */
final class ConsensusFlag {
    @Option(names = "--consensus", description = "select crdt or raft if service.json has both")
    private String name = "";

    /** As framework properties of a daemon. */
    Map<String, String> flags() {
        return name.isEmpty() ? Map.of() : Map.of("pinion.consensus", name);
    }

    /** The same for an import, which also chooses the consensus of a peer without state. */
    Map<String, String> importFlags() {
        return name.isEmpty() ? Map.of() : Map.of("pinion.consensus", name, "pinion.importing", "true");
    }
}
