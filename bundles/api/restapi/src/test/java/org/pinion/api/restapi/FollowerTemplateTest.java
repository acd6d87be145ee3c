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
package org.pinion.api.restapi;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.time.Clock;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.ctl.Ctl;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.spi.config.FollowerTemplate;
import org.pinion.spi.config.internal.FollowerTemplates;

/** Who gets the template for followers, and in which form. */
class FollowerTemplateTest {
    private static final String PATH = "/config/follower-template";
    private static final FollowerTemplate TEMPLATE =
            new FollowerTemplate("{\n  \"secret\": \"hush\"\n}", List.of("first \"warning\"", "second"));

    @TempDir
    Path folder;

    private RunningApi start(Map<String, Object> settings, String credentials) {
        RunningApi api = new RunningApi(folder, settings, credentials);
        api.services.put(FollowerTemplates.class, () -> CompletableFuture.completedFuture(TEMPLATE));
        return api;
    }

    @Test
    void theTemplateGoesToStandardOutputAndWarningsToStandardError() {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        ByteArrayOutputStream err = new ByteArrayOutputStream();
        try (RunningApi api = start(Map.of(), null)) {
            Ctl ctl = new Ctl(
                    new PrintStream(out, true, UTF_8), new PrintStream(err, true, UTF_8), Map.of(), Clock.systemUTC());
            assertThat(ctl.run("--host", api.tcp().toString(), "follower-template"))
                    .isZero();
        }
        assertThat(out.toString(UTF_8)).isEqualTo(TEMPLATE.json() + "\n");
        assertThat(err.toString(UTF_8)).isEqualTo("warning: first \"warning\"\nwarning: second\n");
    }

    @Test
    void aClientOfTheUnixSocketIsLocal() {
        try (RunningApi api = start(Map.of(), null);
                ClusterClient client = new ClusterClient(ClientSettings.of(api.unix()))) {
            assertThat(client.followerTemplate()).isEqualTo(TEMPLATE);
        }
    }

    @Test
    void aWebPageIsRefusedEvenWithTheOriginOfTheApi() throws IOException {
        try (RunningApi api = start(Map.of(), null)) {
            assertThat(api.ask("POST", PATH, "Origin: http://localhost", "Sec-Fetch-Site: same-origin"))
                    .startsWith("HTTP/1.1 403")
                    .contains("web page")
                    .doesNotContain("hush");
            assertThat(api.ask("GET", PATH)).startsWith("HTTP/1.1 4").doesNotContain("hush");
        }
    }

    @Test
    void aClientBehindAProxyNeedsCredentials() throws IOException {
        String proxied = "X-Forwarded-For: 192.0.2.1";
        try (RunningApi api = start(Map.of(), null)) {
            assertThat(api.ask("POST", PATH, proxied, "TE: trailers"))
                    .startsWith("HTTP/1.1 403")
                    .contains("basic_auth_credentials");
        }
        try (RunningApi api = start(Map.of(), "{\"me\":\"secret\"}")) {
            assertThat(api.ask("POST", PATH)).startsWith("HTTP/1.1 401");
            assertThat(api.ask("POST", PATH, proxied, "Authorization: Basic bWU6c2VjcmV0"))
                    .startsWith("HTTP/1.1 200")
                    .contains("Cache-Control: no-store", "hush");
        }
    }

    @Test
    void aProxyThatAddsNoHeaderIsRefusedToo() throws IOException {
        try (RunningApi api = start(Map.of(), null)) {
            // what nginx sends with a plain proxy_pass
            assertThat(api.raw("POST " + PATH + " HTTP/1.0\r\nHost: 127.0.0.1:9094\r\nConnection: close\r\n\r\n"))
                    .contains(" 403 ")
                    .doesNotContain("hush");
            assertThat(api.ask("POST", PATH)).startsWith("HTTP/1.1 403");
            String direct = api.ask("POST", PATH, "TE: trailers", "Connection: TE");
            assertThat(direct).startsWith("HTTP/1.1 200");
        }
    }
}
