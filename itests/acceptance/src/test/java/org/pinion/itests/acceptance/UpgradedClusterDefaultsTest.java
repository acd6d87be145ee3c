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
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.condition.EnabledIfEnvironmentVariable;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.LongTest;

@EnabledIfEnvironmentVariable(named = "PINION_EARLIER", matches = ".+")
@LongTest
class UpgradedClusterDefaultsTest extends DefaultsScenario {
    @BeforeAll
    void followTheTutorialWithTheLastReleaseAndUpgrade(@TempDir Path folder) {
        formCluster(folder, Path.of(System.getenv("PINION_EARLIER")));
        cluster().upgrade();
    }
}
