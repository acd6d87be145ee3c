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

import java.io.IOException;
import java.net.URI;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.pinion.cli.ctl.Contexts.Context;
import org.pinion.client.ApiException;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.Command;
import org.pinion.client.catalogue.Command.Argument;
import org.pinion.client.catalogue.Command.Example;
import org.pinion.client.catalogue.CommandRun;
import org.pinion.client.catalogue.Source;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.command.Option;

/** {@code login}, {@code logout}, {@code console} and {@code contexts}. */
final class ContextCommands {

    private static final String ABOUT_LOGIN = """
            Checks a token against the API, and stores both as the current context in ~/.config/pinion/contexts.json, \
            which only you can read. Later commands use that context, and its token is sent to no other address.
            If the API needs a token and neither --token nor CLUSTER_TOKEN gives one, login asks for it. An \
            administrator creates tokens with "tokens create". A password in --basic-auth is exchanged for a token \
            and is not stored. Without a URL, login uses the address that other commands would use.
            A new peer serves only its own machine, at http://127.0.0.1:9094; "remote open" there opens the \
            cluster to others, and "users invite" prints the login command for a user. The context keeps the fingerprint, \
            and the authorities that SSL_CERT_FILE and SSL_CERT_DIR name. The certificate of a cluster's own authority is \
            stored beside the contexts, for browsers and S3 clients. With --context and the URL of another member of such a \
            cluster, login moves that context there and keeps its token.
            """;

    private static final int MAX_LINK_BYTES = 4096;

    private ContextCommands() {}

    /** The names for completion; none if the file is unusable. */
    static List<String> names(Map<String, String> environment) {
        try {
            return new ContextFile(environment)
                    .read().all().stream().map(Context::name).toList();
        } catch (CtlException unusable) {
            return List.of();
        }
    }

    static List<Command<CommandRun>> all() {
        List<Argument> context = List.of(Argument.one("context", Source.NONE));
        return List.of(
                new Command<>(
                        "login",
                        List.of(Argument.perhaps("URL", Source.NONE)),
                        "Signs in to a cluster, and uses it for later commands",
                        ABOUT_LOGIN,
                        List.of(
                                Example.of("{} https://cluster.example:9094", "asks for a token and stores it"),
                                Example.outside(
                                        "cat token.txt | {} --with-token --name lab http://10.0.0.5:9094",
                                        "stores a token as the context lab")),
                        List.of(
                                Option.text("", "name of the context; by default USER@HOST:PORT", "name", "n"),
                                Option.text(
                                        "",
                                        "accept only the certificate or authority with this SHA-256 fingerprint",
                                        "fingerprint"),
                                Option.flag("read the token from standard input", "with-token")),
                        call -> new Login((HttpCall) call).run()),
                new Command<>(
                        "logout",
                        List.of(Argument.perhaps("context", Source.NONE)),
                        "Deletes a stored token",
                        "The context keeps its address until \"contexts rm\" removes it. The token is not revoked.",
                        List.of(Example.of("{}", "deletes the token of the current context")),
                        List.of(),
                        call -> logout((HttpCall) call)),
                new Command<>(
                        "console",
                        List.of(),
                        "Prints a link that signs a browser in to the console",
                        "The link works once, within five minutes. The browser then has your rights at this peer for 12 hours, or"
                                + " until your token is revoked. The link to a cluster that needs no credentials is the console's address.",
                        List.of(Example.of("{}", "prints the link")),
                        List.of(),
                        call -> printConsoleLink((HttpCall) call)),
                new Command<>(
                        "contexts ls",
                        List.of(),
                        "Lists the stored contexts",
                        "",
                        List.of(Example.of("{}", "lists the contexts, without their tokens")),
                        List.of(),
                        call -> list((HttpCall) call)),
                new Command<>(
                        "contexts use",
                        context,
                        "Makes a context the current one",
                        "For a single command, pass --context.",
                        List.of(Example.of("{} lab", "sends later commands to that cluster")),
                        List.of(),
                        call -> use((HttpCall) call)),
                new Command<>(
                        "contexts rm",
                        context,
                        "Removes a context and its token",
                        "",
                        List.of(Example.of("{} lab", "removes that context")),
                        List.of(),
                        call -> remove((HttpCall) call)));
    }

    private static ContextFile file(HttpCall call) {
        return new ContextFile(call.surroundings().environment());
    }

    private static void printConsoleLink(HttpCall call) throws IOException {
        String doing = "creating the link";
        URI api = call.apiUrl()
                .orElseThrow(() -> call.wrong(doing, "a browser needs one TCP address; name it with --host"));
        try (JsonRows rows =
                new JsonRows(call.client().request("POST", "/ui/api/sign-in-link"), false, MAX_LINK_BYTES, () -> {})) {
            String link = api + (rows.next() ? JsonRows.text(rows.row(), "path") : "/ui");
            if (call.encoding().isJson()) {
                printJson(call, Map.of("url", link));
            } else {
                call.print(TerminalText.safe(link) + "\n");
            }
        } catch (ApiException e) {
            if (e.code() != 404) {
                throw e;
            }
            throw call.failed(doing, "this peer serves no console; \"config set api.webui '{}'\" switches it on");
        }
    }

    private static void logout(HttpCall call) {
        String name = call.arguments().isEmpty() ? selected(call) : call.argument(0);
        Context old = file(call)
                .update(
                        call::pause,
                        contexts -> contexts.with(contexts.require(name).signedOut()))
                .require(name);
        report(
                call,
                name,
                (old.token().isEmpty()
                                ? "No token is stored for " + old
                                : "Deleted the token of " + old + " without revoking it")
                        + ".\n\"contexts rm " + name + "\" removes the address too.");
        warnOfVariables(call);
    }

    /** The context that other commands would use if no variable gave them credentials. */
    private static String selected(HttpCall call) {
        Map<String, String> environment = Map.of(
                ContextFile.VARIABLE,
                file(call).location(),
                "CLUSTER_HOST",
                call.surroundings().environment().getOrDefault("CLUSTER_HOST", ""));
        return Connecting.target(call.global(), environment)
                .context()
                .orElseThrow(
                        () -> call.wrong("signing out", "no context is in use; name one that \"contexts ls\" lists"))
                .name();
    }

    private static void use(HttpCall call) {
        String name = call.argument(0);
        Context context =
                file(call).update(call::pause, contexts -> contexts.using(name)).require(name);
        report(call, name, "Commands now use " + context + ".");
        warnOfVariables(call);
    }

    private static void remove(HttpCall call) {
        String name = call.argument(0);
        Contexts before = file(call)
                .update(
                        call::pause,
                        contexts -> contexts.without(contexts.require(name).name()));
        report(
                call,
                name,
                "Removed " + before.require(name) + "."
                        + (before.current().equals(name)
                                ? " Commands now use " + Connecting.HOST.otherwise() + "."
                                : ""));
    }

    private static void list(HttpCall call) {
        Contexts contexts = file(call).read();
        List<List<String>> rows = new ArrayList<>();
        for (Context context : contexts.all()) {
            boolean current = context.name().equals(contexts.current());
            boolean hasToken = !context.token().isEmpty();
            if (call.encoding().isJson()) {
                printJson(
                        call,
                        Map.of(
                                "name",
                                context.name(),
                                "host",
                                context.host(),
                                "user",
                                context.user(),
                                "has_token",
                                hasToken,
                                "current",
                                current));
            }
            rows.add(List.of(
                    context.name(),
                    context.host(),
                    context.user(),
                    hasToken ? "stored" : "none",
                    current ? "yes" : "no"));
        }
        if (!call.encoding().isJson()) {
            call.table(List.of("NAME", "HOST", "USER", "TOKEN", "CURRENT"), rows);
        }
        warnOfVariables(call);
    }

    static void report(HttpCall call, String name, String message) {
        if (call.encoding().isJson()) {
            printJson(call, Map.of("name", name, "message", message));
        } else {
            call.print(message + "\n");
        }
    }

    private static void printJson(HttpCall call, Map<String, Object> fields) {
        call.print(JsonRows.json(new TreeMap<>(fields), true) + "\n");
    }

    static void warnOfVariables(HttpCall call) {
        for (String variable : List.of("CLUSTER_HOST", "CLUSTER_TOKEN", "CLUSTER_CREDENTIALS")) {
            if (!call.surroundings().environment().getOrDefault(variable, "").isBlank()) {
                call.warn(variable + " overrides the current context until you unset it");
            }
        }
    }
}
