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

import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.internal.UsageSource;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.PeerSpaces;
import org.pinion.spi.capacity.PinSize;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.capacity.SizeLimit;
import org.pinion.spi.capacity.SizeRecorder;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.consensus.PinsetListener;
import org.pinion.spi.endpoint.EndpointProvider;
import org.pinion.spi.exec.Executors;
import org.pinion.spi.health.ProblemSource;
import org.pinion.spi.informer.Informer;
import org.pinion.spi.observations.FigureSource;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.pintracker.PinTracker;
import org.pinion.spi.pintracker.internal.StatusListener;
import org.pinion.spi.placement.AllocationFilter;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinState;
import org.pinion.toolkit.internal.CopyCosts;
import org.pinion.toolkit.internal.DiskUse;
import org.pinion.toolkit.job.internal.MaintenanceParts;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Connects the parts of this bundle, and serves the adder, the connectors and the API. Any thread. */
final class SizeService implements SizeRecorder, SizeReports, StatusListener {

    private static final Logger LOG = LoggerFactory.getLogger("org.pinion.maintenance.sizes");

    private final Part<PinTracker> tracker;
    private final SizeStore store;
    private final ClusterSpace space;
    private final IncomingPins incoming;
    private final SpaceInformer informer;
    private final SizeSyncJob sync;
    private final UsageEndpoints usage;
    private final CopyCosts costs;
    private final DiskUse disks;
    private volatile SizesSettings settings;

    SizeService(PeerId self, Executors executors, Parts parts, SizesSettings initial) {
        settings = initial;
        tracker = parts.of(PinTracker.class);
        MaintenanceParts others = new MaintenanceParts(self, executors, parts);
        store = new SizeStore(others.store);
        SizeExchange exchange = new SizeExchange(others, store);
        space = new ClusterSpace(self, executors, () -> settings, parts);
        incoming = new IncomingPins(others, store);
        informer = new SpaceInformer(executors, () -> settings, parts, () -> {
            space.refresh();
            return incoming.missingBytes();
        });
        SizeLedger ledger = new SizeLedger(executors, parts, store);
        SampleExchange samples = new SampleExchange(others, informer::reportSoon);
        costs = new CopyCostService(executors, parts, space, samples);
        disks = new DiskUseService(self, parts, ledger::storedTotals, samples);
        SizeSyncJob.Sources sources =
                new SizeSyncJob.Sources(store, ledger, exchange, new Measurements(store, space, parts));
        sync = new SizeSyncJob(self, executors, parts, sources, new SizeSyncJob.Surroundings() {
            @Override
            public boolean isIncoming(Cid cid) {
                return incoming.contains(cid);
            }

            @Override
            public void allocatedHere(Pin pin, long bytes, boolean learned) {
                informer.pinChanged(bytes);
                if (learned && bytes > settings.limit().maxBytes()) {
                    retry(pin.cid());
                }
            }
        });
        UsageCounter counter = new UsageCounter(executors, parts.of(PinState.class), store, ledger);
        usage = new UsageEndpoints(counter, space, parts.of(PeerNames.class), parts.all(UsageSource.class, () -> {}));
    }

    /** Registers the services and starts the background work. */
    void start(Parts parts) {
        parts.provide(PinSizes.class, store);
        parts.provide(PeerSpaces.class, space);
        parts.provide(CopyCosts.class, costs);
        parts.provide(DiskUse.class, disks);
        parts.provide(AllocationFilter.class, space);
        parts.provide(SizeRecorder.class, this);
        parts.provide(SizeReports.class, this);
        parts.provide(StatusListener.class, this);
        parts.provide(PinsetListener.class, sync);
        parts.provide(Informer.class, informer);
        parts.provide(ProblemSource.class, informer);
        parts.provide(FigureSource.class, informer);
        parts.provide(FigureSource.class, sync);
        parts.provide(EndpointProvider.class, usage);
        parts.untilClosed(informer::close);
        sync.resynchronize();
    }

    void configure(SizesSettings changed) {
        settings = changed;
        informer.reportSoon();
    }

    /** This peer may have refused the pin as too large before it knew that the cluster has a complete copy. */
    private void retry(Cid cid) {
        tracker.call(pins -> pins.recover(cid)).whenComplete((status, failure) -> {
            if (failure != null) {
                LOG.debug("pin {} could not be retried", cid, failure);
            }
        });
    }

    @Override
    public SizeLimit limit() {
        return settings.limit();
    }

    @Override
    public SizeLimit limit(Pin pin) {
        SizeLimit limit = settings.limit();
        if (limit.equals(SizeLimit.NONE) || pin.type() != PinType.DATA) {
            return SizeLimit.NONE;
        }
        // Only a complete copy gives a pin a size.
        return SizeRow.best(pin, null, store.get(pin.cid())) == null ? limit : SizeLimit.NONE;
    }

    @Override
    public int highWaterPercent() {
        return settings.highWaterPercent();
    }

    @Override
    public boolean isAtHighWater() {
        return informer.isAtHighWater();
    }

    @Override
    public void measured(Pin pin, long bytes) {
        if (pin.type() != PinType.SHARD) {
            sync.record(pin.cid(), SizeRow.exact(pin, bytes));
        }
    }

    @Override
    public Optional<PinSize> sizeOf(Cid cid) {
        return Optional.ofNullable(store.get(cid)).map(row -> new PinSize(row.bytes(), row.estimated()));
    }

    @Override
    public Map<Cid, FetchProgress> fetching(PeerId peer) {
        return incoming.fetching(peer);
    }

    @Override
    public void statusChanged(Cid cid, TrackerStatus status, String error, int attempts) {
        incoming.statusChanged(cid, status);
        if (status == TrackerStatus.PINNED) {
            sync.completed(cid);
        }
    }
}
