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
package org.pinion.names.pins;

import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.names.common.owners.VersionSource;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;
import org.pinion.toolkit.internal.VersionedName;

/** The versions of pin names as owners. Before their records are read they are unknown owners, which keep their pins. Thread-safe. */
final class PinNameOwners implements OwnerSource {
    private final PinNamesComponent component;

    PinNameOwners(PinNamesComponent component) {
        this.component = component;
    }

    private @Nullable VersionSource source() {
        Optional<PinNamesModule> module = component.moduleIfBuilt();
        return module.isPresent() ? module.get().owners() : null;
    }

    @Override
    public String kind() {
        return VersionedName.PIN_VERSION;
    }

    @Override
    public boolean mayOwn(Cid cid) {
        VersionSource source = source();
        return source != null && source.mayOwn(cid);
    }

    @Override
    public List<PinOwner> owners(Cid cid) {
        VersionSource source = source();
        return source == null ? List.of() : source.owners(cid);
    }

    @Override
    public boolean hasEnded(Cid cid, String id) {
        VersionSource source = source();
        return source != null && source.hasEnded(cid, id);
    }

    @Override
    public void expire(Instant now, Predicate<Cid> cids) {
        VersionSource source = source();
        if (source != null) {
            source.expire(now, cids);
        }
    }

    @Override
    public boolean endsWithPin() {
        return true;
    }

    @Override
    public void end(Cid cid, List<String> ids) {
        component.module().owners().end(cid, ids);
    }

    @Override
    public boolean restore(Cid cid, List<String> ids, @Nullable Instant now) {
        return component.module().owners().restore(cid, ids, now);
    }

    @Override
    public boolean edit(Cid cid, String id, PinOptions terms) {
        return new VersionChanges(component.module())
                .edit(Caller.operator("", ""), VersionSource.nameOf(id), cid, terms);
    }
}
