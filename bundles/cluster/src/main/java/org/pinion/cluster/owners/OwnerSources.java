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

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.consensus.internal.PinVersions;
import org.pinion.spi.owner.OwnerId;
import org.pinion.spi.owner.OwnerMarks;
import org.pinion.spi.owner.OwnerSource;
import org.pinion.spi.owner.PinOwner;

/** Asks the {@link OwnerSource}s of this peer. Any thread that may block. */
public final class OwnerSources {
    private final Supplier<List<OwnerSource>> registered;

    /** {@code registered} is asked every time, because sources come and go. */
    public OwnerSources(Supplier<List<OwnerSource>> registered) {
        this.registered = registered;
    }

    /** Sorted by kind, so that all peers order the owners alike. Links come last, because the first owner names the pin. */
    public List<OwnerSource> all() {
        return registered.get().stream()
                .sorted(Comparator.comparing(
                                (OwnerSource source) -> source.kind().equals(OwnerMarks.LINK))
                        .thenComparing(OwnerSource::kind))
                .toList();
    }

    public Optional<OwnerSource> find(String kind) {
        return registered.get().stream()
                .filter(source -> source.kind().equals(kind))
                .findFirst();
    }

    /** The source of a kind; fails with {@code UNAVAILABLE} if it is absent. */
    public OwnerSource require(String kind, Cid cid) {
        return find(kind)
                .orElseThrow(() -> new ClusterException(
                        ErrorCode.UNAVAILABLE,
                        cid + " has an owner of the kind \"" + kind
                                + "\", whose bundle is not running on this peer; try again, or use another peer"));
    }

    /** Never blocks. */
    public boolean mayOwn(Cid cid) {
        for (OwnerSource source : registered.get()) {
            if (source.mayOwn(cid)) {
                return true;
            }
        }
        return false;
    }

    /** The owners of a pin. */
    public Ownership read(PinVersions versions) {
        if (versions.stored() == null) {
            List<PinOwner> owners = mayOwn(versions.cid()) ? owners(all(), versions.cid()) : List.of();
            return new Ownership(versions, null, owners, Map.of(), false);
        }
        return read(
                versions,
                versions.all(),
                versions.all().stream().anyMatch(pin -> OwnerMarks.of(pin).restored()));
    }

    /** As {@link #read(PinVersions)}, with the owners that {@code listing} lists. No end counts while the pin is {@code restored}. */
    Ownership read(PinVersions versions, List<Pin> listing, boolean restored) {
        Cid cid = versions.cid();
        List<OwnerSource> sources = all();
        Map<OwnerId, Pin> unknown = new LinkedHashMap<>();
        listing.forEach(pin -> OwnerMarks.of(pin).listed().forEach(id -> unknown.putIfAbsent(id, pin)));
        List<PinOwner> owners = owners(sources, cid);
        Set<OwnerId> present = owners.stream().map(PinOwner::id).collect(Collectors.toSet());
        if (!restored && !present.containsAll(unknown.keySet())) {
            unknown.keySet()
                    .removeIf(id -> sources.stream()
                            .anyMatch(source -> source.kind().equals(id.kind()) && source.hasEnded(cid, id.id())));
            // Read again after the ends, so that a replaced owner is never seen as ended without its successor.
            owners = owners(sources, cid);
        }
        owners.forEach(owner -> unknown.remove(owner.id()));
        Pin operators = versions.all().stream()
                .flatMap(pin -> Stream.ofNullable(OwnerMarks.of(pin).operators()))
                .findFirst()
                .orElse(null);
        return new Ownership(versions, operators, owners, unknown, restored);
    }

    private static List<PinOwner> owners(List<OwnerSource> sources, Cid cid) {
        List<PinOwner> owners = new ArrayList<>();
        sources.forEach(source -> owners.addAll(source.owners(cid)));
        return List.copyOf(owners);
    }

    /** Ends owners whose pin an operator has removed. Without their bundle, links are left to the peers that see that their source is gone. */
    public void end(Cid cid, List<OwnerId> owners) {
        byKind(owners).forEach((kind, ids) -> {
            if (!kind.equals(OwnerMarks.LINK) || find(kind).isPresent()) {
                require(kind, cid).end(cid, ids);
            }
        });
    }

    static Map<String, List<String>> byKind(List<OwnerId> owners) {
        return owners.stream()
                .collect(Collectors.groupingBy(
                        OwnerId::kind, TreeMap::new, Collectors.mapping(OwnerId::id, Collectors.toList())));
    }
}
