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

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.node.ObjectNode;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.acceptance.RouteDeclarations.Declared;
import org.pinion.itests.testkit.Await;
import org.pinion.itests.testkit.ComponentBundle;
import org.pinion.itests.testkit.GeneratedSection;
import org.pinion.itests.testkit.ManualSection;
import org.pinion.itests.testkit.Program;
import org.pinion.itests.testkit.TestCluster;
import org.pinion.itests.testkit.TestPeer;

/**
 * Tries every route of every API of a running peer without credentials and with every role. The routes and their roles come from
 * the peer's own declarations, and the manual pins them down, so that a new or changed route fails until somebody has
 * reviewed it there.
 */
@Timeout(300)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RoleMatrixTest {
    private static final Pattern LISTED_ROUTE = Pattern.compile("(?m)^\\| `([A-Z]+ /[^`]*)` \\| ([a-z]+)");
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final List<String> ROLES = List.of("none", "read", "add", "own", "manage", "admin");
    /** Bundles at level 170 are alternatives that were not chosen. */
    private static final Pattern STARTING =
            Pattern.compile("(Installed|Resolved|Starting)(?!\\W+170 ).*org\\.pinion\\.(?!.*Hosts)");

    private static final String MONITOR_KEY = "key-of-the-monitoring-system-0123456789";

    /** The names of the operator's pins, which callers who are limited to their own pins must never see. */
    private static final String PRIVATE = "confidential";

    private static final int RPC_PORT = TestPeer.freePort();
    private static final Map<String, String> TOKENS = new HashMap<>();

    @TempDir
    static Path folder;

    private static TestPeer peer;
    private static String peerId;
    private static List<Declared> routes;

    /** The CID at which the requests are aimed. */
    private static String target;

    /** A CID that no request names. */
    private static String hidden;

    private record Answer(int status, String body) {
        boolean isRefusalOfRole(String needed) {
            return status == 403 && (body.isEmpty() || body.contains("needs the role " + needed));
        }
    }

    @BeforeAll
    static void start() throws Exception {
        peer = new TestPeer("peer", folder.resolve("peer")).init(TestCluster.SECRET, RoleMatrixTest::serveAllApis);
        Path deploy = Files.createDirectories(peer.folder().resolve("deploy"));
        RouteDeclarations.deploy(folder.resolve("probe"), deploy.resolve("probe.jar"));
        deployTheManualsAuthenticator(deploy.resolve("monitor.jar"));
        peer.with("MONITOR_KEY", MONITOR_KEY).start();
        peerId = peer.id();
        Await.until(
                "the shell and all bundles have started",
                LIMIT,
                () -> {
                    // These start after the peer is ready.
                    Program.Result listed = peer.service("shell", "-c", "bundle:list -s");
                    boolean starting = listed.out().lines().anyMatch(STARTING.asPredicate());
                    return listed.exitCode() == 0 && !starting ? "" : listed.out() + listed.err();
                },
                peer::log);

        String tokens = ROLES.stream()
                .skip(1)
                .map(role -> "; cluster:users-add %1$s; cluster:tokens-create --user %1$s --role %1$s --name %1$s"
                        .formatted(role))
                .collect(Collectors.joining());
        Iterator<String> created = shell(tokens.substring(2))
                .lines()
                .filter(line -> line.startsWith("pinion_"))
                .iterator();
        ROLES.stream().skip(1).forEach(role -> TOKENS.put(role, created.next()));
        target = addAsOperator("target");
        hidden = addAsOperator("hidden");

        String request = RouteDeclarations.request(send("admin", RPC_PORT, "POST", "/api/v0/commands", "").body);
        Await.until(
                "all APIs listen and the bundles run",
                LIMIT,
                () -> {
                    Answer probed = send("admin", peer.apiPort(), "POST", "/probe", request);
                    if (probed.status != 200) {
                        return probed.toString();
                    }
                    routes = RouteDeclarations.parse(probed.body);
                    Set<String> apis = routes.stream().map(Declared::api).collect(Collectors.toSet());
                    return apis.size() >= 7 ? "" : "only " + apis;
                },
                peer::log);
    }

    @AfterAll
    static void stop() {
        peer.close();
    }

    private static void serveAllApis(ObjectNode json) {
        String rpc = "/ip4/127.0.0.1/tcp/" + RPC_PORT;
        json.withObject("/api/pinsvcapi").put("http_listen_multiaddress", freeAddress());
        json.withObject("/api/kuborpc").put("listen_multiaddress", rpc);
        json.withObject("/api/ipfsproxy")
                .put("listen_multiaddress", freeAddress())
                .put("node_multiaddress", rpc);
        json.withObject("/api/gateway")
                .put("http_listen_multiaddress", freeAddress())
                .put("authentication", "required");
        json.withObject("/observations/metrics")
                .put("enable_stats", true)
                .put("prometheus_endpoint", freeAddress())
                .put("authentication", "required");
    }

    private static String freeAddress() {
        return "/ip4/127.0.0.1/tcp/" + TestPeer.freePort();
    }

    /** The test kit compiles without OSGi's annotations, so the XML stands for the sample's first line. */
    private static void deployTheManualsAuthenticator(Path jar) throws IOException {
        String manual = Files.readString(Path.of("../../docs/extend/bundles.md"));
        int begin = manual.indexOf("public final class MonitorKey");
        String source = """
                package monitor;
                import java.nio.charset.*; import java.security.*; import java.util.*;
                import org.pinion.spi.access.*; import org.pinion.spi.http.*;
                """ + manual.substring(begin, manual.indexOf("```", begin));
        String component = """
                <scr:component xmlns:scr="http://www.osgi.org/xmlns/scr/v1.3.0" name="monitor">
                  <implementation class="monitor.MonitorKey"/>
                  <service><provide interface="org.pinion.spi.access.Authenticator"/></service>
                </scr:component>
                """;
        new ComponentBundle("monitor", "MonitorKey", source, "org.pinion.spi.access,org.pinion.spi.http", component)
                .write(folder.resolve("monitor"), jar);
    }

    private static String shell(String line) {
        return peer.service("shell", "-c", line).expectSuccess();
    }

    private static String addAsOperator(String content) throws IOException {
        Path file = Files.writeString(folder.resolve(content), content);
        return shell("cluster:add -Q --name " + PRIVATE + " " + file).strip();
    }

    @Test
    @Order(1)
    void theManualListsEveryRoute() throws IOException {
        Map<List<String>, List<String>> byApiAndRole = new LinkedHashMap<>();
        routes.stream()
                .filter(route -> !route.api().startsWith("restapi"))
                // The proxy takes the same commands by GET.
                .filter(route ->
                        !(route.api().equals("ipfsproxy") && route.method().equals("GET")))
                .sorted(Comparator.comparing(Declared::api).thenComparing(route -> ROLES.indexOf(route.role())))
                .forEach(route -> byApiAndRole
                        .computeIfAbsent(
                                List.of(route.api(), issuesTokens(route) ? "password" : route.role()),
                                any -> new ArrayList<>())
                        .add(listedName(route).replace("POST /api/v0/", "")));
        List<List<String>> rows = new ArrayList<>();
        byApiAndRole.forEach((key, names) -> rows.add(List.of(key.get(0), key.get(1), GeneratedSection.code(names))));
        new GeneratedSection("reference/rest-api.md", "other-routes")
                .table(List.of("API", "least role", "routes"), rows)
                .verify();

        assertThat(routes)
                .filteredOn(route -> route.api().equals("restapi"))
                .extracting(RoleMatrixTest::listedName)
                .isSubsetOf(listedRoles().keySet());
    }

    private static boolean issuesTokens(Declared route) {
        return route.path().equals("/token");
    }

    private static String listedName(Declared route) {
        return route.method() + " " + route.path().replace("...}", "}");
    }

    /** By REST route, the role that suffices without a condition, as the manual has it. */
    private static Map<String, String> listedRoles() {
        return LISTED_ROUTE
                .matcher(ManualSection.of("reference/rest-api.md", "Routes").text())
                .results()
                .collect(Collectors.toMap(row -> row.group(1), row -> row.group(2)));
    }

    /** A handler can refuse a caller whom the declaration admits, and then the manual has to name more than the declared role. */
    @Test
    @Order(6)
    void theManualPromisesALimitedRoleExactlyTheRoutesThatServeIt() throws Exception {
        Map<String, String> listed = listedRoles();
        List<String> faults = new ArrayList<>();
        for (Declared route : allowedTo("own")) {
            if (route.api().equals("restapi") || issuesTokens(route)) {
                String path = route.path().replace("{user}", route.role()).replaceAll("\\{[^}]+}", "nothing");
                String required = switch (listedName(route)) {
                    case "POST /names/{name}/versions" -> "?cid=" + target;
                    case "POST /tokens" -> "?role=read&name=nothing";
                    case "POST /trash/restore" -> "?name=nothing";
                    default -> "";
                };
                Answer answer = send(route.role(), route.port(), route.method(), path + required, "");
                boolean served = answer.status != 401 && answer.status != 403;
                if (served != route.role().equals(listed.get(listedName(route)))) {
                    faults.add(route + " as " + route.role() + ": " + answer);
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    @Test
    @Order(2)
    void everyLesserRoleIsRefusedAndChangesNothing() throws Exception {
        List<String> before = state();
        List<String> faults = new ArrayList<>();
        for (Declared route : routes) {
            for (String role : ROLES.subList(0, ROLES.indexOf(route.role()))) {
                Answer answer = call(role, route, target);
                if (role.equals("none") ? answer.status != 401 : !answer.isRefusalOfRole(route.role())) {
                    faults.add(route + " as " + role + ": " + answer);
                }
            }
        }
        assertThat(faults).isEmpty();
        assertThat(state()).isEqualTo(before);
    }

    @Test
    @Order(3)
    void limitedRolesReachTheirRoutesButNeitherSeeNorRemoveOtherPins() throws Exception {
        List<String> faults = new ArrayList<>();
        for (String role : ROLES.subList(0, ROLES.indexOf("manage"))) {
            for (Declared route : allowedTo(role)) {
                Answer answer = call(role, route, target);
                if (isRefused(answer) || answer.body.contains(PRIVATE) || answer.body.contains(hidden)) {
                    faults.add(route + " as " + role + ": " + answer);
                }
            }
        }
        assertThat(faults).isEmpty();
        assertThat(rest("/allocations/" + target)).contains(PRIVATE);
        assertThat(rest("/allocations/" + hidden)).contains(PRIVATE);
    }

    @Test
    @Order(4)
    void anAuthenticatorOfAnotherBundleAppliesToEveryApi() throws Exception {
        TOKENS.put("monitor", MONITOR_KEY);
        Declared metrics = routes.stream()
                .filter(route -> route.path().equals("/metrics"))
                .findFirst()
                .orElseThrow();

        assertThat(call("monitor", metrics, "").status).isEqualTo(200);
        assertThat(send("monitor", peer.apiPort(), "GET", "/allocations", "").body)
                .contains(hidden);
        assertThat(send("monitor", peer.apiPort(), "DELETE", "/pins/" + hidden, "").status)
                .isEqualTo(403);
        assertThat(send("monitor", RPC_PORT, "POST", "/api/v0/repo/gc", "").status)
                .isEqualTo(403);
    }

    /** These roles may do harm, so their requests name nothing that exists. */
    @Test
    @Order(5)
    void managersAndAdministratorsReachTheirRoutes() throws Exception {
        List<String> faults = new ArrayList<>();
        for (String role : List.of("manage", "admin")) {
            for (Declared route : allowedTo(role)) {
                Answer answer = call(role, route, "");
                if (isRefused(answer)) {
                    faults.add(route + " as " + role + ": " + answer);
                }
            }
        }
        assertThat(faults).isEmpty();
    }

    private static List<Declared> allowedTo(String role) {
        return routes.stream()
                .filter(route -> ROLES.indexOf(route.role()) <= ROLES.indexOf(role))
                .toList();
    }

    private static boolean isRefused(Answer answer) {
        return answer.status == 401
                || answer.status == 429
                || (answer.status == 403 && answer.body.contains("needs the role"));
    }

    /** The pins, the settings, and all cluster records but the times at which the tokens were used, which also move the log's position. */
    private static List<String> state() throws Exception {
        List<String> state =
                new ArrayList<>(List.of(rest("/allocations"), rest("/ui/api/settings"), rest("/invitations")));
        rest("/records/export")
                .lines()
                .filter(line -> !line.contains("\"token-uses\""))
                .map(line -> line.replaceAll(",\"log_position\":\"\\w+\"", ""))
                .forEach(state::add);
        state.addAll(send("admin", RPC_PORT, "POST", "/api/v0/refs/local", "")
                .body
                .lines()
                .sorted()
                .toList());
        return state;
    }

    private static String rest(String path) throws Exception {
        Answer answer = send("admin", peer.apiPort(), "GET", path, "");
        assertThat(answer.status).as("%s: %s", path, answer).isLessThan(300);
        return answer.body;
    }

    /** Fills the route's variables with things that exist, or with nonsense if {@code cid} is empty. */
    private static Answer call(String role, Declared route, String cid) throws Exception {
        String path = cid.isEmpty()
                ? route.path().replaceAll("\\{[^}]+}", "nothing")
                : route.path()
                        .replace("{peer}", peerId)
                        .replaceAll("(?<=^/(users|tokens|quotas)/)\\{[^}]+}", "admin")
                        .replaceAll("\\{[^}]+}", cid);
        boolean command = path.startsWith("/api/v0/") && !cid.isEmpty();
        String body = route.method().equals("POST") && !command && !cid.isEmpty() ? "{\"cid\":\"" + cid + "\"}" : "";
        return send(role, route.port(), route.method(), command ? path + "?arg=" + cid : path, body);
    }

    /** Speaks HTTP/1.0, because the JDK's client cannot read trailers and may lose the body before them. */
    private static Answer send(String role, int port, String method, String path, String body) throws IOException {
        String authorization = role.equals("none") ? "" : "Authorization: Bearer " + TOKENS.get(role) + "\r\n";
        try (Socket socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            socket.setSoTimeout((int) LIMIT.toMillis());
            String request = "%s %s HTTP/1.0\r\nHost: 127.0.0.1\r\n%sContent-Length: %d\r\n\r\n%s"
                    .formatted(method, path, authorization, body.length(), body);
            socket.getOutputStream().write(request.getBytes(StandardCharsets.UTF_8));
            BufferedReader in =
                    new BufferedReader(new InputStreamReader(socket.getInputStream(), StandardCharsets.UTF_8));
            List<String> head = in.lines().takeWhile(line -> !line.isEmpty()).toList();
            boolean endless = head.contains("Content-Type: text/event-stream");
            return new Answer(
                    Integer.parseInt(head.get(0).substring(9, 12)),
                    endless ? "" : in.lines().collect(Collectors.joining("\n")));
        } catch (UncheckedIOException cut) {
            if (cut.getCause() instanceof SocketException) {
                // A stream that fails ends with a reset for this kind of client.
                return new Answer(500, "");
            }
            throw new IOException(method + " " + path + " as " + role, cut);
        }
    }
}
