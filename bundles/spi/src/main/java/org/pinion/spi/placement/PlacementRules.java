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
package org.pinion.spi.placement;

import java.util.Map;
import java.util.SortedMap;
import java.util.function.Function;
import org.pinion.spi.ClusterException;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;

/**
 * The rules that restrict where the copies of a pin may be: the default rules, and a pin's own in its metadata. While no such
 * service is registered, the cluster allocates no new copy of a pin that has rules. Any thread; never blocks.
 */
public interface PlacementRules {
    /** The start of the metadata keys that hold the rules of a pin. */
    String METADATA_PREFIX = "pinion.placement.";

    /** The metadata entries of a pin that are its own rules, as a view. */
    static Map<String, String> of(PinOptions options) {
        SortedMap<String, String> metadata = options.metadata();
        return metadata.isEmpty() ? metadata : metadata.subMap(METADATA_PREFIX, METADATA_PREFIX + Character.MAX_VALUE);
    }

    /** Whether there are rules for pins that have none of their own. */
    boolean hasDefaults();

    /**
     * Validates the rules in the options of a new pin.
     *
     * @return the options to store, for example with the names of peers replaced by their IDs
     * @throws ClusterException {@code BAD_REQUEST} with the cause if a rule is wrong
     */
    PinOptions validate(PinOptions options);

    /**
     * Evaluates rules against the peers' current tags. The function is not thread-safe, never throws, and is fast enough for
     * millions of pins. It returns {@link PlacementConstraint#NONE} for a pin without rules.
     */
    Function<Pin, PlacementConstraint> snapshot();
}
