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
package org.pinion.api.server;

import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.InstantSource;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.osgi.framework.BundleContext;
import org.osgi.framework.FrameworkUtil;
import org.osgi.framework.ServiceRegistration;
import org.pinion.api.server.dispatch.StartPages;
import org.pinion.common.Backoff;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.health.Problem;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.http.HttpApi;
import org.pinion.spi.http.HttpSettings;
import org.pinion.spi.http.internal.HttpListening;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Tracks the open server of each API and publishes it as {@link HttpListening}. A server that cannot be opened is
 * retried with exponential backoff, while the API's previous server keeps running. Thread-safe.
 */
final class ServerRegistry implements ProblemSource {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.api.server");

    /** How long a replaced server drains. Requests that are still open after that end with an error trailer. */
    private static final Duration DRAIN_TIMEOUT = Duration.ofMinutes(30);

    private static final Backoff BACKOFF = new Backoff(Duration.ofSeconds(2), Duration.ofMinutes(1));

    private final BundleContext bundles;
    private final InstantSource clock;
    private final Lane retries;
    private final Executor background;
    private final Map<HttpApi, Entry> entries = new IdentityHashMap<>();
    private volatile List<Problem> problems = List.of();

    /**
     * Creates an empty registry.
     *
     * @param retries runs the retries; the caller closes it
     * @param background closes drained servers
     */
    ServerRegistry(BundleContext bundles, InstantSource clock, Lane retries, Executor background) {
        this.bundles = bundles;
        this.clock = clock;
        this.retries = retries;
        this.background = background;
    }

    /** Opens a server for an API. */
    synchronized void open(HttpApi api, Opener opener) {
        Entry entry = new Entry(api, opener);
        entries.put(api, entry);
        entry.change();
    }

    /** Reopens an API's server if its listener settings changed. The open requests finish on the old server. */
    synchronized void reopen(HttpApi api) {
        Entry entry = entries.get(api);
        if (entry != null && !entry.isAsWanted()) {
            LOG.info("{} (HTTP): reopening its listeners with the changed settings", api.name());
            entry.change();
        }
    }

    /** Reopens an API's server even if its settings are unchanged. */
    synchronized void forceReopen(HttpApi api) {
        Entry entry = entries.get(api);
        if (entry != null) {
            entry.change();
        }
    }

    /** Retries all failed servers now, because a conflicting listener may have closed. */
    synchronized void retry() {
        List.copyOf(entries.values()).forEach(this::tryAgain);
    }

    /** Whether an API is registered, even if its server could not be opened. */
    synchronized boolean has(HttpApi api) {
        return entries.containsKey(api);
    }

    /** Closes an API's server, if it has one, and its replaced servers that still drain. */
    synchronized void close(HttpApi api) {
        Entry entry = entries.remove(api);
        if (entry != null) {
            entry.close();
        }
    }

    synchronized void closeAll() {
        entries.values().forEach(Entry::close);
        entries.clear();
    }

    private synchronized void tryAgain(Entry entry) {
        if (entries.get(entry.api) == entry && entry.failure != null) {
            entry.change();
        }
    }

    @Override
    public List<Problem> problems() {
        return problems;
    }

    /** The settings that a server cannot change while it listens. */
    private record Listeners(
            List<Multiaddr> listen,
            Optional<HttpSettings.Tls> tls,
            Duration readHeader,
            Duration idle,
            int maxHeaderBytes,
            Optional<Path> requestLog,
            Optional<HttpSettings.OwnHost> ownHost) {
        static Listeners of(HttpSettings settings) {
            return new Listeners(
                    settings.listen(),
                    settings.tls(),
                    settings.timeouts().readHeader(),
                    settings.timeouts().idle(),
                    settings.maxHeaderBytes(),
                    settings.requestLog(),
                    settings.ownHost());
        }
    }

    /** Opens the server of one API. */
    interface Opener {
        /**
         * Opens a server with the current settings. On failure the previous server is unchanged.
         *
         * @param before the previous server; null if there is none
         */
        Opened open(@Nullable RunningServer before) throws IOException;
    }

    /**
     * An opened server.
     *
     * @param failure why it does not match the settings; null if it does
     */
    record Opened(RunningServer server, @Nullable String failure) {}

    /** The state of one API; guarded by the lock of the registry. */
    private final class Entry {
        private final HttpApi api;
        private final Opener opener;
        private @Nullable RunningServer server;

        /** The replaced servers whose requests still run. The thread that removes one closes it. */
        private final Set<RunningServer> draining = ConcurrentHashMap.newKeySet();
        /** The settings of the last attempt. */
        private @Nullable Listeners tried;

        private @Nullable Problem failure;
        private long failedOpens;
        /** The scheduled retry. */
        private Cancellable next = () -> {};

        private @Nullable HttpListening published;
        private @Nullable ServiceRegistration<HttpListening> registration;

        Entry(HttpApi api, Opener opener) {
            this.api = api;
            this.opener = opener;
        }

        boolean isAsWanted() {
            return Listeners.of(api.settings()).equals(tried);
        }

        void change() {
            RunningServer before = server;
            Listeners wanted = Listeners.of(api.settings());
            if (!wanted.equals(tried)) {
                failedOpens = 0;
                // the caller that changed the settings waits for a new publication, even an equal one
                published = null;
            }
            tried = wanted;
            try {
                Opened opened = opener.open(before);
                server = opened.server();
                for (Multiaddr address : opened.server().addresses()) {
                    LOG.info("{} (HTTP): {}", api.name().toUpperCase(Locale.ROOT), address);
                    StartPages.url(api, address).ifPresent(url -> LOG.info("open the console at {}", url));
                }
                recordResult(opened.failure());
                if (before != null && before != server) {
                    drain(before, draining);
                }
            } catch (IOException | RuntimeException e) {
                LOG.debug("api={} cannot be opened", api.name(), e);
                recordResult(String.valueOf(e.getMessage()));
            }
        }

        private void recordResult(@Nullable String reason) {
            next.cancel();
            List<Multiaddr> addresses = server == null ? List.of() : server.addresses();
            Problem last = failure;
            if (reason == null) {
                failure = null;
            } else {
                String text = "API " + api.name() + " cannot listen as configured"
                        + (addresses.isEmpty() ? "" : " and keeps listening at " + addresses) + ": " + reason;
                if (last == null || !last.text().equals(text)) {
                    LOG.error("api={} cannot be opened: {}; retrying", api.name(), reason);
                    failure = new Problem("api-not-listening", text, clock.instant());
                }
                next = retries.schedule(BACKOFF.after(++failedOpens), () -> tryAgain(this));
            }
            collectProblems();
            publish(new HttpListening(api.name(), addresses, Optional.ofNullable(reason)));
        }

        private void publish(HttpListening now) {
            if (now.equals(published)) {
                return;
            }
            published = now;
            ServiceRegistration<HttpListening> before = registration;
            registration = bundles.registerService(
                    HttpListening.class, now, FrameworkUtil.asDictionary(Map.of("pinion.api", now.api())));
            unregister(before);
        }

        void close() {
            next.cancel();
            unregister(registration);
            failure = null;
            collectProblems();
            closeServer(server);
            List.copyOf(draining).stream().filter(draining::remove).forEach(ServerRegistry::closeServer);
        }
    }

    private void collectProblems() {
        problems = entries.values().stream()
                .flatMap(entry -> Stream.ofNullable(entry.failure))
                .toList();
    }

    private static void unregister(@Nullable ServiceRegistration<HttpListening> registration) {
        try {
            if (registration != null) {
                registration.unregister();
            }
        } catch (IllegalStateException alreadyGone) {
            LOG.debug("listening service was gone already");
        }
    }

    /** Releases the sockets that no successor took over, and closes the server when its requests have ended. */
    private void drain(RunningServer server, Set<RunningServer> draining) {
        draining.add(server);
        server.drain().orTimeout(DRAIN_TIMEOUT.toSeconds(), TimeUnit.SECONDS).whenComplete((ended, tooLong) -> {
            if (draining.remove(server)) {
                closeLater(server);
            }
        });
    }

    private void closeLater(RunningServer server) {
        try {
            background.execute(() -> closeServer(server));
        } catch (RejectedExecutionException tooMany) {
            closeServer(server);
        }
    }

    private static void closeServer(@Nullable RunningServer server) {
        try {
            if (server != null) {
                server.close();
            }
        } catch (RuntimeException e) {
            LOG.warn("a server did not close cleanly: {}", e.toString());
        }
    }
}
