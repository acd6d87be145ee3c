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
package org.pinion.names.common.store;

import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.pinion.ipld.dag.DagCbor;
import org.pinion.ipld.multiformats.Multiaddr;
import org.pinion.names.common.store.Inheritance.Setting;
import org.pinion.spi.PinOptions;
import org.pinion.toolkit.table.RowFields;

/**
 * How the versions of a name are kept.
 *
 * @param keep how many different CIDs stay pinned, including the live one
 * @param ttl how long resolvers may cache the name; unused for a follow
 * @param terms what a version asks of its pin: the replication, in which 0 is the cluster's default, and the metadata with the placement
 *     rules. The version of a named pin also has its name, expiry and origins here
 * @param inheritance which of these, and of the {@link NameOptions}, were not chosen
 * @param places the limit that a {@link ReleasePlan} has chosen, if it exceeds {@code keep}; otherwise 0
 */
public record VersionPolicy(int keep, Duration ttl, PinOptions terms, Inheritance inheritance, int places) {
    /** The most versions that can stay pinned. */
    public static final int MAX_KEEP = 50;

    /** Checks the number of versions. */
    public VersionPolicy {
        if (keep < 1 || keep > MAX_KEEP) {
            throw new IllegalArgumentException("keep is " + keep + "; it must be from 1 to " + MAX_KEEP);
        }
        places = places > keep ? places : 0;
    }

    /** A policy whose limit is its number of versions. */
    public VersionPolicy(int keep, Duration ttl, PinOptions terms, Inheritance inheritance) {
        this(keep, ttl, terms, inheritance, 0);
    }

    /** A policy in which everything was chosen. */
    public VersionPolicy(int keep, Duration ttl, PinOptions terms) {
        this(keep, ttl, terms, Inheritance.NONE);
    }

    /** The policy of a site or a follow. */
    public VersionPolicy(int keep, Duration ttl, int replicationMin, int replicationMax, Map<String, String> metadata) {
        this(
                keep,
                ttl,
                PinOptions.builder()
                        .replication(replicationMin, replicationMax)
                        .metadata(metadata)
                        .build());
    }

    /** How many versions a switch under this policy leaves pinned. */
    public int keptCount() {
        return inheritance.isPending() ? MAX_KEEP : keep;
    }

    /** How many versions hold a place after that switch, including those that have ended. */
    public int limit() {
        return Math.max(keptCount(), places);
    }

    VersionPolicy withPlaces(int limit) {
        return new VersionPolicy(keep, ttl, terms, inheritance, inheritance.isPending() ? 0 : limit);
    }

    /** This policy with other terms. */
    public VersionPolicy withTerms(PinOptions changed) {
        return new VersionPolicy(keep, ttl, changed, inheritance, places);
    }

    /** This policy with another account of what was chosen. */
    public VersionPolicy withInheritance(Inheritance changed) {
        return new VersionPolicy(keep, ttl, terms, changed);
    }

    /** This policy as one that inherits nothing. */
    public VersionPolicy asChosen() {
        return new VersionPolicy(keep, ttl, terms, Inheritance.NONE, limit());
    }

    /** This policy as one that releases nothing yet, or as one that does. */
    public VersionPolicy pending(boolean isPending) {
        return withInheritance(new Inheritance(inheritance.settings(), isPending));
    }

    /** This policy as a peer writes it that has caught up with a majority, or has not. A chosen {@code keep} needs no history. */
    public VersionPolicy writtenBy(boolean hasCaughtUp) {
        return pending(!hasCaughtUp && inheritance.has(Setting.KEEP));
    }

    /** This policy with the settings that it has left out taken from an earlier one. */
    VersionPolicy inheritingFrom(VersionPolicy earlier) {
        PinOptions copies = inheritance.choose(Setting.REPLICATION, terms, earlier.terms);
        // Placement rules, which are among the metadata, cannot apply to a pin that is chosen to be everywhere.
        boolean isChosenEverywhere = !inheritance.has(Setting.REPLICATION) && terms.replicationMin() < 0;
        PinOptions described = isChosenEverywhere ? terms : inheritance.choose(Setting.METADATA, terms, earlier.terms);
        return new VersionPolicy(
                inheritance.choose(Setting.KEEP, keep, earlier.keep),
                inheritance.choose(Setting.TTL, ttl, earlier.ttl),
                pinOptions()
                        .replication(copies.replicationMin(), copies.replicationMax())
                        .metadata(described.metadata())
                        .build(),
                inheritance,
                places);
    }

    /** The stored form of its inheritance; null if there is none. It has {@code keep}, because the row's own field has the limit. */
    byte @Nullable [] encodeInheritance() {
        if (inheritance.equals(Inheritance.NONE) && places == 0) {
            return null;
        }
        Map<String, Object> row = new HashMap<>(inheritance.row());
        row.put("keep", (long) keep);
        return DagCbor.encode(row);
    }

    /** This policy, as {@link #read} has returned it, with the result of {@link #encodeInheritance}. */
    VersionPolicy withEncodedInheritance(byte @Nullable [] encoded) {
        return encoded != null && DagCbor.decode(encoded) instanceof Map<?, ?> row
                ? new VersionPolicy((int) RowFields.number(row, "keep"), ttl, terms, Inheritance.read(row))
                        .withPlaces(keep)
                : this;
    }

    /** The options that it gives to the pin of a version. */
    public PinOptions.Builder pinOptions() {
        return terms.toBuilder();
    }

    static VersionPolicy read(Map<?, ?> row) {
        PinOptions terms = PinOptions.builder()
                .replication((int) RowFields.number(row, "rmin"), (int) RowFields.number(row, "rmax"))
                .metadata(RowFields.map(row, "metadata", RowFields::text))
                .name(RowFields.textOrEmpty(row, "name"))
                .expireAt(row.containsKey("expiry") ? RowFields.time(row, "expiry") : null)
                .origins(RowFields.texts(row, "origins").stream()
                        .map(Multiaddr::parse)
                        .toList())
                .build();
        return new VersionPolicy(
                (int) RowFields.number(row, "keep"), Duration.ofMillis(RowFields.number(row, "ttl")), terms);
    }

    /** A new row with this policy, to which the caller adds its own fields. */
    Map<String, Object> newRow() {
        Map<String, Object> row = new HashMap<>(Map.of("keep", (long) limit(), "ttl", ttl.toMillis()));
        row.putAll(Map.of("rmin", (long) terms.replicationMin(), "rmax", (long) terms.replicationMax()));
        if (!terms.metadata().isEmpty()) {
            row.put("metadata", terms.metadata());
        }
        if (!terms.name().isEmpty()) {
            row.put("name", terms.name());
        }
        Instant expiry = terms.expireAt();
        if (expiry != null) {
            row.put("expiry", expiry.toEpochMilli());
        }
        if (!terms.origins().isEmpty()) {
            row.put("origins", terms.origins().stream().map(Multiaddr::toString).toList());
        }
        return row;
    }
}
