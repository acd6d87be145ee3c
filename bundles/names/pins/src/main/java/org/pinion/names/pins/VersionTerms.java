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
package org.pinion.names.pins;

import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.Map;
import org.pinion.spi.ClusterException;
import org.pinion.spi.ErrorCode;
import org.pinion.spi.PinOptions;
import org.pinion.spi.access.Caller;
import org.pinion.spi.access.Role;
import org.pinion.spi.config.internal.ClusterConfig;
import org.pinion.spi.part.Part;
import org.pinion.spi.part.Parts;
import org.pinion.spi.placement.PlacementRules;

/** Checks who may change a name, and the options that its versions get. Any thread that may block on the disk. */
final class VersionTerms {
    private static final String RESERVED = "pinion.";

    /** Every version stores them, and every peer holds all versions in memory. */
    private static final int MAX_CHARS = 8192;

    private final Part<ClusterConfig> config;
    private final Part<PlacementRules> placement;
    private final InstantSource clock;

    VersionTerms(Parts parts, InstantSource clock) {
        config = parts.of(ClusterConfig.class);
        placement = parts.of(PlacementRules.class);
        this.clock = clock;
    }

    /** Every change of a name can unpin, so it needs the role that unpins. */
    void checkMayChange(Caller caller) {
        if (!caller.role().includes(Role.OWN)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "the role " + caller.role().text()
                            + " cannot unpin, so nothing was changed; replacing or changing a version needs the role own");
        }
        if (config.get().settings().followerMode()) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN, "this peer is in follower mode and cannot change names; use a trusted peer");
        }
    }

    /** The options as a version stores them. The defaults are filled in, so that all peers derive the same pin. */
    PinOptions check(Caller caller, PinOptions given) {
        checkMetadata(caller, given);
        Instant expiry = given.expireAt();
        if (expiry != null && !expiry.isAfter(clock.instant())) {
            throw new ClusterException(
                    ErrorCode.BAD_REQUEST, "the expiry " + expiry + " is in the past; give a later one");
        }
        PinOptions terms = config.get()
                .settings()
                .withDefaults(PinOptions.builder()
                        .name(given.name())
                        .replication(given.replicationMin(), given.replicationMax())
                        .expireAt(expiry == null ? null : expiry.truncatedTo(ChronoUnit.SECONDS))
                        .metadata(given.metadata())
                        .origins(given.origins())
                        .build());
        return hasRules(terms) ? placement.get().validate(terms) : terms;
    }

    static boolean hasRules(PinOptions options) {
        return options.metadata().keySet().stream().anyMatch(key -> key.startsWith(PlacementRules.METADATA_PREFIX));
    }

    private static void checkMetadata(Caller caller, PinOptions options) {
        if (hasRules(options) && !caller.role().includes(Role.MANAGE)) {
            throw new ClusterException(
                    ErrorCode.FORBIDDEN,
                    "placement rules apply to everybody who has pinned a CID, so they need the role manage; add without them");
        }
        int chars = options.name().length()
                + options.origins().stream()
                        .mapToInt(origin -> origin.toString().length())
                        .sum();
        for (Map.Entry<String, String> entry : options.metadata().entrySet()) {
            String key = entry.getKey();
            if (key.startsWith(RESERVED) && !key.startsWith(PlacementRules.METADATA_PREFIX)) {
                throw new ClusterException(
                        ErrorCode.FORBIDDEN,
                        "the metadata key " + key + " is reserved, like all that begin with " + RESERVED
                                + "; use another key");
            }
            chars += key.length() + entry.getValue().length();
        }
        if (chars > MAX_CHARS) {
            throw new ClusterException(
                    ErrorCode.TOO_LARGE,
                    "the name, metadata and origins have " + chars + " characters, and the limit for a version is "
                            + MAX_CHARS + "; shorten them");
        }
    }
}
