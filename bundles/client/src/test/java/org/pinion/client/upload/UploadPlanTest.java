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
package org.pinion.client.upload;

import static org.assertj.core.api.Assertions.assertThat;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.add.FileTree;
import org.pinion.json.model.content.FoundBlocks;
import org.pinion.spi.adder.AddParams;

class UploadPlanTest {
    @Test
    void filesOfWhichOnlyTheLastUploadIsFoundCountAsNew(@TempDir Path folder) throws Exception {
        Path file = Files.write(folder.resolve("dump"), new byte[4 << 20]);
        try (FileTree files = new FileTree(List.of(file), false, false);
                UploadPlan plan = UploadPlan.of(files, AddParams.DEFAULT, "cluster")) {
            List<FoundBlocks.Result> results = new ArrayList<>(
                    Collections.nCopies(plan.sample().size(), new FoundBlocks.Result(false, List.of())));
            results.add(new FoundBlocks.Result(true, List.of()));
            assertThat(plan.isPartlyPresent(new FoundBlocks(results, List.of())))
                    .isFalse();

            results.remove(0);
            assertThat(plan.isPartlyPresent(new FoundBlocks(results, List.of())))
                    .isTrue();
        }
    }
}
