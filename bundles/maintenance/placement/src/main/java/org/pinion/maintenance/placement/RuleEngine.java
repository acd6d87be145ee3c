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
package org.pinion.maintenance.placement;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Function;
import org.pinion.common.BoundedMap;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.Pin;
import org.pinion.spi.PinOptions;
import org.pinion.spi.PinType;
import org.pinion.spi.config.SectionValues;
import org.pinion.spi.placement.PlacementConstraint;
import org.pinion.spi.placement.PlacementRules;

/** Implements {@link PlacementRules} with the default rules of the settings. Any thread. */
final class RuleEngine implements PlacementRules {
    private static final Rules NO_RULES = new Rules(List.of(), List.of(), "");
    private static final int MAX_CACHED = 1024;

    private final PeerTags directory;
    private volatile Rules defaults = NO_RULES;

    RuleEngine(PeerTags directory) {
        this.directory = directory;
    }

    void configure(SectionValues section) {
        String spread = section.text(Rules.SPREAD);
        defaults = new Rules(
                Rules.terms(Rules.REQUIRE, section.texts(Rules.REQUIRE)),
                Rules.terms(Rules.EXCLUDE, section.texts(Rules.EXCLUDE)),
                spread.equals(Rules.NONE) ? "" : spread);
    }

    Rules defaults() {
        return defaults;
    }

    @Override
    public boolean hasDefaults() {
        return !defaults.isEmpty();
    }

    /** Whether any rule can apply to a pin. */
    boolean appliesTo(Pin pin) {
        return !pin.isEverywhere()
                && pin.type() != PinType.META
                && (hasDefaults() || !PlacementRules.of(pin.options()).isEmpty());
    }

    @Override
    public PinOptions validate(PinOptions options) {
        Rules own;
        try {
            own = NO_RULES.overriddenBy(PlacementRules.of(options));
        } catch (IllegalArgumentException e) {
            throw invalid(String.valueOf(e.getMessage()));
        }
        List<String> known = directory.known();
        for (String tag : own.tags()) {
            if (!known.contains(tag)) {
                throw invalid("no peer reports a tag \"" + tag + "\"; the known tags are "
                        + known.stream().limit(20).toList() + ", and informer.tags.tags sets them");
            }
        }
        List<Rules.Term> require = withIds(own.require());
        List<Rules.Term> exclude = withIds(own.exclude());
        for (int i = 0; i < require.size(); i++) {
            if (exclude.contains(require.get(i))) {
                throw invalid(own.require().get(i) + " is both required and excluded");
            }
        }
        Map<String, String> metadata = new TreeMap<>(options.metadata());
        metadata.replace(METADATA_PREFIX + Rules.REQUIRE, Rules.text(require));
        metadata.replace(METADATA_PREFIX + Rules.EXCLUDE, Rules.text(exclude));
        return options.toBuilder().metadata(metadata).build();
    }

    /** A stored rule names peers by ID, so that renaming a peer does not change its meaning. */
    private List<Rules.Term> withIds(List<Rules.Term> terms) {
        try {
            return terms.stream()
                    .map(term -> term.isPeer()
                            ? new Rules.Term(
                                    term.key(), directory.resolve(term.value()).toString())
                            : term)
                    .toList();
        } catch (ClusterException e) {
            throw e.code() == ErrorCode.UNAVAILABLE ? e : invalid(String.valueOf(e.getMessage()));
        }
    }

    private static ClusterException invalid(String cause) {
        return new ClusterException(ErrorCode.BAD_REQUEST, "invalid placement rule: " + cause);
    }

    @Override
    public Function<Pin, PlacementConstraint> snapshot() {
        Rules base = defaults;
        PlacementConstraint byDefault =
                base.isEmpty() ? PlacementConstraint.NONE : new RuleConstraint(base, null, directory);
        Map<Map<String, String>, PlacementConstraint> cache = new BoundedMap<>(MAX_CACHED, false);
        return pin -> {
            if (pin.isEverywhere() || pin.type() == PinType.META) {
                return PlacementConstraint.NONE;
            }
            Map<String, String> own = PlacementRules.of(pin.options());
            return own.isEmpty() ? byDefault : cache.computeIfAbsent(own, key -> constraint(base, key));
        };
    }

    /** Imports and peers of IPFS Cluster store metadata unchecked. */
    private PlacementConstraint constraint(Rules base, Map<String, String> own) {
        try {
            return new RuleConstraint(base.overriddenBy(own), null, directory);
        } catch (IllegalArgumentException e) {
            return new RuleConstraint(NO_RULES, String.valueOf(e.getMessage()), directory);
        }
    }
}
