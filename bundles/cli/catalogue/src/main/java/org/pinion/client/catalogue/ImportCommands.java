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

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.pinion.client.ApiException;
import org.pinion.client.ClusterClient;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.importing.ImportSource;
import org.pinion.client.catalogue.importing.KuboSource;
import org.pinion.client.catalogue.importing.PinImport;
import org.pinion.client.catalogue.importing.PinningServiceSource;
import org.pinion.client.catalogue.importing.SourceAccess;
import org.pinion.client.command.Option;
import org.pinion.client.pin.PinFlags;
import org.pinion.common.InputFiles;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.PinOptions;

/** {@code import kubo} and {@code import pinning-service}. */
final class ImportCommands {
    private static final String KUBO_TOKEN = "KUBO_API_AUTH";
    private static final String SERVICE_TOKEN = "PINNING_SERVICE_TOKEN";
    private static final Duration SOURCE_IDLE_TIMEOUT = Duration.ofMinutes(2);
    private static final int MAX_CONCURRENCY = 16;
    private static final int MAX_TOKEN_BYTES = 16 << 10;

    private static final String KUBO = """
            Copies the recursive and direct pins of a running Kubo node with their names, its MFS root as the pin \
            "mfs", and their blocks. The address is that of Kubo's RPC API: a multiaddress, a URL or HOST:PORT. The \
            blocks pass through this program and are verified by the peer, so only this machine has to reach Kubo. \
            Kubo changes nothing and fetches nothing; content that it has only in part is reported and not pinned.

            If Kubo has API.Authorizations, put the AuthSecret into $KUBO_API_AUTH or into the file of --token-file.
            It must allow config/show, pin/ls, files/stat, ls, dag/export and block/get.

            """;
    private static final String SERVICE = """
            Pins everything that a service of the IPFS Pinning Service API lists, with names and metadata, and waits \
            until the cluster's nodes have fetched the content from the service's nodes. The URL is the service's \
            endpoint, as for ipfs pin remote service add. Nothing at the service is changed.
            If the service names no nodes, give --origins in the first run, because existing pins keep their origins.

            Put the access token into $PINNING_SERVICE_TOKEN or into the file of --token-file.

            """;
    private static final String BOTH = """
            Run the same command again to resume: it skips what has arrived. Pins that the cluster already has keep \
            their options; the options given here apply to new pins, and --name to those without a name. The output \
            ends with the pins that did not arrive, and the exit code is 1 if there are any.
            """;

    private ImportCommands() {}

    static List<Command<CommandRun>> all() {
        List<Option> serviceOptions = new ArrayList<>(options());
        serviceOptions.add(Option.text(
                String.join(",", PinningServiceSource.STATES), "import only pins with these statuses", "status"));
        serviceOptions.add(Option.text("", "comma-separated addresses of further IPFS nodes to fetch from", "origins"));
        List<Option> kuboOptions = new ArrayList<>(options());
        kuboOptions.add(
                Option.flag("import from a private IPFS network although cluster.private is not set", "from-private"));
        return List.of(
                new Command<>(
                        "import kubo",
                        List.of(Argument.one("address", Source.NONE)),
                        "Copies the pins, the MFS and the blocks of a running Kubo node",
                        KUBO + BOTH,
                        List.of(
                                Example.of("{} --dry-run 127.0.0.1:5001", "lists what would be copied from Kubo"),
                                Example.of(
                                        "{} --copies 2 /ip4/127.0.0.1/tcp/5001",
                                        "copies Kubo's pins and MFS to two peers")),
                        kuboOptions,
                        call -> run(call, printer -> new KuboSource(access(call, KUBO_TOKEN), printer))),
                new Command<>(
                        "import pinning-service",
                        List.of(Argument.one("url", Source.NONE)),
                        "Pins everything that a pinning service lists",
                        SERVICE + BOTH,
                        List.of(Example.of(
                                "{} --token-file token.txt https://pins.example/psa",
                                "takes over the pins of a pinning service")),
                        serviceOptions,
                        call -> run(
                                call,
                                printer ->
                                        new PinningServiceSource(access(call, SERVICE_TOKEN), states(call), printer))));
    }

    private static List<Option> options() {
        List<Option> options = new ArrayList<>();
        options.add(Option.flag("list what would be imported, and change nothing", "dry-run"));
        options.add(Option.text("", "read the source's token from this file", "token-file"));
        options.add(Option.number("8", "pins to import at a time, 1 to " + MAX_CONCURRENCY, "concurrency"));
        options.add(CommonOptions.PROGRESS);
        options.add(Option.duration("0s", "stop waiting after this duration, for example 30s", "wait-timeout")
                .alsoSpelled("wt"));
        options.addAll(PinFlags.description("comma-separated peers to allocate first"));
        options.add(PinFlags.copies());
        options.addAll(PinFlags.replication());
        return options;
    }

    private static void run(CommandRun call, Function<ImportPrinter, ImportSource> opener) throws IOException {
        PinImport.Settings settings = settings(call);
        ImportPrinter printer = new ImportPrinter(call);
        try (ImportSource source = open(call, () -> opener.apply(printer));
                PinImport pinImport = new PinImport(source, call.client(), settings, printer, printer)) {
            if (source instanceof KuboSource kubo && !settings.dryRun() && !call.flag("from-private")) {
                refuseToPublish(call, kubo);
            }
            pinImport.run();
        } catch (IOException | UncheckedIOException e) {
            throw call.failed("importing", e.getMessage());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            call.unlessInterrupted(call);
        } finally {
            printer.clearProgress();
        }
        printer.finish(settings.dryRun());
    }

    private static void refuseToPublish(CommandRun call, KuboSource kubo) throws IOException {
        Optional<String> sign = kubo.signOfPrivateNetwork();
        if (sign.isPresent() && !isPrivate(call.client())) {
            throw call.failed(
                    "importing",
                    "this Kubo may be in a private IPFS network (" + sign.get()
                            + "), and the cluster may give its content to anybody. Run \"config set cluster.private true\" first, or add --from-private if the content may be public or the cluster's nodes have the same swarm key");
        }
    }

    private static boolean isPrivate(ClusterClient cluster) {
        try {
            return cluster.policy().list("cluster.private").stream()
                    .anyMatch(setting -> setting.value().equals("true"));
        } catch (ApiException unknown) {
            return false;
        }
    }

    private static ImportSource open(CommandRun call, Supplier<ImportSource> opener) {
        try {
            return opener.get();
        } catch (IllegalArgumentException e) {
            throw call.wrong("importing", e.getMessage());
        }
    }

    private static PinImport.Settings settings(CommandRun call) {
        int concurrency = call.number("concurrency");
        if (concurrency < 1 || concurrency > MAX_CONCURRENCY) {
            throw call.unusable("concurrency", concurrency + " is not between 1 and " + MAX_CONCURRENCY);
        }
        Duration waitTimeout = call.duration("wait-timeout");
        if (waitTimeout.isNegative()) {
            throw call.unusable("wait-timeout", "it must not be negative");
        }
        PinOptions options = PinFlags.read(call, text -> call.peer(text, "decoding allocations"))
                .origins(origins(call))
                .build();
        return new PinImport.Settings(options, call.flag("dry-run"), concurrency, waitTimeout);
    }

    private static List<Multiaddr> origins(CommandRun call) {
        if (call.option("origins").isEmpty()) {
            return List.of();
        }
        List<Multiaddr> origins;
        try {
            origins = Stream.of(call.option("origins").split(",", -1))
                    .map(Multiaddr::parse)
                    .toList();
        } catch (IllegalArgumentException e) {
            throw call.unusable("origins", e.getMessage());
        }
        if (origins.stream().anyMatch(origin -> origin.peerId().isEmpty())) {
            throw call.unusable("origins", "each address must end in /p2p/ID");
        }
        return origins;
    }

    private static List<String> states(CommandRun call) {
        List<String> states = List.of(call.option("status").split(",", -1));
        if (!PinningServiceSource.STATES.containsAll(states)) {
            throw call.unusable(
                    "status", "give a comma-separated list of " + String.join(", ", PinningServiceSource.STATES));
        }
        return states;
    }

    private static SourceAccess access(CommandRun call, String variable) {
        if (call.argument(0).isBlank()) {
            throw call.wrong("importing", "the address of the source is missing");
        }
        Map<String, String> environment = call.surroundings().environment();
        String token = call.given("token-file") ? readToken(call) : environment.getOrDefault(variable, "");
        return new SourceAccess(call.argument(0).strip(), token.strip(), variable, SOURCE_IDLE_TIMEOUT, environment);
    }

    /** The messages omit the file's name, in case the user gave the token itself. */
    private static String readToken(CommandRun call) {
        Path file = Path.of(call.option("token-file"));
        if (!call.surroundings().pipes() && !Files.isRegularFile(file)) {
            throw call.unusable(
                    "token-file",
                    "it is not a regular file" + call.surroundings().where());
        }
        byte[] bytes;
        try (InputStream in = InputFiles.open(file)) {
            bytes = in.readNBytes(MAX_TOKEN_BYTES + 1);
        } catch (IOException e) {
            throw call.unusable(
                    "token-file",
                    "the file does not exist or cannot be read"
                            + call.surroundings().where());
        }
        String token = new String(bytes, StandardCharsets.UTF_8);
        if (token.isBlank() || bytes.length > MAX_TOKEN_BYTES) {
            throw call.unusable("token-file", "the file must hold a token of 1 to " + MAX_TOKEN_BYTES + " bytes");
        }
        return token;
    }
}
