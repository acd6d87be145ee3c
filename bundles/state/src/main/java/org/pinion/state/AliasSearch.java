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
package org.pinion.state;

import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.pinion.common.SortedMerge;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.Pin;
import org.pinion.spi.capacity.PinSizes;
import org.pinion.spi.flow.Cursor;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.state.PinOrder;
import org.pinion.spi.state.PinQuery;
import org.pinion.spi.state.SearchText;
import org.pinion.toolkit.internal.PinAliases;

/** Adds the pins that match a search only by one of their {@link PinAliases}, and shows them under that name. Any thread; blocks. */
final class AliasSearch {
    private final List<PinAliases> sources;
    private final Part<PinSizes> sizes;

    AliasSearch(Parts parts) {
        sources = parts.all(PinAliases.class, () -> {});
        sizes = parts.of(PinSizes.class);
    }

    /** The pins that {@code byOwnName} opens, with the others merged into their order. */
    Cursor<Pin> search(
            StoredPins pins,
            SortedPins.Request request,
            PinOrder.@Nullable Position after,
            Supplier<Cursor<Pin>> byOwnName) {
        List<Pin> aliased = aliased(pins, request);
        if (aliased.isEmpty()) {
            return byOwnName.get();
        }
        PinOrder order = request.order();
        Comparator<PinOrder.Position> places = SortedPins.comparator(order);
        Comparator<Placed> byPlace = Comparator.comparing(Placed::place, places);
        List<Placed> sorted = aliased.stream()
                .map(pin -> place(pin, order))
                .filter(pin -> after == null || places.compare(pin.place, after) > 0)
                .sorted(byPlace)
                .toList();
        return new SortedMerge<>(byPlace)
                .add(() -> byOwnName.get().map(pin -> place(pin, order)))
                .add(() -> Cursor.of(sorted))
                .map(Placed::pin);
    }

    private record Placed(Pin pin, PinOrder.Position place) {}

    private List<Pin> aliased(StoredPins pins, SortedPins.Request request) {
        PinQuery query = request.query();
        String text = SearchText.fold(request.text().text());
        if (query.name() == null && query.namePrefix().isEmpty() && text.isEmpty()) {
            return List.of();
        }
        Map<Cid, String> aliases = new TreeMap<>();
        for (PinAliases source : sources) {
            source.matching(name -> (query.name() == null || name.equals(query.name()))
                            && name.startsWith(query.namePrefix())
                            && SearchText.fold(name).contains(text))
                    .forEach(aliases::putIfAbsent);
        }
        List<Pin> found = new ArrayList<>();
        aliases.forEach((cid, name) -> pins.get(cid)
                .filter(pin -> !request.matches(pin))
                .map(pin -> pin.withOptions(pin.options().toBuilder().name(name).build()))
                .filter(request::matches)
                .ifPresent(found::add));
        return found;
    }

    private Placed place(Pin pin, PinOrder order) {
        Instant created = pin.timestamp();
        long number = switch (order.key()) {
            case CID, NAME -> 0;
            case CREATED -> created == null ? 0 : Math.max(0, created.getEpochSecond());
            case SIZE -> sizes.get().size(pin.cid()).orElse(-1);
        };
        return new Placed(
                pin, new PinOrder.Position(pin.cid(), number, pin.options().name()));
    }
}
