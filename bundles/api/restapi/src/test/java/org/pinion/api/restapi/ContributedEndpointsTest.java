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

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.pinion.itests.testkit.fakes.TestServices;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.endpoint.Permission;
import org.pinion.spi.endpoint.internal.HttpStatusException;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.Route;

@Timeout(60)
class ContributedEndpointsTest {
    private static final ObjectMapper JSON = new ObjectMapper();

    private record Greeting(String text, long times, List<String> tags) {}

    private static final Endpoint GREET = Endpoint.get("Greet", "/greetings/{name}", "Greets somebody")
            .parameters(
                    Parameter.path("name", "The person"),
                    Parameter.query(
                            "times", ApiSchema.INTEGER.with("default", 1).with("maximum", 3), "How often"),
                    Parameter.query("tag", ApiSchema.arrayOf(ApiSchema.choice("a", "b")), "Labels"))
            .response(Payload.json(
                    ApiSchema.OBJECT.field("text", ApiSchema.STRING).named("Pin")))
            .command(EndpointCommand.of("greet", "name").column("TEXT", "text"))
            .json(call -> new Greeting("Hello, " + call.text("name"), call.integer("times"), call.texts("tag")));

    @TempDir
    Path folder;

    private RunningApi api;

    @BeforeEach
    void open() {
        api = new RunningApi(folder);
    }

    @AfterEach
    void close() {
        api.close();
    }

    private EndpointProvider contribute(Endpoint... endpoints) {
        EndpointProvider provider = () -> List.of(endpoints);
        api.endpoints.add(provider);
        return provider;
    }

    /** The status and the body. */
    private String call(String method, String target, String body) throws IOException {
        String response =
                api.raw(method + " " + target + " HTTP/1.0\r\nContent-Length: " + body.length() + "\r\n\r\n" + body);
        return (response.substring(9, 13) + response.substring(response.indexOf("\r\n\r\n") + 4)).strip();
    }

    private String get(String target) throws IOException {
        return call("GET", target, "");
    }

    private static String statusOn(Socket connection, String target) throws IOException {
        connection.getOutputStream().write(("GET " + target + " HTTP/1.1\r\nHost: x\r\n\r\n").getBytes(UTF_8));
        StringBuilder response = new StringBuilder();
        while (response.indexOf("}\n") < 0) {
            int next = connection.getInputStream().read();
            assertThat(next).as("the connection is open").isNotNegative();
            response.append((char) next);
        }
        return response.substring(9, 12);
    }

    @Test
    void anEmptyParameterIsRefusedUnlessTheClientsOfIpfsClusterSendIt() throws IOException {
        contribute(GREET);

        assertThat(get("/greetings/ada?tag=a&tag=")).startsWith("400").contains("parameter tag is empty");
        assertThat(get("/allocations?name-prefix=")).startsWith("400").contains("parameter name-prefix is empty");
        assertThat(call("POST", "/pins/bafkqaaa?require=", "")).startsWith("400");
        assertThat(call("POST", "/pins/bafkqaaa?name=&user-allocations=&expire-in=", ""))
                .startsWith("200");
        assertThat(get("/pins?local=false&filter=&cids=&after=")).startsWith("200");
    }

    @Test
    void anEndpointComesAndGoesOnAnOpenConnection() throws IOException {
        try (Socket connection = new Socket("127.0.0.1", api.port())) {
            connection.setSoTimeout(20_000);
            assertThat(statusOn(connection, "/greetings/Ada")).isEqualTo("404");
            EndpointProvider provider = contribute(GREET);
            assertThat(statusOn(connection, "/greetings/Ada")).isEqualTo("200");
            api.endpoints.remove(provider);
            assertThat(statusOn(connection, "/greetings/Ada")).isEqualTo("404");
        }
    }

    @Test
    void parametersAreCheckedAndDefaulted() throws IOException {
        contribute(GREET);

        assertThat(get("/greetings/A%20B?tag=a&tag=b"))
                .isEqualTo("200 {\"text\":\"Hello, A B\",\"times\":1,\"tags\":[\"a\",\"b\"]}");
        assertThat(get("/greetings/x?times=many")).startsWith("400").contains("times", "many", "whole number");
        assertThat(get("/greetings/x?times=4")).startsWith("400").contains("greater than 3");
        assertThat(get("/greetings/x?tag=c")).startsWith("400").contains("one of [a, b]");
    }

    @Test
    void resultsAndFailuresBecomeResponses() throws IOException {
        contribute(
                Endpoint.post("Echo", "/echo", "").json(EndpointCall::body),
                Endpoint.get("Nothing", "/nothing", "").json(call -> null),
                Endpoint.get("Rows", "/rows", "")
                        .response(Payload.lines(ApiSchema.INTEGER))
                        .json(call -> List.of(1, 2)),
                Endpoint.get("Conflict", "/conflict", "")
                        .json(call -> CompletableFuture.failedFuture(new HttpStatusException(409, "taken"))),
                Endpoint.get("Odd", "/odd", "").json(call -> new Object()));

        assertThat(call("POST", "/echo", "{\"a\":[1,2.5,null,{\"b\":true}]}"))
                .isEqualTo("200 {\"a\":[1,2.5,null,{\"b\":true}]}");
        assertThat(call("POST", "/echo", "{\"a\":")).startsWith("400");
        assertThat(call("POST", "/echo", " ".repeat((1 << 20) + 1))).startsWith("413");
        assertThat(get("/nothing")).isEqualTo("204");
        assertThat(get("/rows")).isEqualTo("200 1\n2");
        assertThat(get("/conflict")).isEqualTo("409 {\"code\":409,\"message\":\"taken\"}");
        assertThat(get("/odd")).startsWith("500").contains("java.lang.Object");
    }

    @Test
    void contributedEndpointsNeedCredentialsUnlessTheyAreOpen() throws IOException {
        api.close();
        api = new RunningApi(folder, Map.of(), "{\"me\":\"secret\"}");
        contribute(
                GREET,
                Endpoint.get("Open", "/open", "").permission(Permission.NONE).json(call -> true));

        assertThat(get("/greetings/x")).startsWith("401");
        assertThat(api.ask("GET", "/greetings/x", "Authorization: Basic bWU6c2VjcmV0"))
                .startsWith("HTTP/1.1 200");
        assertThat(get("/open")).isEqualTo("200 true");
    }

    @Test
    void aClashIsRefusedWithBothNamesUntilItEnds() throws IOException {
        EndpointProvider stats =
                contribute(Endpoint.get("Stats", "/pins/stats", "").json(call -> 1));
        assertThat(get("/pins/stats")).startsWith("400");
        assertThat(api.endpoints.problems().get(0).text())
                .contains("Stats (GET /pins/stats)", "Status (GET /pins/{hash})");
        api.endpoints.remove(stats);

        EndpointProvider first = contribute(GREET);
        contribute(Endpoint.get("Wave", "/waves", "")
                .command(EndpointCommand.of("greet all"))
                .json(call -> 1));
        assertThat(get("/waves")).startsWith("404");
        assertThat(api.endpoints.problems().get(0).text()).contains("Wave", "command", "Greet");
        api.endpoints.remove(first);
        assertThat(get("/waves")).isEqualTo("200 1");
        assertThat(api.endpoints.problems()).isEmpty();
    }

    @Test
    void aCommandWithoutArgumentsMayAlsoBeAGroup() throws IOException {
        contribute(Endpoint.get("Wave", "/waves", "")
                .command(EndpointCommand.of("wave"))
                .json(call -> 1));
        contribute(Endpoint.get("WaveStatus", "/waves/status", "")
                .command(EndpointCommand.of("wave status"))
                .json(call -> 2));

        assertThat(get("/waves/status")).isEqualTo("200 2");
        assertThat(api.endpoints.problems()).isEmpty();
    }

    @Test
    void theProviderOfACommandWithArgumentsMayGiveItSubcommands() throws IOException {
        contribute(
                GREET,
                Endpoint.get("Greeted", "/greeted", "")
                        .command(EndpointCommand.of("greet ls"))
                        .json(call -> 1),
                Endpoint.get("Twin", "/twin", "")
                        .command(EndpointCommand.of("greet ls"))
                        .json(call -> 2));

        assertThat(get("/greeted")).isEqualTo("200 1");
        assertThat(get("/twin")).startsWith("404");
    }

    @Test
    void anEndpointCannotHideARouteOfAnotherApiOnTheSameAddress() throws IOException {
        Route page = new Route("Page", "GET", "/greetings/{path...}", Replies::empty);
        HttpApi guest = new Guest("webui", api.api.settings(), List.of(page));
        EndpointWhiteboard whiteboard = whiteboardOf(List.of(() -> api.api, () -> guest));

        whiteboard.addProvider(() -> List.of(GREET));

        assertThat(get("/greetings/x")).startsWith("404");
        assertThat(api.endpoints.problems().get(0).text()).contains("Greet", "Page", "webui");
    }

    @Test
    void anEndpointIsServedWhileAnotherApiCannotBeActivated() throws IOException {
        EndpointWhiteboard whiteboard = whiteboardOf(List.of(() -> api.api, () -> null));

        whiteboard.addProvider(() -> List.of(GREET));

        assertThat(get("/greetings/x")).startsWith("200");
    }

    private EndpointWhiteboard whiteboardOf(List<Supplier<HttpApi>> apis) {
        TestServices services = new TestServices();
        EndpointWhiteboard whiteboard = new EndpointWhiteboard(services.context(), api.endpoints);
        apis.forEach(one ->
                whiteboard.addApi(services.add(HttpApi.class, one, Map.of()).getReference()));
        return whiteboard;
    }

    private record Guest(String name, HttpSettings settings, List<Route> routes) implements HttpApi {
        @Override
        public void fail(Exchange exchange, int status, String message) {
            exchange.status(status);
        }
    }

    @Test
    void anInvalidDeclarationIsAProblemAndDisturbsNothingElse() throws IOException {
        api.endpoints.add(
                () -> List.of(Endpoint.get("Thing", "/things/{id}", "").json(call -> 1)));
        contribute(GREET);

        assertThat(api.endpoints.problems().get(0).text()).contains("Thing", "no path parameter for [id]");
        assertThat(get("/greetings/x")).startsWith("200");
    }

    @Test
    void theDeclarationIsPublishedAsOpenApiAndAsACommand() throws IOException {
        assertThat(get("/commands")).startsWith("200 [").doesNotContain("greet");
        contribute(GREET);

        JsonNode document = JSON.readTree(get("/openapi.json").substring(4));
        JsonNode operation = document.at("/paths/~1greetings~1{name}/get");
        assertThat(operation.path("x-permission").asText()).isEqualTo("admin");
        assertThat(document.at("/paths/~1whoami/get/x-role").asText()).isEqualTo("read");
        assertThat(operation.at("/parameters/1/schema/maximum").asInt()).isEqualTo(3);
        // Its schema claims a built-in name.
        assertThat(operation
                        .at("/responses/200/content/application~1json/schema/properties")
                        .has("text"))
                .isTrue();
        assertThat(document.at("/components/schemas/Pin/properties").has("cid")).isTrue();

        JsonNode command = JSON.readTree(get("/commands").substring(4)).get(0);
        assertThat(command.path("words").asText()).isEqualTo("greet");
        assertThat(command.path("columns").toString()).isEqualTo("[{\"title\":\"TEXT\",\"field\":\"text\"}]");
        assertThat(command.at("/parameters/1/default").asText()).isEqualTo("1");
        assertThat(command.at("/parameters/2").toString()).contains("\"repeated\":true", "\"choices\":[\"a\",\"b\"]");
    }

    @Test
    void anAliasIsListedAsACommandForEarlierClientsAndCannotBeTakenAgain() throws IOException {
        contribute(Endpoint.get("Waves", "/waves", "")
                .command(EndpointCommand.of("waves ls").alias("wave").terminalColumn("NAME", "name"))
                .json(call -> 1));
        contribute(Endpoint.get("Other", "/other", "")
                .command(EndpointCommand.of("wave"))
                .json(call -> 2));

        JsonNode commands = JSON.readTree(get("/commands").substring(4));
        assertThat(commands.at("/0/aliases/0").asText()).isEqualTo("wave");
        assertThat(commands.at("/0/terminal_columns/0/field").asText()).isEqualTo("name");
        assertThat(commands.findValuesAsText("words")).doesNotContain("wave");
        assertThat(get("/other")).startsWith("404");
    }
}
