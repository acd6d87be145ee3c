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
package org.pinion.client.catalogue.importing;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;

/**
 * A pin as its source lists it.
 *
 * @param cid the content
 * @param kind what keeps the content at the source
 * @param name empty if it has none
 * @param metadata free keys and values
 * @param origins IPFS nodes that have the content
 */
record SourcePin(Cid cid, Kind kind, String name, Map<String, String> metadata, List<Multiaddr> origins) {
    private static final int FIXED_FIELDS = 4;

    /** What keeps content at its source. */
    enum Kind {
        RECURSIVE,
        DIRECT,
        /** An entry of Kubo's Mutable File System, which has no pin there and becomes a recursive one. */
        MFS
    }

    SourcePin(Cid cid, Kind kind, String name) {
        this(cid, kind, name, Map.of(), List.of());
    }

    /** The options of the new pin: what the user asked for, with this pin's name, mode, metadata and origins. */
    PinOptions options(PinOptions requested) {
        Map<String, String> merged = new TreeMap<>(metadata);
        merged.putAll(requested.metadata());
        return requested.toBuilder()
                .name(name.isEmpty() ? requested.name() : name)
                .mode(kind == Kind.DIRECT ? PinMode.DIRECT : PinMode.RECURSIVE)
                .metadata(merged)
                .origins(Stream.concat(requested.origins().stream(), origins.stream())
                        .distinct()
                        .toList())
                .build();
    }

    /** This pin as a row of a {@link RowSpool}. */
    List<String> toRow() {
        List<String> row =
                new ArrayList<>(List.of(cid.toString(), kind.name(), name, Integer.toString(origins.size())));
        origins.forEach(origin -> row.add(origin.toString()));
        metadata.forEach((key, value) -> row.addAll(List.of(key, value)));
        return row;
    }

    static SourcePin fromRow(List<String> row) {
        int metadataStart = FIXED_FIELDS + Integer.parseInt(row.get(3));
        Map<String, String> metadata = new TreeMap<>();
        for (int i = metadataStart; i < row.size(); i += 2) {
            metadata.put(row.get(i), row.get(i + 1));
        }
        List<Multiaddr> origins = row.subList(FIXED_FIELDS, metadataStart).stream()
                .map(Multiaddr::parse)
                .toList();
        return new SourcePin(Cid.parse(row.get(0)), Kind.valueOf(row.get(1)), row.get(2), metadata, origins);
    }
}
