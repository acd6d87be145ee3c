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

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.osgi.framework.BundleContext;
import org.osgi.framework.ServiceRegistration;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.config.PeerFolder;
import org.pinion.spi.exec.Cancellable;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Lane;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.http.internal.HttpListening;
import org.pinion.spi.privacy.LocalPrivacy;
import org.pinion.spi.privacy.Privacy;

/** What {@link HttpServers} live in: a registry of services, and a clock without threads that a test turns by hand. */
final class Surroundings implements Executors {
    final List<Object> services = new CopyOnWriteArrayList<>();
    final Deque<Runnable> timers = new ArrayDeque<>();
    volatile Privacy privacy = Privacy.PUBLIC;

    /** Remembers which services are registered. */
    BundleContext context() {
        return (BundleContext) Proxy.newProxyInstance(
                Surroundings.class.getClassLoader(), new Class<?>[] {BundleContext.class}, (proxy, method, words) -> {
                    if (!method.getName().equals("registerService")) {
                        throw new UnsupportedOperationException(method.getName());
                    }
                    Object service = words[1];
                    services.add(service);
                    return Proxy.newProxyInstance(
                            Surroundings.class.getClassLoader(),
                            new Class<?>[] {ServiceRegistration.class},
                            (registration, what, none) -> services.remove(service));
                });
    }

    /** The access control of a peer on which authentication has never been in use. */
    PeerAccess access() {
        return access(Path.of("target", "no-peer"));
    }

    PeerAccess access(Path folder) {
        BundleContext withoutServices = (BundleContext) Proxy.newProxyInstance(
                Surroundings.class.getClassLoader(),
                new Class<?>[] {BundleContext.class},
                (proxy, method, words) -> null);
        PeerFolder files = new PeerFolder() {
            @Override
            public Path root() {
                return folder;
            }

            @Override
            public Path own() {
                return folder.resolve("pinion");
            }
        };
        LocalPrivacy local = (LocalPrivacy) Proxy.newProxyInstance(
                Surroundings.class.getClassLoader(),
                new Class<?>[] {LocalPrivacy.class},
                (proxy, method, words) -> privacy);
        return new PeerAccess(withoutServices, this, files, local);
    }

    /** What is published of an API. */
    HttpListening listening(String api) {
        List<HttpListening> all = services.stream()
                .map(HttpListening.class::cast)
                .filter(one -> one.api().equals(api))
                .toList();
        assertThat(all).as(api).hasSize(1);
        return all.get(0);
    }

    /** A request log, as soon as it has these texts: its lines are written after the answers, in any order. */
    static String logWith(Path log, String... texts) throws IOException {
        long limit = System.nanoTime() + Duration.ofSeconds(20).toNanos();
        String lines = Files.readString(log);
        while (!Arrays.stream(texts).allMatch(lines::contains) && System.nanoTime() < limit) {
            Thread.onSpinWait();
            lines = Files.readString(log);
        }
        return lines;
    }

    static Socket socket(Multiaddr address) throws IOException {
        return new Socket("127.0.0.1", Integer.parseInt(address.value("tcp").orElseThrow()));
    }

    static String get(Multiaddr address, String path, String... headers) throws IOException {
        try (Socket socket = socket(address)) {
            String request =
                    "GET " + path + " HTTP/1.1\r\nHost: x\r\nConnection: close\r\n" + String.join("", headers) + "\r\n";
            socket.getOutputStream().write(request.getBytes(US_ASCII));
            return new String(socket.getInputStream().readAllBytes(), US_ASCII);
        }
    }

    @Override
    public Lane lane(String name, int maxQueued) {
        return new Lane() {
            @Override
            public void execute(Runnable task) {
                task.run();
            }

            @Override
            public void assertInside() {}

            @Override
            public Cancellable schedule(Duration delay, Runnable task) {
                timers.add(task);
                return () -> timers.remove(task);
            }

            @Override
            public void close(Duration atMost) {}
        };
    }

    @Override
    public Workers workers(String name, int maxThreads, int maxQueued) {
        return new Workers() {
            @Override
            public void execute(Runnable task) {
                task.run();
            }

            @Override
            public void close(Duration atMost) {}
        };
    }

    @Override
    public InstantSource clock() {
        return InstantSource.fixed(Instant.EPOCH);
    }

    @Override
    public long nanoTime() {
        return 0;
    }
}
