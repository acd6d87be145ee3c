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

import java.io.Console;
import java.io.IOException;
import java.io.InputStream;
import java.net.SocketException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.pinion.cli.ctl.Connecting.Target;
import org.pinion.cli.ctl.Contexts.Context;
import org.pinion.client.ApiException;
import org.pinion.client.ClientSettings;
import org.pinion.client.ClusterClient;
import org.pinion.client.TerminalText;
import org.pinion.client.catalogue.json.JsonRows;
import org.pinion.client.command.Options;
import org.pinion.spi.tls.AuthorityCertificate;

/** One run of {@code login}: checks credentials against an API, and stores them as the current context. */
final class Login {
    private static final String DOING = "signing in";
    private static final Duration TIMEOUT = Duration.ofSeconds(30);
    private static final int MAX_INPUT_BYTES = 64 << 10;
    private static final int MAX_ERROR_CHARS = 600;

    private final HttpCall call;
    private final Options global;
    private final Map<String, String> environment;
    private final ContextFile file;

    /** Set by the handshake, if the fingerprint is that of an authority. */
    private volatile @Nullable AuthorityCertificate authority;

    /** What an API has accepted; {@code summary} says as whom. */
    private record Session(
            String host, String user, String token, boolean checkCertificate, ServerTrust trust, String summary) {}

    Login(HttpCall call) {
        this.call = call;
        global = call.global();
        environment = call.surroundings().environment();
        file = new ContextFile(environment);
    }

    void run() throws IOException {
        Contexts stored = file.read();
        String given = call.given("name") ? call.option("name") : global.value("context");
        if (!given.matches("([^-\\s\\p{Cntrl}][^\\s\\p{Cntrl}]{0,199})?")) {
            throw call.unusable("name", "use at most 200 characters, without blanks or a leading dash");
        }
        Optional<String> url = call.arguments().stream()
                .findFirst()
                .or(() -> global.has("host")
                        ? Optional.of(global.value("host"))
                        : stored.find(given).map(Context::host));
        List<ApiAddress> hosts = url.isPresent()
                ? Connecting.hosts(url.get(), "host")
                : Connecting.target(global, environment).hosts();
        if (hosts.size() > 1) {
            throw call.wrong(DOING, "a context has one address; sign in to each of them");
        }
        Credentials credentials = call.flag("with-token") ? readToken() : Credentials.given(global, environment);
        Session session = signIn(hosts, credentials, stored);
        String browser = storeAuthority(session);
        String name = given.isEmpty() ? defaultName(session, stored) : given;
        Context context =
                new Context(name, session.host, session.user, session.token, session.checkCertificate, session.trust);
        Contexts before =
                file.update(call::pause, contexts -> contexts.with(context).using(name));
        ContextCommands.report(
                call,
                name,
                session.summary + "\nThe current context is " + name + ", stored in " + file.location() + "."
                        + browser);
        before.find(name)
                .filter(old -> !old.token().isEmpty() && !old.token().equals(context.token()))
                .ifPresent(old -> call.warn("this replaced the token of " + old));
        if (!session.token.isEmpty()
                && session.host.startsWith("http://")
                && !hosts.get(0).isOnThisMachine()) {
            call.warn("the token travels unencrypted; use https:// outside a trusted network");
        }
        ContextCommands.warnOfVariables(call);
    }

    /** Returns the lines for a browser; none unless the cluster has its own authority. */
    private String storeAuthority(Session session) {
        AuthorityCertificate verified = authority;
        if (verified == null) {
            return "";
        }
        try {
            return "\nThe console is at " + session.host
                    + "/ui\nFor a browser, import the cluster's certificate authority: "
                    + new AuthorityFiles(environment).update(verified);
        } catch (IOException e) {
            throw CtlException.doing("storing the authority's certificate", ContextFile.reason(e));
        }
    }

    /**
     * The context that {@code --context} names, if it trusts a cluster's authority and the URL is another one. Its token may go there, because
     * the handshake first proves that the server is a member of the same cluster.
     */
    private Optional<Context> moved(Target target, Contexts stored) {
        if (!global.has("context")
                || call.given("fingerprint")
                || global.flag("no-check-certificate")
                || !target.host().startsWith("https://")) {
            return Optional.empty();
        }
        return stored.find(global.value("context"))
                .filter(named -> named.checkCertificate()
                        && !named.host().equals(target.host())
                        && named.trust().isAuthority(environment));
    }

    /** Asks for a token only if the API needs one. */
    private Session signIn(List<ApiAddress> hosts, Credentials credentials, Contexts stored) throws IOException {
        Target target = Connecting.target(hosts, credentials, global);
        Optional<Context> moved = moved(target, stored);
        Optional<Context> earlier = moved.or(() -> stored.forHost(target.host()));
        Credentials sent = moved.filter(
                        context -> !credentials.isGiven() && !context.token().isEmpty())
                .map(context -> new Credentials(context.token(), "", "the context " + context.name()))
                .orElse(credentials);
        try {
            return verify(Connecting.target(hosts, sent, global), earlier);
        } catch (ApiException e) {
            if (e.code() == 401 && !credentials.isGiven()) {
                return signIn(hosts, readToken(), stored);
            }
            String reason = String.valueOf(e.getMessage()).replaceAll("\\s+", " ");
            throw new CtlException(
                    e.code() == 0 ? CtlException.FAILED : CtlException.API_ERROR,
                    "error " + DOING + " to " + target.host() + ": "
                            + TerminalText.safe(reason.substring(0, Math.min(reason.length(), MAX_ERROR_CHARS)))
                            + "\nNothing was stored. " + advice(e, credentials, trust(target, earlier)));
        }
    }

    /** The fingerprint that was given, or what an earlier login has stored about this server's certificate. */
    private ServerTrust trust(Target target, Optional<Context> earlier) {
        if (call.given("fingerprint")) {
            if (!target.host().startsWith("https://")
                    || global.flag("no-check-certificate")
                    || call.option("fingerprint").isBlank()) {
                throw call.unusable(
                        "fingerprint", "it needs a value and an https:// URL, and excludes --no-check-certificate");
            }
            return new ServerTrust(call.option("fingerprint"), "", "");
        }
        ServerTrust trust = earlier.map(Context::trust).orElse(ServerTrust.SYSTEM);
        return target.https() ? trust.with(environment) : trust;
    }

    private static String advice(ApiException e, Credentials credentials, ServerTrust trust) {
        if (e.code() == 401) {
            return "Check " + credentials + "; an administrator creates a token with \"tokens create\".";
        }
        if (e.code() == 429 || e.code() >= 500) {
            return "Try again later.";
        }
        if (ConnectionAdvice.isUnreachable(e) && !trust.fingerprint().isEmpty()) {
            return ConnectionAdvice.refusedCertificate(e)
                    ? "The token was not sent."
                    : ConnectionAdvice.UNREACHABLE_MEMBER;
        }
        return e.getCause() instanceof SocketException
                ? "By default a peer listens on port 9094, and only on its own machine; \"remote open\" there opens the cluster to others."
                : "Check the scheme, port and path of the REST API, as in http://HOST:9094.";
    }

    private Session verify(Target target, Optional<Context> earlier) {
        ServerTrust trust = trust(target, earlier);
        boolean checks = call.given("fingerprint")
                || earlier.map(Context::checkCertificate).orElse(true);
        ClientSettings settings = trust.applyTo(
                Connecting.settings(target, checks, global, environment), verified -> authority = verified);
        try (ClusterClient client =
                new ClusterClient(global.has("timeout") ? settings : settings.withTimeout(TIMEOUT))) {
            Optional<Object> caller = whoAmI(client);
            if (caller.isEmpty() && client.version().isEmpty()) {
                throw new ApiException(0, "the server is not a cluster peer");
            }
            String token = target.credentials().token();
            String password = target.credentials().password();
            boolean isOpen = caller.map(row -> JsonRows.text(row, "credential").isEmpty())
                    .orElse(token.isEmpty() && password.isEmpty());
            if (isOpen) {
                return new Session(
                        target.host(),
                        "",
                        token,
                        settings.checkCertificate(),
                        trust,
                        target.host() + " needs no credentials"
                                + (token.isEmpty() ? "." : ", so the token was not checked."));
            }
            if (token.isEmpty() && !password.isEmpty()) {
                token = new Credentials(client.token(), "", "the API").token();
            }
            String user = caller.map(row -> JsonRows.text(row, "user")).orElse(password.split(":", 2)[0]);
            return new Session(
                    target.host(),
                    user,
                    token,
                    settings.checkCertificate(),
                    trust,
                    "Signed in to " + target.host() + (user.isEmpty() ? "" : " as " + user)
                            + caller.map(row -> " with the role " + JsonRows.text(row, "role"))
                                    .orElse("") + ".");
        }
    }

    /** Empty for a peer of IPFS Cluster, which has no such route. */
    private static Optional<Object> whoAmI(ClusterClient client) {
        try {
            return JsonRows.first(client.request("GET", "/whoami"), MAX_INPUT_BYTES)
                    .filter(caller -> !JsonRows.text(caller, "role").isEmpty());
        } catch (IOException e) {
            throw JsonRows.unusable("GET /whoami", e);
        } catch (ApiException e) {
            if (e.code() != 404) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private Credentials readToken() throws IOException {
        String token;
        if (Terminal.isInput()) {
            Console console = System.console();
            char[] typed = console == null ? null : console.readPassword("Token: ");
            token = typed == null ? "" : new String(typed);
        } else {
            InputStream input = Objects.requireNonNull(call.surroundings().input());
            token = new String(input.readNBytes(MAX_INPUT_BYTES), StandardCharsets.UTF_8);
        }
        if (token.isBlank()) {
            throw call.wrong(
                    DOING,
                    "no token was given; pass it on standard input. An administrator creates one with \"tokens create\"");
        }
        return new Credentials(token, "", "standard input");
    }

    /** Each user of an API has a context, so that signing in as another one loses no token. */
    private static String defaultName(Session session, Contexts stored) {
        List<String> same = stored.all().stream()
                .filter(old -> old.host().equals(session.host)
                        && (old.user().equals(session.user)
                                || (old.user().isEmpty() && old.token().isEmpty())))
                .map(Context::name)
                .toList();
        if (same.contains(stored.current())) {
            return stored.current();
        }
        String user = session.user.isEmpty() ? "" : session.user.replaceAll("[^\\w.@]", "_") + "@";
        return same.size() == 1 ? same.get(0) : user + session.host.replaceFirst("^https?://", "");
    }
}
