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
package org.pinion.cluster.pinning;

import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.common.PinsetWriter;
import org.pinion.cluster.common.Registrations;
import org.pinion.cluster.placement.PlacementModule;
import org.pinion.spi.cluster.PinMerger;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.RequestedPinStore;

/** Assembles this package: the {@link Pinset} service and the periodic maintenance of the pin set. */
public final class PinningModule {
    private final PinsetService pinset;
    private final RequestedPinWriter requested;
    private final PinMaintenance maintenance;

    public PinningModule(LocalPeer peer, PinsetWriter writer, PlacementModule placement) {
        pinset = new PinsetService(peer, writer, placement);
        requested = new RequestedPinWriter(peer, pinset);
        maintenance = new PinMaintenance(peer, pinset);
    }

    public ShardedPins shards() {
        return pinset.shards();
    }

    public void register(Registrations services) {
        services.add(Pinset.class, pinset);
        services.add(PinMerger.class, pinset);
        services.add(RequestedPinStore.class, requested);
    }

    public void peerReady() {
        maintenance.start();
    }

    public void partsChanged() {
        maintenance.settingsChanged();
    }

    /** Retries failed pins now, in addition to the periodic retries. */
    public void recoverSoon() {
        maintenance.recoverSoon();
    }

    public void close() {
        maintenance.close();
        pinset.shards().close();
    }
}
