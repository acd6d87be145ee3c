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
package org.pinion.client.catalogue;

import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.pinion.client.ApiException;
import org.pinion.ipld.multiformats.Cid;
import org.pinion.spi.PinOptions;
import org.pinion.spi.owner.PinTerms;
import org.pinion.spi.placement.PlacementRules;

/** Reports the options of an add that have not taken effect, because a pin had its content already. */
final class KeptOptions {
    private KeptOptions() {}

    /** Prints them to standard error, with the former values of the {@code replaced} metadata. */
    static void report(CommandRun call, Cid root, PinOptions asked, Map<String, String> replaced) {
        replaced.forEach((option, value) -> {
            if (option.startsWith("meta-")) {
                call.note("warning: " + root + " was already pinned, and its metadata "
                        + option.substring("meta-".length()) + "=" + value + " was replaced");
            }
        });
        List<String> kept = kept(call, root, asked);
        if (!kept.isEmpty()) {
            call.note("note: " + root + " was already pinned, and keeps " + String.join(" and ", kept)
                    + "; \"pin set\" changes that");
        }
    }

    private static List<String> kept(CommandRun call, Cid root, PinOptions asked) {
        // The name of a version stands for its content whichever name the pin shows.
        String name = call.flag("replace") ? "" : asked.name();
        Instant end = asked.expireAt();
        Map<String, String> rules = PlacementRules.of(asked);
        if (name.isEmpty() && end == null && asked.replicationMax() == 0 && rules.isEmpty()) {
            return List.of();
        }
        PinOptions stored;
        try {
            stored = call.client().allocation(root).options();
        } catch (ApiException theAddHasSucceeded) {
            return List.of();
        }
        List<String> kept = new ArrayList<>();
        if (!name.isEmpty() && !name.equals(stored.name())) {
            kept.add("the name \"" + stored.name() + "\"");
        }
        Instant storedEnd = PinTerms.of(stored).end();
        if (end != null && (storedEnd == null || storedEnd.isAfter(end))) {
            kept.add(storedEnd == null ? "its unlimited lifetime" : "its expiry at " + storedEnd);
        }
        int max = stored.replicationMax();
        if (asked.replicationMax() != 0 && max != asked.replicationMax()) {
            kept.add(max < 0 ? "its copies on every peer" : "its " + max + " copies");
        }
        if (!PlacementRules.of(stored).keySet().containsAll(rules.keySet())) {
            kept.add("its placement");
        }
        return kept;
    }
}
