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

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.ipns.IpnsRecord;
import org.pinion.ipld.dag.path.IpfsPath;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.ipld.multiformats.PrivateKey;
import org.pinion.itests.testkit.fakes.ManualExecutors;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.names.DnsLinkSource;
import org.pinion.spi.names.IpnsTransport;
import org.pinion.spi.names.LocalNames;
import org.pinion.spi.names.ResolvedName;
import org.pinion.spi.part.Part;

/** A resolver with a manual clock, in a network that the test controls. */
final class ResolverFixture implements IpnsTransport, DnsLinkSource {
    static final String A = "/ipfs/bafkqaalb";
    static final String B = "/ipfs/bafkqaalc";
    static final Duration TTL = Duration.ofSeconds(100);

    final ManualExecutors executors = new ManualExecutors();
    final Map<PeerId, IpnsRecord> network = new HashMap<>();
    final Map<PeerId, IpnsRecord> local = new HashMap<>();
    final Map<String, String> dnsLinks = new HashMap<>();
    /** Lookups end when this does. */
    CompletableFuture<Void> latency = CompletableFuture.completedFuture(null);

    boolean online = true;
    int lookups;
    RecordRouting records;
    ChainResolver resolver;
    private final Path folder;

    ResolverFixture(Path folder) {
        this.folder = folder;
        restart("");
    }

    void restart(String nsMap) {
        ResolverSettings settings = new ResolverSettings(List.of(), Duration.ofSeconds(1), Duration.ofHours(1));
        LocalNames source = name -> Optional.ofNullable(local.get(name));
        records = new RecordRouting(Part.of(this), () -> List.of(source), folder, settings.maxTtl(), executors);
        resolver = new ChainResolver(records, new DnsLinks(settings, () -> this, executors), nsMap);
    }

    IpnsRecord record(PrivateKey key, String value, long sequence, Duration lifetime) {
        return IpnsRecord.create(
                key, value, sequence, executors.clock().instant().plus(lifetime), TTL);
    }

    /** Makes the network return this record, whatever it had. */
    void publish(PrivateKey key, String value, long sequence) {
        network.put(PeerId.of(key), record(key, value, sequence, Duration.ofHours(48)));
    }

    CompletableFuture<ResolvedName> resolve(Object path) {
        return resolver.resolve(IpfsPath.parse(path.toString()));
    }

    String value(Object path) {
        return resolve(path).join().path().toString();
    }

    static ClusterException failure(CompletableFuture<?> future) {
        assertThat(future).isCompletedExceptionally();
        return ClusterException.of(catchThrowable(future::join));
    }

    @Override
    public CompletableFuture<IpnsRecord> fetchRecord(PeerId name) {
        return respond(network.get(name));
    }

    @Override
    public CompletableFuture<IpfsPath> dnsLink(String domain) {
        return this.<String>respond(dnsLinks.get(domain)).thenApply(IpfsPath::parse);
    }

    private <T> CompletableFuture<T> respond(@Nullable T value) {
        lookups++;
        return latency.thenApply(done -> {
            if (!online || value == null) {
                throw new ClusterException(online ? ErrorCode.NOT_FOUND : ErrorCode.UNAVAILABLE, "nothing");
            }
            return value;
        });
    }

    @Override
    public CompletableFuture<Void> sendRecord(IpnsRecord record) {
        return respond(record).thenAccept(sent -> network.put(record.name(), record));
    }
}
