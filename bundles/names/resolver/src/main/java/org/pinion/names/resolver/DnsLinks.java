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
package org.pinion.names.resolver;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.ResolvConf;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.names.resolver.NameCache.Timed;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.exec.Workers;
import org.pinion.spi.names.DnsLinkSource;

/** The cached DNSLinks of domains, from DNS servers or from Kubo. Thread-safe. */
final class DnsLinks implements AutoCloseable {
    private static final String BUSY = "too many DNS lookups are running";
    private static final int THREADS = 32;
    private static final int WAITING = 1024;
    /** A gateway asks for the DNSLink of its own host name with every request. */
    private static final Duration FAILURE_TTL = Duration.ofSeconds(5);
    /** Kubo's RPC API does not report the TTL. */
    private static final Duration KUBO_TTL = Duration.ofMinutes(1);

    private final ResolverSettings settings;
    private final Supplier<@Nullable DnsLinkSource> kubo;
    private final Workers workers;
    private final NameCache<String, IpfsPath> cache;
    private volatile boolean usedDns;

    /** The supplier returns null unless the peer runs beside Kubo. */
    DnsLinks(ResolverSettings settings, Supplier<@Nullable DnsLinkSource> kubo, Executors executors) {
        this.settings = settings;
        this.kubo = kubo;
        workers = executors.workers("names.resolver.dns", THREADS, WAITING);
        cache = new NameCache<>(this::fetch, (old, next) -> false, FAILURE_TTL, executors::nanoTime);
    }

    CompletableFuture<Timed<IpfsPath>> get(String domain, boolean useCache) {
        return cache.get(domain, useCache);
    }

    private CompletableFuture<Timed<IpfsPath>> fetch(String domain) {
        DnsLinkSource node = settings.dnsServers().isEmpty() ? kubo.get() : null;
        CompletableFuture<Timed<IpfsPath>> found = node != null
                ? node.dnsLink(domain).thenApply(path -> new Timed<>(path, KUBO_TTL))
                : workers.call(BUSY, () -> {
                    usedDns = true;
                    return new DnsLinkClient(settings.dnsServers(), ResolvConf.SYSTEM, settings.dnsTimeout())
                            .lookUp(domain);
                });
        return found.thenApply(link -> new Timed<>(link.value(), RecordRouting.least(link.ttl(), settings.maxTtl())));
    }

    @Override
    public void close() {
        workers.close();
        if (usedDns) {
            DnsLinkClient.stopSelector();
        }
    }
}
