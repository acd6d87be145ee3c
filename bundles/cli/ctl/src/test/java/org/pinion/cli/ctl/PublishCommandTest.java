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
package org.pinion.cli.ctl;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.ipld.dag.car.CarWriter;
import org.pinion.ipld.multiformats.Cid;

/** What {@code publish} uploads and prints. */
class PublishCommandTest {
    private static final String CID = "bafkqaatine";

    @AutoClose
    private final Bench bench = new Bench()
            .answer("GET /names/blog", "{}")
            .answer("POST /names/blog/content", "{\"name\":\"blog\",\"cid\":\"" + CID + "\"}\n")
            .answer(
                    "POST /names/blog/versions",
                    "{\"switched\":true,\"message\":\"done\",\"path\":\"/ipns/key\",\"version\":\"v1\"}");

    @TempDir
    Path folder;

    private int publish(Object source, String... flags) {
        return bench.run(Stream.concat(Stream.of("publish", source.toString(), "--name", "blog"), Stream.of(flags))
                .toArray(String[]::new));
    }

    private void write(String... paths) throws IOException {
        for (String path : paths) {
            Files.createDirectories(folder.resolve(path).getParent());
            Files.writeString(folder.resolve(path), "text");
        }
    }

    @Test
    @Tag("slow")
    void hiddenFilesAreNamedUnlessTheNameOrTheCommandSelectsThem() throws IOException {
        write("index.html", ".well-known/security.txt", "a/.zarray", "b/.zarray", ".git/config", ".env");
        assertThat(publish(folder, "--quiet")).isZero();
        assertThat(bench.out).isEqualTo("/ipns/key\n");
        assertThat(bench.err)
                .contains("left out: .env, .git, ", "/.zarray (and 1 more of that name)")
                .doesNotContain(".well-known");

        bench.answer("GET /names/blog", "{\"hidden\":true,\"include\":[\".env\"]}");
        assertThat(publish(folder)).isZero();
        assertThat(bench.err).contains("left out: .git\n");
        assertThat(publish(folder, "--hidden=false", "--include", ".git")).isZero();
        assertThat(bench.err).contains("left out: .env, ", ".zarray");
        assertThat(bench.requests).anyMatch(request -> request.contains("/versions?hidden=false&include=.git&"));
    }

    @Test
    void thePeerIsToldWhatTheNameWasBeforeTheUpload() throws IOException {
        write("index.html");
        bench.answer("GET /names/blog", "{\"sequence\":1799119950000123}");

        assertThat(publish(folder)).isZero();

        assertThat(bench.requests)
                .anyMatch(request -> request.matches(".*/versions\\?.*&seen=1799119950000123&elapsed=[0-9]+ms&.*"));
    }

    @Test
    void nothingIsUploadedWithoutFilesOrWithoutTheRememberedOptions() throws IOException {
        write("assets/.gitkeep");
        assertThat(publish(folder)).isNotZero();
        assertThat(bench.err).contains("has no files to publish");
        assertThat(publish("blog")).isNotZero();
        assertThat(bench.err).contains("no such file or directory", "--from");

        write("index.html");
        assertThat(publish(folder, "--include", "*.txt")).isNotZero();
        bench.raw("GET /names/blog", "HTTP/1.1 500 Error\r\nConnection: close\r\n\r\n");
        assertThat(publish(folder)).isNotZero();
        assertThat(bench.requests).noneMatch(request -> request.startsWith("POST"));
    }

    @Test
    void theLinkComesBeforeThePath() {
        assertThat(publish(CID)).isZero();
        assertThat(bench.out).isEqualTo("done\n/ipns/key\n");
        assertThat(bench.err).contains("api.webui.gateway_url");

        bench.answer(
                "POST /names/blog/versions",
                "{\"switched\":true,\"path\":\"/ipns/key\",\"link\":\"https://blog.example/\"}");
        assertThat(publish(CID)).isZero();
        assertThat(bench.out).endsWith("link: https://blog.example/\n/ipns/key\n");
    }

    @Test
    @Tag("slow")
    void onlyAValidArchiveIsImported() throws IOException {
        Path car = folder.resolve("site.car");
        new CarWriter(Files.newOutputStream(car), List.of(Cid.parse(CID))).close();
        assertThat(publish(car)).isZero();
        assertThat(bench.requests).contains("POST /names/blog/content?car=true");

        write("site.car");
        assertThat(publish(car)).isNotZero();
        assertThat(bench.err).contains("--format unixfs");
        assertThat(publish(car, "--format", "unixfs")).isZero();
    }
}
