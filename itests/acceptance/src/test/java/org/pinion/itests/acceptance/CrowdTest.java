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
package org.pinion.itests.acceptance;

import java.nio.file.Path;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.crowd.CrowdNode;
import org.pinion.itests.testkit.crowd.CrowdScenarios;
import org.pinion.itests.testkit.crowd.NodeSetup;

/** The embedded node among 250 hosts, a tenth of them dead. */
@LongTest
class CrowdTest extends CrowdScenarios {
    @Override
    protected CrowdNode start(Path folder, NodeSetup setup) {
        return CrowdNode.pinion(folder, setup);
    }
}
