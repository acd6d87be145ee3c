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
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.TestMethodOrder;

/** Default settings lose nothing and expose nothing. A case that removes a member has an {@code @Order} after the default. */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
abstract class DefaultsScenario
        implements SignInRecipes,
                GatewayRecipes,
                RemovalRecipes,
                UploadRecipes,
                TrashRecipes,
                UndoRecipes,
                CopyRecipes,
                BackupRecipes {
    private TutorialCluster cluster;

    void formCluster(Path folder, Path distribution) {
        cluster = new TutorialCluster(folder, distribution);
        cluster.form(first -> {
            CopyRecipes.prepare(first);
            GatewayRecipes.prepare(first);
        });
    }

    @Override
    public TutorialCluster cluster() {
        return cluster;
    }

    @BeforeEach
    void threeMembersRun() {
        cluster.complete();
    }

    @AfterAll
    void endPeers() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
