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
package org.pinion.access.requests;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.KeyedLock;
import org.pinion.common.Waits;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.exec.InlinePermit;
import org.pinion.spi.owner.PinOwners;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.records.DerivedPin;
import org.pinion.spi.state.internal.PinState;

/** The cluster's pins as this bundle reads and claims them. Blocks; any thread. */
final class SharedPins {
    private static final Duration WRITE_TIMEOUT = Duration.ofMinutes(3);

    private final Part<PinState> state;
    private final Part<PinOwners> owners;
    private final Part<PinSizes> sizes;
    private final KeyedLock<Cid> busy = new KeyedLock<>();

    SharedPins(Parts parts) {
        state = parts.of(PinState.class);
        owners = parts.of(PinOwners.class);
        sizes = parts.of(PinSizes.class);
    }

    /** Runs a task while no other changes the requests for the CID on this peer. It must not be nested. */
    <T> T locked(Cid cid, Supplier<T> task) {
        return busy.call(cid, task);
    }

    boolean isLocked(Cid cid) {
        return busy.isHeld(cid);
    }

    @Nullable
    Pin stored(Cid cid) {
        return state.get().get(cid).orElse(null);
    }

    /** The size of a pin of which a complete copy is known, or {@link Request#UNKNOWN}. */
    long size(Cid cid) {
        PinSizes known = sizes.now();
        return known == null ? Request.UNKNOWN : known.size(cid).orElse(Request.UNKNOWN);
    }

    /** The size that a request has or is about to get; -1 while it is unknown or has not passed the quota. */
    long size(Request request) {
        return request.size() == Request.UNKNOWN && request.holdsPin()
                ? measured(request)
                : Math.max(Request.UNKNOWN, request.size());
    }

    /** As {@link #size(Cid)}, but the one block of a direct pin is not the size of a recursive request. */
    long measured(Request request) {
        PinSizes known = sizes.now();
        if (known == null) {
            return Request.UNKNOWN;
        }
        OptionalLong exact = known.sizeAtDepth(request.pin());
        if (exact.isPresent()) {
            return exact.getAsLong();
        }
        Pin shared = known.size(request.cid()).isEmpty() ? null : stored(request.cid());
        return shared == null || (shared.type() == PinType.DATA && shared.maxDepth() == 0)
                ? Request.UNKNOWN
                : known.sizeAtDepth(shared).orElse(Request.UNKNOWN);
    }

    /** See {@link PinOwners#firstPin}. */
    Optional<DerivedPin> firstPin(Request request, Pin content) {
        return owners.get().firstPin(RequestRecords.toRow(request).claim().owner(), content);
    }

    /** See {@link PinOwners#removalWith}. */
    Optional<DerivedPin> removalWith(Request request) {
        return owners.get().removalWith(request.cid(), request.ownerId());
    }

    /** Writes the pin for a request whose record is durable; see {@link PinOwners.Claim}. */
    Pin claim(Request request, Pin content, List<Pin> parts, List<Request> replaced) {
        PinOwners.Claim claim = new PinOwners.Claim(
                request.ownerId(),
                content,
                parts,
                replaced.stream().map(Request::ownerId).toList());
        return Waits.await(
                owners.get().claim(claim, InlinePermit.forCurrentThread()), WRITE_TIMEOUT, "pinning " + request.cid());
    }

    /** Adjusts or removes the pin after a request has ended. */
    void reconcile(Cid cid) {
        Waits.await(
                owners.get().reconcile(cid, InlinePermit.forCurrentThread()),
                WRITE_TIMEOUT,
                "adjusting the pin " + cid);
    }
}
