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

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.junit.jupiter.api.Test;
import org.pinion.ipld.dag.unixfs.UnixFsNode;
import org.pinion.ipld.dag.unixfs.UnixFsStat;
import org.pinion.ipld.dag.unixfs.UnixFsType;

/** The tar format. */
class TarWriterTest {
    @Test
    void longNamesGetAPaxHeader() throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        TarWriter tar = new TarWriter(bytes, 1_700_000_000);
        tar.file("x".repeat(200), 1, new UnixFsStat(UnixFsType.FILE, 1, 1, 0, 0640, new UnixFsNode.Mtime(-5, 0)));
        tar.content().write('y');
        tar.endFile(1);
        tar.finish();
        String text = bytes.toString(StandardCharsets.ISO_8859_1);
        assertThat(text)
                .contains("210 path=" + "x".repeat(200) + "\n")
                .contains("12 mtime=-5\n")
                .contains("0000640");
        assertThat(bytes.size()).isEqualTo(512 * 6);
    }
}
