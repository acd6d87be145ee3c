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

import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.PeerId;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.internal.PinView;
import org.pinion.spi.adder.Adder;
import org.pinion.spi.adder.MergingAdder;
import org.pinion.spi.adder.TargetedAdder;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.cluster.internal.PinMerger;
import org.pinion.spi.cluster.internal.PinStatuses;
import org.pinion.spi.config.Secrets;
import org.pinion.spi.events.Event;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.query.PeerNames;
import org.pinion.spi.state.internal.PinFinder;
import org.pinion.spi.state.internal.PinIndexes;
import org.pinion.spi.stored.StorageStatus;
import org.pinion.toolkit.internal.PinNames;
import org.pinion.toolkit.internal.PinPaths;

/** Implements {@link PinView}. */
final class UserView implements PinView {
    private final Sources sources;
    private final Caller caller;

    /** What the views of all users share, looked up once. */
    record Sources(
            RequestServices services,
            RequestChanges changes,
            Part<Pinset> pinset,
            Part<PinMerger> merger,
            Part<PinPaths> paths,
            Part<PinStatuses> statuses,
            Part<PinFinder> finder,
            Part<PinIndexes> indexes,
            Part<TargetedAdder> adder) {
        Sources(RequestServices services, RequestChanges changes) {
            this(
                    services,
                    changes,
                    services.parts().of(Pinset.class),
                    services.parts().of(PinMerger.class),
                    services.parts().of(PinPaths.class),
                    services.parts().of(PinStatuses.class),
                    services.parts().of(PinFinder.class),
                    services.parts().of(PinIndexes.class),
                    services.parts().of(TargetedAdder.class));
        }
    }

    UserView(Sources sources, Caller caller) {
        this.sources = sources;
        this.caller = caller;
    }

    @Override
    public <T> T service(Class<T> type) {
        OwnPins own = new OwnPins(sources, caller);
        if (type == Pinset.class || type == PinMerger.class) {
            return type.cast(new UserPinset(sources, caller, own));
        }
        if (type == PinFinder.class || type == PinIndexes.class) {
            return type.cast(own);
        }
        if (type == PinStatuses.class) {
            return type.cast(new UserStatuses(sources, caller, own));
        }
        if (type == Adder.class || type == MergingAdder.class || type == TargetedAdder.class) {
            return type.cast(new UserAdder(sources, caller));
        }
        throw new IllegalArgumentException("users have no version of " + type.getName());
    }

    @Override
    public boolean sees(Cid cid) {
        return caller.seesAllPins() || new OwnPins(sources, caller).request(cid) != null;
    }

    @Override
    public Optional<Event> visible(Event event) {
        if (caller.seesAllPins()) {
            return Optional.of(event);
        }
        Map<String, Object> fields = event.fields();
        if (event.type().equals("status_changed")) {
            return fields.get("cid") instanceof Cid cid && sees(cid) ? Optional.of(event) : Optional.empty();
        }
        boolean added =
                event.type().equals(RequestIndexer.ADDED) || event.type().equals(PinNames.ADDED);
        if ((added
                        || event.type().equals(RequestIndexer.REMOVED)
                        || event.type().equals(PinNames.REMOVED))
                && caller.user().equals(fields.get("user"))
                && fields.get("pin") instanceof Pin pin) {
            return Optional.of(new Event(added ? "pin_added" : "pin_removed", Map.of("pin", pin)));
        }
        return Optional.empty();
    }

    @Override
    public StorageStatus visible(Cid cid, StorageStatus shared) {
        Request request = new OwnPins(sources, caller).request(cid);
        if (request == null && !caller.seesAllPins()) {
            throw OwnPins.notPinned();
        }
        if (request == null || (request.holdsPin() && (request.size() != Request.UNCHECKED || !shared.isStored()))) {
            return shared;
        }
        Parts parts = sources.services.parts();
        PeerId self = parts.of(Secrets.class).get().peerId();
        var obstacle = new StorageStatus.MissingCopy(
                self,
                parts.of(PeerNames.class).get().name(self),
                request.holdsPin() ? "checking the quota" : request.refusal(),
                !request.holdsPin());
        return new StorageStatus(0, request.holdsPin() ? shared.required() : 1, List.of(obstacle), List.of());
    }
}
