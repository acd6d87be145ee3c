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
package org.pinion.common;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.BufferedInputStream;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

@Timeout(30)
class InputFilesTest {
    @Test
    void aPipeIsReadByEveryMethodOfAStream(@TempDir Path folder) throws Exception {
        Path pipe = folder.resolve("pipe");
        assertThat(new ProcessBuilder("mkfifo", pipe.toString()).start().waitFor())
                .isZero();
        Process writer = new ProcessBuilder("sh", "-c", "printf 'one two three' > \"$0\"", pipe.toString()).start();

        try (InputStream in = InputFiles.open(pipe)) {
            assertThat(in.readNBytes(3)).asString(StandardCharsets.US_ASCII).isEqualTo("one");
            assertThat(in.skip(5)).isEqualTo(5);
            assertThat(new BufferedInputStream(in).readAllBytes())
                    .asString(StandardCharsets.US_ASCII)
                    .isEqualTo("three");
        }

        assertThat(writer.waitFor()).isZero();
    }
}
