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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.CommandFailed;

class OutputFileTest {

    @TempDir
    Path folder;

    @Test
    void aFailureLeavesTheEarlierFileAndNoDraft() throws IOException {
        Path file = Files.writeString(folder.resolve("pins.jsonl"), "earlier export");

        assertThatThrownBy(() -> OutputFile.write(file.toString(), System.out, out -> {
                    out.write(new byte[1 << 20]);
                    throw new IOException("No space left on device");
                }))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("No space left on device");

        assertThat(file).hasContent("earlier export");
        assertThat(folder.toFile().list()).containsExactly("pins.jsonl");
    }

    @Test
    void aLinkIsFollowedAndPermissionsStay() throws IOException {
        Path file = Files.writeString(folder.resolve("pins.jsonl"), "earlier export");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
        Path link = Files.createSymbolicLink(folder.resolve("latest"), file);

        OutputFile.write(link.toString(), System.out, out -> out.write('x'));

        assertThat(link).isSymbolicLink();
        assertThat(file).hasContent("x");
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
    }

    @Test
    void aStandardOutputThatTakesNoMoreFailsTheCommand() throws IOException {
        OutputStream closed = OutputStream.nullOutputStream();
        closed.close();

        assertThatThrownBy(() -> OutputFile.write(null, new PrintStream(closed), out -> out.write('x')))
                .isInstanceOf(CommandFailed.class)
                .hasMessageContaining("incomplete");
    }
}
