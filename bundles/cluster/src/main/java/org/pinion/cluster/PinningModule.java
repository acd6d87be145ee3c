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
package org.pinion.cluster;

import org.pinion.spi.cluster.Pinset;

/** Assembles this package: the {@link Pinset} service and the periodic maintenance of the pin set. */
final class PinningModule {
    private final PinsetService pinset;
    private final Upkeep upkeep;

    PinningModule(LocalPeer peer, Commits writer, PlacementModule placement) {
        pinset = new PinsetService(peer, writer, placement);
        upkeep = new Upkeep(peer, pinset);
    }

    Shards shards() {
        return pinset.shards();
    }

    void register(Registrations services) {
        services.add(Pinset.class, pinset);
    }

    void peerReady() {
        upkeep.start();
    }

    void partsChanged() {
        upkeep.settingsChanged();
    }

    /** Retries failed pins now, in addition to the periodic retries. */
    void recoverSoon() {
        upkeep.recoverSoon();
    }

    void close() {
        upkeep.close();
        pinset.shards().close();
    }
}
