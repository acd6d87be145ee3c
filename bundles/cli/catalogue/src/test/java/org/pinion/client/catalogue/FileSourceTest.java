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
package org.pinion.client.catalogue;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.client.add.FileSelection;
import org.pinion.client.add.FileTree;
import org.pinion.client.add.UploadListener;
import org.pinion.client.add.UploadOptions;
import org.pinion.spi.adder.AddSource;

class FileSourceTest {
    @TempDir
    Path folder;

    private static final FileSelection VISIBLE = new FileSelection(FileTree.selecting(false), true);

    private final AtomicLong sent = new AtomicLong();

    private FileSource source(String... paths) throws IOException {
        UploadListener listener = new UploadListener() {
            @Override
            public void sent(long bytes) {
                sent.addAndGet(bytes);
            }
        };
        return new FileSource(
                List.of(paths), "", VISIBLE, new UploadOptions(null, false, Duration.ZERO, listener), piped());
    }

    private static CommandRun.Surroundings piped() {
        return new CommandRun.Surroundings(
                new ByteArrayInputStream("piped".getBytes(StandardCharsets.UTF_8)),
                true,
                "",
                Map.of(),
                new PrintStream(OutputStream.nullOutputStream()),
                false);
    }

    @Test
    void countsWhatIsReadOfFilesAndOfStandardInput() throws IOException {
        Path top = Files.createDirectories(folder.resolve("top"));
        Files.writeString(top.resolve("z"), "z");
        Files.writeString(top.resolve("c"), "c");
        Files.writeString(top.resolve(".h"), "h");
        assertThat(FolderSurvey.of(List.of(top), new FileSelection(name -> true, false))
                        .bytes())
                .isEqualTo(3);
        List<String> names = new ArrayList<>();
        try (FileSource source = source(top + "/", "-")) {
            for (AddSource.Entry entry = source.next(); entry != null; entry = source.next()) {
                names.add(entry.path());
                entry.content().transferTo(OutputStream.nullOutputStream());
            }
            assertThat(sent.get()).isEqualTo("zcpiped".length());
        }
        assertThat(names).containsExactly("top", "top/c", "top/z", "");
    }

    @Test
    void doesNotCountWhatIsInHiddenFolders() throws IOException {
        Path top = Files.createDirectories(folder.resolve("top/.git"));
        Files.writeString(top.resolve("large"), "1234");
        Files.writeString(folder.resolve("top/small"), "1");
        assertThat(FolderSurvey.of(List.of(folder.resolve("top")), VISIBLE).bytes())
                .isEqualTo(1);
    }

    @Test
    void readsStandardInputAndFailsOnMissingFiles() throws IOException {
        String none = folder.resolve("none").toString();
        try (FileSource source = source("-", none)) {
            assertThat(source.next()).satisfies(entry -> {
                assertThat(entry.kind() + " " + entry.path()).isEqualTo("FILE ");
                assertThat(entry.content()).hasContent("piped");
            });
            assertThatThrownBy(source::next).hasMessage(none + ": no such file or directory");
        }
        assertThat(FileSource.local(List.of("-"))).isEmpty();
    }

    @Test
    void tellsRateAndTimeLeft() {
        assertThat(UploadProgress.line(50_000_000, 1_000_000_000, Duration.ofSeconds(1)))
                .isEqualTo("50 MB of 1.0 GB, 50 MB/s, 19 s left");
        assertThat(UploadProgress.line(5, -1, Duration.ZERO)).isEqualTo("5 B, 5.0 kB/s");
    }
}
