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
package org.pinion.cli.shell;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.karaf.shell.api.console.Command;
import org.apache.karaf.shell.api.console.Registry;
import org.apache.karaf.shell.api.console.SessionFactory;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.pinion.cli.shell.transport.ShellUser;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.CommandRun.Surroundings;
import org.pinion.client.catalogue.ContributedCommand;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.adder.AddOutput;
import org.pinion.spi.adder.AddSource;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.config.internal.LiveConfig;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Endpoint;
import org.pinion.spi.endpoint.EndpointCommand;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.endpoint.JsonHandler;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.endpoint.Payload;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.query.PeerNames;

/** The shell's component over the real endpoints, with a map in place of Karaf's registry. */
@Timeout(60)
class ContributedEndpointsTest {
    private static final Endpoint GREET = Endpoint.get("Greeting", "/greetings/{name}", "Greets somebody")
            .parameters(
                    Parameter.path("name", "The person"),
                    Parameter.query(
                            "times", ApiSchema.INTEGER.with("default", 1).with("maximum", 3), "How often"),
                    Parameter.query("tone", ApiSchema.choice("warm", "cold"), "The tone"))
            .response(Payload.json(ApiSchema.OBJECT))
            .command(EndpointCommand.of("greet", "name").shownAs("{text} x{count}"))
            .json(call -> Map.of("text", "Hello, " + call.text("name"), "count", call.integer("times")));

    private final FakePeer peer = new FakePeer();
    private final Map<String, Command> registered = new TreeMap<>();
    private final ClusterCommands shell = new ClusterCommands(sessions(), peer.executors, peer.services.context());

    @AfterEach
    void close() {
        shell.close();
        peer.close();
        assertThat(registered).isEmpty();
    }

    private SessionFactory sessions() {
        ClassLoader loader = getClass().getClassLoader();
        Object registry = Proxy.newProxyInstance(loader, new Class<?>[] {Registry.class}, (self, method, arguments) -> {
            Command command = (Command) arguments[0];
            return method.getName().equals("register")
                    ? registered.put(command.getName(), command)
                    : registered.remove(command.getName());
        });
        return (SessionFactory) Proxy.newProxyInstance(
                loader, new Class<?>[] {SessionFactory.class}, (self, method, arguments) -> registry);
    }

    private EndpointProvider contribute(Endpoint... endpoints) {
        EndpointProvider provider = () -> List.of(endpoints);
        peer.endpoints.add(provider);
        shell.endpointsChanged(peer.endpoints);
        return provider;
    }

    private static Endpoint.Builder endpoint(String name, String words) {
        return Endpoint.post(name, "/test/" + name, "A test")
                .response(Payload.lines(ApiSchema.INTEGER))
                .command(EndpointCommand.of(words));
    }

    private String run(String name, String... words) {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        run(new PrintStream(out, false, StandardCharsets.UTF_8), name, words);
        return out.toString(StandardCharsets.UTF_8);
    }

    private void run(PrintStream out, String name, String... words) {
        ((ClusterCommand) Objects.requireNonNull(registered.get(name)))
                .run(
                        ShellUser.LOCAL,
                        List.of(words),
                        new Screen(out, null),
                        new Surroundings(null, false, "", Map.of(), out, false));
    }

    private List<String> complete(String... words) {
        return ((CompletedCommand) Objects.requireNonNull(registered.get(words[0])))
                .candidates(words, words.length - 1, words[words.length - 1].length());
    }

    @Test
    void aCommandComesAndGoesWithItsEndpoint() {
        EndpointProvider provider = contribute(GREET);

        assertThat(run("greet", "A+B c", "--times", "2")).isEqualTo("Hello, A+B c x2\n");
        assertThat(run("greet", "--enc", "json", "a")).contains("    \"count\": 1");
        assertThat(run("greet", "--help")).contains("cluster:greet - Greets somebody", "How often (default: 1)");
        assertThat(complete("greet", "--t")).containsExactly("--times", "--tone");
        assertThat(complete("greet", "--tone", "w")).containsExactly("warm");
        assertThatThrownBy(() -> run("greet", "a", "--times", "4")).hasMessageContaining("times");

        peer.endpoints.remove(provider);
        shell.endpointsChanged(peer.endpoints);

        assertThat(registered).doesNotContainKey("greet").containsKey("status");
    }

    @Test
    void ctlReadsTheSameDeclarationFromTheRoute() {
        contribute(GREET);

        try (ClusterClient client = peer.context().transports().get().client()) {
            assertThat(ContributedCommand.fetch(client))
                    .filteredOn(command -> command.form().words().equals("greet"))
                    .singleElement()
                    .extracting(ContributedCommand::toCommand)
                    .usingRecursiveComparison()
                    .ignoringFields("action")
                    .isEqualTo(ContributedCommand.of(GREET).orElseThrow().toCommand());
        }
    }

    @Test
    void commandsJoinGroupsButReplaceNothing() {
        shell.endpointsChanged(peer.endpoints);
        Map<String, Command> before = Map.copyOf(registered);
        EndpointProvider provider = contribute(
                endpoint("Drain", "peers drain").json(call -> List.of(1, 2)),
                endpoint("Trash", "trash ls").json(call -> List.of()),
                endpoint("Swap", "swap").json(call -> List.of()),
                endpoint("Group", "pin").json(call -> List.of()),
                endpoint("Below", "events since").json(call -> List.of()));

        assertThat(run("peers-drain")).isEqualTo("1\n2\n");
        assertThat(run("trash-ls")).isEmpty();
        assertThat(complete("peers", "")).containsExactly("add", "drain", "ls", "recover", "rm");
        assertThat(complete("trash", "")).containsExactly("ls");
        for (String name : List.of("swap", "pin", "events")) {
            assertThat(registered.get(name)).isSameAs(before.get(name));
        }

        peer.endpoints.remove(provider);
        shell.endpointsChanged(peer.endpoints);

        assertThat(registered.keySet()).isEqualTo(before.keySet());
        assertThat(complete("peers", "")).doesNotContain("drain");
    }

    @Test
    void withoutTheEndpointsTheShellsOwnCommandsWorkAndTheOthersNameTheBundle() {
        contribute(GREET);
        peer.put(LiveConfig.class, (name, arguments) -> "swapped");

        peer.endpoints.close();
        shell.endpointsGone(peer.endpoints);

        assertThat(peer.run("swap", "a", "b")).isEqualTo("swapped\n");
        assertThat(run("status", "--help")).contains("USAGE");
        assertThatThrownBy(() -> run("status")).hasMessageContaining("org.pinion.api.restapi, which is not active");
        assertThatThrownBy(() -> run("greet", "a")).hasMessageContaining("org.pinion.api.restapi");
    }

    @Test
    void aFailureInTheMiddleOfAStreamFailsTheCommand() {
        contribute(endpoint("Half", "half")
                .json(call -> Cursor.of(List.of(1, 2)).map(item -> {
                    if (item == 2) {
                        throw new ClusterException(ErrorCode.INTERNAL, "disk\nfull\u001b[2J");
                    }
                    return item;
                })));

        assertThatThrownBy(() -> run("half")).hasMessageContaining("full").hasMessageNotContaining("\u001b");
    }

    @Test
    void aRowIsShownBeforeTheNextOneAndAnInterruptCancelsTheRequest() {
        CompletableFuture<Void> stopped = new CompletableFuture<>();
        contribute(endpoint("Wait", "wait").raw(exchange -> {
            exchange.onStop(() -> stopped.complete(null));
            return exchange.write(ByteBuffer.wrap("\"first\"\n".getBytes(StandardCharsets.UTF_8)))
                    .thenCompose(written -> stopped);
        }));
        Thread command = Thread.currentThread();
        PrintStream out = new PrintStream(new ByteArrayOutputStream(), false, StandardCharsets.UTF_8) {
            @Override
            public void print(String text) {
                assertThat(text).isEqualTo("first\n");
                CompletableFuture.delayedExecutor(20, TimeUnit.MILLISECONDS).execute(command::interrupt);
            }
        };

        assertThatThrownBy(() -> run(out, "wait")).hasMessage("interrupted");

        assertThat(Thread.interrupted()).isTrue();
        assertThat(stopped).isCompleted();
    }

    @Test
    void anUploadLargerThanEveryBufferArrivesWhole() {
        byte[] content = new byte[3 << 20];
        new Random(1).nextBytes(content);
        peer.piped = new ByteArrayInputStream(content);
        peer.put(Adder.class, (name, arguments) -> {
            try {
                InputStream sent = Objects.requireNonNull(((AddSource) arguments[0]).next())
                        .content();
                String verdict = Arrays.equals(sent.readAllBytes(), content) ? "whole" : "damaged";
                Cid cid = Cid.parse("bafkqaaa");
                ((AddOutput) arguments[2]).added(new AddOutput.Added(verdict, cid, 0, 1, List.of()));
                return cid;
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });

        assertThat(peer.run("add", "-")).isEqualTo("added bafkqaaa whole\n");
    }

    @Test
    void anUploadThatIsRefusedOrWhoseSourceFailsEndsWithTheReason() {
        peer.piped = new ByteArrayInputStream(new byte[3 << 20]);
        assertThatThrownBy(() -> peer.run("state-import")).hasMessageContaining("PinsetImport is not available");

        peer.put(Adder.class, (name, arguments) -> {
            try {
                return Objects.requireNonNull(((AddSource) arguments[0]).next())
                        .content()
                        .readAllBytes();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        });
        peer.piped = new ByteArrayInputStream(new byte[0]) {
            @Override
            public synchronized int read(byte[] target, int offset, int length) {
                throw new IllegalStateException("the source broke");
            }
        };
        assertThatThrownBy(() -> peer.run("add", "-")).hasMessage("the source broke");
    }

    private static Endpoint listing(String name, JsonHandler rows) {
        return Endpoint.get(name, "/" + name.toLowerCase(Locale.ROOT), "A list")
                .response(Payload.lines(ApiSchema.OBJECT))
                .json(rows);
    }

    private static Endpoint give() {
        return Endpoint.post("Give", "/gifts", "Gives content to a user")
                .parameters(
                        Parameter.query("user", ApiSchema.USER, "The user"),
                        Parameter.query("content", ApiSchema.REFERENCE, "The gift"),
                        Parameter.query("name", ApiSchema.SITE, "A site"),
                        Parameter.query("via", ApiSchema.PEER, "A peer"),
                        Parameter.query("key", ApiSchema.STRING, "A secret").asSecret())
                .response(Payload.lines(ApiSchema.INTEGER))
                .command(EndpointCommand.of("gifts add", "user", "content")
                        .example("{} ada blog", "gives a site")
                        .alias("gift give")
                        .alias("gifts put")
                        .alias("swap"))
                .json(call -> List.of(1));
    }

    @Test
    void argumentsAndOptionsAreCompletedByTheirFormat() {
        peer.hold("bafkqaaa", "");
        peer.put(PeerNames.class, (name, arguments) -> name.equals("name") ? "oslo" : List.of(FakePeer.PEER));
        contribute(
                give(),
                listing("Users", call -> List.of(Map.of("name", "ada"), Map.of("name", "bob"))),
                listing("Names", call -> List.of(Map.of("name", "blog@ada"))));

        assertThat(complete("gifts-add", "")).containsExactly("ada", "bob");
        assertThat(complete("gifts", "add", "--via", "oslo", "ada", "b")).containsExactly("blog@ada", "bafkqaaa");
        assertThat(complete("gifts-add", "ada", "blog", "")).isEmpty();
        assertThat(complete("gifts-add", "--name=")).containsExactly("--name=blog@ada");
        assertThat(complete("gift", "give", "--via", "o")).containsExactly("oslo");
        assertThat(complete("names", "rollback", "")).containsExactly("blog@ada");
        assertThat(complete("pin-add", "--exclude", "")).containsExactly("peer=oslo");
    }

    @Test
    @Tag("slow")
    void completionEndsIfAListingIsAbsentLongOrSilent() {
        contribute(give());
        assertThat(complete("gifts-add", "")).isEmpty();

        contribute(
                listing(
                        "Users",
                        call -> Cursor.of(Collections.nCopies(1_000_000, Map.of("name", "ada")))
                                .map(row -> {
                                    peer.readRows.incrementAndGet();
                                    return row;
                                })),
                listing("Names", call -> new CompletableFuture<>()));
        assertThat(complete("gifts-add", "b")).isEmpty();
        assertThat(peer.readRows).hasValueBetween(1, 200_000);
        assertThat(complete("gifts-add", "--name", "")).isEmpty();
    }

    @Test
    void aliasesRunButAreNotOfferedAndReplaceNothing() {
        contribute();
        Map<String, Command> before = Map.copyOf(registered);
        EndpointProvider provider = contribute(give());

        assertThat(run("gift-give")).isEqualTo("1\n");
        assertThat(run("gifts-put", "--help")).isEqualTo(run("gifts-add", "--help"));
        assertThat(complete("gifts")).containsExactly("gifts");
        assertThat(complete("gift")).isEmpty();
        assertThat(complete("gifts-put")).isEmpty();
        assertThat(complete("gifts", "")).containsExactly("add");
        assertThat(((Group) Objects.requireNonNull(registered.get("gifts"))).help())
                .contains("cluster:gifts-add ada blog")
                .doesNotContain("put");
        assertThat(run("commands"))
                .contains("CONTENT COMMANDS:")
                .containsPattern("gifts .*: add\n")
                .doesNotContain("gift ");
        assertThat(registered.get("swap")).isSameAs(before.get("swap"));

        peer.endpoints.remove(provider);
        shell.endpointsChanged(peer.endpoints);
        assertThat(registered).isEqualTo(before);
    }

    @Test
    void theHistoryLeavesOutACommandWithASecretUnderEverySpelling() {
        ShellHistory history = new ShellHistory(() -> List.of(give()));
        List.of("cluster:gifts-add ada", "cluster:gift give ada", "cluster:id").forEach(history::add);
        assertThat(history)
                .filteredOn(history::isPersistable)
                .extracting(entry -> entry.line())
                .containsExactly("cluster:id");
    }
}
