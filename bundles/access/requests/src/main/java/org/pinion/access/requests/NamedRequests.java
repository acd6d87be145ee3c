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
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.flow.Cursor;
import org.pinion.toolkit.internal.UserPins;

/** Implements {@link UserPins}. */
record NamedRequests(RequestServices services, RequestChanges changes) implements UserPins {
    /** A blind request never becomes a version, which would let its user read it. */
    private static boolean isNamed(Request request, String name) {
        return request.kind() == Request.Kind.PIN
                && request.holdsPin()
                && !request.isBlind()
                && request.pin().options().name().equals(name);
    }

    @Override
    public Cursor<Pin> named(String user, String name) {
        services.indexer().refreshExactly();
        return services.rows()
                .newestFirst(user, Long.MAX_VALUE)
                .filter(request -> isNamed(request, name))
                .map(request -> request.ownForm(services.pins().stored(request.cid())));
    }

    @Override
    public void release(String user, Cid cid, String name) {
        new OwnUnpins(services, changes).unpin(user, cid, request -> isNamed(request, name));
    }

    @Override
    public void adopt(String user, Pin pin) {
        restore(user, pin, false);
    }

    @Override
    public void restore(String user, Pin pin, boolean isLimited) {
        changes.pin(
                Caller.user(user, Role.OWN, ""),
                new RequestChanges.Wish(pin, null, services.pins().size(pin.cid()), List.of()),
                any -> isLimited ? services.quotas().of(user) : Quota.NONE);
    }

    @Override
    public void checkRoomFor(String user, Cid cid, long bytes) {
        long size = Math.max(0, bytes >= 0 ? bytes : services.pins().size(cid));
        services.quotas().check(user, services.quotas().of(user), new Usage(size, 0, 1, 0));
    }

    @Override
    public void checkOneMore(String user) {
        services.quotas().check(user, services.quotas().of(user), new Usage(0, 0, 1, 0));
    }
}
