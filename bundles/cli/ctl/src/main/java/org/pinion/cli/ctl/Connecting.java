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

import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.logging.Level;
import java.util.logging.Logger;
import org.pinion.cli.ctl.Contexts.Context;
import org.pinion.client.ClientSettings;
import org.pinion.client.Libp2pTransport;
import org.pinion.client.Proxies;
import org.pinion.client.catalogue.Encoding;
import org.pinion.client.command.Option;
import org.pinion.client.command.Options;
import org.pinion.client.http.Urls;
import org.pinion.common.OperatorToken;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.libp2p.api.NetworkSecret;

/** Decides how to reach the API: by the global options, then the environment, then the current context, then the default. */
final class Connecting {
    static final String CREATING = "creating API client";
    static final Option HOST = Option.text(
            "/ip4/127.0.0.1/tcp/9094",
            "URL or multiaddress of the API, or a comma-separated list that is tried in order [$CLUSTER_HOST]",
            "host",
            "l");
    static final Option CONTEXT =
            Option.text("", "use the host and token of this context; login creates one", "context");

    private Connecting() {}

    /**
     * Where requests go, and as whom.
     *
     * @param context the stored context that has exactly this address
     */
    record Target(List<ApiAddress> hosts, boolean https, Credentials credentials, Optional<Context> context) {
        /** The canonical form of the first address. */
        String host() {
            return hosts.get(0).canonical(https);
        }
    }

    /** Checks the options in the reference's order. */
    static ClientSettings settings(Options global, Map<String, String> environment) {
        if (!global.value("secret").matches("([0-9a-fA-F]{2})*")) {
            throw CtlException.doing("parsing secret", "not hex digits");
        }
        String encoding = global.value("encoding");
        if (Encoding.of(encoding) == null) {
            throw CtlException.doing("", "unsupported encoding: \"" + encoding + "\"; use text, json or table");
        }
        Target target = orLocalOperator(target(global, environment), environment);
        if (target.context.isEmpty()) {
            return settings(target, true, global, environment);
        }
        Context context = target.context.get();
        return context.trust()
                .with(environment)
                .applyTo(settings(target, context.checkCertificate(), global, environment), environment);
    }

    /** The token in the peer's folder comes last. It implies no TLS, because it never leaves the machine. */
    private static Target orLocalOperator(Target target, Map<String, String> environment) {
        return target.credentials.isGiven() || target.hosts.size() > 1
                ? target
                : new Target(
                        target.hosts,
                        target.https,
                        LocalPeers.credentials(target.hosts.get(0), environment),
                        target.context);
    }

    /** The settings without a context's trust. {@code --no-check-certificate} overrides {@code checksByDefault}. */
    static ClientSettings settings(
            Target target, boolean checksByDefault, Options global, Map<String, String> environment) {
        boolean checkCertificate =
                global.has("no-check-certificate") ? !global.flag("no-check-certificate") : checksByDefault;
        // Every command comes here, and streams would load about twenty more classes.
        List<Multiaddr> addresses = new ArrayList<>();
        boolean libp2p = false;
        for (ApiAddress host : target.hosts) {
            addresses.add(host.multiaddr());
            libp2p |= host.isLibp2p();
        }
        ClientSettings settings = new ClientSettings(
                        addresses,
                        target.https,
                        checkCertificate,
                        Optional.of(target.credentials.password()).filter(pair -> !pair.isEmpty()),
                        // the reference takes negative numbers for no limit, too
                        Duration.ofSeconds(Math.max(0, Integer.parseInt(global.value("timeout")))))
                .withProxies(
                        target.credentials.source().equals(OperatorToken.FILE)
                                ? Proxies.NONE
                                : Proxies.of(environment));
        if (!target.credentials.token().isEmpty()) {
            settings = settings.withToken(target.credentials.token());
        }
        return libp2p ? settings.withTransport(libp2p(global.value("secret"))) : settings;
    }

    /** Settings for the client of a command that does not use it. */
    static ClientSettings unused() {
        return ClientSettings.of(Multiaddr.parse(HOST.otherwise()));
    }

    static Target target(Options global, Map<String, String> environment) {
        boolean namesContext = global.has("context");
        Map<String, String> variables = namesContext ? Map.of() : environment;
        Credentials given = Credentials.given(global, variables);
        List<ApiAddress> hosts = givenHosts(global, variables);
        if (!namesContext && !hosts.isEmpty() && given.isGiven()) {
            return target(hosts, given, global);
        }
        Contexts contexts = new ContextFile(environment).read();
        Optional<Context> context = namesContext
                ? Optional.of(contexts.require(global.value("context")))
                : contexts.find(contexts.current());
        Target target;
        if (hosts.isEmpty()) {
            target = target(
                    List.of(ApiAddress.parse(context.map(Context::host).orElse(HOST.otherwise()), "host")),
                    given,
                    global);
        } else {
            target = target(hosts, given, global);
            // All addresses of a list get the same credentials, so a list gets no stored ones.
            if (hosts.size() > 1 || contexts.all().isEmpty()) {
                return target;
            }
            String host = target.host();
            context = namesContext ? context.filter(named -> named.host().equals(host)) : contexts.forHost(host);
        }
        Credentials credentials =
                given.isGiven() || context.isEmpty() || context.get().token().isEmpty()
                        ? given
                        : new Credentials(
                                context.get().token(),
                                "",
                                "the context " + context.get().name());
        return new Target(target.hosts, target.https, credentials, context);
    }

    /** A target without a context. A URL decides about TLS; with a multiaddress, credentials imply it. */
    static Target target(List<ApiAddress> hosts, Credentials credentials, Options global) {
        boolean exposesSecret = false;
        boolean https = global.flag("https") || hosts.stream().allMatch(ApiAddress::namesTls);
        for (ApiAddress host : hosts) {
            https |= host.scheme().equals("https");
            exposesSecret |= host.scheme().isEmpty()
                    && (!credentials.password().isEmpty()
                            || (!credentials.token().isEmpty() && !host.isOnThisMachine()));
        }
        https |= exposesSecret && !global.flag("force-http");
        for (ApiAddress host : hosts) {
            if (host.scheme().equals("http") && (https || hosts.stream().anyMatch(ApiAddress::namesTls))) {
                throw CtlException.doing(
                        CREATING,
                        host.canonical(false)
                                + " has no TLS, but --https or another address needs it; use one scheme for all");
            }
        }
        return new Target(hosts, https, credentials, Optional.empty());
    }

    private static List<ApiAddress> givenHosts(Options global, Map<String, String> environment) {
        if (global.has("host")) {
            return hosts(global.value("host"), "host");
        }
        String variable = environment.getOrDefault("CLUSTER_HOST", "").strip();
        return variable.isEmpty() ? List.of() : hosts(variable, "CLUSTER_HOST");
    }

    static List<ApiAddress> hosts(String list, String source) {
        List<ApiAddress> hosts = new ArrayList<>();
        for (String text : list.split(",", -1)) {
            hosts.add(ApiAddress.parse(text, source));
        }
        return hosts;
    }

    /** What to do after status 401. */
    static String signInAdvice(Options global, Map<String, String> environment) {
        Target target;
        try {
            target = orLocalOperator(target(global, environment), environment);
        } catch (CtlException changedMeanwhile) {
            return String.valueOf(changedMeanwhile.getMessage());
        }
        String cause =
                target.credentials.isGiven() ? "The API refused " + target.credentials + "." : "You are not signed in.";
        String step = target.hosts.size() > 1
                ? "A list of hosts gets no stored token, so set CLUSTER_TOKEN."
                : (target.credentials.source().startsWith("CLUSTER_") ? "Unset it, and sign in" : "Sign in") + " with: "
                        + Ctl.NAME + " login " + target.host();
        return cause + " " + step
                + "\nAn administrator creates a token with \"tokens create\"; a password goes into --basic-auth."
                + (target.credentials.isGiven() || !target.hosts.get(0).isOnThisMachine()
                        ? ""
                        : "\nOn the peer's machine, root and the peer's account need neither. If the peer's folder is not the default one,"
                                + " set IPFS_CLUSTER_PATH to it.");
    }

    /** A text as one word of a command that the user pastes into a shell. */
    static String shellWord(String text) {
        return text.matches("[\\w/.@:+-]+") ? text : "'" + text.replace("'", "'\\''") + "'";
    }

    /** The URL of the API, without a slash at its end; empty unless it has a single address that a browser can open. */
    static Optional<URI> url(ClientSettings settings) {
        ApiAddress address = new ApiAddress(settings.endpoints().get(0), "");
        return settings.endpoints().size() == 1 && address.hasUrl()
                ? Optional.of(Urls.parse(address.canonical(settings.https())))
                : Optional.empty();
    }

    /** Loaded only when it is needed: it is larger than everything else together. */
    private static Libp2pTransport libp2p(String secret) {
        // what it has to tell is told by the errors
        Netty.LOG.setLevel(Level.OFF);
        try {
            return Libp2pTransport.load(secret.isEmpty() ? Optional.empty() : Optional.of(NetworkSecret.ofHex(secret)));
        } catch (IllegalArgumentException | IllegalStateException e) {
            throw CtlException.doing(CREATING, e.getMessage());
        }
    }

    /** Apart, because the first logger of a process takes as long as everything else that a command does. */
    private static final class Netty {
        /** Held, or its level would be forgotten. */
        static final Logger LOG = Logger.getLogger("io.netty");

        private Netty() {}
    }
}
