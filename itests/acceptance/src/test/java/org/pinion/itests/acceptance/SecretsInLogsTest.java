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
package org.pinion.itests.acceptance;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.pinion.itests.testkit.TeamPeer.address;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.PrintStream;
import java.net.URLEncoder;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.cli.launcher.ShellClient;
import org.pinion.ipld.multiformats.KeyType;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.LongTest;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.PseudoTerminal;
import org.pinion.itests.testkit.Rest;
import org.pinion.itests.testkit.TeamPeer;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Plants secrets through everything that takes or returns one, at debug level, and searches the logs, the audit log and the shell's
 * history for them. Commands and secret settings are read from the peer, and a sensitive endpoint that is never called fails the test.
 */
@Timeout(420)
@LongTest
class SecretsInLogsTest {
    private static final ObjectMapper JSON = new ObjectMapper();
    private static final String PASSWORD = "plantedPassword";
    private static final String TOKEN = "7e".repeat(32);
    private static final String PROMPT = "pinion> ";

    private final int rpcPort = TestPeer.freePort();
    private final int proxyPort = TestPeer.freePort();
    /** The peer's own API stands in for a receiver that refuses the events. */
    private final String hook = "http://127.0.0.1:" + rpcPort + "/?token=" + PASSWORD;

    private final List<String> secrets = new ArrayList<>(List.of(PASSWORD, TOKEN, TestCluster.SECRET));

    @TempDir
    Path folder;

    private TestPeer peer;

    @BeforeEach
    void start() throws IOException {
        peer = new TestPeer("peer", folder.resolve("peer")).init(TestCluster.SECRET, json -> {
            json.withObject("/cluster").put("accept_plugins", true);
            json.withObject("/api/kuborpc").put("listen_multiaddress", address(rpcPort));
            json.withObject("/api/ipfsproxy")
                    .put("listen_multiaddress", address(proxyPort))
                    .put("node_multiaddress", address(rpcPort))
                    .put("log_file", "proxy.log");
            json.withObject("/api/pinsvcapi").put("http_listen_multiaddress", address(TestPeer.freePort()));
            json.withObject("/api/gateway").put("http_listen_multiaddress", address(TestPeer.freePort()));
        });
        peer.changeConfiguration(json ->
                json.withObject("/consensus/crdt").putArray("trusted_peers").add(peer.id()));
        secrets.add(JSON.readTree(peer.folder().resolve("identity.json").toFile())
                .path("private_key")
                .asText());
        peer.with("IPFS_LOGGING", "debug").with("CLUSTER_TOKEN", TOKEN);
        peer.with("CLUSTER_PINSVCAPI_BASICAUTHCREDENTIALS", "ada:" + PASSWORD);
        peer.with("CLUSTER_USERS_INITIALTOKEN", PASSWORD).startWithoutWaiting();
        assertThat(peer.awaitEnd()).isEqualTo(1);
        peer.with("CLUSTER_USERS_INITIALTOKEN", TOKEN).start();
        Await.until(
                "the shell runs",
                Duration.ofMinutes(1),
                () -> peer.service("shell", "-c", "log:set DEBUG").err(),
                peer::log);
    }

    @AfterEach
    void stop() {
        peer.close();
    }

    @Test
    void noSecretReachesALog() throws Exception {
        assertThat(Rest.send("GET", peer.apiPort(), "/id").status()).isEqualTo(401);
        callSensitiveEndpoints();
        openRemoteAccess();
        setUpS3();
        rollOutAPlugin();
        setThePolicy();
        changeASettingOfThePeer();
        restoreABackup();
        renewVoidSecrets();
        sendWrongRequests();
        StringBuilder found = new StringBuilder();
        for (String key : secretSettings()) {
            plantInSetting(key);
            found.append(shell("log:display"));
        }
        passATokenToEveryCommand();
        typeInATerminal();
        JsonNode api = JSON.readTree(succeed("GET", "/openapi.json", ""));
        String audit = succeed("GET", "/audit/export", "");
        peer.stop();

        String log = logFiles();
        assertThat(log).contains("DEBUG\torg.pinion", "configuration changed", "\tshell\t");
        assertThat(audit).contains("WebhookAdd", "ConfigSet", "ChangeSetting");
        assertThat(uncalledEndpoints(api, log))
                .as("endpoints that callSensitiveEndpoints has to call")
                .isEmpty();
        found.append(audit).append(log);
        assertThat(found.toString().lines().filter(line -> secrets.stream().anyMatch(line::contains)))
                .isEmpty();
    }

    private void callSensitiveEndpoints() throws Exception {
        succeed("POST", "/users/ada", "");
        keep(ctl("tokens", "create", "--user", "ada", "--role", "own", "--name", "laptop"));
        keep(shell("cluster:tokens-create --user ada --role own --name phone"));
        succeed("DELETE", "/tokens/laptop", "");
        succeed("DELETE", "/users/ada", "");
        ctl("disks", "add", Files.createDirectory(peer.folder().resolve("disk")).toString());
        keep(ctl("peers", "invite"));
        succeed("POST", "/invited-peers/" + PeerId.of(PrivateKey.generate(KeyType.ED25519)), "");
        keep(shell("cluster:peers-invite"));
        keep(ctl("webhooks", "create", "first", hook));
        keep(shell("cluster:webhooks create second '" + hook + "'"));
        assertThat(send(peer.apiPort(), "POST", "/webhooks/first/test", "").status())
                .isEqualTo(502);
        keep(ctl("webhooks", "secret", "first"));
        succeed("GET", "/webhooks", "");
        succeed("GET", "/records/tables/webhooks", "");
        succeed("GET", "/records/export", "");

        String key = Base64.getEncoder()
                .encodeToString(PrivateKey.generate(KeyType.ED25519).marshal());
        keep(key);
        succeed("POST", "/names/blog/key", json("key", key));
        assertThat(succeed("POST", "/names/blog/key/export", "")).contains(key);
        ctl("pin", "add", "--wait", "--name", "note", "bafkqaatine");
        String link = JSON.readTree(succeed("POST", "/shares?path=note", ""))
                .path("path")
                .asText();
        keep(link.split("/", -1)[2]);
        assertThat(Rest.send("GET", peer.port("gateway"), link).body()).isEqualTo("hi");
        Rest.send("GET", peer.port("gateway"), link + "/missing");

        succeed("POST", "/config/follower-template", "");
        assertThat(shell("cluster:follower-template")).contains(TestCluster.SECRET);

        succeed("POST", "/secret/add", "");
        keep(JSON.readTree(peer.folder().resolve("service.json").toFile())
                .at("/cluster/next_secret")
                .asText());
        String basic = Base64.getEncoder().encodeToString(("ada:" + PASSWORD).getBytes(UTF_8));
        keep(basic);
        shell("cluster:config-set api.restapi.basic_auth_credentials '" + json("ada", PASSWORD) + "'");
        HttpRequest.Builder login =
                TeamPeer.request("", peer.apiPort(), "/token").setHeader("Authorization", "Basic " + basic);
        keep(JSON.readTree(TeamPeer.send(login.POST(BodyPublishers.noBody())).body())
                .path("token")
                .asText());
    }

    private void openRemoteAccess() throws Exception {
        String ports = Stream.of("api", "gateway", "s3")
                .map(api -> "&" + api + "-port=" + TestPeer.freePort())
                .collect(Collectors.joining());
        keep(JSON.readTree(succeed("POST", "/remote?user=eve&address=127.0.0.1" + ports, ""))
                .path("token")
                .asText());
        keep(ctl("users", "invite", "fay", "--role", "own"));
        succeed("POST", "/remote/address?host=localhost", "");
        succeed("DELETE", "/remote", "");
    }

    private void setUpS3() throws Exception {
        String listen = address(TestPeer.freePort());
        keep(JSON.readTree(ctl("--enc=json", "s3", "setup", "--allow-public", "--listen", listen))
                .path("secret")
                .asText());
        keep(JSON.readTree(succeed("POST", "/access-keys", "")).path("secret").asText());
    }

    private void rollOutAPlugin() throws IOException {
        Path copy = Files.copy(Program.distribution().resolve("samples/greeter.jar"), folder.resolve("greeter.jar"));
        try (FileSystem zip = FileSystems.newFileSystem(copy)) {
            Path schema = zip.getPath("OSGI-INF/settings.json");
            String secretKey = """
                    "keys": {"passcode": {"type": "string", "secret": true, "description": "A secret."},""";
            Files.writeString(schema, Files.readString(schema).replace("\"keys\": {", secretKey));
        }
        String jar = copy.toString();
        rollOut("plugins", "add", "--set-secret", "api.greeter.passcode=" + PASSWORD, jar);
        rollOut("plugins", "add", "--set-secret", "api.greeter.passcode=another", jar);
        rollOut("plugins", "rollback", "greeter");
        rollOut("plugins", "rm", "greeter");
        rollOut("peers", "swap", "pintracker", "map");
    }

    private void rollOut(String... arguments) {
        peer.ctlWithin(Duration.ofMinutes(2), arguments).expectSuccess();
    }

    private void setThePolicy() throws Exception {
        Map<String, String> issuer = Map.of(
                "issuer",
                "http://127.0.0.1:" + rpcPort,
                "client_id",
                "console",
                "audience",
                "cluster",
                "client_secret",
                PASSWORD);
        ctl("config", "set", "access.oidc", JSON.writeValueAsString(issuer));
        assertThat(succeed("GET", "/config/policy", "")).contains("console").doesNotContain(PASSWORD);
        succeed("DELETE", "/config/policy/access.oidc.client_secret", "");
    }

    private void changeASettingOfThePeer() throws Exception {
        succeed("POST", "/config/peers/informer.disk.metric_ttl", json("value", "1m"));
        succeed("DELETE", "/config/peers/informer.disk.metric_ttl", "");
    }

    private void restoreABackup() throws Exception {
        keep(ctl("secrets", "rotate-recovery"));
        String secret = keep(ctl("secrets", "recovery"));
        keep(shell("cluster:secrets-recovery"));
        String backup = folder.resolve("backup").toString();
        ctl("state", "export", "--file", backup);
        peer.with("CLUSTER_RECOVERY_SECRET", PASSWORD).ctl("state", "import", "--with-records", backup);
        peer.with("CLUSTER_RECOVERY_SECRET", secret);
        ctl("state", "import", "--with-records", backup);
    }

    /** The records are those of a forced removal, which this only member cannot make. */
    private void renewVoidSecrets() throws Exception {
        String key =
                JSON.readTree(succeed("POST", "/access-keys", "")).path("id").asText();
        String link = JSON.readTree(succeed("POST", "/shares?path=note", ""))
                .path("id")
                .asText();
        succeed("POST", "/records/import", """
                {"table":"secret-epochs","key":"ended/0","value":""}
                {"table":"secret-epochs","key":"void/0","value":""}
                """);

        keep(JSON.readTree(succeed("POST", "/access-keys/" + key + "/renew", ""))
                .path("secret")
                .asText());
        keep(JSON.readTree(succeed("POST", "/shares/" + link + "/renew", ""))
                .path("path")
                .asText()
                .split("/", -1)[2]);
    }

    private void sendWrongRequests() throws Exception {
        int port = peer.apiPort();
        for (String url :
                List.of(PASSWORD, "ftp://ada:" + PASSWORD + "@127.0.0.1", "http://127.0.0.1/a b/" + PASSWORD)) {
            send(port, "POST", "/webhooks/wrong?url=" + URLEncoder.encode(url, UTF_8), "");
            shell("cluster:webhooks-create wrong '" + url + "'");
        }
        send(port, "PUT", "/webhook/wrong?url=http://127.0.0.1/?a=b&key=" + PASSWORD, "");
        send(port, "DELETE", "/tokens/" + TOKEN, "");
        send(port, "GET", "/ui?code=" + PASSWORD, "");
        send(port, "POST", "/names/blog/key", "{\"key\":" + PASSWORD + "}");
        send(port, "POST", "/records/import", "{\"value\":" + PASSWORD + "}");
        send(port, "POST", "/ui/api/settings", "{\"value\":" + PASSWORD + "}");
        TeamPeer.send(TeamPeer.request(PASSWORD, port, "/id?access_token=" + PASSWORD));
        for (int kubo : List.of(rpcPort, proxyPort)) {
            send(kubo, "POST", "/api/v0/config?arg=API.Authorizations&arg=" + PASSWORD, "");
            send(kubo, "POST", "/api/v0/pin/remote/service/add?arg=a&arg=b&arg=" + PASSWORD, "");
        }
    }

    /** The keys that can be set, and whose names one of the schemas marks as secret. */
    private List<String> secretSettings() throws Exception {
        Set<String> names = new HashSet<>();
        try (Stream<Path> files = Files.walk(Path.of("../../bundles"))) {
            for (Path schema : files.filter(file -> file.toString().matches(".*/src/main/.*/(settings|cluster)\\.json"))
                    .toList()) {
                JSON.readTree(schema.toFile()).findValues("keys").stream()
                        .flatMap(keys -> keys.properties().stream())
                        .filter(key -> key.getValue().path("secret").asBoolean())
                        .forEach(key -> names.add("." + key.getKey()));
            }
        }
        String[] keys = JSON.treeToValue(
                JSON.readTree(succeed("GET", "/ui/api/settings", "")).get("keys"), String[].class);
        List<String> secret = Stream.of(keys)
                .filter(key -> names.stream().anyMatch(key::endsWith))
                .toList();
        assertThat(secret).contains("cluster.secret", "api.acme.dns_update_key");
        return secret;
    }

    /** Of these values at least two are refused. */
    private void plantInSetting(String key) throws Exception {
        String section = key.substring(0, key.lastIndexOf('.'));
        String name = key.substring(section.length() + 1);
        for (String value : List.of(PASSWORD, json("bob", PASSWORD), "{\"bob\":" + PASSWORD + "}")) {
            for (var change : Map.of(key, value, section, "{\"" + name + "\":" + value + "}")
                    .entrySet()) {
                shell("cluster:config-set --cluster " + change.getKey() + " '" + change.getValue() + "'");
                send(peer.apiPort(), "POST", "/config/policy/" + change.getKey(), json("value", change.getValue()));
                send(peer.apiPort(), "POST", "/config/peers/" + change.getKey(), json("value", change.getValue()));
                shell("cluster:config-set " + change.getKey() + " '" + change.getValue() + "'");
                send(
                        peer.apiPort(),
                        "POST",
                        "/ui/api/settings",
                        JSON.writeValueAsString(Map.of("key", change.getKey(), "value", change.getValue())));
            }
        }
        shell("config:property-set -p org.pinion." + section + " " + name.replace('_', '.') + " " + PASSWORD);
    }

    /** As when a token is pasted into the wrong place. */
    private void passATokenToEveryCommand() throws IOException {
        String token = keep(shell("cluster:tokens-create --user admin --role read --name pasted"));
        try (ShellClient client = ShellClient.connect(peer.folder())) {
            List<String> commands = client.complete("cluster:");
            assertThat(commands).contains("cluster:pin-add", "cluster:tokens-rm");
            for (String command : commands) {
                shell(command + " " + token);
            }
        }
    }

    private void typeInATerminal() throws Exception {
        try (PseudoTerminal terminal = PseudoTerminal.shell(peer)) {
            terminal.waitFor(PROMPT);
            for (String line : List.of(
                    "cluster:config-set api.acme.dns_update_key " + PASSWORD,
                    "cluster:confg-set access.oidc.client_secret " + PASSWORD,
                    "config:edit org.pinion.api.restapi; config:property-set private.key " + PASSWORD
                            + "; config:update",
                    "webhooks create wrong " + PASSWORD,
                    "cluster:tokens-rm " + TOKEN,
                    "cluster:version")) {
                terminal.type(line + "\r");
                terminal.waitFor(PROMPT);
            }
            terminal.type("history\r");
            assertThat(terminal.waitFor(PROMPT)).contains("cluster:version");
            terminal.type("exit\r");
            assertThat(terminal.exitCode()).isZero();
        }
        assertThat(peer.folder().resolve("pinion/shell.history")).content().contains("cluster:version");
    }

    /** The endpoints that are sensitive or take a secret, and have no successful request in the log. */
    private static List<String> uncalledEndpoints(JsonNode api, String log) {
        assertThat(api.findValues("x-sensitive")).isNotEmpty();
        List<String> uncalled = new ArrayList<>();
        for (var path : api.path("paths").properties()) {
            for (var method : path.getValue().properties()) {
                JsonNode operation = method.getValue();
                String route = method.getKey().toUpperCase(Locale.ROOT) + " " + path.getKey();
                Pattern success = Pattern.compile(route.replaceAll("\\{[^}]+}", "[^/ ]+") + "(\\?\\S*)? HTTP/1.1\" 2");
                boolean secret = operation.has("x-sensitive")
                        || operation.findValuesAsText("format").contains("password");
                if (secret && !success.matcher(log).find()) {
                    uncalled.add(route);
                }
            }
        }
        return uncalled;
    }

    /** The datastore has files named *.log too, which are its write-ahead logs. */
    private String logFiles() throws IOException {
        StringBuilder text = new StringBuilder();
        try (Stream<Path> files = Files.walk(folder)) {
            for (Path file : files.filter(
                            one -> one.getFileName().toString().matches("[a-z.-]+\\.(log|history)(\\.\\d+)?"))
                    .toList()) {
                text.append(Files.readString(file, ISO_8859_1));
            }
        }
        return text.toString();
    }

    private String keep(String output) {
        String secret = output.strip();
        assertThat(secret).matches("\\S{16,}");
        secrets.add(secret);
        return secret;
    }

    private String ctl(String... arguments) {
        return peer.ctl(arguments).expectSuccess();
    }

    /** Returns the standard output of a line, which may fail. */
    private String shell(String line) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ShellClient client = ShellClient.connect(peer.folder())) {
            client.run(
                    line,
                    new PrintStream(out, true, UTF_8),
                    new PrintStream(OutputStream.nullOutputStream(), true, UTF_8));
        }
        return out.toString(UTF_8);
    }

    private String succeed(String method, String target, String body) throws Exception {
        Wire.Answer response = send(peer.apiPort(), method, target, body);
        assertThat(response.status()).as("%s: %s", target, response.body()).isBetween(200, 204);
        return response.body();
    }

    /** The JDK's client cannot read trailers. */
    private static Wire.Answer send(int port, String method, String target, String body) throws IOException {
        String head =
                method + " " + target + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\nAuthorization: Bearer "
                        + TOKEN + "\r\nContent-Type: application/json\r\nContent-Length: " + body.length();
        return Wire.send(port, (head + "\r\n\r\n" + body).getBytes(UTF_8));
    }

    private static String json(String name, String value) {
        return JSON.createObjectNode().put(name, value).toString();
    }
}
