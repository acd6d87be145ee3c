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
package org.pinion.maintenance.sizes;

import java.time.Duration;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletionStage;
import java.util.function.Supplier;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.RepoStat;
import org.pinion.spi.ipfsconnector.IpfsRepo;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.rpc.RpcClient;
import org.pinion.spi.rpc.RpcMethods;
import org.pinion.toolkit.internal.BlockSample;
import org.pinion.toolkit.internal.DiskUse;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Gives plans the counters of this peer, and what the other peers know of their disks. Any thread that may block. */
final class DiskUseService implements DiskUse {
    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");
    private static final Duration STAT_TIMEOUT = Duration.ofSeconds(3);
    private static final Duration SAMPLE_TIME = Duration.ofSeconds(30);
    private static final int PIECES = 128;

    private final PeerId self;
    private final Supplier<Optional<UsageTotals>> totals;
    private final SampleExchange exchange;
    private final Part<RpcClient> rpc;
    private final Part<IpfsRepo> repo;

    DiskUseService(PeerId self, Parts parts, Supplier<Optional<UsageTotals>> totals, SampleExchange exchange) {
        this.self = self;
        this.totals = totals;
        this.exchange = exchange;
        rpc = parts.of(RpcClient.class);
        repo = parts.of(IpfsRepo.class);
    }

    @Override
    public OptionalLong allocatedBytes(PeerId peer, boolean everywhere) {
        return totals.get().stream()
                .mapToLong(sums -> sums.of(peer, everywhere).bytes())
                .findAny();
    }

    @Override
    public Map<PeerId, Long> storedBytes(Collection<PeerId> peers) {
        Map<PeerId, CompletionStage<RepoStat>> calls = new LinkedHashMap<>();
        for (PeerId peer : peers) {
            calls.put(
                    peer,
                    peer.equals(self)
                            ? repo.call(IpfsRepo::stat)
                            : rpc.get().call(peer, RpcMethods.IPFS_REPO_STAT, null, STAT_TIMEOUT));
        }
        Map<PeerId, Long> stored = new HashMap<>();
        calls.forEach((peer, call) -> {
            try {
                RepoStat stat = Waits.await(call, STAT_TIMEOUT, "asking " + peer + " for its disk use");
                if (stat != null) {
                    stored.put(peer, Bytes.clamp(stat.repoBytes()));
                }
            } catch (ClusterException e) {
                LOG.debug("peer {} reported no disk use: {}", peer, e.getMessage());
            }
        });
        return stored;
    }

    @Override
    public Map<Cid, BlockSample> samples(List<Pin> pins) {
        Map<Cid, BlockSample> samples = new HashMap<>();
        exchange.sample(pins, PIECES, SAMPLE_TIME, (cid, sampled) -> samples.put(cid, sampled.sample()));
        return samples;
    }
}
