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
package org.pinion.names.publisher.api;

import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.pinion.names.common.store.Inheritance;
import org.pinion.names.common.store.Inheritance.Setting;
import org.pinion.names.common.store.VersionPolicy;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Role;
import org.pinion.spi.cluster.PinMerge;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.endpoint.ApiSchema;
import org.pinion.spi.endpoint.EndpointCall;
import org.pinion.spi.endpoint.Parameter;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.PlacementRules;

/** Reads the metadata and the placement rules that a request gives to the pins of a name. Any thread. */
final class VersionMetadata {
    static final List<Parameter> PARAMETERS = List.of(
            Parameter.query(
                    "metadata", ApiSchema.arrayOf(ApiSchema.STRING), "Metadata of the version's pin, as KEY=VALUE"),
            Parameter.query("require", ApiSchema.STRING, "Only peers with TAG=VALUE or peer=NAME, separated by commas"),
            Parameter.query("exclude", ApiSchema.STRING, "No peers with TAG=VALUE or peer=NAME, separated by commas"),
            Parameter.query("spread", ApiSchema.STRING, "The tag to spread the copies over"),
            Parameter.query(
                    "clear",
                    ApiSchema.STRING,
                    "Remembered options to remove, separated by commas: meta, meta-KEY, require, exclude, spread"));

    private static final List<String> RULES = List.of("require", "exclude", "spread");
    private static final String RESERVED = "pinion.";

    /** Every version stores them, and every peer holds all versions in memory. */
    private static final int MAX_CHARS = 4096;

    private final Part<PlacementRules> placement;
    private final Part<ClusterConfig> config;

    VersionMetadata(Parts parts) {
        placement = parts.of(PlacementRules.class);
        config = parts.of(ClusterConfig.class);
    }

    /** The policy with the request's changes to the metadata that it remembers. */
    VersionPolicy applyTo(VersionPolicy policy, EndpointCall call) {
        PinOptions before = policy.pinOptions().build();
        PinOptions after = new PinMerge(cleared(call), true)
                .apply(PinOptions.builder().metadata(given(call)).build(), before);
        boolean changesRules = !rules(after).equals(rules(before));
        if (changesRules && !call.exchange().caller().role().includes(Role.MANAGE)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "changing placement rules needs the role manage; publish without them");
        }
        if (!rules(after).isEmpty()) {
            // The factors are stored, because a later default of -1 would contradict the rules.
            after = config.get().settings().withDefaults(after);
            if (after.replicationMin() < 0) {
                throw new IllegalArgumentException(
                        "placement rules cannot apply to a name that is pinned everywhere; give a replication"
                                + " factor, for example --copies 2");
            }
            after = changesRules ? placement.get().validate(after) : after;
        }
        int chars = after.metadata().entrySet().stream()
                .mapToInt(entry -> entry.getKey().length() + entry.getValue().length())
                .sum();
        if (chars > MAX_CHARS) {
            throw new IllegalArgumentException("the metadata has " + chars + " characters, and the limit is "
                    + MAX_CHARS + "; remove some with --clear");
        }
        boolean isLeftOut = given(call).isEmpty() && cleared(call).isEmpty();
        // Rules that were given are valid only with the factors with which they were checked.
        Inheritance inheritance = policy.inheritance()
                .with(Setting.METADATA, isLeftOut)
                .with(
                        Setting.REPLICATION,
                        policy.inheritance().has(Setting.REPLICATION)
                                && (isLeftOut || rules(after).isEmpty()));
        return new VersionPolicy(
                        policy.keep(), policy.ttl(), after.replicationMin(), after.replicationMax(), after.metadata())
                .withInheritance(inheritance);
    }

    private static Set<String> cleared(EndpointCall call) {
        Set<String> cleared = Stream.of(call.text("clear").split(",", -1))
                .filter(word -> !word.isEmpty())
                .collect(Collectors.toSet());
        for (String word : cleared) {
            if (!RULES.contains(word) && !word.matches("meta(-.+)?")) {
                throw new IllegalArgumentException("parameter clear invalid: \"" + word
                        + "\" is not one of meta, meta-KEY, " + String.join(", ", RULES));
            }
        }
        return cleared;
    }

    private static Map<String, String> given(EndpointCall call) {
        Map<String, String> metadata = new TreeMap<>();
        for (String pair : call.texts("metadata")) {
            int equals = pair.indexOf('=');
            if (equals < 1 || pair.startsWith(RESERVED)) {
                throw new IllegalArgumentException("the metadata \"" + pair
                        + "\" must be KEY=VALUE, with a key that does not begin with " + RESERVED);
            }
            metadata.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        for (String rule : RULES) {
            if (!call.text(rule).isEmpty()) {
                metadata.put(PlacementRules.METADATA_PREFIX + rule, call.text(rule));
            }
        }
        return metadata;
    }

    private static List<Map.Entry<String, String>> rules(PinOptions options) {
        return options.metadata().entrySet().stream()
                .filter(entry -> entry.getKey().startsWith(PlacementRules.METADATA_PREFIX))
                .toList();
    }
}
