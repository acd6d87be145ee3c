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
package org.pinion.names.publisher.store;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.pinion.spi.PinOptions;

/**
 * How the versions of a name are kept.
 *
 * @param keep how many different CIDs stay pinned, including the live one
 * @param ttl how long resolvers may cache the name; unused for a follow
 * @param replicationMin as in a pin; 0 is the cluster's default
 * @param replicationMax as in a pin; 0 is the cluster's default
 * @param metadata as in a pin, including its placement rules
 */
public record VersionPolicy(
        int keep, Duration ttl, int replicationMin, int replicationMax, Map<String, String> metadata) {
    /** The most versions that can stay pinned. */
    public static final int MAX_KEEP = 50;

    /** Checks the number of versions. */
    public VersionPolicy {
        if (keep < 1 || keep > MAX_KEEP) {
            throw new IllegalArgumentException("keep is " + keep + "; it must be from 1 to " + MAX_KEEP);
        }
        metadata = Map.copyOf(metadata);
    }

    /** The options that it gives to the pin of a version. */
    public PinOptions.Builder pinOptions() {
        return PinOptions.builder().replication(replicationMin, replicationMax).metadata(metadata);
    }

    static VersionPolicy read(Map<?, ?> row) {
        return new VersionPolicy(
                (int) RowFields.number(row, "keep"),
                Duration.ofMillis(RowFields.number(row, "ttl")),
                (int) RowFields.number(row, "rmin"),
                (int) RowFields.number(row, "rmax"),
                RowFields.map(row, "metadata", RowFields::text));
    }

    /** A new row with this policy, to which the caller adds its own fields. */
    Map<String, Object> newRow() {
        Map<String, Object> row = new HashMap<>(
                Map.of("keep", (long) keep, "ttl", ttl.toMillis(), "rmin", (long) replicationMin, "rmax", (long)
                        replicationMax));
        if (!metadata.isEmpty()) {
            row.put("metadata", metadata);
        }
        return row;
    }
}
