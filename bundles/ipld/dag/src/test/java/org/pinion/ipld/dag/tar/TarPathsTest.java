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
package org.pinion.ipld.dag.tar;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import org.junit.jupiter.api.Test;

/** The limits of the paths in a tar archive. */
class TarPathsTest {
    private final TarPaths paths = new TarPaths("root");

    @Test
    void aLinkCannotBeEnteredHoweverManyCameBeforeIt() throws IOException {
        for (int i = 0; i < 2000; i++) {
            paths.addLink(paths.resolve("root", "x".repeat(1000) + i));
        }
        paths.addLink(paths.resolve("root", "etc"));
        // A directory node may have a link and a directory of the same name.
        assertThatThrownBy(() -> paths.resolve("root", "etc")).hasMessageContaining("through a symbolic link");
        assertThat(paths.resolve("root", "a/b")).isEqualTo("root/a/b");
    }

    @Test
    void aPathThatLinuxCannotOpenIsRefused() throws IOException {
        assertThat(paths.resolve("root", "a".repeat(4091))).hasSize(4096);
        assertThatThrownBy(() -> paths.resolve("root", "a".repeat(4092))).hasMessageContaining("over 4096 characters");
    }
}
