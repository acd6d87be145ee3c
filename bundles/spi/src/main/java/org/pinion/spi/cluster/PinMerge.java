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
package org.pinion.spi.cluster;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinMode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.placement.PlacementRules;

/**
 * How the options of a request are merged into those of an existing pin. An option that the request leaves empty or 0 keeps its
 * value unless it is cleared, and metadata is merged key by key.
 *
 * @param cleared options that lose their stored value: {@code name}, {@code expire-at}, {@code replication}, {@code origins},
 *     {@code require}, {@code exclude}, {@code spread}, {@code meta-KEY}, or {@code meta} for all metadata but placement rules
 * @param keepsMode whether the request names no mode, so that a direct pin stays direct
 */
public record PinMerge(Set<String> cleared, boolean keepsMode) {
    private static final String META = "meta-";
    private static final List<String> RULES = List.of("require", "exclude", "spread");
    private static final List<String> OPTIONS = List.of("name", "expire-at", "replication", "origins", "meta");

    /**
     * The metadata key of a direct pin that exists only to keep paths through its block readable. Nobody has chosen its mode and expiry for the
     * content itself, so a recursive request replaces them and removes the key, even with {@code keepsMode}.
     */
    public static final String PATH_KEY = "path-of";

    /** Clears nothing, and keeps the mode. */
    public static final PinMerge KEEP = new PinMerge(Set.of(), true);

    /**
     * Checks and copies the names.
     *
     * @throws ClusterException {@code BAD_REQUEST} for an option that cannot be cleared
     */
    public PinMerge {
        cleared = Set.copyOf(cleared);
        for (String option : cleared) {
            boolean isMetadata = option.startsWith(META) && option.length() > META.length();
            if (!isMetadata && !OPTIONS.contains(option) && !RULES.contains(option)) {
                throw new ClusterException(
                        ErrorCode.BAD_REQUEST,
                        "parameter clear invalid: \"" + option + "\" is not one of " + String.join(", ", OPTIONS)
                                + ", meta-KEY, " + String.join(", ", RULES));
            }
        }
    }

    /** The options that a pin has after the merge. */
    public PinOptions apply(PinOptions given, PinOptions stored) {
        PinOptions kept = withoutCleared(stored);
        Map<String, String> metadata = new TreeMap<>(kept.metadata());
        if (stored.mode() == PinMode.DIRECT && given.mode() == PinMode.RECURSIVE && metadata.remove(PATH_KEY) != null) {
            kept = kept.toBuilder().mode(PinMode.RECURSIVE).expireAt(null).build();
        }
        metadata.putAll(given.metadata());
        PinOptions copies = given.withFallbackReplication(kept.replicationMin(), kept.replicationMax());
        return new PinOptions(
                copies.replicationMin(),
                copies.replicationMax(),
                given.name().isEmpty() ? kept.name() : given.name(),
                keepsMode ? kept.mode() : given.mode(),
                kept.shardSize(),
                given.userAllocations(),
                given.expireAt() == null ? kept.expireAt() : given.expireAt(),
                new TreeMap<>(metadata),
                given.pinUpdate() == null ? kept.pinUpdate() : given.pinUpdate(),
                given.origins().isEmpty() ? kept.origins() : given.origins());
    }

    private PinOptions withoutCleared(PinOptions stored) {
        Map<String, String> metadata = new TreeMap<>(stored.metadata());
        metadata.keySet().removeIf(this::clearsMetadata);
        PinOptions.Builder kept = stored.toBuilder().metadata(metadata);
        if (cleared.contains("name")) {
            kept.name("");
        }
        if (cleared.contains("expire-at")) {
            kept.expireAt(null);
        }
        if (cleared.contains("replication")) {
            kept.replication(0, 0);
        }
        if (cleared.contains("origins")) {
            kept.origins(List.of());
        }
        return kept.build();
    }

    private boolean clearsMetadata(String key) {
        String rule = key.startsWith(PlacementRules.METADATA_PREFIX)
                ? key.substring(PlacementRules.METADATA_PREFIX.length())
                : "";
        return cleared.contains(META + key) || cleared.contains(RULES.contains(rule) ? rule : "meta");
    }
}
