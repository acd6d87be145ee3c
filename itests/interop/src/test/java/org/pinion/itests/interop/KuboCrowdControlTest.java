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

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.Assumptions;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.crowd.CrowdNetwork;
import org.pinion.itests.testkit.crowd.CrowdNode;
import org.pinion.itests.testkit.crowd.CrowdScenarios;
import org.pinion.itests.testkit.crowd.NodeSetup;

/** The control of the crowd's scenarios: Kubo in our node's place. It tests the crowd, not the product. */
@LongTest
class KuboCrowdControlTest extends CrowdScenarios {
    /** Kubo provides by regions of the key space, and gives a sixth of the records to fewer than ten of the closest. */
    @Override
    protected int requiredRecordHolders() {
        return 1;
    }

    /** Kubo retries a failed region after five minutes. */
    @Override
    protected Duration providingDeadline() {
        return Duration.ofMinutes(7);
    }

    @Override
    protected CrowdNode start(Path folder, NodeSetup setup) throws IOException {
        Assumptions.assumeTrue(CrowdNetwork.isPublic(), "needs a network namespace with: " + CrowdNetwork.SETUP);
        return CrowdNode.kubo(Binaries.kubo(), folder, setup);
    }
}
