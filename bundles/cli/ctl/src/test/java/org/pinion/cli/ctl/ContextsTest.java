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
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.pinion.client.command.Options;
import org.pinion.common.OperatorToken;
import org.pinion.ipld.multiformats.Multiaddr;

/** Signing in, and which address gets which token. */
class ContextsTest {
    private static final String REFUSAL =
            "HTTP/1.1 401 Unauthorized\r\nConnection: close\r\n\r\n{\"code\":401,\"message\":\"unauthorized\"}";

    @AutoClose
    private final Bench bench = new Bench();

    @AutoClose
    private final Bench other = new Bench();

    private Path file;

    @BeforeEach
    void useOwnHome(@TempDir Path home) {
        bench.environment.put("HOME", home.toString());
        file = home.resolve(".config/pinion/contexts.json");
    }

    private static String url(Bench server) {
        return server.host().replace("/ip4/", "http://").replace("/tcp/", ":");
    }

    private void login(Bench server, String prefix, String user) {
        server.answer(
                "GET " + prefix + "/whoami", "{\"user\":\"" + user + "\",\"role\":\"own\",\"credential\":\"token\"}");
        assertThat(bench.runAlone("--token", "secret-" + user, "login", url(server) + prefix))
                .as(bench.err)
                .isZero();
    }

    private static String name(String user, Bench server) {
        return url(server).replace("http://", user + "@");
    }

    /** The head of the last request that a command sends to a server. */
    private String sent(Bench server, String... words) {
        server.heads.clear();
        bench.runAlone(words);
        assertThat(server.heads).as(bench.out + bench.err).isNotEmpty();
        return server.heads.get(server.heads.size() - 1);
    }

    private Connecting.Target target(String... options) {
        return Connecting.target(
                Options.before(Ctl.GLOBAL, List.of(options), UsageException.ERRORS), bench.environment);
    }

    @Test
    void aLoginLastsUntilTheLogoutAndItsFileIsPrivate() throws IOException {
        login(bench, "", "ada");
        assertThat(bench.out).contains("as ada with the role own", file.toString());
        assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(file)))
                .isEqualTo("rw-------");
        assertThat(sent(bench, "version")).contains("Bearer secret-ada");
        bench.runAlone("--enc=json", "contexts", "ls");
        assertThat(bench.out).contains("\"current\": true").doesNotContain("secret");

        assertThat(bench.runAlone("logout")).isZero();
        assertThat(file).content().doesNotContain("secret");
        assertThat(sent(bench, "version")).doesNotContain("Authorization");
    }

    @Test
    void anOptionWinsOverTheEnvironmentAndThatOverTheCurrentContext() {
        login(other, "", "bob");
        login(bench, "", "ada");
        bench.environment.put("CLUSTER_HOST", url(other));
        assertThat(sent(other, "version")).contains("secret-bob");
        bench.environment.put("CLUSTER_TOKEN", "variable");
        assertThat(sent(bench, "--host", url(bench), "version")).contains("Bearer variable");
        assertThat(sent(bench, "--context", name("ada", bench), "version")).contains("secret-ada");
        assertThat(sent(other, "--token", "", "version")).doesNotContain("Authorization");
    }

    @Test
    void theTokenInThePeersFolderComesLastAndGoesToThatPeerAlone() throws IOException {
        OperatorToken local = new OperatorToken(Path.of(bench.environment.get("HOME"), ".ipfs-cluster"));
        String token = local.readOrCreate();
        local.announce(List.of(Multiaddr.parse(bench.host())));

        assertThat(sent(bench, "--host", url(bench), "version")).contains("Bearer " + token);
        assertThat(sent(other, "--host", url(other), "version")).doesNotContain("Authorization");
        assertThat(sent(bench, "--host", url(bench) + "," + url(other), "version"))
                .doesNotContain("Authorization");
        assertThat(sent(bench, "--host", url(bench), "--token", "", "version")).doesNotContain("Authorization");
        login(bench, "", "ada");
        assertThat(sent(bench, "version")).contains("Bearer secret-ada");
        assertThat(file).content().doesNotContain(token);
    }

    @Test
    void theLinkToTheConsoleHasTheAddressOfTheContext() {
        login(bench, "/cluster", "ada");
        bench.answer("POST /cluster/ui/api/sign-in-link", "{\"path\":\"/ui#sign-in=code\"}");

        assertThat(sent(bench, "console")).contains("Bearer secret-ada");
        assertThat(bench.out).isEqualTo(url(bench) + "/cluster/ui#sign-in=code\n");
    }

    @Test
    void eachUserHasAContextAndNoneBecomesCurrentByItself() {
        login(bench, "", "ada");
        login(bench, "", "bob");
        bench.runAlone("contexts", "use", name("ada", bench));
        assertThat(sent(bench, "--host", bench.host(), "version")).contains("secret-ada");
        assertThat(bench.runAlone("contexts", "rm", name("ada", bench))).isZero();
        assertThat(target().context()).isEmpty();
        assertThat(bench.runAlone("--context", "gone", "version")).isEqualTo(1);
        assertThat(bench.err).contains("no context \"gone\"");
    }

    @Test
    void aStoredTokenGoesToNoOtherSchemeHostPortPrefixOrList() {
        login(bench, "/cluster", "ada");
        String own = url(bench) + "/cluster";
        assertThat(target("--host", own + "/").credentials().token()).isEqualTo("secret-ada");
        for (String host : List.of(
                own.replace("http:", "https:"),
                own.replace("127.0.0.1", "localhost"),
                url(other) + "/cluster",
                url(bench),
                own + "2",
                own + "," + url(other))) {
            assertThat(target("--host", host).credentials()).as(host).isEqualTo(Credentials.NONE);
            assertThat(target("--host", host, "--context", name("ada", bench) + "/cluster")
                            .credentials())
                    .as(host)
                    .isEqualTo(Credentials.NONE);
        }
    }

    @ParameterizedTest
    @CsvSource({"/cluster/moved,true", "/clusters,false", "/cluster/%2e%2e/app,false", "OTHER/cluster/version,false"})
    void aRedirectKeepsTheTokenOnlyBelowItsPrefix(String location, boolean keeps) {
        login(bench, "/cluster", "ada");
        bench.raw(
                "GET /cluster/version",
                "HTTP/1.1 307 Moved\r\nConnection: close\r\nLocation: " + location.replace("OTHER", url(other))
                        + "\r\n\r\n");
        String head = sent(location.startsWith("OTHER") ? other : bench, "version");
        assertThat(head).startsWith("GET " + location.replace("OTHER", ""));
        assertThat(head.contains("secret-ada")).isEqualTo(keeps);
    }

    @ParameterizedTest
    @CsvSource({
        "HTTPS://Cluster.Example,https://cluster.example:443",
        "http://cluster.example/a b/c+d/,http://cluster.example:80/a%20b/c%2Bd",
        "http://[::1]:9094,http://[::1]:9094",
        "/dns4/cluster.example/tcp/9094,https://cluster.example:9094"
    })
    void aUrlDecidesAboutTlsAndHasOneSpelling(String host, String canonical) {
        assertThat(target("--token", "t", "--host", host).host()).isEqualTo(canonical);
        assertThat(target("--host", canonical).host()).isEqualTo(canonical);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "ftp://HOST",
                "http://",
                "http://HOST0000",
                "http://ada:secret@HOST",
                "HOST",
                "http://HOST,https://HOST"
            })
    void anUnusableHostIsRefusedWithoutItsPassword(String host) {
        assertThat(bench.runAlone("--host", host.replace("HOST", url(bench).substring("http://".length())), "id"))
                .isEqualTo(1);
        assertThat(bench.err).startsWith("error ").hasLineCount(1).doesNotContain("secret");
    }

    @Test
    void aRefusalSaysHowToSignInAndARefusedLoginStoresNothing() {
        bench.raw("GET /version", REFUSAL).raw("GET /whoami", REFUSAL);
        assertThat(bench.run("version")).isEqualTo(2);
        assertThat(bench.out).isEqualTo("An error occurred:\n  Code: 401\n  Message: unauthorized\n");
        assertThat(bench.err).contains("ipfs-cluster-ctl login " + url(bench));
        assertThat(bench.run("--token", "secret", "login")).isEqualTo(2);
        assertThat(file).doesNotExist();

        login(bench, "", "ada");
        bench.runAlone("version");
        assertThat(bench.err)
                .contains("refused the credentials from the context ada@")
                .doesNotContain("secret");
    }

    @Test
    void aPasswordForIpfsClusterIsExchangedForAToken() {
        bench.answer("GET /version", "{\"version\":\"1.1.6\"}").answer("POST /token", "{\"token\":\"issued\"}");
        assertThat(bench.runAlone("--basic-auth", "ada:secret", "login", url(bench)))
                .isZero();
        assertThat(file).content().doesNotContain("secret");
        assertThat(sent(bench, "version")).contains("Bearer issued");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "",
                "{\"token\": secret",
                "[]",
                "{\"contexts\":[]}",
                "{\"format\":\"pinion-contexts/2\",\"contexts\":[]}",
                "{\"format\":\"pinion-contexts/1\",\"contexts\":[],\"current\":\"a\"}",
                "{\"format\":\"pinion-contexts/1\",\"contexts\":[{\"name\":\"a\",\"host\":\"secret\"}]}"
            })
    void aBrokenOrForeignFileIsNamedAndNeitherQuotedNorReplaced(String content) throws IOException {
        login(bench, "", "ada");
        Files.writeString(file, content);
        for (String command : List.of("version", "login", "logout", "contexts ls")) {
            assertThat(bench.run(command.split(" "))).isEqualTo(1);
            assertThat(bench.err).startsWith("error reading " + file).doesNotContain("secret");
        }
        assertThat(file).hasContent(content);
        assertThat(bench.run("pin", "add", "--help")).isZero();
        assertThat(sent(bench, "--host", url(bench), "--token", "given", "version"))
                .contains("given");
    }

    @Test
    void aFileThatOthersCanReadIsRefused() throws IOException {
        login(bench, "", "ada");
        Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-r--r--"));
        assertThat(bench.runAlone("version")).isEqualTo(1);
        assertThat(bench.err).contains("chmod 600 " + file);
    }
}
