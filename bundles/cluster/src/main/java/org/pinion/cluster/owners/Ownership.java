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
package org.pinion.cluster.owners;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.PinOwner;

/**
 * Everybody who wants one CID, as far as this peer knows.
 *
 * @param versions the pin as it was read
 * @param operators the operator's own pin; null if the operator is no owner
 * @param owners the other owners whose records are here, by kind and then oldest first
 * @param unknown the listed owners that are neither here nor known to have ended, each with the pin whose terms stand in for its own
 * @param restored as in {@link OwnerMarks}
 */
public record Ownership(
        PinVersions versions,
        @Nullable Pin operators,
        List<PinOwner> owners,
        Map<OwnerId, Pin> unknown,
        boolean restored) {
    public Cid cid() {
        return versions.cid();
    }

    public @Nullable Pin stored() {
        return versions.stored();
    }

    /** Whether anybody but the operator is an owner. */
    public boolean isShared() {
        return !owners.isEmpty() || !unknown.isEmpty();
    }

    public boolean isEmpty() {
        return operators == null && !isShared();
    }

    /** All owners but the operator. */
    public List<OwnerId> ids() {
        return Stream.concat(unknown.keySet().stream(), owners.stream().map(PinOwner::id))
                .toList();
    }

    /** The owners that any version of the pin lists. */
    public List<OwnerId> listed() {
        return versions.all().stream()
                .flatMap(pin -> OwnerMarks.of(pin).listed().stream())
                .distinct()
                .toList();
    }

    public Optional<PinOwner> find(OwnerId id) {
        return owners.stream().filter(owner -> owner.id().equals(id)).findFirst();
    }

    /** Why an operator cannot unpin it, if there is a reason. */
    public Optional<String> protection() {
        return owners.stream()
                .map(PinOwner::protection)
                .filter(reason -> !reason.isEmpty())
                .findFirst();
    }

    public Ownership withOperators(@Nullable Pin pin) {
        return new Ownership(versions, pin, owners, unknown, restored);
    }

    public Ownership without(Predicate<OwnerId> gone) {
        Map<OwnerId, Pin> left = new LinkedHashMap<>(unknown);
        left.keySet().removeIf(gone);
        return new Ownership(
                versions,
                operators,
                owners.stream().filter(owner -> !gone.test(owner.id())).toList(),
                left,
                restored);
    }
}
