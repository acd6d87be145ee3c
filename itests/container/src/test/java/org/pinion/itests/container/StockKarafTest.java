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
package org.pinion.itests.container;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledForJreRange;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.Children;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.PeerStarts;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TestPeer;

/** Follows the recipe of {@code docs/extend/shell.md}, word for word, with Karaf as Apache publishes it. */
@LongTest
class StockKarafTest {
    private static final Duration LIMIT = Duration.ofSeconds(120);
    private static final String PROMPT = PageExample.KARAF;

    @TempDir
    Path home;

    private final int apiPort = TestPeer.freePort();
    private @Nullable Process karaf;

    @AfterEach
    void stop() throws InterruptedException {
        if (karaf != null) {
            karaf.descendants().forEach(ProcessHandle::destroyForcibly);
            karaf.destroyForcibly().waitFor(LIMIT.toSeconds(), TimeUnit.SECONDS);
        }
    }

    @Test
    @EnabledForJreRange(
            maxVersion = 23,
            disabledReason = "Karaf's own launcher needs a security manager, which Java 24 removed")
    void theRecipeGivesAReadyPeerWithTheClusterCommands() throws Exception {
        Map<String, String> environment = environment();
        unpackKaraf();

        for (PageExample example : PageExample.of("extend/shell.md", "Run a peer in your own Karaf")) {
            if (example.command().endsWith("/bin/karaf\"")) {
                start(example.command(), environment);
            } else if (example.prompt().equals(PageExample.BASH)) {
                example.runInBash(environment, home);
            } else if (example.prompt().equals(PROMPT)) {
                type(example);
            }
            if (example.command().startsWith("feature:install pinion-minimal")) {
                awaitResponse("/health/ready", "");
            }
        }

        awaitResponse("/pins/bafkqaaa", "\"status\":\"pinned\"");
        aComponentRefusesAChange();

        List<String> refusal = List.of("cannot uninstall pinion-api-restapi: it is needed by pinion-minimal");
        type(new PageExample(PROMPT, "feature:uninstall pinion-api-restapi", refusal));
        type(new PageExample(PROMPT, "feature", List.of()));
        type(new PageExample(PROMPT, "uninstall pinion-api-restapi", refusal));
    }

    /** The component runtime of a stock Karaf words its log differently from the distribution's. */
    private void aComponentRefusesAChange() throws IOException {
        StationInformer.deploy("weather", true, home, home.resolve("karaf/deploy"));
        awaitResponse("/health/components", "weather");
        type(new PageExample(PROMPT, "cluster:config-set informer.weather.station.id 7", List.of("added")));
        type(new PageExample(PROMPT, "cluster:config-set informer.weather.station.id 0", List.of("no station 0")));
        assertThat(home.resolve("weather.txt")).hasContent("7");
    }

    /** The folders that the recipe names, and free ports on loopback instead of the default ones. */
    private Map<String, String> environment() {
        Map<String, String> environment = new HashMap<>();
        environment.put("HOME", home.toString());
        // The programs' class archive would otherwise be made again in the new home folder.
        environment.put(
                "XDG_CACHE_HOME", System.getenv().getOrDefault("XDG_CACHE_HOME", System.getenv("HOME") + "/.cache"));
        environment.put("KARAF", home.resolve("karaf").toString());
        environment.put("PINION", Program.distribution().toString());
        environment.put("JAVA_HOME", System.getProperty("java.home"));
        environment.put("EXTRA_JAVA_OPTS", "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Duser.home=" + home);
        environment.put("CLUSTER_RESTAPI_HTTPLISTENMULTIADDRESS", loopback(apiPort));
        environment.put("CLUSTER_LISTENMULTIADDRESS", loopback(TestPeer.freePort()));
        environment.put("CLUSTER_EMBEDDED_LISTENMULTIADDRESSES", loopback(TestPeer.freePort()));
        environment.put("CLUSTER_KUBORPC_LISTENMULTIADDRESS", loopback(TestPeer.freePort()));
        environment.put("CLUSTER_PINSVCAPI_HTTPLISTENMULTIADDRESS", loopback(TestPeer.freePort()));
        environment.put("CLUSTER_EMBEDDED_ROUTING", "none");
        environment.put("CLUSTER_PORTMAPPING", "false");
        environment.put("CLUSTER_MDNSINTERVAL", "0s");
        return environment;
    }

    private static String loopback(int port) {
        return "/ip4/127.0.0.1/tcp/" + port;
    }

    /** Karaf is changed only so that it uses free ports on loopback and no remote repository. */
    private void unpackKaraf() throws IOException {
        Path folder = Files.createDirectories(home.resolve("karaf"));
        Program.script(LIMIT, Map.of(), folder, "tar -xzf '" + Maven.karaf() + "' --strip-components=1")
                .expectSuccess();
        append("org.apache.karaf.shell.cfg", "sshHost = 127.0.0.1\nsshPort = " + TestPeer.freePort());
        append(
                "org.apache.karaf.management.cfg",
                "rmiRegistryPort = " + TestPeer.freePort() + "\nrmiServerPort = " + TestPeer.freePort());
        Path maven = folder.resolve("etc/org.ops4j.pax.url.mvn.cfg");
        Files.writeString(maven, Files.readString(maven).replaceAll("(?m)\\\\\\n +https://[^,\\n]*(, )?", ""));
    }

    private void append(String file, String lines) throws IOException {
        Files.writeString(home.resolve("karaf/etc").resolve(file), "\n" + lines + "\n", StandardOpenOption.APPEND);
    }

    private void start(String command, Map<String, String> environment) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", command)
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(home.resolve("console.txt").toFile());
        builder.environment().putAll(environment);
        karaf = Children.register(builder.start());
        PeerStarts.record();
        // The console opens before Karaf has installed its own features.
        Await.until(
                "Karaf has booted",
                LIMIT,
                () -> read("karaf/data/log/karaf.log").contains("| Done.")
                                && console().contains(PROMPT)
                        ? ""
                        : "not yet",
                this::logs);
    }

    /** Types a command, waits for its end, and checks what was printed. */
    private void type(PageExample example) throws IOException {
        if (karaf == null) {
            throw new AssertionError("the recipe has not started Karaf before: " + example.command());
        }
        int begin = console().length();
        // The console redraws its prompt while it reads, so a second command marks the end of the first.
        karaf.getOutputStream().write((example.command() + "\necho 'fini'shed\n").getBytes(UTF_8));
        karaf.getOutputStream().flush();
        Await.until(
                example.command(),
                LIMIT,
                () -> console().substring(begin).contains("finished") ? "" : "running",
                this::logs);
        String printed = console().substring(begin).replaceFirst(Pattern.quote(example.command()), "");
        assertThat(printed).as(example.command()).containsPattern(example.expected());
        if (example.output().isEmpty()) {
            assertThat(printed).doesNotContain("Error", "not found");
        }
    }

    private void awaitResponse(String path, String text) {
        Await.until(
                "GET " + path,
                LIMIT,
                () -> {
                    Rest.Answer answer = Rest.send("GET", apiPort, path);
                    return answer.status() == 200 && answer.body().contains(text) ? "" : answer.toString();
                },
                this::logs);
    }

    /** What the console has printed, without its colours. */
    private String console() {
        return read("console.txt").replaceAll("\\e\\[[0-9;?]*[a-zA-Z]", "");
    }

    private String logs() {
        return console() + read("karaf/data/log/karaf.log");
    }

    private String read(String name) {
        try {
            Path file = home.resolve(name);
            return Files.exists(file) ? new String(Files.readAllBytes(file), UTF_8) : "";
        } catch (IOException failed) {
            throw new UncheckedIOException(failed);
        }
    }
}
