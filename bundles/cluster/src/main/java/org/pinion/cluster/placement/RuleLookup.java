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
package org.pinion.cluster.placement;

import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import org.pinion.cluster.common.LocalPeer;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinType;
import org.pinion.spi.part.Part;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;

/** Finds the placement rules of pins, and keeps pins with rules from being placed while nobody evaluates them. Any thread. */
final class RuleLookup {
    private static final PlacementConstraint.Verdict UNCHECKED = new PlacementConstraint.Verdict(
            "cannot be checked against the placement rules, because their bundle is not running", false, "");

    private final Part<PlacementRules> rules;

    /** Whether the service had default rules when it was last seen. */
    private volatile boolean hadDefaults;

    RuleLookup(LocalPeer peer) {
        rules = peer.part(PlacementRules.class);
        rules.listen(this::service);
    }

    private @Nullable PlacementRules service() {
        PlacementRules service = rules.now();
        if (service != null && service.hasDefaults() != hadDefaults) {
            hadDefaults = service.hasDefaults();
        }
        return service;
    }

    private boolean hasRules(Pin pin) {
        return !pin.isEverywhere()
                && (hadDefaults || !PlacementRules.of(pin.options()).isEmpty());
    }

    /** The constraints of many pins, for one thread. */
    Function<Pin, PlacementConstraint> snapshot() {
        PlacementRules service = service();
        return service != null
                ? service.snapshot()
                : pin -> hasRules(pin) ? peer -> UNCHECKED : PlacementConstraint.NONE;
    }

    /**
     * The constraint of a pin that is being written.
     *
     * @throws ClusterException UNAVAILABLE if the pin has rules and the service is absent
     */
    PlacementConstraint of(Pin pin) {
        PlacementRules service = service();
        return hasRules(pin) ? required(service).snapshot().apply(pin) : PlacementConstraint.NONE;
    }

    /** Validates a pin's own rules, and returns the pin as it is to be stored. */
    Pin validate(Pin pin) {
        if (PlacementRules.of(pin.options()).isEmpty()) {
            return pin;
        }
        // The small index of sharded content is always pinned everywhere, and inherits the metadata of the add.
        if (pin.isEverywhere() && pin.type() != PinType.CLUSTER_DAG) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST,
                    "placement rules cannot apply to a pin that is allocated everywhere (replication factor -1);"
                            + " give a replication factor, for example --copies 2");
        }
        return pin.withOptions(required(service()).validate(pin.options()));
    }

    private static PlacementRules required(@Nullable PlacementRules service) {
        if (service == null) {
            // The cause makes callers retry for a few seconds, which covers a replacement of the bundle.
            throw new ClusterException(
                    ErrorCode.UNAVAILABLE,
                    "the pin has placement rules, but the bundle org.pinion.maintenance.placement is not running on this"
                            + " peer; start it, or pin at another peer",
                    new ClusterException(ErrorCode.NOT_ENOUGH_PEERS, "no peer is known to satisfy the rules"));
        }
        return service;
    }
}
