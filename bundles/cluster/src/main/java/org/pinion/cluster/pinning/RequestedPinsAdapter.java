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
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.owners.Ownership;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.access.RequestedPins;
import org.pinion.spi.cluster.RequestedPinStore;
import org.pinion.spi.consensus.PinVersions;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;
import org.pinion.spi.owner.PinOwners;

/** Serves the contracts through which release 986b243 shared pins, on top of the owners. */
final class RequestedPinsAdapter implements RequestedPins, RequestedPinStore {
    private final PinsetService pinset;
    private final PinWriter pins;
    private final PinOwners owners;

    RequestedPinsAdapter(PinsetService pinset, PinWriter pins, PinOwners owners) {
        this.pinset = pinset;
        this.pins = pins;
        this.owners = owners;
    }

    @Override
    public Pin operatorsPin(Pin stored) {
        return Objects.requireNonNullElse(OwnerMarks.of(stored).operators(), OwnerMarks.strip(stored))
                .withAllocations(stored.allocations());
    }

    @Override
    public Pin withRequests(Pin operators, Pin stored) {
        Ownership ownership = pins.sources().read(PinVersions.of(stored.cid(), stored));
        return PinWriter.placedLike(pins.derive(ownership.withOperators(operators), operators), operators);
    }

    @Override
    public Pin restored(Pin saved, @Nullable Pin stored) {
        if (stored == null) {
            return OwnerMarks.asRestored(saved);
        }
        return OwnerMarks.isMarked(saved) ? stored : withRequests(saved, stored).withAllocations(stored.allocations());
    }

    @Override
    public CompletionStage<Void> endAll(Cid cid) {
        return pins.onWorker(() -> {
            pins.sources()
                    .end(
                            cid,
                            pins.read(cid).owners().stream()
                                    .filter(owner -> owner.protection().isEmpty())
                                    .map(PinOwner::id)
                                    .toList());
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public CompletionStage<Pin> write(Pin pin) {
        return pinset.pin(pin);
    }

    @Override
    public CompletionStage<Pin> remove(Cid cid) {
        return pinset.unpin(cid);
    }

    @Override
    public CompletionStage<Cid> resolve(String path) {
        return pinset.resolve(pinset.unblocked(path));
    }

    @Override
    public Instant expiryClock() {
        return owners.agreedTime().orElse(Instant.EPOCH);
    }
}
