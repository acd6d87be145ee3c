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

import java.time.Instant;
import java.util.concurrent.CompletionStage;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.cluster.heartbeat.ClockSkew;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.cluster.RequestedPinStore;

/** Implements {@link RequestedPinStore}. */
public final class RequestedPinWriter implements RequestedPinStore {
    private final PinsetService pinset;
    private final ClockSkew clocks;

    public RequestedPinWriter(LocalPeer peer, PinsetService pinset) {
        this.pinset = pinset;
        clocks = new ClockSkew(peer);
    }

    @Override
    public CompletionStage<Pin> write(Pin pin) {
        return pinset.writeRequested(pin);
    }

    @Override
    public CompletionStage<Pin> remove(Cid cid) {
        return pinset.remove(cid);
    }

    @Override
    public CompletionStage<Cid> resolve(String path) {
        return pinset.resolve(pinset.unblocked(path));
    }

    @Override
    public Instant expiryClock() {
        return clocks.cautiousNow();
    }
}
