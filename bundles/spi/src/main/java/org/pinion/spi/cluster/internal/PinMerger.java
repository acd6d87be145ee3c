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
package org.pinion.spi.cluster.internal;

import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionStage;
import java.util.stream.Collectors;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.cluster.Pinset;
import org.pinion.spi.placement.PlacementRules;

/**
 * Pins like {@link Pinset}, with its threads and errors, but merges the options into those of an existing pin. That pin keeps its
 * creation time, unless a direct pin becomes recursive.
 */
public interface PinMerger {
    /** Adds a pin, or changes the existing one. Completes once the change is durable. */
    CompletionStage<Result> merge(Pin pin, PinMerge merge);

    /** Does the same for the CID that a path leads to. */
    CompletionStage<Result> mergePath(String path, PinOptions options, PinMerge merge);

    /**
     * Changes an existing pin without making the caller an owner: the options are merged into those of the owner whose name the pin has.
     * Fails with {@code NOT_FOUND} if there is no pin.
     */
    default CompletionStage<Result> edit(Pin pin, PinMerge merge) {
        return merge(pin, merge);
    }

    /**
     * The outcome of a merge or a replacement.
     *
     * @param pin the pin as it was written
     * @param alreadyPinned whether the CID was in the pin set before
     * @param replaced the former values of the caller's own options that a {@link PinReplacer} has changed or removed. The keys are
     *     {@code name}, {@code replication}, {@code expire-at}, {@code origins}, {@code allocations}, {@code require}, {@code exclude},
     *     {@code spread} and {@code meta-KEY}
     */
    record Result(Pin pin, boolean alreadyPinned, Map<String, String> replaced) {
        /** Copies the map. */
        public Result {
            replaced = Map.copyOf(replaced);
        }

        /** A result without replaced options. */
        public Result(Pin pin, boolean alreadyPinned) {
            this(pin, alreadyPinned, Map.of());
        }

        /** The result of replacing one owner's pin, as it was {@code before}, by that owner's pin {@code after}. */
        public static Result replacing(Pin written, Pin before, Pin after) {
            Map<String, String> replaced = values(before.options());
            replaced.entrySet().removeAll(values(after.options()).entrySet());
            // A pin that moves keeps its former holders as surplus allocations at first.
            boolean moves = written.allocations().size() > written.options().replicationMax()
                    || !written.allocations().containsAll(before.allocations());
            if (moves && !written.isEverywhere() && !before.allocations().isEmpty()) {
                replaced.put("allocations", joined(before.allocations()));
            }
            return new Result(written, true, replaced);
        }

        private static Map<String, String> values(PinOptions options) {
            Instant end = options.expireAt();
            Map<String, String> values = new HashMap<>();
            values.put("name", options.name());
            values.put(
                    "replication",
                    options.replicationMin() < 0
                            ? "every peer"
                            : options.replicationMin() + " to " + options.replicationMax());
            values.put(
                    "expire-at",
                    end == null || end.getEpochSecond() <= 0
                            ? ""
                            : end.truncatedTo(ChronoUnit.SECONDS).toString());
            values.put("origins", joined(options.origins()));
            values.values().removeIf(String::isEmpty);
            String rule = PlacementRules.METADATA_PREFIX;
            options.metadata()
                    .forEach((key, value) ->
                            values.put(key.startsWith(rule) ? key.substring(rule.length()) : "meta-" + key, value));
            return values;
        }

        private static String joined(List<?> items) {
            return items.stream().map(Object::toString).collect(Collectors.joining(","));
        }
    }
}
