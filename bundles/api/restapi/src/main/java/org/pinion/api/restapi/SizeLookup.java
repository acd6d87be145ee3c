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
package org.pinion.api.restapi;

import java.util.HashMap;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.api.common.pins.CallerPart;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.GlobalPinInfo;
import org.pinion.spi.Pin;
import org.pinion.spi.TrackerStatus;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinRequests;
import org.pinion.spi.capacity.FetchProgress;
import org.pinion.spi.capacity.SizeReports;
import org.pinion.spi.capacity.Sized;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.http.Exchange;
import org.pinion.spi.http.internal.PinParameters;
import org.pinion.spi.part.Part;

/** Adds sizes and progress to the rows of one response that has the parameter {@code size}. Blocks; for one thread. */
final class SizeLookup {
    static final Parameter PARAMETER = Parameter.query(
            "size", ApiSchema.BOOLEAN, "Adds the size of each pin, and to a status the progress of fetches (Pinion)");

    private final SizeReports reports;

    /** Each peer is asked once for a whole list. */
    private final Map<PeerId, Map<Cid, FetchProgress>> fetching = new HashMap<>();

    private final Predicate<Cid> visible;

    private SizeLookup(SizeReports reports, Predicate<Cid> visible) {
        this.reports = reports;
        this.visible = visible;
    }

    /** Null if the request does not ask for sizes. */
    static @Nullable SizeLookup of(Exchange exchange, Part<SizeReports> reports, Part<PinRequests> requests) {
        if (!PinParameters.bool(exchange.request(), PARAMETER.name(), false)) {
            return null;
        }
        Caller caller = exchange.caller();
        return new SizeLookup(
                reports.get(),
                CallerPart.isOperator(caller) ? cid -> true : requests.get().view(caller)::sees);
    }

    /** Writes a stored pin, with its size if there is a lookup. */
    static BiConsumer<JsonBuffer, Pin> pins(@Nullable SizeLookup lookup) {
        if (lookup == null) {
            return (out, pin) -> out.pin(pin, false);
        }
        return (out, pin) -> {
            Sized<Pin> sized = new Sized<>(pin, lookup.reports.sizeOf(pin.cid()).orElse(null), Map.of());
            out.value(json -> out.pins().sizedPin(json, sized));
        };
    }

    /** Writes a status, with its size and progress if there is a lookup. */
    static BiConsumer<JsonBuffer, GlobalPinInfo> statuses(@Nullable SizeLookup lookup) {
        if (lookup == null) {
            return JsonBuffer::status;
        }
        return (out, info) -> {
            Sized<GlobalPinInfo> sized = lookup.sized(info);
            out.value(json -> out.pins().sizedStatus(json, sized));
        };
    }

    private Sized<GlobalPinInfo> sized(GlobalPinInfo info) {
        // Every CID has a status, so a size would reveal that somebody else has pinned it.
        if (!visible.test(info.cid())) {
            return new Sized<>(info, null, Map.of());
        }
        Map<PeerId, FetchProgress> progress = new HashMap<>();
        info.peers().forEach((peer, status) -> {
            if (status.status() == TrackerStatus.PINNING) {
                FetchProgress fetch =
                        fetching.computeIfAbsent(peer, reports::fetching).get(info.cid());
                if (fetch != null) {
                    progress.put(peer, fetch);
                }
            }
        });
        return new Sized<>(info, reports.sizeOf(info.cid()).orElse(null), progress);
    }
}
