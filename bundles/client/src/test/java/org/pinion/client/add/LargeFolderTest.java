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
package org.pinion.client.add;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LargeFolderTest {
    private static final int PART = 4;

    @TempDir
    Path folder;

    private final List<String> expected = new ArrayList<>();

    private FileWalk walk(int entries) throws IOException {
        Path tree = Files.createDirectory(folder.resolve("tree"));
        expected.add("tree");
        for (int i = 0; i < entries; i++) {
            Files.createFile(Files.createDirectory(tree.resolve("d" + i)).resolve("f"));
            Files.createFile(tree.resolve(".hidden" + i));
            expected.addAll(List.of("tree/d" + i, "tree/d" + i + "/f"));
        }
        return new FileWalk(List.of(tree), new FileSelection(FileTree.selecting(false), false), leftOut -> {}, PART);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, PART, PART + 1, 3 * PART})
    void everyEntryComesOnceAndRightAfterItsFolder(int entries) throws IOException {
        List<String> paths = new ArrayList<>();
        try (FileWalk walk = walk(entries)) {
            for (LocalFile file = walk.next(); file != null; file = walk.next()) {
                paths.add(file.path());
            }
        }

        assertThat(paths).containsExactlyInAnyOrderElementsOf(expected);
        for (int i = 1; i < paths.size(); i += 2) {
            assertThat(paths.get(i + 1)).isEqualTo(paths.get(i) + "/f");
        }
    }

    @Test
    void aClosedWalkDoesNotLookComplete() throws IOException {
        FileWalk walk = walk(3 * PART);
        walk.next();

        walk.close();

        assertThatThrownBy(walk::next).hasMessageContaining("closed");
    }
}
